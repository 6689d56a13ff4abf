/**
 * The partitions of one fetch session. Those without news are idle: requests pass over them until
 * their replica changes or the client names them. So a fetch costs what has changed.
 *
 * Replicas do not announce everything: not ACLs, log start offsets or preferred replicas. And a leader
 * must see that an idle follower still fetches. So all partitions are looked at from time to time,
 * as `look-schedule.ts` says.
 */
import type { FetchWait } from './fetch-wait.ts';
import { LookSchedule } from './look-schedule.ts';
import type { ReadableListener, Replica } from './replica.ts';

/** What a client fetches of one partition, and what the last response said about it. */
export interface FetchPartition {
  /** The name it was asked under; empty when only the id is known. */
  topic: string;
  readonly topicId: string;
  readonly partition: number;
  currentLeaderEpoch: number;
  fetchOffset: number;
  lastFetchedEpoch: number;
  logStartOffset: number;
  partitionMaxBytes: number;
  /** What the last response said: −1 for nothing yet, so that the first one names it. */
  knownHighWatermark: number;
  knownLogStartOffset: number;
}

export type FetchPartitionName = Pick<FetchPartition, 'topic' | 'topicId' | 'partition'>;

/** The request that waits for records. */
interface Waiting {
  readonly wait: FetchWait;
  onActive(partition: FetchPartition): void;
}

interface SessionOptions {
  readonly usesTopicIds: boolean;
  readonly privileged: boolean;
  readonly nowMs: number;
  /** [replica.lag.time.max.ms] */
  readonly lagMsMax: number;
}

/** After so many changes without a request, the client has probably gone. */
const UNSEEN_CHANGES_MAX = 100;

/**
 * Stays a listener of its replica from request to request. V8 rebuilds a long-lived set that changes
 * often in its old generation, and collecting that took a fifth of a busy broker's time.
 */
class Entry implements ReadableListener {
  readonly wanted: FetchPartition;
  readonly #onChange: (entry: Entry, replica: Replica) => void;
  /** Partitions are served in this order. */
  rank = 0;
  replica: Replica | undefined;
  isIdle = false;
  /** Whether it is in the session's list of active entries, which drops idle ones lazily. */
  isListed = false;
  unseenChanges = 0;

  constructor(wanted: FetchPartition, onChange: (entry: Entry, replica: Replica) => void) {
    this.wanted = wanted;
    this.#onChange = onChange;
  }

  readable(replica: Replica): void {
    this.#onChange(this, replica);
  }

  stopListening(): void {
    this.replica?.removeListener(this);
    this.replica = undefined;
  }
}

export class FetchSession {
  readonly id: number;
  readonly usesTopicIds: boolean;
  /** Of a follower. */
  readonly privileged: boolean;
  /** The epoch that the next request must carry. */
  epoch = 1;
  lastUsedMs: number;
  waiting: Waiting | undefined;
  /** By the id or name of the topic. A joined key would be built and hashed for each partition. */
  readonly #byTopic = new Map<string, Map<number, Entry>>();
  readonly #entries = new Map<FetchPartition, Entry>();
  #active: Entry[] = [];
  #lastRank = 0;
  readonly #looks: LookSchedule;

  constructor(id: number, options: SessionOptions) {
    this.#looks = new LookSchedule(options.lagMsMax);
    this.id = id;
    this.usesTopicIds = options.usesTopicIds;
    this.privileged = options.privileged;
    this.lastUsedMs = options.nowMs;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Adds a partition that a request names, or takes over its new position. */
  update(partition: FetchPartition): void {
    const entry = this.#byTopic.get(this.#topicOf(partition))?.get(partition.partition);
    if (entry === undefined) return this.#add(partition);
    const known = entry.wanted;
    // The client names a partition with the same offset, or in another epoch, if it did not use the
    // last response.
    const wasUnused =
      known.fetchOffset === partition.fetchOffset ||
      known.currentLeaderEpoch !== partition.currentLeaderEpoch;
    if (wasUnused) known.knownHighWatermark = -1;
    known.currentLeaderEpoch = partition.currentLeaderEpoch;
    known.fetchOffset = partition.fetchOffset;
    known.lastFetchedEpoch = partition.lastFetchedEpoch;
    known.logStartOffset = partition.logStartOffset;
    known.partitionMaxBytes = partition.partitionMaxBytes;
    this.#activate(entry);
  }

  forget(name: FetchPartitionName): void {
    const ofTopic = this.#byTopic.get(this.#topicOf(name));
    const entry = ofTopic?.get(name.partition);
    if (ofTopic === undefined || entry === undefined) return;
    entry.stopListening();
    ofTopic.delete(name.partition);
    if (ofTopic.size === 0) this.#byTopic.delete(this.#topicOf(name));
    this.#entries.delete(entry.wanted);
    entry.isIdle = true;
  }

  /** The partitions that a request must look at. */
  due(nowMs: number, metadataOffset: number): FetchPartition[] {
    const isAll = this.#looks.takeLookAtAll(this.size, nowMs, metadataOffset);
    for (const entry of this.#active) entry.isListed = !entry.isIdle;
    this.#active = this.#active.filter(({ isListed }) => isListed);
    const entries = isAll ? [...this.#entries.values()] : this.#active;
    if (!isRanked(entries)) entries.sort((a, b) => a.rank - b.rank);
    return entries.map(({ wanted }) => wanted);
  }

  /** The result of a look. `isIdle`: the replica has no news for the client. */
  observed(
    partition: FetchPartition,
    replica: Replica | undefined,
    { isIdle }: { readonly isIdle: boolean },
  ): void {
    const entry = this.#entries.get(partition);
    if (entry === undefined) return;
    entry.unseenChanges = 0;
    if (isIdle) entry.isIdle = true;
    else this.#activate(entry);
    if (entry.replica === replica) return;
    entry.stopListening();
    entry.replica = replica;
    replica?.addListener(entry, 'committed');
    if (this.privileged) replica?.addListener(entry, 'written');
  }

  /** After a long wait. DeleteRecords ends only when followers have the new log start offset. */
  activateMovedStarts(nowMs: number): void {
    if (!this.#looks.takeLookAtStarts(nowMs)) return;
    for (const entry of this.#entries.values()) {
      const { isIdle, replica, wanted } = entry;
      if (isIdle && replica !== undefined && replica.logStartOffset !== wanted.knownLogStartOffset)
        entry.readable(replica);
    }
  }

  /** The others come first next time, so that the size limit of a response starves none. */
  served(partition: FetchPartition): void {
    const entry = this.#entries.get(partition);
    if (entry !== undefined) entry.rank = ++this.#lastRank;
  }

  close(): void {
    for (const entry of this.#entries.values()) entry.stopListening();
    this.waiting?.wait.finish();
  }

  #topicOf({ topic, topicId }: FetchPartitionName): string {
    return this.usesTopicIds ? topicId : topic;
  }

  #add(partition: FetchPartition): void {
    const entry = new Entry(partition, this.#onChange);
    entry.rank = ++this.#lastRank;
    const topic = this.#topicOf(partition);
    const ofTopic = this.#byTopic.get(topic) ?? new Map<number, Entry>();
    this.#byTopic.set(topic, ofTopic.set(partition.partition, entry));
    this.#entries.set(partition, entry);
    this.#activate(entry);
  }

  #activate(entry: Entry): void {
    entry.isIdle = false;
    if (entry.isListed) return;
    entry.isListed = true;
    this.#active.push(entry);
  }

  readonly #onChange = (entry: Entry, replica: Replica): void => {
    const wasIdle = entry.isIdle;
    this.#activate(entry);
    // A session may outlive its client for long, and must not keep a deleted log in memory.
    if (replica.closed) entry.stopListening();
    if (this.waiting === undefined) {
      if (++entry.unseenChanges > UNSEEN_CHANGES_MAX) entry.stopListening();
    } else if (wasIdle) this.waiting.onActive(entry.wanted);
    else this.waiting.wait.readable(replica);
  };
}

/** Usually they are, since clients name partitions as they were served. V8's sort has a high fixed cost. */
function isRanked(entries: readonly Entry[]): boolean {
  let rank = 0;
  for (const entry of entries) {
    if (entry.rank < rank) return false;
    rank = entry.rank;
  }
  return true;
}
