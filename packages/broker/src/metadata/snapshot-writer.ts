/**
 * Writes a snapshot after a number of appended bytes, or after an interval if anything was appended, and
 * then deletes old snapshots and log records.
 *
 * A snapshot needs a state without uncommitted changes, so the writer waits for one. It writes a copy
 * of that state, one batch at a time, so that a large one does not block the node.
 * Spec: KIP-630, KIP-876 (time).
 */

import type { Immutable } from '@odradek/machines';
import { type ClusterState, metadataVersion, snapshotEntries } from '@odradek/machines/cluster';
import { DiskError, type Timer, type World } from '@odradek/world';
import { checkpointSteps } from './checkpoint-file.ts';
import { copyOf } from './image.ts';
import type { Quorum } from './quorum/quorum.ts';

interface SnapshotLimits {
  /** [metadata.log.max.record.bytes.between.snapshots] */
  readonly bytesBetween: number;
  /** [metadata.log.max.snapshot.interval.ms]; 0 disables snapshots by time. */
  readonly intervalMs: number;
  /** [metadata.max.retention.bytes] and [metadata.max.retention.ms] */
  readonly retentionBytes: number;
  readonly retentionMs: number;
}

interface SnapshotSource {
  readonly state: Immutable<ClusterState>;
  /** The offset that `state` corresponds to; undefined while it contains uncommitted changes. */
  readonly stateOffset: number | undefined;
}

/** Between two batches, for requests and heartbeats. */
const PAUSE_MS = 10;

export class SnapshotWriter {
  readonly #world: World;
  readonly #quorum: Quorum;
  readonly #source: SnapshotSource;
  readonly #limits: SnapshotLimits;
  #bytesAtLast = 0;
  #timer: Timer | undefined;
  /** Of the snapshot that is being written. */
  #steps: Generator<void, void> | undefined;
  #stepTimer: Timer | undefined;
  #isTimeUp = false;
  #stopped = false;

  constructor(world: World, quorum: Quorum, source: SnapshotSource, limits: SnapshotLimits) {
    this.#world = world;
    this.#quorum = quorum;
    this.#source = source;
    this.#limits = limits;
    quorum.afterCommit = () => this.#committed();
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#stepTimer?.cancel();
    // Closes the file, which the next start deletes.
    this.#steps?.return();
  }

  #committed(): void {
    if (this.#stopped) return;
    const { bytesBetween, intervalMs } = this.#limits;
    if (this.#isTimeUp || this.#quorum.stored.log.bytesSeen - this.#bytesAtLast >= bytesBetween) {
      this.#writeIfPossible();
    } else if (intervalMs > 0 && this.#timer === undefined) {
      this.#timer = this.#world.clock.after(intervalMs, () => {
        this.#isTimeUp = true;
        this.#writeIfPossible();
      });
    }
  }

  /** If it cannot write now, it tries again at the next commit. */
  #writeIfPossible(): void {
    const { state, stateOffset } = this.#source;
    if (stateOffset === undefined || state.transaction !== undefined) return;
    if (this.#steps !== undefined) return;
    this.#isTimeUp = false;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#bytesAtLast = this.#quorum.stored.log.bytesSeen;
    // After loading a leader's snapshot, the log has no earlier records, and their epoch is unknown.
    const { stored } = this.#quorum;
    if ((stored.snapshots.latest?.offset ?? 0) >= stateOffset) return;
    this.#steps = this.#write({ offset: stateOffset, epoch: stored.epochBefore(stateOffset) });
    this.#step();
  }

  #step(): void {
    try {
      if (this.#steps?.next().done === false) {
        this.#stepTimer = this.#world.clock.after(PAUSE_MS, () => this.#step());
        return;
      }
    } catch (error) {
      // The log still has all records; the next commit tries again.
      if (!(error instanceof DiskError)) throw error;
      this.#world.report.error('cannot write a snapshot of the metadata', {
        reason: error.message,
      });
    }
    this.#steps = undefined;
  }

  *#write(id: { readonly offset: number; readonly epoch: number }): Generator<void, void> {
    const { snapshots, log } = this.#quorum.stored;
    const path = snapshots.pathOf(id);
    const state = copyOf(this.#source.state);
    const size = yield* checkpointSteps(this.#world.disk, path, {
      epoch: id.epoch,
      timestampMs: this.#world.clock.nowMs(),
      lastContainedLogTimestamp: log.lastTimestampMs,
      metadataVersion: metadataVersion(state),
      entries: snapshotEntries(state),
      quorum: this.#quorum.stateBefore(id.offset),
    });
    // A snapshot of the leader may have replaced the log meanwhile.
    if ((snapshots.latest?.offset ?? 0) > id.offset) return this.#world.disk.remove(path);
    snapshots.added(id);
    this.#quorum.snapshotTaken(id);
    this.#world.mark?.('quorum: snapshot written');
    this.#world.report.info('wrote a snapshot of the metadata', { path, size });
    this.#clean();
  }

  #clean(): void {
    const { snapshots, log } = this.#quorum.stored;
    const first = snapshots.clean({
      logSize: log.size,
      bytesMax: this.#limits.retentionBytes,
      ageMaxMs: this.#limits.retentionMs,
      nowMs: this.#world.clock.nowMs(),
    });
    // All remaining snapshots contain the records before this offset.
    log.deleteBefore(first);
  }
}
