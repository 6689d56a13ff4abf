/**
 * Hosts the reconciliation of one follower for model tests, as the broker's fetcher does. Each public
 * method is one thing that may happen; `n` chooses among its variants.
 */
import { assert } from '@odradek/world/assert';
import type { Effect, Event, Note, Result, Task } from '../reconciliation/events.ts';
import { applyChange, confirmLog, newReconciliation } from '../reconciliation/state.ts';
import { step } from '../reconciliation/step.ts';
import { ModelLeader, type ModelRemote } from './model-leader.ts';
import type { Batch } from './model-log.ts';
import { ModelReplica, NO_BASIS } from './model-replica.ts';

type TopicKind = 'plain' | 'compacted' | 'tiered' | 'without epochs';
type Delivery = 'answered' | 'lost';

const DONE = { type: 'done' } as const;
const UNANSWERED = { type: 'unanswered' } as const;
const KEY_COUNT = 3;
const CALM_STEPS_MAX = 1000;

export class FollowerModel {
  readonly #kind: TopicKind;
  readonly #notes: Set<Note>;
  readonly #leader = new ModelLeader();
  readonly #replica: ModelReplica;
  #state = newReconciliation();
  #running:
    | { readonly taskId: number; readonly finish: (how: Delivery) => Result<ModelRemote> }
    | undefined;
  #stale: Event<ModelRemote>[] = [];
  #isFetching = false;
  #isBackedOff = false;
  #isShort = false;
  #wasCaughtUp = false;
  /** Since the partition last went back in its history. */
  #hasFetched = false;
  #refusals = 0;
  #nextId = 0;
  /** A documented limit applies, under which the replicas of a compacted topic may differ. */
  #mayDiffer = false;
  /** It has copied gaps from a leader whose high watermark was below what it had compacted. */
  #isBasisTooLow = false;

  constructor(kind: TopicKind, notes: Set<Note>) {
    this.#kind = kind;
    this.#notes = notes;
    this.#replica = new ModelReplica(kind === 'compacted');
    this.#follow(false);
  }

  /** Ends the task that is under way, or fetches. */
  work(how: Delivery): void {
    const running = this.#running;
    this.#running = undefined;
    if (running !== undefined)
      return this.#step({ type: 'ended', taskId: running.taskId, result: running.finish(how) });
    assert(this.#isFetching, 'a follower fetches, or waits for a task');
    if (how === 'answered') this.#fetch();
  }

  repeat(count: number, how: Delivery): void {
    for (let index = 0; index < count; index++) this.work(how);
  }

  deliverStaleResult(): void {
    const event = this.#stale.shift();
    if (event === undefined) return;
    const before = { ...this.#state };
    const effects = step(this.#state, event, this.#replica);
    assertSame(this.#state, before, 'a stale result changes nothing');
    assertSame(effects, [{ type: 'note', note: 'stale result ignored' }], 'it has no effects');
    this.#notes.add('stale result ignored');
  }

  produce(n: number): void {
    const { log, epoch } = this.#leader;
    log.append(this.#batch(n, log.end, epoch));
  }

  /** The leader goes on for a while. */
  advance(n: number): void {
    for (let index = 0; index < 5; index++) this.produce(n + index * (n % 7));
    this.commit();
    this.compact(1);
  }

  commit(): void {
    const leader = this.#leader;
    const replica = this.#replica;
    // What is committed without a replica makes it ineligible.
    if (replica.log.history.at(-1)?.id !== leader.log.history.at(-1)?.id)
      replica.isElectable = false;
    leader.highWatermark = leader.log.end;
    leader.isWatermarkBehind = false;
    leader.keepCopy();
  }

  compact(n: number): void {
    const replica = this.#replica;
    if (!replica.isCompacted) return;
    if (n % 3 > 0) return this.#leader.log.compact(this.#leader.highWatermark, replica);
    const last = replica.log.history.findLast(({ end }) => end <= replica.highWatermark);
    if (last === undefined) return;
    replica.extendBasis(last.end, last.epoch);
    replica.log.compact(last.end, replica);
  }

  deleteOnLeader(n: number): void {
    const { log, highWatermark } = this.#leader;
    if (!this.#replica.isCompacted) log.deleteBefore(Math.max(0, highWatermark - (n % 3)));
  }

  moveToTier(n: number): void {
    const { log, highWatermark } = this.#leader;
    const uploaded = log.batches.filter(({ end }) => end <= highWatermark).at(-1 - (n % 2));
    if (this.#kind === 'tiered' && uploaded !== undefined) log.deleteLocalBefore(uploaded.end);
  }

  /** A restored cluster uses epochs a second time. */
  elect(how: 'clean' | 'unclean' | 'restored', n: number): void {
    const leader = this.#leader;
    const replica = this.#replica;
    const isSameLeader = how === 'clean' && n % 2 === 0;
    // The limits of decision 52.
    if (how !== 'clean' && (this.#kind === 'without epochs' || this.#isBasisTooLow)) return;
    if (how === 'restored' && (replica.hasRemotePart || replica.basisOffset > replica.endOffset))
      return;
    this.#unfollow();
    if (how === 'clean') {
      const uncommitted = leader.log.batches.filter(({ base }) => base >= leader.highWatermark);
      if (!isSameLeader) leader.log.truncate(uncommitted[n % 3]?.base ?? leader.log.end);
      leader.isWatermarkBehind = !isSameLeader;
      leader.epoch++;
    } else {
      const epoch = leader.goBack(n);
      leader.epoch = (how === 'restored' ? epoch : leader.epoch) + 1;
      replica.isElectable = false;
      this.#hasFetched = false;
      applyChange(this.#state, { type: 'recoveryBegan' });
      if (how === 'restored') this.#restart(true);
    }
    this.#follow(isSameLeader && !this.#wasCaughtUp);
  }

  /** It leads for a while, and appends records that no other replica gets. */
  lead(n: number): void {
    const replica = this.#replica;
    if (!replica.isElectable || this.#state.isUnverified) return;
    this.#unfollow();
    applyChange(this.#state, { type: 'leads', isRegistered: true });
    replica.log.append(this.#batch(n, replica.endOffset, ++this.#leader.epoch));
    this.#leader.epoch++;
    this.#follow(false);
  }

  crash(n: number): void {
    const replica = this.#replica;
    const { log } = replica;
    this.#unfollow();
    const firstLost = n % 3 === 0 ? undefined : log.batches.at(-(n % 3));
    if (firstLost !== undefined) {
      for (const { id } of log.truncate(Math.max(log.localStart, firstLost.base)))
        replica.mayBeAcknowledged.delete(id);
      // The time in the file `last-in-sync` is void for a log that has lost its end.
      replica.inSyncMs = Number.NEGATIVE_INFINITY;
      replica.isElectable = false;
    }
    const checkpoint = log.batches.at(-1 - (n % 4))?.end ?? log.localStart;
    replica.highWatermark = Math.min(replica.highWatermark, checkpoint);
    replica.isMetadataCurrent = n % 2 === 0;
    // A reset of its metadata makes a comparison due, and that outlives the process.
    this.#restart(this.#state.isUnverified || n % 5 < 2);
    this.#follow(false);
  }

  /** The metadata may be late: an earlier fetch may only now have brought the replica into sync. */
  updateMetadata(n: number): void {
    const replica = this.#replica;
    replica.isMetadataCurrent = true;
    replica.mustSyncFirst = n % 5 === 0;
    const mayJoin = this.#hasFetched && this.#hasAllCommitted;
    replica.isElectable = n % 3 > 0 && (replica.isElectable || mayJoin);
  }

  passTime(): void {
    this.#replica.nowMs += this.#replica.deleteRetentionMs;
  }

  toggleRoom(): void {
    this.#replica.hasRoom = !this.#replica.hasRoom;
  }

  toggleDamage(): void {
    this.#leader.isDamaged = !this.#leader.isDamaged;
  }

  failNextTask(): void {
    this.#isShort = true;
  }

  /** Without further faults, the follower must get the leader's log. */
  calmDown(): void {
    const leader = this.#leader;
    const replica = this.#replica;
    Object.assign(replica, { hasRoom: true, isMetadataCurrent: true, isElectable: false });
    leader.isDamaged = false;
    this.produce(1);
    this.commit();
    const last = leader.log.batches.at(-1);
    for (let steps = 0; replica.log.batches.at(-1) !== last; steps++) {
      assert(steps < CALM_STEPS_MAX, `it makes progress in ${this.#state.phase.type}`);
      this.work('answered');
    }
    if (!replica.isCompacted) {
      const from = Math.max(leader.log.localStart, replica.localStartOffset);
      const isShared = ({ end }: Batch): boolean => end > from;
      const [own, leaders] = [replica, leader].map(({ log }) => log.batches.filter(isShared));
      assertSame(own, leaders, "it has its leader's batches");
    } else if (!this.#mayDiffer) {
      const [own, leaders] = [replica, leader].map(({ log }) => [...log.table()].sort());
      assertSame(own, leaders, "it has its leader's values");
    }
  }

  get #hasAllCommitted(): boolean {
    const { log, highWatermark } = this.#leader;
    const committed = log.history.findLast(({ end }) => end <= highWatermark);
    return this.#replica.log.history.some(({ id }) => id === committed?.id);
  }

  #batch(n: number, base: number, epoch: number): Batch {
    const { isCompacted } = this.#replica;
    return {
      id: this.#nextId++,
      key: n % KEY_COUNT,
      isTombstone: n % 4 === 0,
      epoch: this.#kind === 'without epochs' ? -1 : epoch,
      base,
      end: base + (isCompacted ? 1 : 1 + (n % 2)),
      isEmptied: false,
    };
  }

  #restart(isUnverified: boolean): void {
    const { log, mayBeAcknowledged, isEmpty } = this.#replica;
    this.#state = newReconciliation();
    this.#stale = [];
    const opened = { endOffset: log.end, isUnverified: isUnverified && !isEmpty };
    applyChange(this.#state, { type: 'opened', ...opened });
    for (const { id } of log.batches) mayBeAcknowledged.add(id);
  }

  #follow(continuesFill: boolean): void {
    this.#replica.leaderEpoch = this.#leader.epoch;
    this.#wasCaughtUp = false;
    this.#refusals = 0;
    this.#step({ type: 'follow', continuesFill });
  }

  #unfollow(): void {
    this.#abandonTask();
    this.#isFetching = false;
    applyChange(this.#state, { type: 'unfollowed' });
  }

  #abandonTask(): void {
    if (this.#running === undefined) return;
    const { taskId, finish } = this.#running;
    this.#stale.push({ type: 'ended', taskId, result: finish('answered') });
    this.#running = undefined;
  }

  #step(event: Event<ModelRemote>): void {
    for (const effect of step(this.#state, event, this.#replica)) this.#apply(effect);
  }

  #apply(effect: Effect<ModelRemote>): void {
    const replica = this.#replica;
    if (effect.type === 'run') this.#run(effect.taskId, effect.task);
    else if (effect.type === 'fetch') this.#isFetching = true;
    else if (effect.type === 'stopFetching') this.#isFetching = false;
    else if (effect.type === 'backOff') this.#isBackedOff = true;
    else if (effect.type === 'deleteBefore') this.#deleteBefore(effect.offset);
    else if (effect.type === 'extendBasis') {
      replica.extendBasis(effect.offset, effect.epoch);
      this.#isBasisTooLow ||= this.#leader.isWatermarkBehind;
    } else if (effect.type === 'loseBasis') replica.basis = { offset: effect.offset, epoch: -1 };
    else if (effect.type === 'clearBasis') replica.basis = NO_BASIS;
    else if (effect.type === 'note') {
      this.#notes.add(effect.note);
      if (effect.note === 'fill is slow') this.#mayDiffer = true;
    }
  }

  #deleteBefore(offset: number): void {
    assert(offset <= this.#leader.log.start, 'a follower only deletes what its leader has');
    this.#replica.log.deleteBefore(offset);
  }

  /** A log changes at once, and is durable later. A leader answers when the request arrives. */
  #run(taskId: number, task: Task<ModelRemote>): void {
    assert(this.#running === undefined, 'one task at a time');
    const begin = (finish: (how: Delivery) => Result<ModelRemote>): void => {
      this.#running = { taskId, finish };
    };
    switch (task.type) {
      case 'settle':
      case 'sync':
        return begin(() => DONE);
      case 'pause':
        return begin(() => ({ type: 'paused' }));
      case 'compareLastBatch':
      case 'askRange':
      case 'askStart':
      case 'askEpochEnd':
      case 'readLeader':
        return begin((how) => (how === 'lost' ? UNANSWERED : this.#answer(task)));
      default:
        if (this.#isShort) {
          this.#isShort = false;
          this.#isFetching = false;
          return this.#step({ type: 'diskFailed', isShortage: true });
        }
        this.#replica.discard(task, this.#leader);
        if (task.type === 'setAside')
          applyChange(this.#state, { type: 'recordsSetAside', offset: task.offset });
        return begin(() => DONE);
    }
  }

  #answer(question: Task<ModelRemote>): Result<ModelRemote> {
    const { log, epoch, isDamaged } = this.#leader;
    switch (question.type) {
      case 'askRange':
        return { type: 'range', startOffset: log.start, endOffset: log.end };
      case 'askStart':
        return { type: 'offset', offset: log.start };
      case 'askEpochEnd':
        return { type: 'offset', offset: log.endOf(question.epoch, epoch).endOffset };
      case 'readLeader':
        if (isDamaged) return { type: 'damaged', error: 'CORRUPT_MESSAGE' };
        return { type: 'offset', offset: log.batchFrom(question.offset)?.end ?? Infinity };
      default:
        return this.#compareLastBatch();
    }
  }

  #compareLastBatch(): Result<ModelRemote> {
    const { log, latestEpoch: epoch, isCompacted } = this.#replica;
    if (epoch < 0 || log.localStart === log.end) return { type: 'same' };
    const response = this.#leader.fetch(log.end - 1, epoch);
    if (response.type !== 'records') return response;
    const own = log.batchFrom(log.end - 1);
    const [leaders] = response.batches;
    if (own === undefined) return { type: 'compacted' };
    if (leaders === undefined) return { type: 'diverged', end: { epoch, endOffset: own.base } };
    if (isCompacted && (leaders.base >= own.end || own.isEmptied || leaders.isEmptied))
      return { type: 'compacted' };
    return { type: own.id === leaders.id ? 'same' : 'different' };
  }

  #fetch(): void {
    const replica = this.#replica;
    const leader = this.#leader;
    const response = leader.fetch(replica.endOffset, replica.latestEpoch);
    if (response.type !== 'records') return this.#step(response);
    const wasBehind = replica.endOffset < leader.sentHighWatermark;
    if (!this.#append(response.batches)) return;
    const { log, mayBeAcknowledged } = replica;
    const highWatermark = leader.sentHighWatermark;
    this.#refusals = 0;
    this.#wasCaughtUp = log.end >= highWatermark;
    if (log.end >= leader.highWatermark) replica.inSyncMs = replica.nowMs;
    this.#hasFetched = true;
    confirmLog(this.#state, highWatermark);
    replica.highWatermark = Math.max(replica.highWatermark, Math.min(highWatermark, log.end));
    for (const { id, end } of log.batches)
      if (end <= replica.highWatermark) mayBeAcknowledged.add(id);
    this.#deleteBefore(Math.min(leader.log.start, replica.highWatermark));
    if (wasBehind && this.#wasCaughtUp && replica.mustSyncFirst) this.#step({ type: 'caughtUp' });
  }

  #append(batches: readonly Batch[]): boolean {
    const replica = this.#replica;
    const [first] = batches;
    if (first === undefined) return true;
    const leaderStart = this.#leader.log.start;
    if (first.base < replica.endOffset && (replica.isEmpty || leaderStart >= replica.endOffset)) {
      this.#step({ type: 'batchOverlaps', baseOffset: first.base, leaderStart });
      if (this.#isFetching) this.work('answered');
    }
    if (this.#isFetching && !replica.hasRoom) this.#step({ type: 'noRoom' });
    if (this.#isFetching && (replica.isCompacted || !replica.isMetadataCurrent)) {
      const count = batches.reduce((sum, b) => sum + (b.isEmptied ? 0 : b.end - b.base), 0);
      this.#step({
        type: 'compactedRecords',
        hasGaps: count < (batches.at(-1)?.end ?? 0) - replica.endOffset,
        highWatermark: this.#leader.sentHighWatermark,
        wasCaughtUp: this.#wasCaughtUp,
        refusals: this.#refusals,
      });
    }
    const isRefused = this.#isBackedOff;
    this.#isBackedOff = false;
    if (isRefused) this.#refusals++;
    if (!this.#isFetching) this.#wasCaughtUp = false;
    if (isRefused || !this.#isFetching) return false;
    const ids = new Set(this.#leader.log.history.map(({ id }) => id));
    for (const { id, end } of replica.log.batches)
      assert(ids.has(id) || end <= this.#leader.log.start, "it appends to its leader's history");
    assert(first.base >= replica.endOffset, 'it appends after its end');
    for (const batch of batches) replica.log.append(batch);
    return true;
  }
}

function assertSame(one: unknown, other: unknown, rule: string): void {
  const [left, right] = [JSON.stringify(one), JSON.stringify(other)];
  assert(left === right, rule, left, right);
}
