/** How far a view has come, from its committed offsets alone. So any process can ask, and the answer is the same. */
import { type Admin, isBrokerError, SpecialTime } from '@odradek/client';
import { offsetsAt } from '@odradek/records';
import { decodeOffsetMetadata } from '@odradek/streams/operators';
import type { Plan } from '../plan/plan.ts';
import type { Mark } from './marks.ts';
import { hasWatermark, layoutOf, nameOf, type Stage } from './stages.ts';

interface Position {
  readonly topic: string;
  readonly partition: number;
  /** The next one to process. */
  readonly offset: number;
  readonly end: number;
}

export interface TaskProgress extends Position {
  readonly stage: Stage;
  readonly marks: ReadonlyMap<Mark, number>;
}

export interface ViewProgress {
  /** The offsets of the inputs that are not processed, and those of the repartition topics. */
  readonly lag: number;
  readonly internalLag: number;
  readonly lateCount: number;
  readonly badCount: number;
  readonly stateBytes: number;
  readonly watermarkMs: number | undefined;
  /** The lowest that all tasks have written to the view's topic. */
  readonly revision: number;
  /** The inputs first, then the repartition topics in the order in which rows pass them. */
  readonly offsets: readonly Position[];
}

export async function readProgress(
  admin: Admin,
  plan: Plan,
  applicationId: string,
): Promise<ViewProgress> {
  const layout = layoutOf(plan);
  const tasks = await readTasks(admin, layout.stages, plan, applicationId);
  const lagOf = (isInput: boolean) =>
    sum(
      tasks
        .filter(({ stage }) => (stage.input !== undefined) === isInput)
        .map(({ offset, end }) => Math.max(0, end - offset)),
    );
  const total = (mark: Mark) => sum(tasks.map(({ marks }) => marks.get(mark) ?? 0));
  const watermarkMs = Math.min(
    ...tasks
      .filter(({ stage }) => hasWatermark(stage))
      .map(({ marks }) => marks.get('watermark') ?? -Infinity),
  );
  const writers = tasks.filter(({ stage }) => stage === layout.table?.stage);
  return {
    lag: lagOf(true),
    internalLag: lagOf(false),
    lateCount: total('late'),
    badCount: total('bad'),
    stateBytes: total('state bytes'),
    watermarkMs: Number.isFinite(watermarkMs) ? watermarkMs : undefined,
    // A stream has nothing to write again.
    revision: Math.min(...writers.map(({ marks }) => marks.get('revision') ?? 0)),
    offsets: tasks.map(({ topic, partition, offset, end }) => ({ topic, partition, offset, end })),
  };
}

export async function readTasks(
  admin: Admin,
  stages: readonly Stage[],
  { partitionCount }: Plan,
  applicationId: string,
): Promise<TaskProgress[]> {
  const committed = await admin.listGroupOffsets(applicationId);
  const ofStage = async (stage: Stage): Promise<TaskProgress[]> => {
    const topic = stage.input?.topic ?? `${applicationId}-${nameOf(stage)}`;
    const extents = await extentsOf(admin, topic).catch((error: unknown) => {
      // The first instance creates the repartition topics.
      if (stage.input !== undefined || !isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION'))
        throw error;
      return Array.from({ length: partitionCount }, (_, partition) => ({
        partition,
        start: 0,
        end: 0,
      }));
    });
    const own = new Map(
      committed.filter((each) => each.topic === topic).map((each) => [each.partition, each]),
    );
    return extents.map(({ partition, start, end }) => {
      const { offset = start, metadata } = own.get(partition) ?? {};
      const marks = decodeOffsetMetadata(metadata ?? '').marks as ReadonlyMap<Mark, number>;
      return { stage, topic, partition, offset: Math.max(offset, start), end, marks };
    });
  };
  return (await Promise.all(stages.map(ofStage))).flat();
}

/** An open transaction counts, since its records are still to come. */
export async function extentsOf(admin: Admin, topic: string) {
  const [description] = await admin.describeTopics([topic]);
  const partitions = description?.partitions ?? [];
  const at = (time: number) => offsetsAt(admin, topic, partitions, time, 'read_uncommitted');
  const [starts, ends] = await Promise.all([at(SpecialTime.earliest), at(SpecialTime.latest)]);
  return partitions.map(({ partition }) => ({
    partition,
    start: starts.get(partition) ?? 0,
    end: ends.get(partition) ?? Infinity,
  }));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
