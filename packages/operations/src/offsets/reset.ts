/** `@odradek/operations/offsets`: plans new offsets for a group. `admin.alterGroupOffsets` commits them. */

import type { Admin, TopicPartition } from '@odradek/client/any-world';
import { OperationError } from '../context/errors.ts';
import { keyOf } from '../partition-key.ts';

export type ResetTarget =
  | { readonly type: 'earliest' | 'latest' }
  /** `offsets` take the place of the committed ones, for a share group. */
  | { readonly type: 'current'; readonly offsets?: ReadonlyMap<string, number> }
  | { readonly type: 'offset'; readonly offset: number }
  | { readonly type: 'shift'; readonly by: number }
  | { readonly type: 'time'; readonly timestamp: number }
  | { readonly type: 'plan'; readonly offsets: ReadonlyMap<string, number> };

export interface PlannedOffset extends TopicPartition {
  readonly offset: number;
}

export interface ResetPlan {
  readonly offsets: readonly PlannedOffset[];
  /** Messages about adjusted offsets. */
  readonly warnings: readonly string[];
  /** Only for a time: the partitions without a record from then on. All warnings are about these. */
  readonly pastEnd?: readonly TopicPartition[];
}

/** Why no plan is possible. */
export class ResetProblem extends OperationError {
  constructor(message: string) {
    super('offsets.invalid-reset', message);
    this.name = 'ResetProblem';
  }
}

/** `topic` means all partitions, `topic:0,2` only some. */
export async function partitionsOf(
  admin: Admin,
  texts: readonly string[],
): Promise<readonly TopicPartition[]> {
  const some = texts.filter((text) => text.includes(':')).flatMap(somePartitions);
  const whole = texts.filter((text) => !text.includes(':'));
  const described = whole.length === 0 ? [] : await admin.describeTopics(whole);
  const all = described.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition }) => ({ topic, partition })),
  );
  return [...some, ...all];
}

export function somePartitions(text: string): readonly TopicPartition[] {
  const [topic, list, ...rest] = text.split(':');
  if (topic === undefined || list === undefined || rest.length > 0) {
    throw new ResetProblem(`Invalid topic arg '${text}', expected topic name and partitions`);
  }
  return list.split(',').map((number) => {
    if (!/^\d+$/.test(number)) {
      throw new ResetProblem(`Invalid partition '${number}' specified in topic arg '${text}''`);
    }
    return { topic, partition: Number(number) };
  });
}

/** Changes nothing. Offsets outside of a log are moved to its nearest end, with a warning. */
export async function planReset(
  admin: Admin,
  groupId: string,
  partitions: readonly TopicPartition[],
  target: ResetTarget,
): Promise<ResetPlan> {
  switch (target.type) {
    case 'earliest':
      return { offsets: await offsetsAt(admin, partitions, EARLIEST), warnings: [] };
    case 'latest':
      return { offsets: await offsetsAt(admin, partitions, LATEST), warnings: [] };
    case 'time':
      return atTime(admin, partitions, target.timestamp);
    case 'offset':
      return withinLog(
        admin,
        partitions.map((each) => ({ ...each, offset: target.offset })),
      );
    case 'shift':
      return shifted(admin, groupId, partitions, target.by);
    case 'current':
      return current(admin, partitions, target.offsets ?? (await committedOffsets(admin, groupId)));
    case 'plan': {
      const planned = partitions.flatMap((each) => {
        const offset = target.offsets.get(keyOf(each));
        return offset === undefined ? [] : { ...each, offset };
      });
      return withinLog(admin, planned);
    }
  }
}

const LATEST = -1;
const EARLIEST = -2;

/** The offsets at a time, or at one of `SpecialTime`. */
export async function offsetsAt(
  admin: Admin,
  partitions: readonly TopicPartition[],
  timestamp: number,
): Promise<readonly PlannedOffset[]> {
  const questions = partitions.map(({ topic, partition }) => ({ topic, partition, timestamp }));
  const found = await admin.listOffsets(questions);
  return found.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
}

async function atTime(
  admin: Admin,
  partitions: readonly TopicPartition[],
  timestamp: number,
): Promise<ResetPlan> {
  const found = await offsetsAt(admin, partitions, timestamp);
  const none = found.filter(({ offset }) => offset < 0);
  const ends = new Map(
    (await offsetsAt(admin, none, LATEST)).map((each) => [keyOf(each), each.offset]),
  );
  return {
    offsets: found.map((each) => ({
      ...each,
      offset: each.offset < 0 ? (ends.get(keyOf(each)) ?? 0) : each.offset,
    })),
    warnings: none.map(
      ({ topic, partition }) =>
        `Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.`,
    ),
    pastEnd: none.map(({ topic, partition }) => ({ topic, partition })),
  };
}

async function shifted(
  admin: Admin,
  groupId: string,
  partitions: readonly TopicPartition[],
  by: number,
): Promise<ResetPlan> {
  const committed = await committedOffsets(admin, groupId);
  return withinLog(
    admin,
    partitions.map((each) => {
      const now = committed.get(keyOf(each));
      if (now === undefined) {
        throw new ResetProblem(
          `Cannot shift offset for partition ${keyOf(each)} since there is no current committed offset`,
        );
      }
      return { ...each, offset: now + by };
    }),
  );
}

async function current(
  admin: Admin,
  partitions: readonly TopicPartition[],
  committed: ReadonlyMap<string, number>,
): Promise<ResetPlan> {
  const without = partitions.filter((each) => !committed.has(keyOf(each)));
  const ends = await offsetsAt(admin, without, LATEST);
  const kept = partitions.flatMap((each) => {
    const offset = committed.get(keyOf(each));
    return offset === undefined ? [] : { ...each, offset };
  });
  return { offsets: [...kept, ...ends], warnings: [] };
}

/** Offsets outside of the log are replaced by its nearest end. */
async function withinLog(admin: Admin, wished: readonly PlannedOffset[]): Promise<ResetPlan> {
  const starts = new Map(
    (await offsetsAt(admin, wished, EARLIEST)).map((each) => [keyOf(each), each.offset]),
  );
  const ends = new Map(
    (await offsetsAt(admin, wished, LATEST)).map((each) => [keyOf(each), each.offset]),
  );
  const warnings: string[] = [];
  const offsets = wished.map((each) => {
    const key = keyOf(each);
    const start = starts.get(key) ?? 0;
    const end = ends.get(key) ?? 0;
    if (each.offset > end) {
      warnings.push(
        `New offset (${each.offset}) is higher than latest offset for topic partition ${key}. ` +
          `Value will be set to ${end}`,
      );
      return { ...each, offset: end };
    }
    if (each.offset < start) {
      warnings.push(
        `New offset (${each.offset}) is lower than earliest offset for topic partition ${key}. ` +
          `Value will be set to ${start}`,
      );
      return { ...each, offset: start };
    }
    return each;
  });
  return { offsets, warnings };
}

async function committedOffsets(
  admin: Admin,
  groupId: string,
): Promise<ReadonlyMap<string, number>> {
  const committed = await admin.listGroupOffsets(groupId);
  return new Map(committed.map((each) => [keyOf(each), each.offset]));
}
