/**
 * Warns of a key that is in two partitions of a global store's topic. Partitions have no order among
 * each other, so a restore may end with the older value. Only a sample of the keys is remembered.
 */
import type { World } from '@odradek/world';
import type { InputRecord, InputRecords } from '../task/incoming.ts';
import { PREFIX_BYTES, schemaIdOf } from './versions/key-samples.ts';

const KEYS_MAX = 4096;

export class SplitKeyCheck {
  readonly #report: World['report'];
  readonly #topic: string;
  /** Keys that differ only in the id of their schema are one key of the store. */
  readonly #hasSchemaId: boolean;
  /** By two hashes of the key, so that no record needs an allocation. */
  readonly #partitions = new Map<number, { readonly check: number; readonly partition: number }>();
  /** Keys whose hash has none of these bits are in the sample. It gains one whenever the sample is full. */
  #mask = 0;
  #hasWarned = false;

  constructor(report: World['report'], topic: string, hasSchemaId: boolean) {
    this.#hasSchemaId = hasSchemaId;
    this.#report = report;
    this.#topic = topic;
  }

  watch(records: InputRecords, partition: number): InputRecords {
    if (this.#hasWarned) return records;
    return {
      next: () => {
        const record = records.next();
        if (record !== undefined && !this.#hasWarned) this.#check(record, partition);
        return record;
      },
    };
  }

  #check({ key, offset }: InputRecord, partition: number): void {
    if (key === null) return;
    const start = this.#hasSchemaId && schemaIdOf(key) !== undefined ? PREFIX_BYTES : 0;
    const hash = hashOf(key, start, 0x01000193);
    if ((hash & this.#mask) !== 0) return;
    const check = hashOf(key, start, 0x5bd1e995);
    const earlier = this.#partitions.get(hash);
    if (earlier === undefined) this.#remember(hash, check, partition);
    else if (earlier.check === check && earlier.partition !== partition) {
      this.#hasWarned = true;
      this.#report.warn(
        'a key of a global store is in two partitions, so a restore may bring back its old or deleted row',
        {
          topic: this.#topic,
          partitions: `${earlier.partition} and ${partition}, at offset ${offset}`,
          todo: 'write the current rows to a new topic, with one partitioner and one key schema',
        },
      );
    }
  }

  #remember(hash: number, check: number, partition: number): void {
    this.#partitions.set(hash, { check, partition });
    if (this.#partitions.size < KEYS_MAX) return;
    this.#mask = this.#mask * 2 + 1;
    for (const each of this.#partitions.keys())
      if ((each & this.#mask) !== 0) this.#partitions.delete(each);
  }
}

function hashOf(key: Buffer, start: number, factor: number): number {
  let hash = key.length - start;
  for (let index = start; index < key.length; index++) {
    hash = Math.imul(hash ^ (key[index] ?? 0), factor);
    hash ^= hash >>> 15;
  }
  return hash >> 1;
}
