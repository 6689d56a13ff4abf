/** What a node knows of delayed delivery. Its code is loaded with the first staging topic. */
import type { RecordInspector } from '@odradek/log';
import { ruleTopicOf, targetTopicOf } from '@odradek/wire/delays';
import type { World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { MetricFamily, Sample } from '../metrics/registry.ts';
import type { Replica } from '../replicas/replica.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';

export interface DelayParts {
  readonly world: World;
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly replicas: Pick<ReplicaSet, 'byName'>;
  readonly site: { readonly sendsClientsAway: boolean; onChange(listener: () => void): () => void };
  readonly stagingTopics: ReadonlySet<string>;
  /** The options of a client, also those with the node's own identity. */
  readonly ownClient: () => { readonly bootstrapServers: string };
}

/** Of one staging partition. */
export interface DelayReport {
  /** The target. */
  readonly topic: string;
  readonly waitingCount: number;
  readonly behindMs: number;
  readonly deliveredCount: number;
  readonly refusedCount: number;
  /** The error with which the target has last refused a record that waits for its next try. */
  readonly refusal: string | undefined;
}

export interface RunningDelays {
  readonly reports: readonly DelayReport[];
  /** That of the target, except for the forwarder's own records. */
  contractOf(replica: Replica, transactionalId: string | null): Pick<Replica, 'topic' | 'contract'>;
  /** `next` gets the records that can be delayed. */
  checkOf(
    replica: Replica,
    transactionalId: string | null,
    next?: RecordInspector,
  ): RecordInspector;
  /** The time of day has been moved. */
  wake(): void;
  stop(): void;
}

export type OpenDelays = () => Promise<(parts: DelayParts) => RunningDelays>;

export class DelayHost {
  running: RunningDelays | undefined;
  readonly #parts: DelayParts;
  readonly #open: OpenDelays;
  readonly #topics = new Set<string>();
  #state: 'unused' | 'loaded' | 'stopped' = 'unused';
  #stopListening: (() => void) | undefined;

  constructor(parts: Omit<DelayParts, 'stagingTopics'>, open: OpenDelays) {
    this.#parts = { ...parts, stagingTopics: this.#topics };
    this.#open = open;
  }

  start(): void {
    const { metadata } = this.#parts;
    for (const name of metadata.state.topics.keys()) this.#note(name);
    this.#stopListening = metadata.onChange(({ partitions, deletedTopics }) => {
      for (const { name } of deletedTopics) this.#topics.delete(name);
      for (const id of partitions.keys()) this.#note(metadata.state.topicsById.get(id)?.name ?? '');
    });
  }

  stop(): void {
    this.#state = 'stopped';
    this.#stopListening?.();
    this.running?.stop();
  }

  families(): MetricFamily[] {
    const family = (
      name: string,
      type: 'gauge' | 'counter',
      help: string,
      valueOf: (reports: readonly DelayReport[]) => number,
    ): MetricFamily => ({
      ...{ name: `odradek_delayed_${name}`, type, help },
      samples: () =>
        Array.from(
          Map.groupBy(this.running?.reports ?? [], ({ topic }) => topic),
          ([topic, reports]) => ({
            labels: { topic },
            value: valueOf(reports),
          }),
        ),
    });
    const sum =
      (count: 'waitingCount' | 'deliveredCount' | 'refusedCount') =>
      (reports: readonly DelayReport[]) =>
        reports.reduce((total, report) => total + report[count], 0);
    return [
      family(
        'waiting_records',
        'gauge',
        'Delayed records and schedules that are waiting. Cancelled records and schedules are included until they are due. NaN while the broker is still counting.',
        sum('waitingCount'),
      ),
      family(
        'behind_seconds',
        'gauge',
        'How many seconds the delivery of delayed records is behind schedule.',
        (reports) => Math.max(...reports.map(({ behindMs }) => behindMs / 1000)),
      ),
      family(
        'delivered_records_total',
        'counter',
        'Delayed records that have been delivered.',
        sum('deliveredCount'),
      ),
      family(
        'refused_records_total',
        'counter',
        'The number of times that a topic has refused a delayed record. The record stays waiting for another attempt.',
        sum('refusedCount'),
      ),
      {
        name: 'odradek_delayed_refusing',
        type: 'gauge',
        help: '1 while a delayed record is waiting for another delivery attempt, because its topic has refused it. The label `error` names the error.',
        samples: () => this.#refusals(),
      },
      {
        name: 'odradek_delayed_paused',
        type: 'gauge',
        help: '1 for a topic whose delayed delivery is paused, because its staging topic `__delayed.TOPIC` has `delayed.delivery.enable=false`.',
        samples: () =>
          [...this.#topics]
            .filter((name) => !this.#parts.config.topic(name).get('delayed.delivery.enable'))
            .map((name) => ({ labels: { topic: ruleTopicOf(name) }, value: 1 })),
      },
    ];
  }

  /** One for each topic, since several partitions mostly have the same error. */
  #refusals(): Iterable<Sample> {
    const samples = new Map<string, Sample>();
    for (const { topic, refusal } of this.running?.reports ?? [])
      if (refusal !== undefined)
        samples.set(topic, { labels: { topic, error: refusal }, value: 1 });
    return samples.values();
  }

  #note(topic: string): void {
    if (targetTopicOf(topic) === undefined) return;
    this.#topics.add(topic);
    if (this.#state !== 'unused') return;
    this.#state = 'loaded';
    this.#open().then(
      (start) => {
        if (this.#state === 'loaded') this.running = start(this.#parts);
      },
      (error: unknown) =>
        this.#parts.world.report.error('delayed delivery cannot run on this node', {
          reason: String(error),
        }),
    );
  }
}
