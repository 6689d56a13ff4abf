/** Reads records whose schema came after the columns were found: it follows renames, and notices fields that went away. */

import { Misfit } from '../columns/misfit.ts';
import { declaredPlaceholderOf } from '../formats/change-events.ts';
import type { Follow } from '../formats/decoder.ts';
import {
  type Draft,
  type KnownSchemas,
  mergedAll,
  type Shape,
  withFormerNames,
} from '../formats/draft.ts';
import { isChangeEvent } from '../formats/field-identity.ts';
import { type FieldHint, foldCase, type Hints } from '../formats/hints.ts';
import { fingerprintOf } from '../formats/schema-drafts.ts';
import { changesOf } from './comparison.ts';

/** The names of columns, from the top. The empty path is the whole key or value. */
export type ColumnPath = readonly string[];

/** What a reader must not get null for. */
export interface NeededFields {
  readonly paths: readonly ColumnPath[];
  /** The fields that may go away all the same, each as its path with dots. */
  readonly excused: readonly string[];
}

export interface FieldWatch extends NeededFields {
  /** Whether the present record was written after the columns were found. Older ones lack what was added later. */
  isRecordNew(): boolean;
}

/** Never a bad record that may be skipped, since all that follow are like it. */
export class MissingField extends Misfit {
  readonly field: string;

  constructor(field: string) {
    super(`its schema no longer has the field ${field}`);
    this.field = field;
  }
}

export function followerOf(
  { hints, schemas }: Shape,
  needed: FieldWatch | undefined,
): Follow | undefined {
  if (schemas === undefined) return undefined;
  const { newest, fingerprints, placeholders = [] } = schemas;
  // An old producer may go on with its schema. A captured table has only one at a time.
  const isCaptured = newest.kind === 'struct' && isChangeEvent(newest);
  return (writer) => {
    const isKnown = fingerprints.includes(fingerprintOf(writer));
    const [gone] =
      needed && (isCaptured || !isKnown) ? missingAmong(needed, { schemas, hints }, writer) : [];
    const placeholder = declaredPlaceholderOf(writer);
    const hasNewPlaceholder =
      needed && placeholder !== undefined && !placeholders.includes(placeholder);
    const check = (): void => {
      if (hasNewPlaceholder)
        throw new Misfit(`its source has the new placeholder ${placeholder} for large values`);
      if (gone !== undefined && needed?.isRecordNew()) throw new MissingField(gone);
    };
    return {
      hints: isKnown ? hints : hintsFor(writer, newest, hints),
      check: gone !== undefined || hasNewPlaceholder ? check : undefined,
    };
  };
}

/** Only the versions between the known schema and `writer` may tell of a rename. `versions` end with the writer's. */
export function asSeenFrom(known: Draft, versions: readonly Draft[], writer: Draft): Draft {
  const start = versions.map(fingerprintOf).lastIndexOf(fingerprintOf(known));
  return start < 0 ? writer : withFormerNames(writer, mergedAll(versions.slice(start)));
}

/** The fields of the newest known schema that `writer` lacks, and that are in, or have, one of the paths. Each is its path with dots. */
export function missingAmong(
  { paths, excused }: NeededFields,
  { schemas, hints }: { readonly schemas: KnownSchemas; readonly hints: Hints | undefined },
  writer: Draft,
): string[] {
  const overlaps = (one: ColumnPath, other: ColumnPath): boolean =>
    one
      .slice(0, other.length)
      .every((name, index) => foldCase(name) === foldCase(other[index] ?? ''));
  const changes = changesOf(schemas.newest, writer);
  const columnsOf = (wanted: 'add' | 'remove'): string[][] =>
    changes.filter(({ type }) => type === wanted).map(({ path }) => columnPathOf(path, hints));
  // The hints may know of a rename from schemas in between, which these two alone do not show.
  const added = new Set(columnsOf('add').map(String));
  return columnsOf('remove')
    .filter((gone) => !added.has(String(gone)))
    .filter((gone) => paths.some((path) => overlaps(path, gone)))
    .map((gone) => gone.join('.'))
    .filter((gone) => !excused.some((each) => foldCase(each) === foldCase(gone)));
}

/** From the present or former names of fields to those of their columns. */
export function columnPathOf([name, ...rest]: readonly string[], hints: Hints = []): string[] {
  if (name === undefined) return [];
  const hint =
    hints.find(({ names }) => names[0] === name) ??
    hints.find(({ names }) => names.some((each) => foldCase(each) === foldCase(name)));
  return [hint?.column ?? name, ...columnPathOf(rest, hint?.inner)];
}

function hintsFor(writer: Draft, newest: Draft, known: Hints = []): Hints {
  return changesOf(newest, writer).reduce((hints, change) => {
    const path = columnPathOf(change.path, known);
    if (change.type === 'remove')
      return changed(hints, path, (hint) => ({ ...hint, default: undefined }));
    if (change.type !== 'rename') return hints;
    return changed(hints, path, (hint) => ({ ...hint, names: [change.name, ...hint.names] }));
  }, known);
}

function changed(
  hints: Hints,
  [column = '', ...rest]: ColumnPath,
  change: (hint: FieldHint) => FieldHint,
): Hints {
  const hint = hints.find((each) => each.column === column) ?? { column, names: [column] };
  const next =
    rest.length === 0 ? change(hint) : { ...hint, inner: changed(hint.inner ?? [], rest, change) };
  return [...hints.filter((each) => each !== hint), next];
}
