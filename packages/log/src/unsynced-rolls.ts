/**
 * The rolls of a log that no sync has covered yet. A loss of power can take the last batches of the
 * old segment and leave the new one, and in a compacted log that gap looks like any other. So a roll
 * first creates the empty file `OFFSET.unsynced`, which says that the old segment had records up to
 * that offset. Its name is durable before the new segment's, and is removed before compaction can
 * touch the old one.
 */
import type { Disk } from '@odradek/world';
import { offsetName } from './file-names.ts';

const SUFFIX = '.unsynced';
const NAME = /^\d{20}\.unsynced$/;

export class UnsyncedRolls {
  readonly #disk: Disk;
  readonly #directory: string;
  #endOffsets: readonly number[];

  /** `names` are those of all files in the directory. */
  constructor(disk: Disk, directory: string, names: readonly string[]) {
    this.#disk = disk;
    this.#directory = directory;
    this.#endOffsets = names.filter((name) => NAME.test(name)).map((name) => parseInt(name, 10));
  }

  /** Where the old segments ended. */
  get endOffsets(): readonly number[] {
    return this.#endOffsets;
  }

  /** Throws a `DiskError`, as does `removeWhere`. */
  add(endOffset: number): void {
    if (this.#endOffsets.includes(endOffset)) return;
    this.#disk.open(this.#pathOf(endOffset), { create: true }).close();
    this.#endOffsets = [...this.#endOffsets, endOffset];
  }

  removeWhere(isObsolete: (endOffset: number) => boolean): void {
    for (const endOffset of this.#endOffsets.filter(isObsolete)) {
      this.#disk.remove(this.#pathOf(endOffset));
      this.#endOffsets = this.#endOffsets.filter((other) => other !== endOffset);
    }
  }

  #pathOf(endOffset: number): string {
    return `${this.#directory}/${offsetName(endOffset)}${SUFFIX}`;
  }
}
