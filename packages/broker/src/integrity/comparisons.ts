/**
 * Compares replicas of this broker with the other in-sync ones, and keeps the differences until they are
 * gone. It changes no log. See decision 66.
 */
import type { Immutable } from '@odradek/machines';
import type { Partition } from '@odradek/machines/cluster';
import { RecordsError } from '@odradek/wire/records';
import {
  compareReplicas,
  type ReplicaDifference,
  type ReplicaProblem,
} from '@odradek/wire/stored-batches';
import type { World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replica } from '../replicas/replica.ts';
import { type Pace, ReplicaReads } from './replica-reads.ts';

export interface ComparisonsParts {
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly peers: Peers;
}

type Difference = ReplicaDifference & { readonly type: ReplicaProblem['type'] };

type Outcome =
  | { readonly type: 'incomplete'; readonly reason: string }
  | {
      readonly type: 'equal' | 'different';
      readonly brokers: readonly number[];
      readonly differences: readonly Difference[];
    };

/** A replica that is to be compared again before the next check of all logs. */
interface Case {
  /** Found once. */
  suspected: readonly Difference[];
  /** Found twice in a row. */
  reported: readonly Difference[];
  /** Comparisons in a row that were incomplete. */
  failureCount: number;
  dueMs: number;
}

const AGAIN_MS = 60_000;
/** A comparison that has taken long is repeated after so many times its duration. */
const REST_FACTOR = 10;
/** With pauses that double. After these, a replica without a difference waits for the next check of all. */
const FAILURES_MAX = 6;
/** About 20 MB. */
const KEYS_MAX = 100_000;
const LOOK_MS = 1000;

export class Comparisons {
  readonly #world: World;
  readonly #parts: ComparisonsParts;
  readonly #cases = new Map<Replica, Case>();
  #nextLookMs = 0;
  readonly counts: Record<Outcome['type'], number> = { equal: 0, different: 0, incomplete: 0 };

  constructor(world: World, parts: ComparisonsParts) {
    this.#world = world;
    this.#parts = parts;
  }

  *differences(): Generator<readonly [Replica, Difference]> {
    for (const [replica, { reported }] of this.#cases) {
      if (!replica.closed) for (const difference of reported) yield [replica, difference];
    }
  }

  /** Nothing would end them while the check is off. */
  forget(): void {
    this.#cases.clear();
  }

  /** Repeats the comparisons that are due, from their first difference on. */
  async compareAgain(pace: Pace): Promise<void> {
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs < this.#nextLookMs) return;
    this.#nextLookMs = nowMs + LOOK_MS;
    for (const [replica, { dueMs, suspected, reported }] of [...this.#cases]) {
      if (replica.closed) this.#cases.delete(replica);
      if (dueMs > nowMs || !this.#cases.has(replica)) continue;
      const offsets = [...suspected, ...reported].map(({ offset }) => offset);
      await this.compare(replica, pace, offsets.length > 0 ? Math.min(...offsets) : 0);
    }
  }

  async compare(replica: Replica, pace: Pace, fromOffset = 0): Promise<void> {
    const { clock, report } = this.#world;
    const { topic, partition } = replica;
    if (!this.#cases.has(replica) && (this.#partitionOf(replica)?.replicas.length ?? 0) < 2) return;
    const startedMs = clock.monotonicMs();
    const outcome = await this.#outcomeOf(replica, pace, fromOffset).catch(
      (error: unknown): Outcome => {
        if (!(error instanceof RecordsError) && !replica.log.isClosed) replica.diskFailed(error);
        return { type: 'incomplete', reason: String(error) };
      },
    );
    this.counts[outcome.type]++;
    const known = this.#cases.get(replica) ?? {
      suspected: [],
      reported: [],
      failureCount: 0,
      dueMs: 0,
    };
    if (outcome.type === 'incomplete') {
      report.debug('replicas were not compared', { topic, partition, reason: outcome.reason });
      known.failureCount = Math.min(known.failureCount + 1, FAILURES_MAX + 1);
    } else {
      this.#note(replica, known, outcome);
    }
    const hasDifferences = known.suspected.length + known.reported.length > 0;
    const isUnfinished = known.failureCount > 0 && known.failureCount <= FAILURES_MAX;
    if (!hasDifferences && !isUnfinished) return void this.#cases.delete(replica);
    const nowMs = clock.monotonicMs();
    const againMs = Math.min(AGAIN_MS, this.#parts.config.get('log.check.interval.ms'));
    const pauseMs = hasDifferences ? againMs : againMs * 2 ** (known.failureCount - 1);
    known.dueMs = nowMs + Math.max(pauseMs, (nowMs - startedMs) * REST_FACTOR);
    this.#cases.set(replica, known);
  }

  #note(
    replica: Replica,
    known: Case,
    { brokers, differences }: Exclude<Outcome, { type: 'incomplete' }>,
  ): void {
    const { report } = this.#world;
    const { topic, partition } = replica;
    const { suspected, reported } = known;
    const { replicas = [] } = this.#partitionOf(replica) ?? {};
    // A broker that is down, or out of sync, may still have its records.
    const unjudged = reported.filter((each) => isAmong(each, replicas) && !isAmong(each, brokers));
    const confirmed = differences.filter((each) =>
      [...suspected, ...reported].some((earlier) => isAlike(each, earlier)),
    );
    known.suspected = differences.filter((each) => !confirmed.includes(each));
    known.reported = [...confirmed, ...unjudged];
    known.failureCount = 0;
    for (const difference of confirmed) {
      if (reported.some((earlier) => isAlike(difference, earlier))) continue;
      const { type, offset, broker, others } = difference;
      report.warn('the replicas of a partition differ', {
        ...{ topic, partition, firstOffset: offset, broker, type, otherBrokers: others.join() },
        advice: 'see docs/operate/damaged-data.md',
      });
    }
    if (reported.length > 0 && known.reported.length + known.suspected.length === 0)
      report.info('the replicas of a partition agree again', { topic, partition });
  }

  async #outcomeOf(replica: Replica, pace: Pace, wantedOffset: number): Promise<Outcome> {
    const { metadata, peers: channels } = this.#parts;
    const { nodeId, brokerEpoch } = metadata;
    const { leaderEpoch, log } = replica;
    const others = (this.#partitionOf(replica)?.isr ?? []).filter((id) => id !== nodeId);
    // The local replica is read first, so that its digest is at hand for the others.
    const brokers = [nodeId, ...others];
    const isUnchanged = (): boolean =>
      !replica.closed &&
      replica.log === log &&
      replica.leaderEpoch === leaderEpoch &&
      brokers.every((id) => this.#partitionOf(replica)?.isr.includes(id));
    if (!isUnchanged()) return { type: 'incomplete', reason: 'this replica is not in sync' };
    if (others.length === 0)
      return this.#partitionOf(replica)?.replicas.length === 1
        ? { type: 'equal', brokers, differences: [] }
        : { type: 'incomplete', reason: 'no other replica is in sync' };
    const peers = others.map((id) => ({
      id,
      isInSync: true,
      channel: channels.broker(id, 'comparison'),
    }));
    const reads = new ReplicaReads({ replica, brokerEpoch, peers, pace, isUnchanged });
    const differences = await differencesOf(replica, reads, brokers, wantedOffset);
    if (typeof differences === 'string') return { type: 'incomplete', reason: differences };
    if (!isUnchanged()) return { type: 'incomplete', reason: 'the partition has changed' };
    return { type: differences.length > 0 ? 'different' : 'equal', brokers, differences };
  }

  #partitionOf({ topicId, partition }: Replica): Immutable<Partition> | undefined {
    return this.#parts.metadata.state.topicsById.get(topicId)?.partitions[partition];
  }
}

/** Of the records that are committed now. A text says why they are not known. */
async function differencesOf(
  replica: Replica,
  reads: ReplicaReads,
  brokers: readonly number[],
  wantedOffset: number,
): Promise<readonly Difference[] | string> {
  const toOffset = replica.highWatermark;
  // It starts again only at a later offset, or once with the rules for compacted logs.
  for (;;) {
    const fromOffset = Math.max(wantedOffset, reads.startOffset);
    const { isCompacted } = reads;
    reads.begin(toOffset);
    const problems = await compareReplicas({
      ...{ brokers, fromOffset, toOffset, isCompacted, keysMax: KEYS_MAX },
      read: (broker, offset) => reads.read(broker, offset),
      // A new leader may have compacted beyond its high watermark, but not beyond the log of one in sync.
      endOffset: async () => reads.extendToEnd(),
    });
    const differences = problems.flatMap(({ type, difference }) =>
      difference === undefined ? [] : { ...difference, type },
    );
    if (reads.failure === undefined && differences.length === 0) return [];
    if (reads.startOffset > fromOffset) continue;
    if (reads.failure !== undefined) return reads.failure;
    if (reads.isCompacted === isCompacted)
      return [...new Map(differences.map((each) => [each.broker, each])).values()];
  }
}

function isAmong({ broker, others }: Difference, brokers: readonly number[]): boolean {
  return brokers.includes(broker) && others.some((id) => brokers.includes(id));
}

/** Offsets change with retention and compaction, and with two replicas either may be named first. */
function isAlike(a: Difference, b: Difference): boolean {
  return a.broker === b.broker || (a.others.includes(b.broker) && b.others.includes(a.broker));
}
