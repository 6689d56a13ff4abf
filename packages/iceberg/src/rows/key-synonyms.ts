/** A row has the name that its record's schema gives to the value of an enum. Keys are compared by the first names. */
import type { KeyEnum } from '@odradek/records';
import { sourceOf } from '../format/origin.ts';
import { childrenOf, type Field } from '../format/schema.ts';
import { Leaf, viewOf } from '../parquet/leaf.ts';

interface Synonym {
  readonly name: Buffer;
  readonly first: DataView;
}

/** By the ids of the fields. */
export type KeySynonyms = ReadonlyMap<number, readonly Synonym[]>;

export function keySynonymsOf(key: Field, enums: readonly KeyEnum[] = []): KeySynonyms {
  return new Map(
    enums.flatMap(({ path, firstNames, ambiguousName }) => {
      const field = textFieldAt(key, path);
      if (field === undefined || ambiguousName !== undefined) return [];
      const synonyms = Array.from(firstNames, ([name, first]) => ({
        name: Buffer.from(name),
        first: viewOf(Buffer.from(first)),
      }));
      return [[field.id, synonyms]];
    }),
  );
}

/** Undefined if the table lacks the field, or stores its numbers. */
export function textFieldAt(field: Field | undefined, path: KeyEnum['path']): Field | undefined {
  if (field === undefined) return undefined;
  const { type } = field;
  if (typeof type === 'string') return type === 'string' && path.length === 0 ? field : undefined;
  if (type.type !== 'struct') return textFieldAt(childrenOf(type).at(-1), path);
  const [names = [], ...rest] = path;
  const [child] = names.flatMap((name) => type.fields.filter((each) => sourceOf(each) === name));
  return textFieldAt(child, rest);
}

/** A copy, only for hashing. */
export function withFirstNames(leaf: Leaf, synonyms: readonly Synonym[] | undefined): Leaf {
  const { column, count, size, values, view } = leaf;
  if (synonyms === undefined || column.width !== 0) return leaf;
  const copy = new Leaf(column);
  copy.reserve(count, size);
  copy.appendLevels(leaf.definitions.subarray(0, count), leaf.repetitions.subarray(0, count));
  for (let at = 0; at < size; at = leaf.endOf(at)) {
    const start = at + 4;
    const end = leaf.endOf(at);
    const first = firstNameOf(values, start, end, synonyms);
    copy.reserve(0, 4 + (first?.byteLength ?? end - start));
    if (first === undefined) copy.appendValue(view, start, end);
    else copy.appendValue(first, 0, first.byteLength);
  }
  return copy;
}

function firstNameOf(
  values: Buffer,
  start: number,
  end: number,
  synonyms: readonly Synonym[],
): DataView | undefined {
  for (let index = 0; index < synonyms.length; index++) {
    const { name, first } = synonyms[index] as Synonym;
    if (name.length === end - start && name.compare(values, start, end) === 0) return first;
  }
  return undefined;
}
