/** Which field of a newer schema is which of an older one. */
import type { DraftField, StructDraft } from './draft.ts';

/** Whether the struct is a change event, whose fields `before` and `after` are rows of a captured table. */
export function isChangeEvent({ fields }: StructDraft): boolean {
  return ['op', 'after'].every((name) => fields.some(({ names }) => names[0] === name));
}

export function isCapturedRow(parent: StructDraft, { names: [name] }: DraftField): boolean {
  return (name === 'before' || name === 'after') && isChangeEvent(parent);
}

/** For each field of `older`, the one that it has become, if any. */
export function matchFields(
  older: StructDraft,
  newer: StructDraft,
  isRow: boolean,
): (DraftField | undefined)[] {
  const left = new Map(newer.fields.map((field) => [field.names[0], field]));
  const take = (field: DraftField | undefined): DraftField | undefined => {
    if (field !== undefined) left.delete(field.names[0]);
    return field;
  };
  const byName = older.fields.map(({ names }) => take(left.get(names[0])));
  const hasNames = older.name !== undefined && newer.name !== undefined;
  const matches = older.fields.map((old, index) => {
    const isRenamed = ({ names, number }: DraftField): boolean =>
      names.some((name) => old.names.includes(name)) ||
      (older.name === newer.name && old.number !== undefined && old.number === number);
    return byName[index] ?? (hasNames ? take(left.values().find(isRenamed)) : undefined);
  });
  return isRow ? withRenamedColumns(older, newer, matches) : matches;
}

/**
 * Change events do not say that a column was renamed, but it keeps its place and its type. A new
 * column comes last, so only one that stands before a column of both schemas is surely renamed.
 */
function withRenamedColumns(
  older: StructDraft,
  newer: StructDraft,
  matches: readonly (DraftField | undefined)[],
): (DraftField | undefined)[] {
  const result = [...matches];
  const matched = new Set(matches);
  let unmatched: number[] = [];
  for (const [index, match] of matches.entries()) {
    if (match === undefined) {
      if (older.fields[index]?.isGone !== true) unmatched.push(index);
      continue;
    }
    const before = newer.fields.slice(0, newer.fields.indexOf(match));
    const added = before.slice(before.findLastIndex((field) => matched.has(field)) + 1);
    const isInPlace =
      added.length === unmatched.length &&
      unmatched.every((old, at) => familyOf(older.fields[old]) === familyOf(added[at]));
    if (isInPlace) for (const [at, old] of unmatched.entries()) result[old] = added[at];
    unmatched = [];
  }
  return result;
}

/** A reader that compares with an old schema may see a rename and a later widening as one change. */
function familyOf(field: DraftField | undefined): string | undefined {
  const kind = field?.type.kind;
  return kind === 'integer' ? 'bigint' : kind === 'float' ? 'double' : kind;
}
