/** Which field of a newer schema is which of an older one. */
import type { Draft, DraftField, StructDraft } from './draft.ts';

const numericKinds = ['boolean', 'integer', 'bigint', 'ubigint', 'hugeint', 'float', 'double'];

/** Whether the struct is a change event, whose fields `before` and `after` are rows of a captured table. */
export function isChangeEvent({ fields }: StructDraft): boolean {
  return ['op', 'after'].every((name) => fields.some(({ names }) => names[0] === name));
}

/** Whether the field is a row of a table whose new columns come last. MySQL, whose events name their server, can put one anywhere. */
export function isCapturedRow(parent: StructDraft, { names: [name] }: DraftField): boolean {
  const source = fieldTypeOf(parent, 'source');
  const isOfMysql = source !== undefined && fieldTypeOf(source, 'server_id') !== undefined;
  return (name === 'before' || name === 'after') && isChangeEvent(parent) && !isOfMysql;
}

export function fieldTypeOf(draft: Draft, name: string): Draft | undefined {
  return draft.kind === 'struct'
    ? draft.fields.find(({ names }) => names[0] === name)?.type
    : undefined;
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
  const hasNames = older.name !== undefined && newer.name !== undefined;
  // A number or an alias counts before a name, which another field may have taken.
  const marked = newer.fields.filter(
    ({ number, names }) => number !== undefined || names.length > 1,
  );
  const hasNumbers = older.name === newer.name && !isRenumbered(older, newer);
  const oldNames = new Set(older.fields.map(({ names }) => names[0]));
  const byMark = older.fields.map((old) => {
    const [number, name] = [old.number, old.names[0]];
    const isIt = (field: DraftField): boolean =>
      number === undefined
        ? hasNames && field.names.includes(name, 1) && !oldNames.has(field.names[0])
        : hasNumbers && field.number === number && !isNumberReused(older, old, field);
    return take(marked.find((field) => isIt(field) && left.has(field.names[0])));
  });
  const byName = older.fields.map(({ names }, index) => byMark[index] ?? take(left.get(names[0])));
  const matches = older.fields.map((old, index) => {
    const isRenamed = ({ names }: DraftField): boolean =>
      names.some((name) => old.names.includes(name));
    return byName[index] ?? (hasNames ? take(left.values().find(isRenamed)) : undefined);
  });
  return isRow ? withRenamedColumns(older, newer, matches) : matches;
}

/**
 * For two fields with one number. Another name is a rename, unless a version in between has lacked the
 * number, the name is that of an earlier field with it, or one field cannot read the other's bytes.
 */
function isNumberReused({ fields }: StructDraft, old: DraftField, field: DraftField): boolean {
  const hasName = ({ names }: DraftField): boolean => names.includes(field.names[0]);
  if (hasName(old)) return false;
  const isEarlier = fields.some((each) => each.number === field.number && hasName(each));
  return old.isGone === true || isEarlier || isNumeric(old) !== isNumeric(field);
}

function isNumeric({ type, symbols }: DraftField): boolean {
  const { kind } = type.kind === 'list' ? type.items : type;
  return symbols !== undefined || numericKinds.includes(kind);
}

/** Whether a field has got the number of another, as in a message that is generated from a table. */
function isRenumbered(older: StructDraft, newer: StructDraft): boolean {
  const numbers = new Map(older.fields.map(({ names, number }) => [names[0], number]));
  const used = new Set(numbers.values());
  return newer.fields.some(
    ({ names: [name], number }) =>
      numbers.has(name) && numbers.get(name) !== number && used.has(number),
  );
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
