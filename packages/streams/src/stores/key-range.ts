/** Range scans over a byte store. */
import type { ByteString } from '../records/bytes.ts';
import type { ByteStore } from './byte-store.ts';
import type { KeyCodec } from './key-codec.ts';

/** Keys are compared by their bytes. Both ends are included. */
export interface KeyRange<Key> {
  readonly from?: Key | undefined;
  readonly to?: Key | undefined;
  /** Only keys whose bytes begin with those of this one. */
  readonly prefix?: Key | undefined;
  readonly isReversed?: boolean | undefined;
}

/** The store may change during the scan. */
export function* scanRange<Key>(
  bytes: ByteStore,
  keys: KeyCodec<Key>,
  { from, to, prefix, isReversed = false }: KeyRange<Key>,
): Generator<readonly [key: ByteString, value: ByteString], void, undefined> {
  let start = from === undefined ? '' : keys.write(from);
  let end = to === undefined ? undefined : `${keys.write(to)}\0`;
  if (prefix !== undefined) {
    const first = keys.write(prefix);
    const after = firstKeyAfterPrefix(first);
    if (first > start) start = first;
    if (after !== undefined && (end === undefined || after < end)) end = after;
  }
  let key = isReversed ? bytes.keyBefore(end) : bytes.keyFrom(start);
  while (key !== undefined && key >= start && (end === undefined || key < end)) {
    const value = bytes.get(key);
    if (value !== undefined) yield [key, value];
    key = isReversed ? bytes.keyBefore(key) : bytes.keyAfter(key);
  }
}

/** The first `limit` wanted entries of each segment, which include the first `limit` of all. */
export function* scanSegments(
  segments: readonly ByteStore[],
  isWanted: (key: ByteString) => boolean,
  limit: number,
): Generator<readonly [key: ByteString, value: ByteString], void, undefined> {
  for (const bytes of segments) {
    let count = 0;
    for (
      let key = bytes.keyFrom('');
      key !== undefined && count < limit;
      key = bytes.keyAfter(key)
    ) {
      if (!isWanted(key)) continue;
      count++;
      yield [key, bytes.get(key) ?? ''];
    }
  }
}

function firstKeyAfterPrefix(prefix: ByteString): ByteString | undefined {
  for (let at = prefix.length - 1; at >= 0; at--) {
    const byte = prefix.charCodeAt(at);
    if (byte < 0xff) return prefix.slice(0, at) + String.fromCharCode(byte + 1);
  }
  return undefined;
}
