/**
 * Tiered storage on one broker: finds the replicas that need it, and runs their tasks. It is only loaded
 * if `remote.log.storage.url` is set.
 *
 * Spec: KIP-405, KIP-950 (switching off), KIP-956 (quotas), KIP-1005 and KIP-1023 (offsets).
 */
import { Limiter, type ObjectStore, observedStore, StoreError } from '@odradek/world';
import { every, type Job } from '../jobs/every.ts';
import type { Replica } from '../replicas/replica.ts';
import { Throttle } from '../replicas/throttle.ts';
import type { RemoteFigures, TierStatus } from '../report/tier-metrics.ts';
import type { TierProblem } from '../report/tier-problems.ts';
import type { TierContext, TierParts } from './context.ts';
import { DeletedTopics } from './deleted-topics.ts';
import { Journal } from './journal.ts';
import { ClusterLayout } from './layout.ts';
import { Problems } from './problems.ts';
import { ReadCache } from './read-cache.ts';
import { StoreCheck } from './store-check.ts';
import { TieredReplica } from './tiered-replica.ts';

const INDEX_CACHE_BYTES = 32 * 1024 * 1024;
const INDEX_ENTRY_BYTES = 128;
const INPUT_WINDOW_MS = 600_000;
/** Each holds the names of a partition's segments in memory. */
const LISTINGS_AT_ONCE = 3;
/** Blocks are small for the sake of producers, so more must be under way to cover a store's delay. */
const READS_PER_THREAD = 2;
/** Requests have much longer, and a network mount may hang without end. */
const SILENCE_MS_MAX = 20_000;
const REQUEST_MS_MAX = 60_000;

export type MakeTier = (parts: Omit<TierParts, 'store'>) => Tier;

export function tierOn(store: ObjectStore): MakeTier {
  return (parts) => new Tier({ ...parts, store });
}

export class Tier implements TierStatus, Job {
  readonly #context: TierContext;
  readonly #replicas = new Map<Replica, TieredReplica>();
  readonly #check: StoreCheck;
  readonly #deletedTopics: DeletedTopics;
  /** When each of the two above began its run, while that lasts. */
  readonly #running = new Map<object, { readonly sinceMs: number }>();
  /** The requests to the store that are under way, the oldest first. */
  readonly #requests = new Set<{ readonly sinceMs: number }>();
  readonly #owners = { check: {}, deletedTopics: {} };
  /** How many bytes the tiered topics had received at the last ticks. */
  #inputs: { readonly atMs: number; readonly bytes: number }[] = [];
  /** The topics that were named for ignoring a default of `compact`, while they do. */
  #uncompacted: ReadonlySet<string> = new Set();
  #job: Job | undefined;

  constructor(parts: TierParts) {
    this.#context = contextOf({
      ...parts,
      store: observedStore(parts.store, (call) => this.#timed(call)),
    });
    this.#context.blocks.onEvicted = (block) => parts.replicas.pool.give(block);
    this.#check = new StoreCheck(this.#context);
    this.#deletedTopics = new DeletedTopics(this.#context);
  }

  get problems(): TierProblem[] {
    return this.#context.problems.all;
  }

  get counts(): TierContext['counts'] {
    return this.#context.counts;
  }

  get cachedBytes(): number {
    return this.#context.blocks.bytes + this.#context.indexes.bytes;
  }

  get bytesPerSecond(): number {
    const now = this.#input();
    const [first = now] = this.#inputs;
    return (Math.max(0, now.bytes - first.bytes) * 1000) / (now.atMs - first.atMs);
  }

  *led(): Generator<RemoteFigures> {
    for (const [{ isLeader, closed }, tiered] of this.#replicas)
      if (isLeader && !closed) yield tiered.figures;
  }

  /** After the replicas, so that those of a change exist when this hears of it. */
  start(): void {
    const { world, config, metadata } = this.#context;
    const stopListening = metadata.onChange(({ partitions, configs }) => {
      if (partitions.size > 0 || configs.length > 0) this.#findReplicas();
    });
    const ticks = every(
      world.clock,
      () => config.get('remote.log.manager.task.interval.ms'),
      () => this.#tick(),
    );
    this.#job = {
      stop: () => {
        ticks.stop();
        stopListening();
      },
    };
    this.#tick();
  }

  stop(): void {
    const { problems, journal, throttles, store } = this.#context;
    for (const part of [this.#job, problems, journal, throttles.copy, throttles.fetch])
      part?.stop();
    for (const tiered of this.#replicas.values()) tiered.close();
    store.close();
  }

  #tick(): void {
    const { blocks, indexes, journal, world, problems, store } = this.#context;
    this.#findReplicas();
    for (const [replica, tiered] of this.#replicas) {
      if (replica.closed) {
        tiered.close();
        this.#replicas.delete(replica);
      } else void tiered.work();
    }
    const { check, deletedTopics } = this.#owners;
    const silentMs = world.clock.monotonicMs() - (this.#running.get(check)?.sinceMs ?? Infinity);
    if (silentMs > SILENCE_MS_MAX)
      problems.set(
        check,
        'tier.store-silent',
        `${store.url} has not responded for ${Math.round(silentMs / 1000)} s`,
      );
    this.#reportHanging();
    this.#warnOfDefaultCompaction();
    void this.#run(check, () => this.#check.run());
    void this.#run(deletedTopics, () => this.#deletedTopics.run());
    void journal.flush();
    const input = this.#input();
    // The sum falls when a topic leaves this broker.
    this.#inputs = [...this.#inputs, input].filter(
      ({ atMs, bytes }) => input.atMs - atMs < INPUT_WINDOW_MS && bytes <= input.bytes,
    );
    blocks.dropIdle();
    indexes.dropIdle();
  }

  #timed<Result>(call: Promise<Result>): Promise<Result> {
    const request = { sinceMs: this.#context.world.clock.monotonicMs() };
    this.#requests.add(request);
    return call.finally(() => this.#requests.delete(request));
  }

  /** Large requests may hang while the small ones of the check succeed. They fail only after all retries. */
  #reportHanging(): void {
    const { world, problems, store } = this.#context;
    const [oldest] = this.#requests;
    const waitedMs = world.clock.monotonicMs() - (oldest?.sinceMs ?? Infinity);
    if (waitedMs <= REQUEST_MS_MAX) problems.clear(this.#requests);
    else
      problems.set(
        this.#requests,
        'tier.store-silent',
        `${store.url} has not responded to a request for ${Math.round(waitedMs / 1000)} s`,
      );
  }

  #warnOfDefaultCompaction(): void {
    const { config, world } = this.#context;
    const topics = new Set(
      this.#replicas
        .keys()
        .map(({ topic }) => topic)
        .filter((topic) => config.topic(topic).ignoresDefaultCompaction),
    );
    for (const topic of topics.difference(this.#uncompacted)) {
      world.report.warn(
        'a tiered topic is not compacted, although log.cleanup.policy asks for it',
        {
          topic,
          retention: config.topic(topic).logConfig.cleanupDelete ? 'goes on' : 'has stopped',
          advice: 'set cleanup.policy=delete on the topic',
        },
      );
    }
    this.#uncompacted = topics;
  }

  #input(): { atMs: number; bytes: number } {
    const topics = new Set(this.#replicas.keys().map(({ traffic }) => traffic));
    const bytes = topics
      .values()
      .reduce((sum, each) => sum + each.bytesIn + each.replicationBytesIn, 0);
    return { atMs: this.#context.world.clock.monotonicMs(), bytes };
  }

  #findReplicas(): void {
    const { config, replicas } = this.#context;
    for (const replica of replicas.all()) {
      if (replica.closed || replica.remote !== undefined) continue;
      const values = config.topic(replica.topic);
      if (
        !values.get('remote.storage.enable') &&
        !values.isRemoteDeleted &&
        replica.log.remote.state === undefined
      )
        continue;
      this.#replicas.set(replica, new TieredReplica(this.#context, replica));
      this.#deletedTopics.watch(replica.topicId);
    }
  }

  async #run(owner: object, task: () => Promise<void>): Promise<void> {
    if (this.#running.has(owner)) return;
    const { world, problems } = this.#context;
    this.#running.set(owner, { sinceMs: world.clock.monotonicMs() });
    try {
      await task();
      problems.clear(owner);
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      problems.set(owner, 'tier.store-failed', error.message);
    } finally {
      this.#running.delete(owner);
    }
  }
}

function contextOf(parts: TierParts): TierContext {
  const { world, config } = parts;
  const { clock } = world;
  const zero = { requests: 0, errors: 0, bytes: 0 };
  return {
    ...parts,
    layout: new ClusterLayout(parts.clusterId),
    journal: new Journal(parts),
    problems: new Problems(world),
    blocks: new ReadCache(
      clock,
      () => config.get('remote.log.read.cache.bytes'),
      ({ buffer }) => buffer.byteLength,
    ),
    indexes: new ReadCache(
      clock,
      () => INDEX_CACHE_BYTES,
      ({ blocks, aborted }) => (blocks.length + aborted.length) * INDEX_ENTRY_BYTES,
    ),
    limiters: {
      copy: new Limiter(() => config.get('remote.log.manager.copier.thread.pool.size')),
      fetch: new Limiter(() => READS_PER_THREAD * config.get('remote.log.reader.threads')),
      delete: new Limiter(() => config.get('remote.log.manager.expiration.thread.pool.size')),
      list: new Limiter(() => LISTINGS_AT_ONCE),
    },
    throttles: {
      copy: new Throttle(clock, () => config.get('remote.log.manager.copy.max.bytes.per.second')),
      fetch: new Throttle(clock, () => config.get('remote.log.manager.fetch.max.bytes.per.second')),
    },
    counts: { copy: { ...zero }, fetch: { ...zero }, delete: { ...zero } },
  };
}
