/**
 * The recovery point of a log: everything below survives a loss of power, and the scan after a
 * crash begins there. Only a sync moves it.
 */
import type { Disk } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import type { LeaderEpochs } from './epochs.ts';
import type { Segment } from './segment.ts';
import type { Segments } from './segments.ts';
import type { UnsyncedRolls } from './unsynced-rolls.ts';
import type { WriteQueue } from './write-queue.ts';

interface DurableParts {
  readonly disk: Disk;
  readonly directory: string;
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly queue: WriteQueue;
  readonly rolls: UnsyncedRolls;
}

/** The state after the log was opened. */
interface DurableState {
  readonly recoveryPoint: number;
  readonly namesDiffer: boolean;
  readonly directoryIsNew: boolean;
}

export class Durability {
  readonly #parts: DurableParts;
  recoveryPoint: number;
  /** A file was created or renamed since the directory was synced. */
  namesDiffer: boolean;
  /** The directory was created, and the one above it is not synced. */
  directoryIsNew: boolean;
  /** Counts truncations: a sync that began before one does not move the recovery point. */
  #generation = 0;
  #underWay: Promise<void> | undefined;
  #next: Promise<void> | undefined;
  #syncingNames: Promise<void> | undefined;

  constructor(parts: DurableParts, found: DurableState) {
    this.#parts = parts;
    this.recoveryPoint = found.recoveryPoint;
    this.namesDiffer = found.namesDiffer;
    this.directoryIsNew = found.directoryIsNew;
    parts.queue.syncNames = (): Promise<void> => this.syncNames();
  }

  /** To be called before the segment that ends at `endOffset` is followed by a new one. */
  beforeRoll(endOffset: number): void {
    if (endOffset > this.recoveryPoint) this.#parts.rolls.add(endOffset);
  }

  truncateTo(offset: number): void {
    this.recoveryPoint = Math.min(this.recoveryPoint, offset);
    this.#generation++;
    this.#parts.rolls.removeWhere((end) => end > offset);
  }

  /**
   * Makes everything durable that is written now. One sync runs at a time; all calls meanwhile
   * share the next one. After a `DiskError` nothing is certain.
   */
  sync(): Promise<void> {
    if (this.#underWay === undefined) {
      this.#underWay = this.#syncNow().finally(() => {
        this.#underWay = undefined;
      });
      return this.#underWay;
    }
    this.#next ??= this.#underWay
      .catch(() => {})
      .then(() => {
        this.#next = undefined;
        return this.sync();
      });
    return this.#next;
  }

  /** Done when no sync is under way, whether it succeeded or not. */
  async settled(): Promise<void> {
    while (this.#underWay !== undefined) await this.#underWay.catch(() => {});
  }

  /**
   * Makes a truncation durable. Otherwise, after a crash, the truncated records could follow the
   * ones that are appended next.
   */
  async syncTruncation(): Promise<void> {
    await this.#parts.segments.active.file.sync();
    await this.syncNames();
  }

  /**
   * Makes the names of files durable, without which their content is lost. It also waits for a sync
   * that is under way, which may be the one for the caller's file.
   */
  async syncNames(): Promise<void> {
    while (this.#syncingNames !== undefined) await this.#syncingNames;
    if (!this.namesDiffer || !this.#parts.segments.active.hasFile) return;
    this.#syncingNames = this.#syncNamesNow().finally(() => {
      this.#syncingNames = undefined;
    });
    await this.#syncingNames;
  }

  async #syncNamesNow(): Promise<void> {
    const { disk, directory } = this.#parts;
    this.namesDiffer = false;
    await disk.syncDirectoryInBackground(directory);
    if (this.directoryIsNew) await disk.syncDirectoryInBackground(parentOf(directory));
    this.directoryIsNew = false;
  }

  /** Writes all files, and moves the recovery point: the caller syncs the whole directory. */
  writeAll(): void {
    const { disk, segments, epochs, queue } = this.#parts;
    if (queue.writtenEndOffset > this.recoveryPoint) {
      for (const segment of this.#unsyncedSegments()) {
        if (segment !== segments.active) segment.writeIndexes({ create: true });
      }
    }
    if (epochs.isBehind(queue.writtenEndOffset)) epochs.write(disk);
    this.recoveryPoint = Math.max(this.recoveryPoint, queue.writtenEndOffset);
  }

  #unsyncedSegments(): readonly Segment[] {
    const { segments } = this.#parts;
    return segments.all.slice(Math.max(0, segments.indexOf(this.recoveryPoint)));
  }

  async #syncNow(): Promise<void> {
    const { disk, segments, epochs, queue } = this.#parts;
    const endOffset = queue.writtenEndOffset;
    const generation = this.#generation;
    if (endOffset > this.recoveryPoint) {
      const waits: Promise<void>[] = [];
      for (const segment of this.#unsyncedSegments()) {
        if (segment.size > 0) waits.push(segment.file.sync());
        if (segment === segments.active) continue;
        // Indexes below the recovery point are not rebuilt at a start: their files must be there.
        segment.writeIndexes({ create: true });
        waits.push(segment.syncIndexes());
      }
      await Promise.all(waits);
    }
    if (epochs.isBehind(endOffset)) {
      await epochs.sync(disk);
      this.namesDiffer = true;
    }
    await this.syncNames();
    if (generation !== this.#generation) return;
    const written = queue.writtenEndOffset;
    assert(endOffset <= written, 'synced offset ≤ written end offset', endOffset, written);
    this.recoveryPoint = Math.max(this.recoveryPoint, endOffset);
    this.#parts.rolls.removeWhere((end) => end <= endOffset);
  }
}

function parentOf(path: string): string {
  const end = path.lastIndexOf('/');
  return end <= 0 ? '.' : path.slice(0, end);
}
