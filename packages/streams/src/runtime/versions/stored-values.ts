/** Tries the serdes of a version on the last values of its stores, which a rollback may be unable to read. */

import type { Client, WaitOptions } from '@odradek/client/any-world';
import { decodeKey } from '../../pattern/changelog-format.ts';
import { bufferOf } from '../../records/bytes.ts';
import { isSameKind, type StoreKind } from '../../stores/store-kind.ts';
import { readHeldBack } from '../../stores/suppress-format.ts';
import { readLastValues } from './key-samples.ts';
import { entryOf, type Manifest } from './manifest.ts';

/** By changelog. Each resolves to the reason why it cannot read the bytes, if it cannot. */
export type TrialReaders = Map<string, (bytes: Buffer) => Promise<string | undefined>>;

/** What the serde has written of a changelog's record. Nothing for a kind whose records wrap it in another way. */
function contentsOf({ type }: StoreKind, key: string, value: Buffer): readonly Buffer[] {
  switch (type) {
    case 'pattern':
      return ['event', 'waiting'].includes(decodeKey(key).type) ? [value] : [];
    case 'suppress-buffer':
    case 'join-buffer': {
      const held = readHeldBack(value);
      return [held.value, held.old].flatMap((bytes) => (bytes === null ? [] : bufferOf(bytes)));
    }
    case 'key-value-with-headers':
    case 'unjoined-records':
    case 'subscriptions':
    case 'custom':
      return [];
    default:
      return [value];
  }
}

/** By changelog, the reason for the first value that cannot be read. */
export async function findUnreadable(
  client: Client,
  readers: TrialReaders,
  { before, next }: { readonly before: Manifest; readonly next: Manifest },
  options: WaitOptions,
): Promise<Map<string, string>> {
  const reasons = new Map<string, string>();
  for (const store of next.stores) {
    const { changelog, changelogId, kind, reading } = store;
    const [old, problemOf] = [entryOf(before, store), readers.get(changelog)];
    if (problemOf === undefined || changelogId === undefined || kind === undefined) continue;
    if (!isSameKind(old?.kind, kind) || old?.reading === reading) continue;
    const records = await readLastValues(client, changelog, options);
    for (const value of records.flatMap((each) => contentsOf(kind, each.key, each.value))) {
      const reason = await problemOf(value);
      if (reason === undefined) continue;
      reasons.set(changelog, reason);
      break;
    }
  }
  return reasons;
}
