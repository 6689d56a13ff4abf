/** A key has the number of a Protobuf enum, and a column its name. So a reader that compares columns must know which names are one value. */
import type { Draft } from '../formats/draft.ts';

export interface KeyEnum {
  /** For each field from the top, all names that it has had. Lists and maps have no step in it. */
  readonly path: readonly (readonly string[])[];
  /** From each other name of a value to its first, which no later version changes. */
  readonly firstNames: ReadonlyMap<string, string>;
  /** A name that has stood for several numbers, so that no column of names can tell them apart. */
  readonly ambiguousName: string | undefined;
}

/** Those whose values have had several names. `draft` has merged all versions. */
export function changedEnumsOf(draft: Draft, parents: KeyEnum['path'] = []): KeyEnum[] {
  if (draft.kind === 'list') return changedEnumsOf(draft.items, parents);
  if (draft.kind === 'map') return changedEnumsOf(draft.values, parents);
  if (draft.kind !== 'struct') return [];
  return draft.fields.flatMap(({ names, type, symbols = {}, synonyms }) => {
    const path = [...parents, names];
    if (synonyms === undefined) return changedEnumsOf(type, path);
    const all = [...Object.values(symbols), ...synonyms.map(([, name]) => name)];
    const ambiguousName = all.find((name, index) => all.indexOf(name) < index);
    const firstNames = new Map(synonyms.map(([number, name]) => [name, symbols[number] ?? name]));
    return { path, firstNames, ambiguousName };
  });
}
