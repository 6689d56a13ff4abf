/**
 * The snapshot files of a log's producers: one at the beginning of each segment, and one where the
 * log was closed.
 *
 * Spec: Kafka's `.snapshot` files, named after the offset up to which they hold.
 */
import type { RemotePartState } from '@odradek/wire/records';
import type { Disk } from '@odradek/world';
import { offsetName, SNAPSHOT_SUFFIX } from './file-names.ts';
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts';
import type { ProducerState } from './producer-state.ts';
import type { Producers } from './producers.ts';

export class ProducerSnapshots {
  readonly #disk: Disk;
  readonly #directory: string;
  /** In ascending order. */
  readonly #offsets: number[];
  /** Has the snapshot at the beginning of a tiered log's local segments. */
  remote: RemotePartState | undefined;

  constructor(disk: Disk, directory: string, offsets: readonly number[]) {
    this.#disk = disk;
    this.#directory = directory;
    this.#offsets = [...offsets].sort((a, b) => a - b);
  }

  /** −1 when there is none. */
  get latestOffset(): number {
    return this.#offsets.at(-1) ?? -1;
  }

  get offsets(): readonly number[] {
    return this.#offsets;
  }

  /**
   * Writes the state at `producers.endOffset`, unless the file exists. It is not synced: a start
   * recognises a damaged file by its checksum, and uses an earlier one.
   */
  take(producers: Producers): void {
    const offset = producers.endOffset;
    if (this.#offsets.includes(offset)) return;
    const file = this.#disk.open(this.#path(offset), { create: true, truncate: true });
    try {
      file.writeNow([encodeProducerSnapshot(producers.states(), producers.count)], 0);
    } finally {
      file.close();
    }
    this.#offsets.push(offset);
    this.#offsets.sort((a, b) => a - b);
  }

  /** The latest readable snapshot up to `offset`. Damaged ones are removed. */
  readLatest(offset: number): { offset: number; states: ProducerState[] } | undefined {
    for (let index = this.#offsets.length - 1; index >= 0; index--) {
      const candidate = this.#offsets[index] ?? 0;
      if (candidate > offset) continue;
      const states = this.#read(candidate);
      if (states !== undefined) return { offset: candidate, states };
      this.removeWhere((other) => other === candidate);
    }
    return this.#readRemote(offset);
  }

  /** Forgets all producers but those that remote records before `offset` have left. */
  resetTo(offset: number, producers: Producers): void {
    producers.clear();
    for (const state of this.#readRemote(offset)?.states ?? []) producers.restore(state);
  }

  #readRemote(offset: number): { offset: number; states: ProducerState[] } | undefined {
    if (this.remote === undefined || this.remote.endOffset > offset) return undefined;
    const states = decodeProducerSnapshot(this.remote.producers);
    return states && { offset: this.remote.endOffset, states };
  }

  removeWhere(goes: (offset: number) => boolean): void {
    for (let index = this.#offsets.length - 1; index >= 0; index--) {
      const offset = this.#offsets[index] ?? 0;
      if (!goes(offset)) continue;
      this.#disk.remove(this.#path(offset));
      this.#offsets.splice(index, 1);
    }
  }

  #read(offset: number): ProducerState[] | undefined {
    const content = this.#disk.readFile(this.#path(offset));
    if (content === undefined) return undefined;
    return decodeProducerSnapshot(
      Buffer.from(content.buffer, content.byteOffset, content.byteLength),
    );
  }

  #path(offset: number): string {
    return `${this.#directory}/${offsetName(offset)}${SNAPSHOT_SUFFIX}`;
  }
}
