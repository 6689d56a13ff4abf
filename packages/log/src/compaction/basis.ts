/**
 * The part of its partition's history that the gaps of a compacted log rely on. Compaction removed
 * the older values because of records below `offset`. If the partition goes on without those
 * records, as after an unclean election or a restore, the log lacks values that count again.
 *
 * It is in the file `compaction-basis`, which is written before the gaps, and is not synced.
 */
import { DiskError, type World } from '@odradek/world';
import { readLinesOrWarn, writeUnsynced } from '../checkpoint.ts';

const BASIS_FILE = 'compaction-basis';

interface HistoryPoint {
  readonly offset: number;
  /** No record below `offset` has a higher one. −1 if the partition is known to lack some. */
  readonly epoch: number;
}

const NONE: HistoryPoint = { offset: 0, epoch: 0 };

export class CompactionBasis {
  readonly #world: World;
  readonly #directory: string;
  #point: HistoryPoint | undefined;

  constructor(world: World, directory: string) {
    this.#world = world;
    this.#directory = directory;
  }

  /** Throws a `DiskError`, as do the methods. */
  get point(): HistoryPoint {
    return (this.#point ??= this.#read());
  }

  extend(point: HistoryPoint): void {
    if (point.offset > this.point.offset) this.#set(point);
  }

  /** The gaps are known to rely on no record from `offset` on. */
  limit(offset: number): void {
    if (offset < this.point.offset) this.#set({ ...this.point, offset });
  }

  /** The partition goes on without some of the records below `offset`. */
  lose(offset: number): void {
    this.#set({ offset, epoch: -1 });
  }

  clear(): void {
    if (this.point.offset > 0) this.#set(NONE);
  }

  #set(point: HistoryPoint): void {
    this.#point = point;
    const { disk, report } = this.#world;
    const directory = this.#directory;
    try {
      writeUnsynced(disk, `${directory}/${BASIS_FILE}`, [`${point.offset} ${point.epoch}`]);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      report.warn(`the file ${BASIS_FILE} could not be written`, {
        directory,
        reason: error.message,
      });
    }
  }

  #read(): HistoryPoint {
    const lines = readLinesOrWarn(
      this.#world,
      `${this.#directory}/${BASIS_FILE}`,
      'after an unclean election or a restore, only cluster verify shows whether keys are missing',
    );
    const match = /^(\d+) (-1|\d+)$/.exec(lines[0] ?? '');
    return match === null ? NONE : { offset: Number(match[1]), epoch: Number(match[2]) };
  }
}
