/** Which field of a record goes into which column. */
import type { StructBuilder } from '../columns/builder.ts';

/**
 * What the schemas of a topic say about the fields of a struct beyond their types, by column name.
 * Lists and maps pass it on to their items. It is plain JSON.
 */
export type Hints = readonly FieldHint[];

export interface FieldHint {
  readonly column: string;
  /** The names that the field has or had in records, the newest first, and its JSON name in Protobuf. */
  readonly names: readonly string[];
  readonly default?: FieldDefault | undefined;
  readonly inner?: Hints | undefined;
  /** Set if a name has stood for several fields of the record: all names that this one had, and its number in Protobuf. */
  readonly known?: { readonly number?: number | undefined; readonly names: readonly string[] };
  /** For an enum of Protobuf, the names that count in place of a writer's own. */
  readonly symbols?: Symbols;
}

/** By number. */
export type Symbols = Readonly<Record<number, string>>;

/** The value in records that were written before their type had the field. */
export interface FieldDefault {
  readonly recordName: string;
  readonly json: string;
  /** Set if a record can also have null for the field. */
  readonly isNullable?: boolean;
}

interface Match {
  readonly index: number;
  /** If a record has several fields for a column, the lowest rank counts. */
  readonly rank: number;
}

const RANK_IGNORING_CASE = 1000;
const UNREAD_MAX = 10;

export class FieldMatcher {
  /** For each child of the struct. */
  readonly hints: readonly (FieldHint | undefined)[];
  /** `undefined` for the name of a column that is not used. */
  readonly #exact = new Map<string, Match | undefined>();
  readonly #folded = new Map<string, Match>();
  readonly #unread: Set<string>;
  readonly #withReusedNames: Hints;

  constructor({ type, unreadFields }: StructBuilder, hints: Hints = []) {
    this.#unread = unreadFields;
    this.#withReusedNames = hints.filter(({ known }) => known);
    // A declared column may have another case, or a former name.
    const byName = new Map([
      ...hints.flatMap((hint) =>
        hint.names.slice(1).map((name) => [foldCase(name), hint] as const),
      ),
      ...hints.map((hint) => [foldCase(hint.column), hint] as const),
    ]);
    this.hints = type.fields.map(({ name }) => byName.get(foldCase(name)));
    // So that a column has the same values whichever others are used.
    for (const { names } of hints) for (const name of names) this.#exact.set(name, undefined);
    for (const [index, field] of type.fields.entries()) {
      for (const [rank, name] of (this.hints[index]?.names ?? [field.name]).entries())
        if (this.#exact.get(name) === undefined || name === field.name)
          this.#exact.set(name, { index, rank });
      this.#folded.set(foldCase(field.name), { index, rank: RANK_IGNORING_CASE });
    }
  }

  match(name: string): Match | undefined {
    return this.#exact.has(name) ? this.#exact.get(name) : this.#folded.get(foldCase(name));
  }

  /** Notes that a record has this field, and that no column takes it. */
  noteUnread(name: string): void {
    if (this.#unread.size < UNREAD_MAX) this.#unread.add(name);
  }

  /** For a second field of a record that matches a column. With another name it is another field, and one is unread. */
  keepsFirst(firstRank: number, second: { rank: number; name: string | undefined }): boolean {
    const { rank, name = '' } = second;
    if (rank !== firstRank || rank === RANK_IGNORING_CASE) this.noteUnread(name);
    return firstRank < rank;
  }

  /** For each field of a schema, given by its names and Protobuf's number, the index of its column. No two have the same. */
  assign(
    fields: readonly (readonly string[])[],
    numbers: readonly number[] = [],
  ): (number | undefined)[] {
    const candidates = fields.flatMap((names, field) => {
      const [present = ''] = names;
      // Without numbers, a name is a field's former one if the schema has no other name of that field.
      const hint = this.#withReusedNames.find(
        ({ known: { number, names: all } = { names: [] } }) => {
          if (number !== undefined) return number === numbers[field] && all.includes(present);
          return (
            all.includes(present, 1) &&
            fields.every(([name = '']) => name === present || !all.includes(name))
          );
        },
      );
      if (hint !== undefined)
        return this.hints.includes(hint)
          ? { field, order: 0, index: this.hints.indexOf(hint), rank: -1 }
          : [];
      return names.flatMap((name, order) => {
        const match = order > 0 && this.#exact.has(present) ? undefined : this.match(name);
        return match === undefined ? [] : { field, order, ...match };
      });
    });
    candidates.sort((one, other) => one.order - other.order || one.rank - other.rank);
    const indexes: (number | undefined)[] = fields.map(() => undefined);
    const taken = new Set<number>();
    for (const { field, index } of candidates) {
      if (indexes[field] !== undefined || taken.has(index)) continue;
      indexes[field] = index;
      taken.add(index);
    }
    for (const [field, [name = '']] of fields.entries())
      if (indexes[field] === undefined) this.noteUnread(name);
    return indexes;
  }
}

/** Adds to names in lower case all others of the same fields, at any depth, so that a mask misses none. */
export function withOtherNames(names: readonly string[], hints: Hints = []): string[] {
  const others = hints.flatMap((hint) => {
    const own = [hint.column, ...hint.names].map((name) => name.toLowerCase());
    const isNamed = own.some((name) => names.includes(name));
    return [...(isNamed ? own : []), ...withOtherNames(names, hint.inner)];
  });
  return [...new Set([...names, ...others])];
}

/** DuckDB ignores only the case of ASCII letters. */
export function foldCase(name: string): string {
  return name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}
