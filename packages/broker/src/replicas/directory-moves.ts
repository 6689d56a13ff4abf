/**
 * Moves replicas from one log directory of this node to another, while they are served: the records
 * are copied to a future log, and when that has all of them, it replaces the current one between
 * two requests.
 *
 * A move begins only if the target has room for it, and is given up before the target is full.
 * A few replicas are copied at a time, a piece of each in turn, within the configured rate. A move
 * that was interrupted goes on with the next start. If a crash leaves a current and a future log,
 * the longer one is used: so nothing that was acknowledged is lost.
 * Spec: KIP-113; KIP-858 (the controller is told).
 */
import { type FutureLog, type Log, NameTakenError } from '@odradek/log';
import { bytesInWords, margins } from '@odradek/machines/balance';
import { errorCode } from '@odradek/wire/errors';
import { batchBaseOffset } from '@odradek/wire/records';
import { DiskError, ignoreDiskError, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Replica } from './replica.ts';
import type { ReplicaDirectory, ReplicaSet } from './replica-set.ts';
import { Throttle } from './throttle.ts';

/**
 * Bytes that are copied at once. What is left in the last step, during which nothing else runs, is
 * less.
 */
const PIECE_BYTES = 1024 * 1024;
const FUTURE_NAME_LENGTH_MAX = 255;
/** The name of a future log's directory adds a point, 32 digits and `-future`. */
const futureSuffixLength = 1 + 32 + '-future'.length;
const RATE_NAME = 'replica.alter.log.dirs.io.max.bytes.per.second';

interface Move {
  readonly replica: Replica;
  readonly to: ReplicaDirectory;
  readonly future: FutureLog;
  /** The future log is from an earlier process, and may have more than the current one. */
  mayBeAhead: boolean;
  /** Of the current log when the copy began; undefined if an earlier process began it. */
  emptiedCount: number | undefined;
  /**
   * A piece is being copied. If the move is given up meanwhile, the worker removes the future log.
   */
  isUnderWay: boolean;
}

export class DirectoryMoves {
  readonly #world: World;
  readonly #config: NodeConfig;
  readonly #replicas: ReplicaSet;
  readonly #throttle: Throttle;
  readonly #moves = new Map<Replica, Move>();
  /**
   * The wanted directories of partitions that this node does not have yet, by `topic-partition`.
   */
  readonly #preferred = new Map<string, ReplicaDirectory>();
  /** The next piece is taken from the first one. */
  #queue: Move[] = [];
  readonly #workers = new Set<Promise<void>>();
  #stopped = false;

  constructor(world: World, config: NodeConfig, replicas: ReplicaSet) {
    this.#world = world;
    this.#config = config;
    this.#replicas = replicas;
    this.#throttle = new Throttle(world.clock, () => this.#bytesPerSecond());
  }

  /** The moves to this directory. */
  into(directory: ReplicaDirectory): Move[] {
    return [...this.#moves.values()].filter(({ to }) => to === directory);
  }

  /** Begins to move a partition to the directory at `path`. Answers an error code. */
  alter(topic: string, partition: number, path: string): number {
    const nameLength = `${topic}-${partition}`.length + futureSuffixLength;
    if (nameLength > FUTURE_NAME_LENGTH_MAX) return errorCode.INVALID_TOPIC_EXCEPTION;
    const to = this.#replicas.directories.find((directory) => directory.path === path);
    if (to === undefined) {
      const isKnown = this.#config.static.logDirectories.includes(path);
      return isKnown ? errorCode.KAFKA_STORAGE_ERROR : errorCode.LOG_DIR_NOT_FOUND;
    }
    if (to.failed) return errorCode.KAFKA_STORAGE_ERROR;
    if (this.#replicas.isCordoned(to)) return errorCode.INVALID_REPLICA_ASSIGNMENT;
    const replica = this.#replicas.byName(topic, partition);
    if (replica === undefined) {
      this.#preferred.set(`${topic}-${partition}`, to);
      return errorCode.REPLICA_NOT_AVAILABLE;
    }
    if (replica.closed) return errorCode.KAFKA_STORAGE_ERROR;
    return this.#alter(replica, to);
  }

  /** The directory that was asked for before the partition was here; answered once. */
  takePreferred(name: string): ReplicaDirectory | undefined {
    const directory = this.#preferred.get(name);
    this.#preferred.delete(name);
    return directory;
  }

  /**
   * Goes on with the moves of an earlier process, and removes the future logs of others. `isSourceLost`
   * names replicas whose disk is gone: an unfinished copy must not pass for their whole log.
   */
  resumeAll(isSourceLost: (topic: string, partition: number) => boolean): void {
    for (const directory of this.#replicas.directories) {
      for (const found of directory.logs.partitions()) {
        const { topic, partition, role } = found;
        if (role !== 'future') continue;
        const replica = this.#replicas.byName(topic, partition);
        if (isSourceLost(topic, partition)) directory.logs.makeFutureStray(found);
        else if (replica !== undefined) this.#resume(replica, directory);
        else directory.logs.removeFuture(topic, partition);
      }
    }
  }

  #resume(replica: Replica, to: ReplicaDirectory): void {
    if (this.#replicas.directoryOf(replica) === to) {
      to.logs.removeFuture(replica.topic, replica.partition);
    } else if (!this.#moves.has(replica)) {
      this.#begin(replica, to, { isResumed: true });
    }
  }

  /** The replica is removed. */
  forget(replica: Replica): void {
    const move = this.#moves.get(replica);
    if (move !== undefined) this.#giveUp(move);
  }

  /** Stops copying. The future logs stay for the next start. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#throttle.stop();
    await Promise.all(this.#workers);
    const closed = Array.from(this.#moves.values(), ({ future }) =>
      future.log.close({ clean: true }).catch(ignoreDiskError),
    );
    await Promise.all(closed);
    this.#moves.clear();
  }

  #alter(replica: Replica, to: ReplicaDirectory): number {
    const going = this.#moves.get(replica);
    if (going?.to === to) return errorCode.NONE;
    if (going !== undefined) this.#giveUp(going);
    if (this.#replicas.directoryOf(replica) === to) return errorCode.NONE;
    // A directory that cannot be read may have a future log of this partition.
    const isOffline = this.#replicas.directories.some(({ failed }) => failed);
    if (isOffline) return errorCode.KAFKA_STORAGE_ERROR;
    if (!this.#fits(replica, to)) return errorCode.INVALID_REPLICA_ASSIGNMENT;
    const isBegun = this.#begin(replica, to, { isResumed: false });
    return isBegun ? errorCode.NONE : errorCode.KAFKA_STORAGE_ERROR;
  }

  /** The response has no place for a reason, so the log has it. */
  #fits({ topic, partition, log }: Replica, to: ReplicaDirectory): boolean {
    let missingBytes = log.size - to.reserve.spareBytes(margins.toBegin);
    for (const { replica, future } of this.into(to))
      missingBytes += Math.max(0, replica.log.size - future.log.size);
    if (missingBytes <= 0) return true;
    const fields = { topic, partition, to: to.path, missing: bytesInWords(missingBytes) };
    this.#world.report.warn('a replica is not moved: the other directory has no room', fields);
    return false;
  }

  #begin(
    replica: Replica,
    to: ReplicaDirectory,
    { isResumed }: { readonly isResumed: boolean },
  ): boolean {
    return this.#guarded(to, () => {
      const options = this.#replicas.logOptions(replica);
      const future = isResumed ? to.logs.resumeFuture(options) : to.logs.beginFuture(options);
      const emptiedCount = isResumed ? undefined : replica.log.emptiedCount;
      const move = { replica, to, future, mayBeAhead: isResumed, emptiedCount, isUnderWay: false };
      // Compaction could drop the tombstone of a record that is already copied.
      replica.log.compactor.isPaused = true;
      replica.log.compactor.abort();
      this.#moves.set(replica, move);
      this.#queue.push(move);
      this.#work();
    });
  }

  /** Starts another worker, unless there are as many as may copy at once. */
  #work(): void {
    const threads = this.#config.get('num.replica.alter.log.dirs.threads');
    const most = threads ?? this.#replicas.directories.length;
    if (this.#workers.size >= most || this.#stopped) return;
    const worker = this.#copyAll().finally(() => this.#workers.delete(worker));
    this.#workers.add(worker);
  }

  async #copyAll(): Promise<void> {
    // The request for the move is answered first.
    await this.#world.clock.sleep(0);
    while (!this.#stopped) {
      const move = this.#queue.shift();
      if (move === undefined) return;
      if (this.#moves.get(move.replica) !== move) continue;
      move.isUnderWay = true;
      try {
        await this.#step(move);
      } catch (error) {
        this.#failed(move, error);
      }
      move.isUnderWay = false;
      if (this.#moves.get(move.replica) === move) this.#queue.push(move);
      else if (move.replica.log !== move.future.log) this.#drop(move);
    }
  }

  async #step(move: Move): Promise<void> {
    const { replica, to } = move;
    const { log } = move.future;
    if (replica.closed || to.failed) return this.#giveUp(move);
    const source = replica.log;
    if (move.mayBeAhead && log.endOffset > source.endOffset) return this.#swap(move);
    move.mayBeAhead = false;
    if (isOutdated(move)) {
      move.emptiedCount = source.emptiedCount;
      await restartLike(log, source);
    }
    move.emptiedCount ??= source.emptiedCount;
    await truncateLike(log, source);
    const left = source.writtenEndOffset - log.endOffset;
    if (left > 0 && log.endOffset < source.logStartOffset) {
      await restartLike(log, source);
    }
    const copied = this.#copy(source, move);
    log.flushWrites();
    await log.written();
    if (log.failure !== undefined) throw log.failure;
    await this.#throttle.did(copied);
    if (copied >= PIECE_BYTES || replica.log !== source) return;
    await log.sync();
    if (source.compactor.isRunning) {
      source.compactor.abort();
      await source.compactor.settled();
    }
    this.#finish(move, source);
  }

  /** Copies what is left and replaces the log, all in one turn: no append can come in between. */
  #finish(move: Move, source: Log): void {
    const { replica, future } = move;
    const isUnchanged = this.#moves.get(replica) === move && replica.log === source;
    if (this.#stopped || replica.closed || !isUnchanged || source.compactor.isRunning) return;
    if (isOutdated(move)) return;
    replica.flush();
    const copied = this.#copy(source, move);
    future.log.flushWrites();
    const isWhole = future.log.writtenEndOffset === source.endOffset;
    if (copied >= PIECE_BYTES || !isWhole) return;
    future.log.startLike(source);
    this.#swap(move);
  }

  /** Copies one piece. Answers how many bytes it has. */
  #copy(source: Log, { to, future: { log } }: Move): number {
    const upTo = source.writtenEndOffset;
    // If the source has deleted them meanwhile, the next step starts again.
    if (log.endOffset >= upTo || log.endOffset < source.logStartOffset) return 0;
    const options = { bytesMax: PIECE_BYTES, upTo, minOneBatch: true };
    const { records, errorCode: code } = source.read(log.endOffset, options);
    if (code !== errorCode.NONE) throw new MoveFailure(`records cannot be read: error ${code}`);
    if (records.length === 0) return 0;
    if (!to.reserve.admits(records.length, 'move'))
      throw new MoveFailure(`${to.path} is almost full`);
    // The first batch may begin before the first offset that may be read.
    const first = batchBaseOffset(records, 0);
    if (first < log.endOffset && log.size === 0) {
      log.truncateFullyAndStartAt(first).catch(ignoreDiskError);
    }
    const leaderEpoch = Math.max(source.latestEpoch, 0);
    const result = log.append(records, { origin: 'replication', leaderEpoch });
    if (result.errorCode !== errorCode.NONE) {
      throw new MoveFailure(result.errorMessage ?? `error ${result.errorCode}`);
    }
    log.startLike(source);
    return records.length;
  }

  #swap(move: Move): void {
    const { replica, to, future } = move;
    const from = this.#replicas.directoryOf(replica);
    this.#moves.delete(replica);
    if (from === undefined) return;
    const source = replica.log;
    future.log.config = source.config;
    future.log.compactor.basis.extend(source.compactor.basis.point);
    to.logs.promote(future);
    replica.replaceLog(future.log);
    this.#replicas.moved(replica, { from, to });
    this.#guarded(from, () => void from.logs.release(source));
    for (const directory of [from, to]) {
      directory.logs.syncNames().catch((error: unknown) => {
        this.#replicas.diskFailures.ofDirectory(directory, error);
      });
    }
    const { topic, partition } = replica;
    const fields = { topic, partition, from: from.path, to: to.path };
    this.#world.mark?.('log: moved to another directory');
    this.#world.report.info('a replica has moved to another directory', fields);
  }

  #failed(move: Move, error: unknown): void {
    const { topic, partition } = move.replica;
    const reason = error instanceof Error ? error.message : String(error);
    this.#world.report.error('a replica could not be moved', { topic, partition, reason });
    this.#giveUp(move);
    // The path of the error tells which directory has failed.
    if (error instanceof DiskError) this.#replicas.diskFailures.at(error);
    else if (!(error instanceof MoveFailure || error instanceof NameTakenError)) throw error;
  }

  #giveUp(move: Move): void {
    this.#moves.delete(move.replica);
    move.replica.log.compactor.isPaused = false;
    if (!move.isUnderWay) this.#drop(move);
  }

  #drop({ replica, future, to }: Move): void {
    // If the source has failed, the copy may be the last one of its records.
    const isAssigned = this.#replicas.byName(replica.topic, replica.partition) === replica;
    const isKept = replica.closed && isAssigned && !to.failed;
    (isKept ? to.logs.setFutureAside(future) : to.logs.deleteFuture(future)).catch(
      (error: unknown) => {
        if (!(error instanceof DiskError)) throw error;
        this.#replicas.diskFailures.at(error);
      },
    );
  }

  /** False when the directory's disk has failed. */
  #guarded(directory: ReplicaDirectory, task: () => void): boolean {
    try {
      task();
      return true;
    } catch (error) {
      this.#replicas.diskFailures.ofDirectory(directory, error);
      return false;
    }
  }

  #bytesPerSecond(): number {
    const { dynamicBroker, dynamicDefault } = this.#config;
    const text = dynamicBroker.get(RATE_NAME) ?? dynamicDefault.get(RATE_NAME);
    return text === undefined ? Number.POSITIVE_INFINITY : Math.max(1, Number(text));
  }
}

/** The move cannot go on, and no disk has failed. */
class MoveFailure extends Error {}

/** Whether the copy may be of a log that `refill.ts` has replaced since, with the same epochs. */
function isOutdated({ replica: { log }, emptiedCount }: Move): boolean {
  return log.config.cleanupCompact && emptiedCount !== log.emptiedCount;
}

function restartLike(log: Log, { remote: { state }, logStartOffset }: Log): Promise<void> {
  return state === undefined
    ? log.truncateFullyAndStartAt(logStartOffset)
    : log.startAfterRemote(state);
}

/** Truncates the future log where the current one was truncated since, like a follower's. */
export async function truncateLike(log: Log, source: Log): Promise<void> {
  if (log.latestEpoch < 0) return;
  const { epoch, endOffset } = source.offsetForLeaderEpoch(log.latestEpoch);
  if (epoch === log.latestEpoch && endOffset >= log.endOffset) return;
  if (endOffset >= 0 && endOffset < log.endOffset) await log.truncateTo(endOffset);
  if (log.endOffset <= source.endOffset) return;
  // The source has no records of the newest epochs any more: it was truncated below them, or
  // emptied.
  const { latestEpoch } = source;
  const shared = latestEpoch < 0 ? -1 : log.offsetForLeaderEpoch(latestEpoch).endOffset;
  if (shared < 0) await restartLike(log, source);
  else await log.truncateTo(Math.min(shared, source.endOffset));
}
