/** Records that were fetched a moment ago, as JSON, for all who read at about the same place. */
import type { RecordBlock, TopicPartition } from '@odradek/client';
import type { KeyLookup } from '@odradek/records/key-lookup';
import { type Decoders, type Format, keyTextOf, membersOf } from '../records/decoders.ts';

export interface Entry {
  /** A gap tells of records that can no longer be read. */
  readonly type: 'record' | 'gap';
  readonly offset: number;
  readonly key: string | undefined;
  /** The same for all versions of the key's schema. Only in a feed that compares keys by their values. */
  readonly identity: string | undefined;
  readonly json: string;
}

/** All that a reader gets for the offsets from `from` to before `to`. */
export interface Page {
  readonly from: number;
  readonly to: number;
  readonly entries: readonly Entry[];
}

/** A compressed block can hold far more. Its rest is fetched again when a reader gets there. */
const PAGE_LENGTH_MAX = 1024 * 1024;
const CACHE_LENGTH_MAX = 96 * 1024 * 1024;
const ENTRY_OVERHEAD = 100;
const PARTITION_PAGES_MAX = 64;
/** Records that were deleted can be read for so long. */
const KEEP_MS = 30_000;

export async function pageOf(
  block: RecordBlock,
  from: number,
  decoders: Decoders,
  { format, keys }: { readonly format: Format; readonly keys: KeyLookup | undefined },
): Promise<Page> {
  const entries: Entry[] = [];
  let length = 0;
  for (const record of block) {
    const { offset, timestamp } = record;
    if (length > PAGE_LENGTH_MAX) return { from, to: offset, entries };
    const decoding = decoders.decode(block.topic, record, format);
    const decoded = decoding instanceof Promise ? await decoding : decoding;
    const json = `{${membersOf(block, record, decoded)},"timestamp":${timestamp}}`;
    const hasFields = typeof decoded.key === 'string' && decoded.key.startsWith('{');
    const finding = hasFields ? keys?.identityOf(record) : undefined;
    const identity = finding instanceof Promise ? await finding : finding;
    entries.push({ type: 'record', offset, key: keyTextOf(decoded.key), identity, json });
    length += json.length + ENTRY_OVERHEAD;
  }
  return { from, to: block.nextOffset, entries };
}

/** Reading goes on at `nextOffset`. */
export function gapOf(
  { topic, partition }: TopicPartition,
  nextOffset: number,
  message: string,
): Entry {
  const json = JSON.stringify({ topic, partition, next_offset: nextOffset, message });
  return { type: 'gap', offset: nextOffset - 1, key: undefined, identity: undefined, json };
}

interface Kept {
  readonly shelf: Page[];
  readonly length: number;
  readonly sinceMs: number;
}

/** Limits the pages of all feeds together. The oldest go first. */
export class PageCache {
  readonly #kept = new Map<Page, Kept>();
  #length = 0;

  /** `shelf` has the pages of one partition. Only the cache changes it. */
  add(shelf: Page[], page: Page): void {
    const length = page.entries.reduce(
      (sum, { json }) => sum + json.length + ENTRY_OVERHEAD,
      ENTRY_OVERHEAD,
    );
    shelf.push(page);
    this.#kept.set(page, { shelf, length, sinceMs: performance.now() });
    this.#length += length;
    if (shelf.length > PARTITION_PAGES_MAX && shelf[0] !== undefined) this.#drop(shelf[0]);
    if (this.#length > CACHE_LENGTH_MAX) this.sweep();
  }

  sweep(): void {
    for (const [page, { sinceMs }] of this.#kept) {
      if (this.#length <= CACHE_LENGTH_MAX && performance.now() - sinceMs < KEEP_MS) return;
      this.#drop(page);
    }
  }

  /** It is the first of its shelf, since both keep the order of arrival. */
  #drop(page: Page): void {
    const kept = this.#kept.get(page);
    kept?.shelf.shift();
    this.#length -= kept?.length ?? 0;
    this.#kept.delete(page);
  }
}
