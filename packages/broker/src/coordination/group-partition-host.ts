/**
 * Runs the groups of one partition of `__consumer_offsets`: loads them from the log, carries out the
 * effects of their decisions, and calls them at their deadlines.
 *
 * Entries are applied as soon as they have an offset; answers wait until the entries are committed. If
 * the disk fails or the leadership is lost in between, this host ends and another one loads the log
 * again, so no change is ever rolled back.
 */
import type {
  Append,
  Effects,
  GroupEntry,
  GroupOptions,
  Now,
  PatternLookup,
  ResolvedPattern,
  ShareInitialization,
} from '@odradek/machines/groups';
import { GroupPartition } from '@odradek/machines/groups';
import { errorCode } from '@odradek/wire/errors';
import type { Timer, World } from '@odradek/world';
import { EntriesRefused, MachineLogFailure } from '../hosting/machine-log.ts';
import { OffsetWaiters } from '../hosting/offset-waiters.ts';
import type { Replica } from '../replicas/replica.ts';
import { readStreamsProcess } from './consumer-protocol.ts';
import { groupRecords } from './group-records.ts';
import { endOf, type Marker } from './marker-writer.ts';
import type { PartitionHost } from './partition-hosts.ts';
import {
  type EndOfTurn,
  PartitionLog,
  type PartitionLogOptions,
  type TransactionalAppend,
} from './partition-log.ts';

interface GroupHostOptions extends Omit<PartitionLogOptions<GroupEntry>, 'codec'> {
  readonly groups: GroupOptions;
  /** Called once if the host ends because its log failed or the partition has another leader. */
  readonly onEnd: () => void;
  /** The term of a failover that is under way. Members may have died with their site, or have read records that are lost. */
  readonly failoverUnderWay: () => number | undefined;
  /** Finds the topics that match patterns, and calls `done` now or later. */
  readonly lookUp: (
    lookup: PatternLookup,
    done: (found: ReadonlyMap<string, ResolvedPattern>) => void,
  ) => void;
  /** Creates the share state that the log records as being initialized. */
  readonly initializeShares: (initialization: ShareInitialization) => void;
}

/** How soon to check again whether enough replicas are in sync. */
const LACKING_MS = 100;
const LONGEST_SESSION_MS = 2 ** 31;

export class GroupPartitionHost implements PartitionHost {
  readonly replica: Replica;
  readonly #world: World;
  readonly #options: GroupHostOptions;
  readonly #groups: GroupPartition;
  readonly #log: PartitionLog<GroupEntry>;
  readonly #waiting = new OffsetWaiters();
  #phase: 'loading' | 'active' | 'ended' = 'loading';
  /**
   * Loading has failed. It is not tried again at each request, which would be expensive and fail again.
   */
  #isUnloadable = false;
  #timer: Timer | undefined;
  #timerMs = 0;

  constructor(world: World, replica: Replica, endOfTurn: EndOfTurn, options: GroupHostOptions) {
    this.#world = world;
    this.replica = replica;
    this.#options = options;
    this.#groups = new GroupPartition(options.groups);
    this.#log = new PartitionLog(world, replica, endOfTurn, { codec: groupRecords, ...options });
    this.#log.onCommitted = () => this.#waiting.reached(this.#log.committedOffset);
    this.#log.onFailure = ({ errorCode: error }) => this.#fail(error);
  }

  /** 0 if requests are served, otherwise the error code for clients. */
  get refusal(): number {
    if (this.#phase === 'loading') return errorCode.COORDINATOR_LOAD_IN_PROGRESS;
    const isLost = this.#phase === 'ended' || this.replica.closed;
    return isLost ? errorCode.NOT_COORDINATOR : errorCode.NONE;
  }

  get isCurrent(): boolean {
    return this.#log.isCurrent && (this.#phase !== 'ended' || this.#isUnloadable);
  }

  /** To read state and to make decisions, whose effects are passed to `run`. */
  get groups(): GroupPartition {
    return this.#groups;
  }

  get now(): Now {
    const { clock } = this.#world;
    return { wallMs: clock.nowMs(), steadyMs: clock.monotonicMs() };
  }

  /** Loads the log: a small one at once, a larger one in steps. */
  load(): void {
    const reader = {
      entry: this.#groups.load.bind(this.#groups),
      transactionEnded: this.#groups.endTransaction.bind(this.#groups),
    };
    try {
      const loading = this.#log.load(reader);
      if (loading === undefined) this.#loaded();
      else loading.then(() => this.#loaded()).catch((error: unknown) => this.#loadFailed(error));
    } catch (error) {
      this.#loadFailed(error);
    }
  }

  /**
   * Carries out effects. Calls `done` when all entries are committed (at once if there are none), or
   * with an error.
   */
  run(effects: Effects, done?: (errorCode: number) => void): void {
    const last = effects.appends.length - 1;
    for (const [index, append] of effects.appends.entries()) {
      this.#append(append, index === last ? done : undefined);
    }
    for (const answer of effects.answers) {
      if (answer.type === 'join') answer.waiter.answer(answer.reply);
      else answer.waiter.answer(answer.reply);
    }
    if (last < 0) done?.(errorCode.NONE);
    for (const lookup of effects.lookups) this.#lookUp(lookup);
    for (const initialization of effects.initializations) this.#initialize(initialization);
    this.#arm();
  }

  /** For entries that no answer waits for. */
  write(entries: readonly GroupEntry[]): void {
    if (entries.length > 0) this.#appendAndApply(entries);
  }

  /** Like `run`, but also waits for earlier entries, which the answer may depend on. */
  runAndWait(effects: Effects, done: (errorCode: number) => void): void {
    if (effects.appends.length > 0) {
      this.run(effects, done);
    } else {
      this.run(effects);
      this.whenCommitted(done);
    }
  }

  /**
   * Commits offsets that take effect when the producer's transaction is committed. Calls `done` when
   * they are committed to the log, or with an error.
   */
  runInTransaction(
    { appends }: Effects,
    transaction: TransactionalAppend,
    done: (errorCode: number) => void,
  ): void {
    for (const { entries } of appends) {
      const refused = this.#appendAndApply(entries, transaction);
      if (refused === errorCode.NONE) continue;
      done(refused);
      return;
    }
    this.whenCommitted(done);
    this.#arm();
  }

  /** Ends the producer's transaction here: its offsets take effect or are discarded. */
  endTransaction(marker: Marker, done: (errorCode: number) => void): void {
    const { producerId, outcome, transactionVersion } = marker;
    const refused = this.#errorOf(() =>
      this.#log.endTransaction(endOf(marker), transactionVersion),
    );
    if (refused !== errorCode.NONE) {
      done(refused);
      return;
    }
    if (outcome === 'abort') this.#world.mark?.('offsets: transaction aborted');
    this.#groups.endTransaction(producerId, outcome);
    this.whenCommitted(done);
  }

  /** Calls `task` when all entries appended so far are committed. */
  whenCommitted(task: (errorCode: number) => void): void {
    const { endOffset, committedOffset } = this.#log;
    if (this.#phase === 'ended') task(errorCode.NOT_COORDINATOR);
    else if (committedOffset >= endOffset) task(errorCode.NONE);
    else this.#waiting.add(endOffset, task);
  }

  /** Ends the host; waiting requests fail with NOT_COORDINATOR. */
  end(): void {
    this.#end(errorCode.NOT_COORDINATOR);
  }

  #lookUp(lookup: PatternLookup): void {
    this.#options.lookUp(lookup, (found) => {
      if (this.#phase !== 'active') return;
      this.run(this.#groups.patternsFound(lookup.groupId, found, this.now));
    });
  }

  #initialize(initialization: ShareInitialization): void {
    this.whenCommitted((error) => {
      if (error === errorCode.NONE) this.#options.initializeShares(initialization);
    });
  }

  #loaded(): void {
    if (this.#phase !== 'loading') return;
    this.#phase = 'active';
    const { wallMs, steadyMs } = this.now;
    const term = this.#options.failoverUnderWay();
    if (term !== undefined) {
      const topics = this.#options.groups.topics.names();
      for (const entry of this.#groups.streamsProcesses.failedOver(
        term,
        topics,
        readStreamsProcess,
      ))
        this.write([entry]);
    }
    const agoMs = term === undefined ? 0 : LONGEST_SESSION_MS;
    this.run(this.#groups.loaded({ wallMs, steadyMs: steadyMs - agoMs }));
  }

  #loadFailed(error: unknown): void {
    if (this.#phase === 'ended') return;
    const { topic, partition } = this.replica;
    const reason = String(error);
    this.#world.report.error('groups could not be loaded', { topic, partition, reason });
    this.#isUnloadable = true;
    this.#log.loadFailed();
    this.end();
  }

  #append(append: Append, done: ((errorCode: number) => void) | undefined): void {
    const refused = this.#appendAndApply(append.entries);
    if (refused !== errorCode.NONE) {
      this.#stored(append, refused);
      done?.(refused);
      return;
    }
    if (append.stored !== undefined) {
      this.whenCommitted((error) => {
        if (error === errorCode.NONE) this.#stored(append, error);
      });
    }
    if (done !== undefined) this.whenCommitted(done);
  }

  /** Appends and applies entries. Returns 0, or the error code of the log. */
  #appendAndApply(entries: readonly GroupEntry[], transaction?: TransactionalAppend): number {
    let recordOffset = this.#log.endOffset;
    const refused = this.#errorOf(() => {
      if (transaction !== undefined) return this.#log.appendInTransaction(entries, transaction);
      this.#log.append(entries);
      return errorCode.NONE;
    });
    if (refused !== errorCode.NONE) return refused;
    const producerId = transaction?.producerId ?? -1;
    const { wallMs } = this.now;
    for (const entry of entries) {
      this.#groups.apply(entry, { recordOffset, producerId }, wallMs);
      recordOffset++;
    }
    return errorCode.NONE;
  }

  #errorOf(append: () => number): number {
    try {
      return append();
    } catch (error) {
      if (error instanceof EntriesRefused) return error.errorCode;
      if (error instanceof MachineLogFailure) return error.errorCode;
      throw error;
    }
  }

  #stored(append: Append, error: number): void {
    if (append.stored !== undefined) this.run(this.#groups.stored(append, error, this.now));
  }

  #fail(error: number): void {
    if (this.#phase === 'ended') return;
    this.#end(error);
    this.#options.onEnd();
  }

  #end(error: number): void {
    if (this.#phase === 'ended') return;
    this.#phase = 'ended';
    this.#timer?.cancel();
    this.#timer = undefined;
    const failure = new MachineLogFailure('the groups are elsewhere', { errorCode: error });
    this.#log.close(failure);
    this.run(this.#groups.unload(this.now));
    this.#waiting.fail(error);
  }

  /**
   * One timer serves all deadlines. It may fire early if deadlines were postponed. A deadline is decided
   * only once and its entries must be written, so it waits while too few replicas are in sync.
   */
  #arm(): void {
    const nextMs = this.#groups.nextDeadlineMs();
    if (this.#phase !== 'active' || nextMs === undefined) return;
    if (this.#timer !== undefined && this.#timerMs <= nextMs) return;
    this.#timer?.cancel();
    this.#timerMs = nextMs;
    const { clock } = this.#world;
    const delayMsMin = this.replica.lacksInSync ? LACKING_MS : 0;
    const delayMs = Math.max(nextMs - clock.monotonicMs(), delayMsMin);
    this.#timer = clock.after(delayMs, () => {
      this.#timer = undefined;
      if (this.replica.lacksInSync) this.#arm();
      else this.run(this.#groups.expire(this.now));
    });
  }
}
