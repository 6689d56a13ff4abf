/** What a table asks of its store, whether that has a history or the last values alone. */
import type { Headers } from '../records/headers.ts';
import type { Store, StoreDefinition } from './definition.ts';
import type { CacheOptions, CacheOwner } from './record-cache.ts';

/**
 * What has become of an update: it is the last of its key, or it has come late and took its place in
 * the history, or it was older than all that the store keeps. `cached`: the record cache will forward it.
 */
export type PutOutcome = 'last' | 'late' | 'expired' | 'cached';

export interface TableValues<Key, Value> extends Store {
  /** Whether values can be looked up as they were at an earlier time. */
  readonly hasHistory: boolean;
  /** Of the value that was found last. */
  readonly foundTimestamp: number;
  /** The last value of a key. */
  get(key: Key): Value | null;
  /** Null removes the key. */
  put(key: Key, value: Value | null, timestamp: number, headers?: Headers): PutOutcome;
  /** Sends updates through the record cache, if there is one. Stores with a history never do. */
  useCache?(owner: CacheOwner<Key, Value>, options: CacheOptions): void;
}

export type TableStore<Key, Value> = StoreDefinition<TableValues<Key, Value>>;
