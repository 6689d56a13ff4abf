/**
 * Fetches records for a share consumer, and sends its acknowledgements: with the next fetch, or soon
 * after. It fetches when the reader waits and no records are left.
 *
 * Only for a fast reader it fetches ahead, and only once: a record that waits here is locked, so that no
 * other member gets it.
 * Spec: KIP-932, KIP-1206 (with a limit of records, one broker is asked at a time).
 */

import type { AbortSignalLike, Timer } from '@odradek/world';
import type { Cluster } from '../cluster/cluster.ts';
import { RecordBlock } from '../consumer/block.ts';
import type { TargetAssignment } from '../consumer/group/target-assignment.ts';
import { asError, isRetriableError } from '../errors/errors.ts';
import type { PartitionWait } from '../metrics/consumer-counters.ts';
import type { ShareCounters } from '../metrics/share-counters.ts';
import { Fifo } from '../waiting/fifo.ts';
import { Acquired, isRenewal } from './acquired.ts';
import { Deliveries } from './deliveries.ts';
import { Leader } from './leader.ts';
import { Locks } from './locks.ts';
import type { ShareConsumerSettings } from './options.ts';
import { type PartitionAnswer, SharedPartitions } from './partitions.ts';
import { type AcknowledgementResult, Commits, resultOf } from './results.ts';
import type { SharedPartition } from './session.ts';
import { UnseenRecords } from './unseen.ts';

/** Records that are locked for this member, and have not been handed out. */
export interface Delivery {
  readonly acquired: Acquired;
  readonly block: RecordBlock;
  readonly recordCount: number;
}

/** A reader that asks for more within this time is fast. */
const FAST_MS = 50;

export class ShareFetcher {
  /** For the next fetch. */
  recordsMax: number;
  readonly #cluster: Cluster;
  readonly #settings: ShareConsumerSettings;
  readonly #member: { readonly id: string; readonly lane: string };
  readonly #events: { onChange(): void; onFailure(error: Error): void };
  readonly #counters: ShareCounters;
  readonly #leaders = new Map<number, Leader>();
  readonly #commits = new Commits();
  readonly #ready = new Fifo<Delivery>();
  readonly #locks = new Locks();
  readonly #deliveries = new Deliveries();
  readonly #unseen = new UnseenRecords({
    isLocked: (acquired) => this.holds(acquired) && !acquired.isLate(this.#nowMs()),
    send: (acquired) => this.#sendBack(acquired),
  });
  readonly #partitions: SharedPartitions;
  /** The member has no partitions, as after its reader has stayed away. */
  #isDismissed = false;
  #isWanted = false;
  /** The reader has taken the last of what was here, and will be back soon. */
  #isAhead = false;
  #takenMs = Number.NEGATIVE_INFINITY;
  /** With a limit of records: the broker that was asked last. */
  #askedLast = -1;
  /** Fetches in a row that have brought no records. */
  #emptyCount = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(
    cluster: Cluster,
    settings: ShareConsumerSettings,
    member: { readonly id: string; readonly lane: string },
    events: { onChange(): void; onFailure(error: Error): void },
    counters: ShareCounters,
  ) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.recordsMax = settings.fetchRecordsMax;
    this.#member = member;
    this.#events = events;
    this.#counters = counters;
    this.#partitions = new SharedPartitions(cluster, settings.takesAllPartitions);
  }

  get assigned(): readonly SharedPartition[] {
    return this.#partitions.assigned;
  }

  /** What each partition waits for, where nothing lies ready. */
  get waits(): readonly PartitionWait[] {
    return this.#partitions.waits(this.#member.lane);
  }

  /** How long records are locked; undefined before the first answer. */
  get lockMs(): number | undefined {
    let lockMs = 0;
    for (const leader of this.#leaders.values()) lockMs = Math.max(lockMs, leader.lockMs);
    return lockMs === 0 ? undefined : lockMs;
  }

  /** Fetches from these partitions from now on. */
  assign(target: TargetAssignment): void {
    this.#partitions.assign(target, () => this.pump());
    this.#isDismissed = target.length === 0;
    if (this.#isDismissed) {
      this.#locks.clear();
      this.#ready.clear();
      this.#unseen.giveBackWaiting();
    }
    this.pump();
  }

  /** The next records that are fetched and still locked for this member. */
  take(): Delivery | undefined {
    for (;;) {
      const delivery = this.#ready.shift();
      if (delivery === undefined) return undefined;
      if (!this.canHandOut(delivery.acquired)) continue;
      this.#fetchAhead();
      return delivery;
    }
  }

  /** Whether these records are still locked for this member, as far as is known. */
  canHandOut(acquired: Acquired): boolean {
    return this.#leaders.get(acquired.nodeId)?.canHandOut(acquired) === true;
  }

  /** Whether the reader waits for records. */
  want(isWanted: boolean): void {
    this.#isWanted = isWanted;
    if (isWanted) this.pump();
  }

  /** Some of these were acknowledged: that is sent soon. */
  note(acquired: Acquired): void {
    const leader = this.#leaders.get(acquired.nodeId);
    if (leader === undefined || !acquired.hasUnsent) return;
    const before = leader.dueMs;
    leader.note(acquired);
    if (leader.dueMs !== before) this.pump();
  }

  holds(acquired: Acquired): boolean {
    return this.#leaders.get(acquired.nodeId)?.holds(acquired) === true;
  }

  /** The reader will not get to the rest of these. */
  giveBack(acquired: Acquired): void {
    this.#unseen.giveBack(acquired);
  }

  /** Sends all acknowledgements at once, and waits for the answers. */
  async commit(signal?: AbortSignalLike): Promise<void> {
    const pending = [...this.#leaders.values()].flatMap((leader) => leader.pending);
    const settled = this.#commits.settled('acknowledgements', pending, signal);
    this.#sendUnsentNow();
    await settled;
  }

  /** Renews the locks at once, and waits for the answer. */
  async renew(acquired: Acquired): Promise<void> {
    this.note(acquired);
    const isPending = this.#leaders.get(acquired.nodeId)?.isPending(acquired) === true;
    const settled = this.#commits.settled('renewals', isPending ? [acquired] : []);
    this.#sendUnsentNow();
    await settled;
  }

  /** Sends the acknowledgements, gives back what was not seen, and releases all other records. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#ready.clear();
    this.#unseen.giveBackAll();
    await Promise.allSettled([...this.#leaders.values()].map((leader) => this.#end(leader)));
  }

  /** Sends the requests that are due. To be called whenever something has changed. */
  pump(): void {
    if (this.#isClosed) return;
    const nowMs = this.#nowMs();
    const isFetching = (this.#isWanted || this.#isAhead) && this.#ready.length === 0;
    const byLeader = isFetching ? this.#byLeader() : undefined;
    let wakeMs = this.#locks.renewDue(nowMs, this.#leaders);
    if (isFetching) wakeMs = Math.min(wakeMs, this.#partitions.nextMs);
    for (const leader of this.#leaders.values()) {
      const partitions = byLeader?.get(leader.id);
      if (leader.task !== undefined || (partitions === undefined && !leader.hasUnsent)) continue;
      const dueMs = partitions === undefined ? leader.dueMs : 0;
      const fromMs = Math.max(dueMs, leader.notBeforeMs);
      if (fromMs > nowMs) wakeMs = Math.min(wakeMs, fromMs);
      else this.#start(leader, partitions);
    }
    this.#isAhead = false;
    this.#wakeAt(wakeMs, nowMs);
  }

  #fetchAhead(): void {
    const nowMs = this.#nowMs();
    const isFast = nowMs - this.#takenMs < FAST_MS;
    this.#takenMs = nowMs;
    if (!isFast || this.#settings.hasRecordLimit || this.#ready.length > 0) return;
    for (const leader of this.#leaders.values()) if (leader.isCareful) return;
    this.#isAhead = true;
    this.pump();
  }

  #sendBack(acquired: Acquired): void {
    this.note(acquired);
    if (this.#leaders.get(acquired.nodeId)?.endangers(acquired) !== true) return;
    const { topic, partition, firstOffset, deliveryCountMax: deliveryCount } = acquired;
    this.#cluster.world.report.warn(
      'the broker counts records that were fetched but not read as delivered, and drops them at the delivery limit; ' +
        "fetch fewer with acquireMode: 'record_limit' and fetchRecordsMax",
      { group: this.#settings.groupId, topic, partition, firstOffset, deliveryCount },
    );
  }

  #sendUnsentNow(): void {
    for (const leader of this.#leaders.values()) if (leader.hasUnsent) leader.dueMs = 0;
    this.pump();
  }

  #wakeAt(wakeMs: number, nowMs: number): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (wakeMs === Number.POSITIVE_INFINITY) return;
    this.#timer = this.#cluster.world.clock.after(Math.max(0, wakeMs - nowMs), () => this.pump());
  }

  /** The partitions to fetch, by leader; with a limit of records, those of one leader only. */
  #byLeader(): ReadonlyMap<number, readonly SharedPartition[]> {
    const byLeader = this.#partitions.byLeader();
    for (const id of byLeader.keys()) this.#leader(id);
    if (this.#settings.hasRecordLimit) this.#keepOne(byLeader);
    return byLeader;
  }

  /** Keeps the leader after the one asked last; none while that has not answered. */
  #keepOne(byLeader: Map<number, SharedPartition[]>): void {
    const ids = [...byLeader.keys()].sort((a, b) => a - b);
    const isBusy = this.#leaders.get(this.#askedLast)?.task !== undefined;
    const next = isBusy ? undefined : (ids.find((id) => id > this.#askedLast) ?? ids[0]);
    for (const id of ids) if (id !== next) byLeader.delete(id);
    if (next !== undefined) this.#askedLast = next;
  }

  /** Where brokers are asked in turn, waiting at an idle one would hold up the records of a busy one. */
  get #mayOthersHaveRecords(): boolean {
    return this.#settings.hasRecordLimit && this.#emptyCount < this.#leaders.size - 1;
  }

  #leader(id: number): Leader {
    const known = this.#leaders.get(id);
    if (known !== undefined) return known;
    const leader = new Leader(id, this.#cluster, this.#settings, this.#member, {
      onResult: (acquired, batches, outcome) => {
        const isAboutLocks = batches.some(isRenewal);
        this.#commits.note(isAboutLocks ? 'renewals' : 'acknowledgements', acquired, outcome);
        if (!acquired.isOpen) this.#locks.delete(acquired);
        if (!acquired.isOpen && outcome.isDone) this.#deliveries.delete(acquired);
        this.#tell(resultOf(acquired, batches, outcome));
      },
    });
    this.#leaders.set(id, leader);
    return leader;
  }

  #tell(result: AcknowledgementResult): void {
    const { onAcknowledged, groupId } = this.#settings;
    const { error, ranges } = result;
    if (ranges.length === 0) return;
    this.#counters.acknowledged(result);
    try {
      onAcknowledged?.(result);
    } catch (failure) {
      // An error of the listener is thrown to the reader.
      this.#fail(failure);
    }
    if (error === undefined) return;
    const fields = { group: groupId, error: error.message };
    this.#cluster.world.report.warn(
      'an acknowledgement failed, so its records will be delivered again',
      fields,
    );
  }

  #start(leader: Leader, partitions: readonly SharedPartition[] | undefined): void {
    leader.task = this.#ask(leader, partitions)
      .catch((error: unknown) => {
        leader.noteFailure();
        this.#cluster.metadata.refreshSoon();
        if (isRetriableError(error) || this.#isClosed) return;
        this.#fail(error);
      })
      .finally(() => {
        leader.task = undefined;
        this.#events.onChange();
        this.pump();
      });
  }

  async #ask(leader: Leader, partitions: readonly SharedPartition[] | undefined): Promise<void> {
    if (partitions === undefined || !leader.canCarry(partitions)) return leader.acknowledge();
    // A fetch ahead must not delay the acknowledgements that come meanwhile.
    const mayWait = this.#isWanted && !this.#mayOthersHaveRecords;
    const waitMsMax = mayWait ? this.#settings.fetchWaitMsMax : 0;
    const answer = await leader.fetch(partitions, { waitMsMax, recordsMax: this.recordsMax });
    this.#emptyCount++;
    this.#counters.reading.throttled(answer.throttleTimeMs);
    const { topology } = this.#cluster.metadata;
    for (const { nodeId: id, host, port, rack } of answer.nodeEndpoints) {
      topology.applyBroker({ id, host, port, rack });
    }
    let failure: Error | undefined;
    const fetched: Acquired[] = [];
    for (const { topicId, partitions: parts } of answer.responses) {
      for (const part of parts) {
        // The partition may be assigned to others by now; the records are still locked for this member.
        const asked = partitions.find(
          (each) => each.topicId === topicId && each.partition === part.partitionIndex,
        );
        if (asked === undefined) continue;
        if (part.errorCode !== 0) failure ??= this.#partitions.noteError(asked, part);
        const acquired = part.errorCode === 0 ? this.#onRecords(leader, asked, part) : undefined;
        if (acquired !== undefined) fetched.push(acquired);
      }
    }
    leader.noteFetched(fetched);
    if (failure !== undefined) throw failure;
  }

  #onRecords(
    leader: Leader,
    partition: SharedPartition,
    part: PartitionAnswer,
  ): Acquired | undefined {
    const { records, acquiredRecords } = part;
    if (records === null || acquiredRecords.length === 0) return undefined;
    const acquired = new Acquired(acquiredRecords, {
      topic: partition.topic,
      topicId: partition.topicId,
      partition: partition.partition,
      nodeId: leader.id,
      session: leader.session,
      lockedUntilMs: this.#nowMs() + leader.lockMs,
    });
    this.#deliveries.add(acquired, this.#nowMs());
    if (this.#isClosed || this.#isDismissed) {
      this.#unseen.giveBack(acquired);
      return acquired;
    }
    const block = new RecordBlock(records, {
      topic: partition.topic,
      partition: partition.partition,
      offset: acquired.firstOffset,
      // What was aborted is not acquired.
      aborted: [],
      checkCrcs: this.#settings.checkCrcs,
      highWatermark: -1,
    });
    if (!block.isEmpty) {
      // Other members may have acquired a part of the batches, and some offsets have no record.
      const recordCount = Math.min(block.recordCount, acquired.count);
      this.#counters.reading.fetched({ topic: block.topic, size: block.size, recordCount });
      this.#emptyCount = 0;
      this.#locks.add(acquired, leader.lockMs, this.#nowMs());
      this.#unseen.add(acquired);
      this.#ready.push({ acquired, block, recordCount });
      return acquired;
    }
    // Nothing but markers of transactions.
    acquired.markHandedOut(acquired.count);
    this.note(acquired);
    return undefined;
  }

  #fail(error: unknown): void {
    this.#events.onFailure(asError(error));
  }

  async #end(leader: Leader): Promise<void> {
    await leader.task;
    await leader.end();
  }

  #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs();
  }
}
