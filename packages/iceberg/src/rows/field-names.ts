/**
 * Which field of a record goes into which column. SQL numbers the spellings of a name in the order of its
 * sample, which changes. So here a field is known by its own name, and a column remembers its field.
 */
import { foldCase, type Hints, type Shapes, type SqlType } from '@odradek/records';
import { sourceOf } from '../format/origin.ts';
import { childrenOf, type Field, type Type } from '../format/schema.ts';

type Shape = Shapes['key'];

/** With the fields' own names, and with what earlier schemas have said about them. */
export function withFieldNames(shape: Shape, earlier: Hints | undefined): Shape {
  return { ...shape, type: renamed(shape.type, shape.hints), hints: merged(earlier, shape.hints) };
}

/** For the decoder of these columns. `known` are from `withFieldNames`. */
export function hintsFor(fields: readonly Field[], known: Hints = []): Hints {
  const sources = new Set(fields.map(sourceOf));
  return fields.map((field) => {
    const source = sourceOf(field);
    const hint =
      known.find(({ column }) => column === source) ??
      known.find(
        ({ column, names }) =>
          !sources.has(column) && names.map(foldCase).includes(foldCase(source)),
      );
    const names = [...new Set([...(hint?.names ?? []), source])];
    return { ...hint, column: field.name, names, inner: hintsWithin(field.type, hint?.inner) };
  });
}

export function hintsWithin(type: Type | undefined, known: Hints | undefined): Hints | undefined {
  if (type === undefined || typeof type === 'string') return undefined;
  if (type.type === 'struct') return hintsFor(type.fields, known);
  return hintsWithin(childrenOf(type).at(-1)?.type, known);
}

function renamed(type: SqlType, hints: Hints = []): SqlType {
  if (type.kind === 'list') return { ...type, items: renamed(type.items, hints) };
  if (type.kind === 'map') return { ...type, values: renamed(type.values, hints) };
  if (type.kind !== 'struct') return type;
  const fields = type.fields.map((field) => {
    const hint = hints.find(({ column }) => column === field.name);
    return { name: hint?.names[0] ?? field.name, type: renamed(field.type, hint?.inner) };
  });
  return { ...type, fields };
}

/** What newer schemas say about a field goes first. */
function merged(older: Hints = [], newer: Hints = []): Hints {
  const own = newer.map((hint) => {
    const [column = hint.column] = hint.names;
    const old = older.find((each) => each.column === column);
    const names = [...new Set([...hint.names, ...(old?.names ?? [])])];
    return { ...hint, column, names, inner: merged(old?.inner, hint.inner) };
  });
  return [
    ...own,
    ...older.filter(({ column }) => !own.some(({ names }) => names.includes(column))),
  ];
}
