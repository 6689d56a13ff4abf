/**
 * The load of each partition. It queries the log directories of all brokers, uses the sizes that the
 * partition's leader reports, and computes the write rate from the growth between two queries.
 *
 * Reads are not included, since Kafka's APIs do not report them by partition. Spec: KIP-113
 * (DescribeLogDirs).
 */
import type { Immutable } from '@odradek/machines';
import type { PartitionLoad } from '@odradek/machines/balance';
import type { ClusterState } from '@odradek/machines/cluster';
import type { Decoded } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import type { Clock } from '@odradek/world';
import type { Peers } from '../../peers/peers.ts';

type Answer = Decoded<typeof wire.describeLogDirs.response>;

interface Measurement extends PartitionLoad {
  readonly leader: number;
  readonly atMs: number;
}

const TIMEOUT_MS = 10_000;
/** The weight of the latest measurement in the average rate, which smooths out bursts. */
const LATEST_WEIGHT = 0.5;
const nothing: PartitionLoad = { bytes: 0, bytesPerSecond: 0 };

export class BrokerLoads {
  readonly #clock: Clock;
  readonly #peers: Pick<Peers, 'broker'>;
  /** By topic and partition. */
  readonly #seen = new Map<string, Measurement[]>();

  constructor(clock: Clock, peers: Pick<Peers, 'broker'>) {
    this.#clock = clock;
    this.#peers = peers;
  }

  of(topic: string, partition: number): PartitionLoad {
    return this.#seen.get(topic)?.[partition] ?? nothing;
  }

  /**
   * Queries the brokers and returns those that did not answer. Their partitions keep the previous
   * values.
   */
  async measure(state: Immutable<ClusterState>, brokers: readonly number[]): Promise<number[]> {
    // Each answer is read when it arrives: all at once would block the controller.
    const silent = await Promise.all(
      brokers.map(async (id) => {
        const answer = await this.#ask(id);
        if (answer === undefined) return [id];
        this.#read(state, id, answer);
        return [];
      }),
    );
    for (const name of this.#seen.keys()) if (!state.topics.has(name)) this.#seen.delete(name);
    return silent.flat();
  }

  /** Another node is the controller now. */
  clear(): void {
    this.#seen.clear();
  }

  async #ask(broker: number): Promise<Answer | undefined> {
    try {
      const channel = this.#peers.broker(broker, 'balance');
      const answer = await channel.ask(
        wire.describeLogDirs,
        { topics: null },
        { timeoutMs: TIMEOUT_MS },
      );
      return answer.errorCode === errorCode.NONE ? answer : undefined;
    } catch {
      return undefined;
    }
  }

  #read(state: Immutable<ClusterState>, leader: number, { results }: Answer): void {
    const atMs = this.#clock.monotonicMs();
    for (const { topics } of results) {
      for (const { name, partitions } of topics) {
        const known = state.topics.get(name)?.partitions;
        for (const { partitionIndex, partitionSize: bytes, isFutureKey } of partitions) {
          if (known?.[partitionIndex]?.leader !== leader || isFutureKey) continue;
          const seen = this.#seen.get(name) ?? [];
          this.#seen.set(name, seen);
          const bytesPerSecond = rate(seen[partitionIndex], { leader, bytes, atMs });
          seen[partitionIndex] = { leader, bytes, bytesPerSecond, atMs };
        }
      }
    }
  }
}

function rate(
  before: Measurement | undefined,
  { leader, bytes, atMs }: Pick<Measurement, 'leader' | 'bytes' | 'atMs'>,
): number {
  if (before === undefined || before.leader !== leader || atMs <= before.atMs) {
    return before?.bytesPerSecond ?? 0;
  }
  // The size may shrink because of retention, which is no negative write rate.
  const written = Math.max(0, bytes - before.bytes);
  const now = (written * 1000) / (atMs - before.atMs);
  return LATEST_WEIGHT * now + (1 - LATEST_WEIGHT) * before.bytesPerSecond;
}
