/** A view as a Streams topology: each stage is a source, one operator, its store, and its sinks. */
import type { Buffer } from 'node:buffer';
import { serdes } from '@odradek/client';
import type { Misfit } from '@odradek/records';
import { type Store, Topology } from '@odradek/streams';
import {
  bufferOf,
  MemoryByteStores,
  NO_HEADERS,
  type Operator,
  type OperatorContext,
  StoreDefinition,
} from '@odradek/streams/operators';
import type { RecordView } from '@odradek/wire/records';
import type { Input } from '../plan/plan.ts';
import { Tables } from '../state/tables.ts';
import type { Row } from '../values/value.ts';
import { StageTask, type ViewParts } from './stage-task.ts';
import { nameOf, type Stage } from './stages.ts';

interface TopologyParts extends ViewParts {
  readonly topic: string;
  /** `undefined` if nothing can be rejected. */
  readonly rejectedTopic: string | undefined;
  readonly inputIds?: ReadonlyMap<string, string>;
  readerOf(input: Input): (record: RecordView, partition: number) => unknown;
  /** For a partition that was added to its topic, once `readerOf` has given a row of it. */
  startOf(topic: string, partition: number): number | undefined;
}

export interface StageStore extends Store {
  readonly tables: Tables;
  /** Set while it is active. */
  task: StageTask | undefined;
}

/** The value for a sink that chooses partitions. */
interface Addressed {
  readonly partition: number;
  readonly bytes: Buffer | null;
}

const bytes = { key: serdes.buffer, value: serdes.buffer };
const addressed = {
  key: serdes.buffer,
  value: { serialize: ({ bytes }: Addressed) => bytes as Buffer },
  partitioner: ({ value }: { value: Addressed }, _: string, count: number) =>
    value.partition % count,
};

export function topologyOf(view: TopologyParts): Topology {
  const { plan, layout, topic, rejectedTopic } = view;
  const topology = new Topology();
  for (const stage of layout.stages) {
    const { input } = stage;
    const name = nameOf(stage);
    const store = input === undefined ? storeOf(name) : undefined;
    const parents = [name];
    if (input === undefined) topology.addInternalTopic(name, { partitions: plan.partitionCount });
    topology.addSource(`${name}-source`, {
      ...bytes,
      topics: input?.topic ?? name,
      topicId: input && view.inputIds?.get(input.topic),
      read: input && view.readerOf(input),
    });
    topology.addOperator(name, (context) => operatorOf(view, stage, store, context), [
      `${name}-source`,
    ]);
    if (store !== undefined) topology.addStateStore(store, parents);
    const targets = layout.stages.filter(({ senders }) => senders.includes(stage));
    for (const target of targets.map(nameOf))
      topology.addSink(`${name}-to-${target}`, { ...addressed, topic: target, parents });
    if (layout.writers.includes(stage)) {
      if (isKeyless(view)) topology.addSink(`${name}-output`, { ...addressed, topic, parents });
      else topology.addSink(`${name}-output`, { ...bytes, topic, parents });
    }
    if (rejectedTopic !== undefined)
      topology.addSink(`${name}-rejected`, {
        ...{ key: serdes.string, value: serdes.string, topic: rejectedTopic, parents },
      });
  }
  return topology;
}

/** Its records stay in the order of the partition that they come from. */
function isKeyless({ plan: { output } }: ViewParts): boolean {
  return output.kind === 'stream' && output.key.length === 0;
}

function storeOf(name: string): StoreDefinition<StageStore> {
  const definition: StoreDefinition<StageStore> = new StoreDefinition({
    name,
    isLogged: true,
    isPersistent: true,
    open(context): StageStore {
      const changelog = context.changelogOf(definition);
      const tables = new Tables(context.bytes, (key, value) =>
        changelog.log(
          bufferOf(key),
          value === undefined ? null : bufferOf(value),
          undefined,
          NO_HEADERS,
        ),
      );
      return {
        name,
        tables,
        task: undefined,
        restore: (key, value) => tables.restore(key.toString('latin1'), value?.toString('latin1')),
      };
    },
  });
  return definition;
}

function operatorOf(
  view: TopologyParts,
  stage: Stage,
  definition: StoreDefinition<StageStore> | undefined,
  context: OperatorContext<unknown, unknown>,
): Operator<unknown, unknown> {
  const { partition, marks, current } = context;
  const name = nameOf(stage);
  const store = definition && context.store(definition);
  let nowMs = context.wallClockMs;
  const forward = (sink: string, key: unknown, value: unknown): void =>
    context.forwardTo(sink, key, value, nowMs, NO_HEADERS);
  const output = `${name}-output`;
  const task = new StageTask(view, {
    stage,
    partition,
    tables: store?.tables ?? new Tables(new MemoryByteStores(), () => undefined),
    marks: {
      get: (mark) => marks.get(mark),
      set(mark, value) {
        context.noteEmitted();
        marks.set(mark, value);
      },
    },
    write: isKeyless(view)
      ? (_, bytes) => forward(output, null, { partition, bytes })
      : (key, value) => forward(output, key, value),
    send: (target, to, bytes) =>
      forward(`${name}-to-${nameOf(target)}`, null, { partition: to, bytes }),
    reject: (rejection) => forward(`${name}-rejected`, null, JSON.stringify(rejection)),
    nowMs: () => (nowMs = context.wallClockMs),
  });
  if (store !== undefined) store.task = task;
  const { input } = stage;
  const isAdded = input !== undefined && partition >= input.partitionCount;
  return {
    process(_, value) {
      if (input === undefined) return task.receive(value as Buffer);
      if (isAdded) task.startAt(view.startOf(input.topic, partition) ?? -Infinity);
      task.read(value as Row | Misfit, current.offset);
    },
    flush: () => task.flush(),
    close() {
      if (store !== undefined) store.task = undefined;
    },
  };
}
