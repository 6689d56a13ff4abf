/**
 * Finds keys whose last value differs between compacted replicas. A replica may lack a record only
 * if a later one has its key, or if it is a tombstone or was aborted.
 */

import {
  batchMagic,
  batchProducerId,
  ControlType,
  CURRENT_MAGIC,
  crc32c,
  isControlBatch,
  isTransactionalBatch,
  murmur2,
  type RecordView,
  readRecords,
  readTransactionMarker,
} from '../records/index.ts';

/** A record that only some replicas have, and whose key has had no later one so far. */
export interface Suspect {
  readonly offset: number;
  holders: readonly number[];
}

export class LastValues {
  /** By a hash of the key. */
  readonly #suspects = new Map<number, Suspect>();
  /** The suspects of open transactions, by producer id. */
  readonly #open = new Map<number, Map<number, Suspect>>();
  readonly #suspectsMax: number;
  #isClosed = false;
  /** The first offset whose key was left out for lack of room. */
  fullAt: number | undefined;

  constructor(suspectsMax: number) {
    this.#suspectsMax = suspectsMax;
  }

  get hasSuspects(): boolean {
    return this.#suspects.size > 0;
  }

  /** From now on, records only clear suspects. */
  close(): void {
    this.#isClosed = true;
  }

  /** `versions` are those of the next batch, by broker; `brokerCount` replicas are compared. */
  add(versions: ReadonlyMap<number, Buffer>, brokerCount: number): void {
    const [batch, ...others] = versions.values();
    if (batch === undefined) return;
    const isOnAll = versions.size === brokerCount && others.every((other) => other.equals(batch));
    if (isOnAll && !this.hasSuspects) return this.#open.clear();
    const isTransactional =
      batchMagic(batch, 0) === CURRENT_MAGIC && isTransactionalBatch(batch, 0);
    const producerId = isTransactional ? batchProducerId(batch, 0) : undefined;
    for (const { record, holders } of recordsOf(isOnAll ? [[-1, batch]] : versions)) {
      if (producerId !== undefined && isControlBatch(batch, 0)) this.#end(producerId, record);
      else if (record.key === null) continue;
      else if (isOnAll || holders.length === brokerCount || (this.#isClosed && record.hasValue))
        this.#suspects.delete(hashOf(record.key));
      else this.#partial(hashOf(record.key), record, holders, producerId);
    }
  }

  /** In the order of their offsets. */
  lackedBy(broker: number): Suspect[] {
    return [...this.#suspects.values()]
      .filter(({ holders }) => !holders.includes(broker))
      .sort((a, b) => a.offset - b.offset);
  }

  #partial(hash: number, record: RecordView, holders: number[], producerId?: number): void {
    const { offset, hasValue } = record;
    if (!hasValue) {
      // A replica that has the value and lacks its tombstone keeps a deleted key.
      const before = this.#suspects.get(hash);
      if (before === undefined) return;
      before.holders = before.holders.filter((each) => !holders.includes(each));
      if (before.holders.length === 0) this.#suspects.delete(hash);
    } else if (this.#suspects.size >= this.#suspectsMax && !this.#suspects.has(hash)) {
      this.fullAt ??= offset;
    } else {
      const suspect: Suspect = { offset, holders };
      this.#suspects.set(hash, suspect);
      if (producerId === undefined) return;
      const open = this.#open.get(producerId) ?? new Map<number, Suspect>();
      this.#open.set(producerId, open.set(hash, suspect));
    }
  }

  #end(producerId: number, marker: RecordView): void {
    const open = this.#open.get(producerId) ?? [];
    this.#open.delete(producerId);
    if (readTransactionMarker(marker)?.type === ControlType.commit) return;
    for (const [hash, suspect] of open) {
      if (this.#suspects.get(hash) === suspect) this.#suspects.delete(hash);
    }
  }
}

/** In the order of their offsets. */
function recordsOf(
  versions: Iterable<readonly [number, Buffer]>,
): { record: RecordView; holders: number[] }[] {
  const byOffset = new Map<number, { record: RecordView; holders: number[] }>();
  for (const [broker, batch] of versions) {
    for (const record of readRecords(batch)) {
      const known = byOffset.get(record.offset);
      if (known === undefined) byOffset.set(record.offset, { record, holders: [broker] });
      else known.holders.push(broker);
    }
  }
  return [...byOffset.values()].sort((a, b) => a.record.offset - b.record.offset);
}

/** 52 bits. A collision hides a difference, and reports none. */
function hashOf(key: Buffer): number {
  return (crc32c(key) >>> 0) * 2 ** 20 + (murmur2(key) >>> 12);
}
