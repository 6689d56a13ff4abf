/** Pairs the stores and topics of two versions. Each is in exactly one situation, which selects the rules for it. Pure. */
import type { ClusterFacts } from './cluster-facts.ts';
import {
  entryOf,
  inputsOf,
  isInput,
  type Manifest,
  repartitionsOf,
  type StoreEntry,
  type UnloggedEntry,
} from './manifest.ts';

export interface Versions {
  readonly before: Manifest;
  readonly next: Manifest;
  readonly facts: ClusterFacts;
}

interface Pair<Old, New> {
  readonly old: Old;
  readonly store: New;
}

/** What the rules know in each situation, besides the name. `old` is of the last version. */
interface Situations {
  /** It has no changelog yet, or none with state that was relied on. */
  'new-store': Pair<StoreEntry | undefined, StoreEntry>;
  /** It finds its changelog, and has missed no records. */
  'continued-store': Pair<StoreEntry, StoreEntry>;
  /** It finds its changelog, but a version without it has committed offsets in between. */
  'resumed-store': Pair<StoreEntry, StoreEntry>;
  /** Its changelog was deleted while the application has offsets. */
  'deleted-store': Pair<StoreEntry, StoreEntry>;
  /** It is restored from an input topic. */
  'input-store': Pair<StoreEntry | undefined, StoreEntry>;
  /** It stays, but without its changelog. */
  'unlogged-store': { readonly old: StoreEntry };
  'dropped-store': { readonly old: StoreEntry };
  /** It has only files in both versions. */
  'continued-files': Pair<UnloggedEntry, UnloggedEntry>;
  'dropped-files': { readonly old: UnloggedEntry };
  'new-repartition': object;
  'continued-repartition': object;
  'dropped-repartition': object;
  'new-input': object;
  'continued-input': object;
  'missing-input': object;
  'dropped-input': object;
  'missing-global-input': object;
}

export type Situation = keyof Situations;

export type Subject<In extends Situation = Situation> = {
  [Each in In]: { readonly situation: Each; readonly name: string } & Situations[Each];
}[In];

export function subjectsOf(versions: Versions): Subject[] {
  const { before, next, facts } = versions;
  const [oldTopics, topics] = [repartitionsOf(before), repartitionsOf(next)];
  const [oldInputs, inputs] = [inputsOf(before), inputsOf(next)];
  const left = before.stores.filter(
    (old) => !old.isRetired && !entryOf(next, old) && facts.sizes.has(old.changelog),
  );
  return [
    ...next.stores.map((store) => storeSubject(store, versions)),
    ...left.flatMap((old): Subject[] => {
      const { name } = old;
      if (next.unlogged?.some((each) => each.name === name))
        return [{ situation: 'unlogged-store', name, old }];
      return isInput(before, old) ? [] : [{ situation: 'dropped-store', name, old }];
    }),
    ...(before.unlogged ?? []).map((old): Subject => {
      const { name } = old;
      const store = next.unlogged?.find((each) => each.name === name);
      return store
        ? { situation: 'continued-files', name, old, store }
        : { situation: 'dropped-files', name, old };
    }),
    ...topics.map(
      (name): Subject => ({
        situation: oldTopics.includes(name) ? 'continued-repartition' : 'new-repartition',
        name,
      }),
    ),
    ...oldTopics
      .filter((name) => !topics.includes(name) && facts.sizes.has(name))
      .map((name): Subject => ({ situation: 'dropped-repartition', name })),
    ...inputs.map((name): Subject => {
      if (!facts.sizes.has(name)) return { situation: 'missing-input', name };
      return { situation: oldInputs.includes(name) ? 'continued-input' : 'new-input', name };
    }),
    ...oldInputs
      .filter((name) => !inputs.includes(name))
      .map((name): Subject => ({ situation: 'dropped-input', name })),
  ];
}

function storeSubject(store: StoreEntry, { before, next, facts }: Versions): Subject {
  const { name, changelog, changelogId } = store;
  const old = entryOf(before, store);
  if (isInput(next, store)) return { situation: 'input-store', name, old, store };
  if (old === undefined) return { situation: 'new-store', name, old, store };
  const isRecreated = Boolean(old.changelogId) && changelogId !== old.changelogId;
  if (isRecreated || !facts.sizes.has(changelog)) {
    const wasReliedOn = !old.isRetired && facts.hasOffsets;
    return { situation: wasReliedOn ? 'deleted-store' : 'new-store', name, old, store };
  }
  const hasMissed =
    old.isRetired && (old.retiredAt === undefined || old.retiredAt !== facts.progress);
  return { situation: hasMissed ? 'resumed-store' : 'continued-store', name, old, store };
}
