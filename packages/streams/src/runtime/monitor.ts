/** Reads the metrics of an instance from the counters of its parts, and logs inputs that wait or are ahead of the clock. */

import { Sampler } from '@odradek/world';
import type { StreamsMetric } from '../metrics/metric.ts';
import { Rates } from '../metrics/rates.ts';
import { type TaskState } from '../task/task-state.ts';
import type { AssignedTask } from './assigned-task.ts';
import type { Member } from './member.ts';
import type { StreamsState } from './options.ts';

type Tags = StreamsMetric['tags'];
type Values = Readonly<Record<string, number>>;

const SAMPLE_MS = 30_000;
const WARN_EVERY_MS = 10_000;
/** The values of Java's `client-state` (KIP-1091), which has no `stalled`. */
const stateNumbers: Readonly<Record<StreamsState, number>> = {
  created: 0,
  rebalancing: 1,
  running: 2,
  'pending-shutdown': 3,
  'not-running': 4,
  error: 6,
  stalled: 7,
};

export class Monitor {
  readonly #member: Member;
  readonly #clientId: string;
  readonly #rates: Rates;
  readonly #sampler: Sampler;
  readonly #loggedAhead = new WeakMap<TaskState, string>();
  /** The offsets at which inputs waited for their serdes at the last check. */
  #pending = new Map<object, number>();
  #checkAtMs = 0;
  #sampleAtMs: number;
  #warnAtMs = 0;

  constructor(member: Member, clientId: string) {
    this.#member = member;
    this.#clientId = clientId;
    const { clock, report } = member.parts.world;
    this.#sampler = new Sampler(clock, report);
    this.#rates = new Rates(this.#nowMs());
    this.#sampleAtMs = this.#nowMs() + SAMPLE_MS;
  }

  /** Must be called often. */
  update(): void {
    this.#sampler.take('the state of the inputs', this.#update);
  }

  metrics(state: StreamsState): readonly StreamsMetric[] {
    return this.#sampler.take('the metrics of the instance', () => this.#metrics(state)) ?? [];
  }

  readonly #update = (): void => {
    const nowMs = this.#nowMs();
    if (nowMs >= this.#warnAtMs) this.#warnOfFuture();
    if (nowMs >= this.#checkAtMs) this.#warnOfPending(nowMs);
    if (nowMs < this.#sampleAtMs) return;
    this.#sampleAtMs = nowMs + SAMPLE_MS;
    this.#rates.startPeriod(this.#read(), nowMs);
    for (const timings of Object.values(this.#member.processing.timings)) timings.startPeriod();
  };

  #metrics(state: StreamsState): readonly StreamsMetric[] {
    const tags = { 'client-id': this.#clientId, 'process-id': this.#member.processId };
    const client = metricsOf(
      'stream',
      tags,
      {},
      {
        'client-state': stateNumbers[state],
        'alive-stream-threads': Number(['running', 'rebalancing', 'stalled'].includes(state)),
        'failed-stream-threads': Number(state === 'error'),
      },
    );
    const read = this.#read();
    return [...client, ...read, ...this.#rates.of(read, this.#nowMs())];
  }

  #read(): readonly StreamsMetric[] {
    const { tasks, processing, recoveryCount } = this.#member;
    const tags = { 'thread-id': `${this.#clientId}-StreamThread-1` };
    const periodMs = Math.max(1, this.#nowMs() - this.#rates.sinceMs);
    const timed = Object.entries(processing.timings).flatMap(([name, timings]) =>
      metricsOf(
        'stream-thread',
        tags,
        { [name]: timings.total },
        {
          [`${name}-latency-avg`]: timings.averageMs,
          [`${name}-latency-max`]: timings.maxMs,
          [`${name}-ratio`]: timings.recentMs / periodMs,
        },
      ),
    );
    const counted = metricsOf('stream-thread', tags, {
      'task-created': tasks.createdCount,
      'task-closed': tasks.createdCount - tasks.all.length,
      recovery: recoveryCount,
    });
    const ofTasks = tasks.all.flatMap((task) => [
      ...this.#sampler.takeEach('the metrics of a task', () =>
        this.#readTask(task, { ...tags, 'task-id': task.id }),
      ),
    ]);
    return [...timed, ...counted, ...ofTasks];
  }

  *#readTask({ task, running, storage, role }: AssignedTask, tags: Tags): Generator<StreamsMetric> {
    const restored = sum(storage.changelogs, (each) => each.restoredCount);
    const remaining = sum(storage.changelogs, (each) => Math.max(0, each.endOffset - each.offset));
    const counted = role === 'standby' ? { update: restored } : { restore: restored };
    yield* metricsOf('stream-task', tags, counted, {
      'restore-remaining-records-total': remaining,
    });
    if (running === undefined) return;
    const totals = {
      process: sum(running.inputs, (input) => input.processedCount),
      punctuate: task.state.punctuationCount,
      'dropped-records': task.droppedCount,
      'enforced-processing': running.enforcedCount,
    };
    yield* metricsOf('stream-task', tags, totals, { 'cache-size-bytes-total': task.cacheBytes });
    const { consumer } = this.#member.parts;
    for (const input of running.inputs) {
      const { topic, source, processedCount, endOffset, position } = input;
      const unfetched = consumer.isAssigned(input) ? consumer.lag(input) : undefined;
      const lag =
        unfetched === undefined ? {} : { 'records-lag': unfetched + endOffset - position };
      const ofNode = { ...tags, 'processor-node-id': source.name, topic };
      yield* metricsOf('stream-topic', ofNode, { 'records-consumed': processedCount }, lag);
    }
    for (const { node, topic, recordCount } of task.sinks.flatMap(({ produced }) => produced)) {
      const ofNode = { ...tags, 'processor-node-id': node, topic };
      yield* metricsOf('stream-topic', ofNode, { 'records-produced': recordCount });
    }
  }

  #warnOfPending(nowMs: number): void {
    const { tasks, parts } = this.#member;
    const inputs = tasks.all.flatMap(({ running }) => running?.inputs ?? []);
    const pending = inputs.filter(({ isPending }) => isPending);
    for (const { topic, partition, offset, outage } of pending.filter(
      (input) => this.#pending.get(input) === input.offset,
    ))
      parts.world.report.warn('a task waits for the serde of a record; check its schema registry', {
        topic,
        partition,
        offset,
        ...(outage !== undefined && { reason: outage }),
      });
    this.#pending = new Map(pending.map((input) => [input, input.offset]));
    this.#checkAtMs = nowMs + WARN_EVERY_MS;
  }

  #warnOfFuture(): void {
    const { tasks, parts } = this.#member;
    for (const { task } of [tasks.global, ...tasks.all]) {
      const { ahead } = task.state;
      if (ahead === undefined || ahead === this.#loggedAhead.get(task.state)) continue;
      parts.world.report.warn('a record from the future closes windows early', { record: ahead });
      this.#loggedAhead.set(task.state, ahead);
      this.#warnAtMs = this.#nowMs() + WARN_EVERY_MS;
    }
  }

  #nowMs(): number {
    return this.#member.parts.world.clock.monotonicMs();
  }
}

function metricsOf(
  level: string,
  tags: Tags,
  totals: Values,
  gauges: Values = {},
): StreamsMetric[] {
  const group = `${level}-metrics`;
  const listed = (values: Values, type: StreamsMetric['type'], suffix: string) =>
    Object.entries(values).map(([name, value]) => ({
      group,
      name: name + suffix,
      tags,
      type,
      value,
    }));
  return [...listed(totals, 'counter', '-total'), ...listed(gauges, 'gauge', '')];
}

function sum<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((total, item) => total + valueOf(item), 0);
}
