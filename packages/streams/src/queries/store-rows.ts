/** Which queries each kind of store answers. */
import type { Store } from '../stores/definition.ts';
import { KeyValueStore } from '../stores/key-value-store.ts';
import { SessionStore } from '../stores/session-store.ts';
import { TimestampedKeyValueStore } from '../stores/timestamped-key-value-store.ts';
import { VersionedKeyValueStore } from '../stores/versioned-key-value-store.ts';
import { WindowStore } from '../stores/window-store.ts';
import { FOREVER_MS } from '../time/windows.ts';
import { type Query, QueryError, type QueryRow } from './query.ts';

/** Rows that include the first `limit` ones, in any order. */
export function rowsOf(store: Store, query: Query, limit: number): readonly QueryRow[] {
  if (query.type === 'key') return keyRows(store, query);
  if (query.type === 'range') return rangeRows(store, query).take(limit).toArray();

  const { type, key, fromMs = 0, toMs = FOREVER_MS } = query;
  if (type === 'windows' && store instanceof WindowStore) {
    return key === undefined ? store.scan(fromMs, toMs, limit) : store.fetch(key, fromMs, toMs);
  }
  if (type === 'sessions' && store instanceof SessionStore) {
    const found =
      key === undefined ? store.scan(fromMs, toMs, limit) : store.find(key, fromMs, toMs);
    return found.map(({ window, value }) => ({ ...window, value }));
  }
  if (type === 'versions' && store instanceof VersionedKeyValueStore) {
    return Array.from(store.versions(key, fromMs, toMs).take(limit), (version) => ({
      key,
      ...version,
    }));
  }
  throw unsupported(store, type);
}

function keyRows(store: Store, { key, asOfMs }: Query & { type: 'key' }): readonly QueryRow[] {
  const rows = (value: unknown, timestamp?: number): readonly QueryRow[] =>
    value === null ? [] : [{ key, value, ...(timestamp === undefined ? {} : { timestamp }) }];
  if (store instanceof VersionedKeyValueStore) {
    return rows(
      asOfMs === undefined ? store.get(key) : store.getAsOf(key, asOfMs),
      store.foundTimestamp,
    );
  }
  if (asOfMs !== undefined) {
    throw new QueryError(
      'invalid',
      `asOfMs needs a versioned store: give ${store.name} a historyMs`,
    );
  }
  if (store instanceof TimestampedKeyValueStore) return rows(store.get(key), store.foundTimestamp);
  if (store instanceof KeyValueStore) return rows(store.get(key));
  throw unsupported(store, 'key');
}

function rangeRows(store: Store, range: Query & { type: 'range' }): IteratorObject<QueryRow> {
  if (store instanceof KeyValueStore)
    return store.entries(range).map(([key, value]) => ({ key, value }));
  if (store instanceof TimestampedKeyValueStore)
    return store.entries(range).map(([key, found]) => ({ key, ...found }));
  throw unsupported(store, 'range');
}

function unsupported(store: Store, type: string): QueryError {
  return new QueryError('invalid', `${store.name} answers ${typesOf(store)} queries, not ${type}`);
}

function typesOf(store: Store): string {
  if (store instanceof WindowStore) return 'windows';
  if (store instanceof SessionStore) return 'sessions';
  return store instanceof VersionedKeyValueStore ? 'key and versions' : 'key and range';
}
