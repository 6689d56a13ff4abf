/** Creates the store of a table: versioned if it has a `historyMs`, and timestamped otherwise. */
import type { TableStore } from '../stores/table-values.ts';
import {
  type KeyValueOptions,
  timestampedKeyValueStore,
} from '../stores/timestamped-key-value-store.ts';
import { versionedKeyValueStore } from '../stores/versioned-key-value-store.ts';

interface MaterializedStore<Key, Value> extends KeyValueOptions<Key, Value> {
  readonly historyMs: number | undefined;
}

export function materializedStore<Key, Value>({
  historyMs,
  ...options
}: MaterializedStore<Key, Value>): TableStore<Key, Value> {
  return historyMs === undefined
    ? timestampedKeyValueStore(options)
    : versionedKeyValueStore({ ...options, historyMs });
}
