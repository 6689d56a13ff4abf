/**
 * While one intact copy of a record acknowledged with acks=all exists on a replica, the cluster
 * does not destroy it. The disks of a partition are read just before and after each destructive
 * fault, and a batch is excused only if that fault removed its last copy.
 */
import { batchCrc } from '@odradek/wire/records';
import type { Probes } from '../cluster/probes.ts';
import type { Drive } from '../disk/drive.ts';
import type { DiskImage } from '../disk/image.ts';
import { type HeldBatch, intactBatches } from './stored-batches.ts';
import { Violation } from './violation.ts';

interface Acknowledged {
  readonly baseOffset: number;
  readonly bytes: Buffer;
  readonly sentMs: number;
  readonly acknowledgedMs: number;
}

/** The key of a batch in a compacted log. */
export type KeyOf = (batch: Buffer) => string;

type Stored = Pick<HeldBatch, 'baseOffset' | 'bytes'>;

/** Identifies a batch by its offset and content. */
export function batchKey({ baseOffset, bytes }: Stored): string {
  return `${baseOffset} ${batchCrc(bytes, 0)}`;
}

export class Survival {
  /** The partition's folder. */
  readonly name: string;
  readonly #replicas: () => readonly Drive[];
  readonly #probes: Probes;
  readonly #keyOf: KeyOf | undefined;
  readonly #acknowledged: Acknowledged[] = [];
  /** Includes unacknowledged batches, since a response may be on its way during the fault. */
  readonly #excused = new Set<string>();
  readonly #restores: { readonly firstCopyMs: number; readonly restoredMs: number }[] = [];
  /** The first offset that a power loss took. Sectors that survived behind it are no copy. */
  readonly #tears = new Map<Drive, { readonly offset: number; readonly left: Set<string> }>();

  /** The highest offset of a DeleteRecords request, whether it took effect or not. */
  deletedBefore = 0;
  batchesOn: (image: DiskImage) => readonly HeldBatch[] = (image) =>
    intactBatches(image, this.name);

  constructor(name: string, replicas: () => readonly Drive[], probes: Probes, keyOf?: KeyOf) {
    this.#keyOf = keyOf;
    this.name = name;
    this.#replicas = replicas;
    this.#probes = probes;
  }

  /** The batches that must be readable, in the order of their acknowledgements. */
  get required(): readonly Acknowledged[] {
    const isReplaced = this.#replacedOnAny();
    return this.#acknowledged.filter(
      (batch) =>
        batch.baseOffset >= this.deletedBefore &&
        !isReplaced(batch) &&
        !this.#excused.has(batchKey(batch)) &&
        !this.#restores.some(
          ({ firstCopyMs, restoredMs }) =>
            batch.acknowledgedMs >= firstCopyMs && batch.sentMs <= restoredMs,
        ),
    );
  }

  acknowledged(batch: Acknowledged): void {
    this.#acknowledged.push(batch);
  }

  /** A restore of all nodes may lose what was written after its first copy. */
  restored(firstCopyMs: number, restoredMs: number): void {
    this.#excuseReplaced();
    this.#restores.push({ firstCopyMs, restoredMs });
  }

  /** A fault may take the later record of a key after the earlier one was compacted away. */
  #excuseReplaced(): void {
    if (this.#keyOf === undefined) return;
    const isReplaced = this.#replacedOnAny();
    for (const batch of this.#acknowledged)
      if (isReplaced(batch)) this.#excused.add(batchKey(batch));
  }

  /** Returns the function to call after the fault, before any node runs. */
  beforeFault({ losesPower }: { readonly losesPower?: Drive } = {}): () => void {
    const drives = this.#replicas();
    const before = this.#countCopies(drives);
    this.#excuseReplaced();
    const written = losesPower === undefined ? [] : this.#copiesOn(losesPower);
    return () => {
      if (losesPower !== undefined) this.#noteTear(losesPower, written);
      const after = this.#countCopies(drives);
      const keys = this.required.map(batchKey);
      if (keys.some((key) => after.get(key) === 1 && (before.get(key) ?? 0) > 1)) {
        this.#probes.reached('fault left one copy of a record');
      }
      if (keys.some((key) => before.has(key) && !after.has(key))) {
        this.#probes.reached('fault removed the last copy of a record');
      }
      for (const key of before.keys()) if (!after.has(key)) this.#excused.add(key);
    };
  }

  hasOtherCopies(drive: Drive, batches: readonly HeldBatch[]): boolean {
    const others = this.#countOtherCopies(drive);
    return batches.every((batch) => others.has(batchKey(batch)));
  }

  /** Whether replacing the disk would leave a range in the middle that no replica can repair. */
  wouldLeaveGap(drive: Drive, image: DiskImage, { wasDamaged = false } = {}): boolean {
    const left = this.#countOtherCopies(drive);
    for (const batch of this.batchesOn(image)) left.set(batchKey(batch), 1);
    const isReplaced = this.#replacedOnAny();
    const kept = this.#copiesOn(drive)
      .filter((batch) => wasDamaged || !isReplaced(batch))
      .map((batch) => left.has(batchKey(batch)));
    return kept.includes(false) && kept.indexOf(false) < kept.lastIndexOf(true);
  }

  /** Throws if a required batch is on no replica. */
  check(): void {
    const copies = this.#countCopies(this.#replicas());
    const { required } = this;
    const lost = required.filter((batch) => !copies.has(batchKey(batch)));
    const [first] = lost;
    if (first === undefined) return;
    throw new Violation(
      'the cluster does not destroy the last copy of a record',
      `${this.name} lost ${lost.length} of ${required.length} batches, the first at offset ` +
        `${first.baseOffset}, acknowledged at ${Math.round(first.acknowledgedMs)} ms`,
    );
  }

  /** Whether compaction may remove a batch, because its key has a later one. */
  #replacedOnAny(): (batch: Stored) => boolean {
    const keyOf = this.#keyOf;
    if (keyOf === undefined) return () => false;
    const last = new Map<string, number>();
    for (const { bytes, baseOffset } of this.#replicas().flatMap((drive) => this.#copiesOn(drive)))
      last.set(keyOf(bytes), Math.max(baseOffset, last.get(keyOf(bytes)) ?? -1));
    return ({ bytes, baseOffset }) => baseOffset < (last.get(keyOf(bytes)) ?? -1);
  }

  #noteTear(drive: Drive, written: readonly HeldBatch[]): void {
    const left = new Set(this.batchesOn(drive.image).map(batchKey));
    const torn = written.find((batch) => !left.has(batchKey(batch)));
    if (torn !== undefined) this.#tears.set(drive, { offset: torn.baseOffset, left });
  }

  #countOtherCopies(drive: Drive): Map<string, number> {
    return this.#countCopies(this.#replicas().filter((other) => other !== drive));
  }

  #countCopies(drives: readonly Drive[]): Map<string, number> {
    const counts = new Map<string, number>();
    for (const key of drives.flatMap((drive) => this.#copiesOn(drive).map(batchKey))) {
      counts.set(key, (counts.get(key) ?? 0) + 1);
    }
    return counts;
  }

  #copiesOn(drive: Drive): readonly HeldBatch[] {
    const batches = this.batchesOn(drive.image);
    const tear = this.#tears.get(drive);
    if (tear === undefined) return batches;
    const { offset, left } = tear;
    const isRefilled = batches.some((each) => each.endOffset > offset && !left.has(batchKey(each)));
    if (!isRefilled) return batches.filter(({ baseOffset }) => baseOffset < offset);
    this.#tears.delete(drive);
    return batches;
  }
}
