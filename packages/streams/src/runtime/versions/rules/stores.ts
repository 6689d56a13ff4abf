/** What several rules ask about a store. */
import type { StoreKind } from '../../../stores/store-kind.ts';
import { storesIn } from '../../../topology/store-origin.ts';
import { entryOf, inputsOf, type Manifest, type StoreEntry } from '../manifest.ts';
import type { Versions } from '../subjects.ts';

/** The situations of a store that finds its own changelog. */
export const WITH_STATE = ['continued-store', 'resumed-store'] as const;
/** Those of all stores of the next version that have a changelog. */
export const LOGGED = [...WITH_STATE, 'new-store', 'deleted-store', 'input-store'] as const;

export const RENAME = 'Give the store another name, so that it starts empty.';
export const RECOMPUTE = 'Reset the application, or use another applicationId.';

export function isOfKind({ kind }: StoreEntry, ...types: StoreKind['type'][]): boolean {
  return kind !== undefined && types.includes(kind.type);
}

/** It has records that are on their way to the output. */
export function isBuffer(store: StoreEntry): boolean {
  return isOfKind(store, 'suppress-buffer', 'join-buffer', 'unjoined-records');
}

export function emitsOnClose({ retentionMs }: StoreEntry): boolean {
  return retentionMs !== undefined;
}

/** Whether its windows are emitted once, by itself or by a `suppress` after it. */
export function hasFinalResults(store: StoreEntry, { stores }: Manifest): boolean {
  const follows = (buffer: StoreEntry): boolean =>
    buffer.origin?.type === 'suppress' &&
    buffer.origin.waitsFor === 'window-closes' &&
    String(buffer.topics?.feeds) === String(store.topics?.feeds) &&
    outputsOf(buffer).every((topic) => outputsOf(store).includes(topic));
  const hasWindows = isOfKind(store, 'sessions', 'time-windows', 'sliding-windows', 'day-windows');
  return emitsOnClose(store) || (hasWindows && stores.some(follows));
}

export function sharesOutput(a: StoreEntry, b: StoreEntry): boolean {
  return outputsOf(a).some((topic) => outputsOf(b).includes(topic));
}

/** Null stands for an end that is no named topic, such as `foreach`. Those cannot be told apart. */
function outputsOf({ topics }: StoreEntry): readonly (string | null)[] {
  return topics?.outputs.length ? topics.outputs : [null];
}

export function hasOtherWindows(old: StoreEntry, store: StoreEntry): boolean {
  const haveWindows = old.windowSizeMs !== undefined && store.windowSizeMs !== undefined;
  return haveWindows && spanOf(old) !== spanOf(store);
}

export function spanOf({ windowSizeMs, windowTimeZone }: StoreEntry): string {
  return windowTimeZone === undefined ? `${windowSizeMs} ms` : `a day in ${windowTimeZone}`;
}

/** The stores whose old rows it subtracts, if it is the aggregate of a table. */
export function subtractedStores({ origin }: StoreEntry): readonly string[] {
  return origin?.type === 'totals' ? storesIn(origin.table) : [];
}

/** The inputs whose records are written to the store. */
export function feedingInputs({ topics }: StoreEntry, manifest: Manifest): readonly string[] {
  return (topics?.feeds ?? []).filter((topic) => inputsOf(manifest).includes(topic));
}

/** Of a resumed store, the inputs that the last version has read without it. */
export function missedInputs(store: StoreEntry, { before, next }: Versions): string {
  return feedingInputs(store, next)
    .filter((topic) => inputsOf(before).includes(topic))
    .join(', ');
}

export function addedStores({ before, next }: Versions): StoreEntry[] {
  return next.stores.filter((store) => entryOf(before, store) === undefined);
}

/** How to give a store the name that was generated for it. */
export function pinning({ name, kind }: Pick<StoreEntry, 'name' | 'kind'>): string {
  if (kind?.type === 'subscriptions')
    return 'A foreign-key join cannot take a generated name: keep the number of steps in front of it.';
  return kind?.type === 'join-buffer'
    ? `Its join needs the option name: '${name.replace(/-Buffer$/, '')}'.`
    : `Its operator needs the option store: '${name}'.`;
}

type HistoryChange =
  | { readonly type: 'none' | 'removed' | 'longer' }
  /** `behindMs` is how far a row is behind an earlier one at most, if that is known. */
  | { readonly type: 'keeps-rows' | 'drops-rows'; readonly behindMs: number | undefined };

/** A table with history refuses old records, also when it is restored. */
export function historyChange({
  old,
  store: { name, changelog, historyMs },
  facts,
}: Versions & { readonly old: StoreEntry | undefined; readonly store: StoreEntry }): HistoryChange {
  const had = old?.name === name && facts.sizes.has(changelog) ? old.historyMs : undefined;
  if (had === undefined || historyMs === undefined || had === historyMs) return { type: 'none' };
  if (historyMs === null) return { type: 'removed' };
  if (had !== null && historyMs > had) return { type: 'longer' };
  const behindMs = facts.backdated.get(changelog);
  return { type: (behindMs ?? Infinity) <= historyMs ? 'keeps-rows' : 'drops-rows', behindMs };
}

/** Whether the input that a table is restored from is another topic than before. */
export function hasRecreatedInput(old: StoreEntry | undefined, store: StoreEntry): boolean {
  if (old?.name !== store.name || !old.changelogId) return false;
  return store.changelogId !== undefined && store.changelogId !== old.changelogId;
}

/** Whether a buffer of the last version has emitted the results of the store. */
export function wasSuppressed(old: StoreEntry, before: Manifest): boolean {
  return before.stores.some((each) => isBuffer(each) && sharesOutput(each, old));
}

export function beginsToEmitOnClose(old: StoreEntry, store: StoreEntry): boolean {
  return old.kind !== undefined && !emitsOnClose(old) && emitsOnClose(store);
}
