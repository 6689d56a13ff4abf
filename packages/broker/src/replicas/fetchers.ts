/**
 * The fetchers of this node: a few for each leader (`num.replica.fetchers`). One is made for the
 * first partition that it copies, and stopped after the last.
 */
import type { FrameMemory } from '@odradek/client/connection';
import type { DiskError, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { BufferPool } from '../net/buffer-pool.ts';
import { Fetcher, type LeaderChannel } from './fetcher.ts';
import type { LostLeaders } from './lost-leaders.ts';
import type { Replica } from './replica.ts';
import type { FollowerMetadata } from './replica-view.ts';
import { ReplicationQuota } from './replication-quota.ts';

export interface FetchersParts {
  readonly config: NodeConfig;
  readonly metadata: FollowerMetadata;
  readonly counts: { committedRecords: number };
  /** Connections to other brokers, one for each `purpose`. */
  readonly peers: {
    broker(id: number, purpose: string, memory?: FrameMemory): LeaderChannel;
  };
  readonly lostLeaders: Pick<LostLeaders, 'add' | 'remove'>;
  /** Buffers for the answers of leaders. */
  readonly pool: BufferPool;
  readonly failed: (replica: Replica, error: DiskError) => void;
}

export class Fetchers {
  readonly #world: World;
  readonly #parts: FetchersParts;
  readonly #quota: ReplicationQuota;
  /** By the leader's id and the fetcher's number. */
  readonly #fetchers = new Map<string, Fetcher>();
  /** The key of the fetcher that copies each replica. */
  readonly #keys = new Map<Replica, string>();

  constructor(world: World, parts: FetchersParts) {
    this.#world = world;
    this.#parts = parts;
    this.#quota = new ReplicationQuota(world.clock, parts.config, 'follower');
  }

  all(): Iterable<Fetcher> {
    return this.#fetchers.values();
  }

  /** Copies the partition from this leader from now on, and from no other. */
  add(replica: Replica, leaderId: number): void {
    const number = this.#numberOf(replica);
    const key = `${leaderId}/${number}`;
    const before = this.#keys.get(replica);
    if (before !== undefined && before !== key) this.remove(replica);
    let fetcher = this.#fetchers.get(key);
    if (fetcher === undefined) {
      fetcher = this.#make(leaderId, number);
      this.#fetchers.set(key, fetcher);
    }
    this.#keys.set(replica, key);
    fetcher.add(replica);
  }

  remove(replica: Replica): void {
    const key = this.#keys.get(replica);
    if (key === undefined) return;
    this.#keys.delete(replica);
    const fetcher = this.#fetchers.get(key);
    fetcher?.remove(replica);
    if (fetcher?.count !== 0) return;
    fetcher.stop();
    this.#fetchers.delete(key);
    this.#parts.lostLeaders.remove(Number.parseInt(key, 10));
  }

  stop(): void {
    for (const fetcher of this.#fetchers.values()) fetcher.stop();
    this.#fetchers.clear();
    this.#keys.clear();
  }

  #make(leaderId: number, number: number): Fetcher {
    const { config, metadata, peers, pool, lostLeaders, counts, failed } = this.#parts;
    const channel = peers.broker(leaderId, `replication-${number}`, pool.memory);
    const from = { metadata, channel, quota: this.#quota, pool, counts };
    const reached = (isReached: boolean): void => {
      if (isReached) lostLeaders.remove(leaderId);
      else lostLeaders.add(leaderId);
    };
    const repairChannel = (): LeaderChannel => peers.broker(leaderId, 'repair');
    return new Fetcher({ world: this.#world, config, ...from, repairChannel, reached, failed });
  }

  /** Spreads the partitions of a topic over the fetchers. */
  #numberOf({ topic, partition }: Replica): number {
    const count = this.#parts.config.get('num.replica.fetchers');
    if (count === 1) return 0;
    let hash = partition;
    for (let i = 0; i < topic.length; i++) hash = (hash * 31 + topic.charCodeAt(i)) | 0;
    return (hash & 0x7fff_ffff) % count;
  }
}
