/** A type while evidence for it is collected, and the rules by which two of them become one. */

import { type Column, DECIMAL_DIGITS_MAX, type ScalarKind, type SqlType } from '../model/types.ts';
import { isCapturedRow, matchFields } from './field-identity.ts';
import { type FieldDefault, type FieldHint, foldCase, type Hints, type Symbols } from './hints.ts';

export type Scalar = Exclude<SqlType, { kind: 'list' | 'map' | 'struct' }>;

export type Draft =
  /** Only null was seen. */
  | { readonly kind: 'unknown' }
  /** A time with `counted` is written as that integer, and its schema only annotates it. */
  | (Scalar & { readonly counted?: 'integer' | 'bigint' } & DeclaredPlaceholder)
  | { readonly kind: 'list'; readonly items: Draft }
  | { readonly kind: 'map'; readonly keys: Draft; readonly values: Draft }
  | StructDraft;

interface DeclaredPlaceholder {
  /** Only on the `op` of a change event whose source has another placeholder than the usual one. */
  readonly placeholder?: string;
}

export interface StructDraft {
  readonly kind: 'struct';
  /** That of the record or message. Objects of JSON have none. */
  readonly name?: string;
  /** The name that Kafka Connect has given to a whole key or value. A captured table has its own. */
  readonly connectName?: string;
  readonly fields: readonly DraftField[];
}

export interface DraftField {
  /** The present name, and then former ones. */
  readonly names: readonly [string, ...string[]];
  readonly type: Draft;
  /** Protobuf's, by which a field is known again after it was renamed. */
  readonly number?: number;
  readonly default?: FieldDefault | undefined;
  /** The numbers and names of a Protobuf enum. */
  readonly symbols?: Symbols;
  /** Those that count in place of a writer's own. */
  readonly keptSymbols?: Symbols | undefined;
  /** What numbers are called in some of the merged schemas, besides their first names. */
  readonly synonyms?: readonly Synonym[];
  /** Set if the newest of the merged schemas lacks it. */
  readonly isGone?: boolean;
  /** From the oldest of the merged schemas that has it. */
  readonly first?: { readonly name: string; readonly default: FieldDefault | undefined };
}

type Synonym = readonly [number: number, name: string];

/** What a reader that outlives its sample needs to follow later schemas. Views store it. */
export interface KnownSchemas {
  readonly newest: Draft;
  /** How many were seen. Those with the same fields have one fingerprint. */
  readonly count: number;
  readonly fingerprints: readonly string[];
  /** What they declare in place of the usual placeholder of a large value. */
  readonly placeholders?: readonly string[];
}

export interface Shape {
  readonly type: SqlType;
  /** For `decoderOf`. */
  readonly hints?: Hints | undefined;
  /** Missing if only records without a schema have given the type. */
  readonly schemas?: KnownSchemas | undefined;
}

export function withConnectName(draft: Draft, connectName: unknown): Draft {
  return draft.kind === 'struct' && typeof connectName === 'string'
    ? { ...draft, connectName }
    : draft;
}

export const unknown: Draft = { kind: 'unknown' };
export const json: Draft = { kind: 'json' };

/** What is nested more deeply is JSON. */
const DEPTH_MAX = 12;
/** The fields of one schema or sample at all depths, after which nested records are JSON. */
const FIELDS_MAX = 5000;

/** Bounds the walk over a schema, in which a few lines can describe an endless or a huge type. */
export class Walk {
  readonly #open: unknown[] = [];
  #fieldsLeft = FIELDS_MAX;

  /** The draft that `describe` returns for a container, or JSON. */
  into(container: unknown, fieldCount: number, describe: () => Draft): Draft {
    const isTooLarge = this.#open.length > 0 && fieldCount > this.#fieldsLeft;
    if (isTooLarge || this.#open.length >= DEPTH_MAX || this.#open.includes(container)) return json;
    this.#fieldsLeft -= fieldCount;
    this.#open.push(container);
    const draft = describe();
    this.#open.pop();
    return draft;
  }
}

/** The narrowest type that holds the values of both. */
function merged(older: Draft, newer: Draft, isRow = false): Draft {
  if (older.kind === 'unknown') return newer;
  if (newer.kind === 'unknown') return older;
  if (older.kind === 'struct' && newer.kind === 'struct') return mergedStructs(older, newer, isRow);
  if (older.kind === 'list' && newer.kind === 'list')
    return { kind: 'list', items: merged(older.items, newer.items) };
  if (older.kind === 'map' && newer.kind === 'map') {
    const keys = merged(older.keys, newer.keys);
    const values = merged(older.values, newer.values);
    return { kind: 'map', keys: keys.kind === 'json' ? { kind: 'varchar' } : keys, values };
  }
  if (!isScalar(older) || !isScalar(newer)) return json;
  // The integers of a schema without the annotation have no unit, so they cannot become times.
  if (older.counted && isInteger(newer)) return merged({ kind: older.counted }, newer);
  if (newer.counted && isInteger(older)) return merged(older, { kind: newer.counted });
  // Every scalar has a text, in which `7` and `"7"` are equal. Bytes need not be text.
  const isText = [older, newer].every(({ kind }) => kind !== 'json' && kind !== 'blob');
  return widened(older, newer) ?? widened(newer, older) ?? (isText ? { kind: 'varchar' } : json);
}

/** Adds the fields that only records without a schema have. All others keep the schema's type. */
export function extended(declared: Draft, inferred: Draft): Draft {
  if (declared.kind === 'list' && inferred.kind === 'list')
    return { kind: 'list', items: extended(declared.items, inferred.items) };
  if (declared.kind !== 'struct' || inferred.kind !== 'struct' || declared.fields.length === 0)
    return declared;
  const known = new Set(declared.fields.flatMap(({ names }) => names.map(foldCase)));
  const types = new Map(inferred.fields.map(({ names, type }) => [names[0], type]));
  const fields = declared.fields.map((field) => ({
    ...field,
    type: extended(field.type, types.get(field.names[0]) ?? unknown),
  }));
  const added = inferred.fields.filter(({ names }) => !known.has(foldCase(names[0])));
  return { ...declared, fields: [...fields, ...added] };
}

export function mergedAll(drafts: readonly Draft[]): Draft {
  return drafts.reduce((older, newer) => merged(older, newer), unknown);
}

/** Each type in the result is an object of its own. */
export function shapeOf(draft: Draft): Shape {
  switch (draft.kind) {
    case 'unknown':
      return { type: { kind: 'json' } };
    case 'list': {
      const { type, hints } = shapeOf(draft.items);
      return { type: { kind: 'list', items: type }, hints };
    }
    case 'map': {
      const { type, hints } = shapeOf(draft.values);
      return { type: { kind: 'map', keys: shapeOf(draft.keys).type, values: type }, hints };
    }
    case 'struct':
      return draft.fields.length === 0 ? shapeOf(json) : structShape(draft);
    default: {
      const { counted: _, placeholder: __, ...type } = draft;
      return { type };
    }
  }
}

function structShape(draft: StructDraft): Shape {
  const written = new Set(draft.fields.map(({ names }) => foldCase(names[0])));
  const present = new Set(draft.fields.map(({ names }) => names[0]));
  const allNames = draft.fields.flatMap(({ names }) => names);
  const hasReusedName = new Set(allNames).size < allNames.length;
  const taken = new Set<string>();
  const fields: Column[] = [];
  const hints: FieldHint[] = [];
  for (const field of draft.fields) {
    const [name, ...former] = field.names;
    const base = name.toWellFormed().replaceAll('\0', '_') || '_';
    let column = base;
    const isFree = (): boolean =>
      !taken.has(foldCase(column)) && (column === name || !written.has(foldCase(column)));
    for (let suffix = 1; !isFree(); suffix++) column = `${base}_${suffix}`;
    taken.add(foldCase(column));
    const { type, hints: inner } = shapeOf(field.type);
    fields.push({ name: column, type });
    const names = [name, ...former.filter((each) => !present.has(each))];
    const { number, keptSymbols: symbols } = field;
    const isAmbiguous = hasReusedName && (number !== undefined || !field.isGone);
    const rare = {
      ...(isAmbiguous && { known: { number, names: field.names } }),
      ...(symbols && { symbols }),
    };
    if (column !== name || names.length > 1 || field.default || inner || isAmbiguous || symbols)
      hints.push({ column, names, default: field.default, inner, ...rare });
  }
  return { type: { kind: 'struct', fields }, hints: hints.length > 0 ? hints : undefined };
}

function mergedStructs(older: StructDraft, newer: StructDraft, isRow: boolean): Draft {
  const isSameRecord = older.name !== undefined && older.name === newer.name;
  const matches = matchFields(older, newer, isRow);
  const fields = older.fields.map((old, index): DraftField => {
    const [field, first] = [matches[index], firstOf(old)];
    // A field that was removed is null in later records, whatever its default was.
    if (field === undefined)
      return { ...old, first, isGone: true, ...(isSameRecord && { default: undefined }) };
    const names = [...new Set([...field.names, ...old.names])] as [string, ...string[]];
    const type = merged(old.type, field.type, isCapturedRow(older, old));
    // What an old record means must not change with a later default.
    const fallback = isSameRecord && !old.isGone ? old.default : field.default;
    return {
      ...old,
      ...field,
      names,
      type,
      first,
      default: fallback,
      isGone: false,
      ...(field.symbols && mergedSymbols(old, field.symbols)),
    };
  });
  const added = newer.fields.filter((field) => !matches.includes(field));
  return { ...older, ...newer, fields: [...fields, ...added] };
}

/** A writer whose enum lacks a number gives its digits in place of a name. */
function mergedSymbols(old: DraftField, newer: Symbols): Pick<DraftField, 'symbols' | 'synonyms'> {
  const symbols = { ...newer, ...old.symbols };
  const added = Object.entries(symbols).flatMap(([number, first]) =>
    [old.symbols ?? newer, newer]
      .map((each): Synonym => [Number(number), each[Number(number)] ?? number])
      .filter(([, name]) => name !== first),
  );
  const all = new Map([...(old.synonyms ?? []), ...added].map((each) => [String(each), each]));
  return { symbols, ...(all.size > 0 && { synonyms: [...all.values()] }) };
}

export function firstOf(field: DraftField): NonNullable<DraftField['first']> {
  return field.first ?? { name: field.names[0], default: field.default };
}

/** For keys, whose bytes must mean the same after a later schema has removed a field. */
export function withFirstDefaults(draft: Draft): Draft {
  if (draft.kind !== 'struct') return draft;
  const fields = draft.fields.map((field) => ({
    ...field,
    default: firstOf(field).default,
    type: withFirstDefaults(field.type),
  }));
  return { ...draft, fields };
}

/** For the identity of keys, which must not change when the value of an enum is renamed. */
export function withFirstSymbols(draft: Draft): Draft {
  if (draft.kind !== 'struct') return draft;
  const fields = draft.fields.map((field) => ({
    ...field,
    keptSymbols: field.symbols,
    type: withFirstSymbols(field.type),
  }));
  return { ...draft, fields };
}

/**
 * The fields of `writer` for a reader of an earlier schema. `known` has merged all from that one to `writer`, and
 * gives the former names. A new field is left out if it has the name by which the reader knows another.
 */
export function withFormerNames(writer: Draft, known: Draft): Draft {
  if (writer.kind === 'list' && known.kind === 'list')
    return { ...writer, items: withFormerNames(writer.items, known.items) };
  if (writer.kind === 'map' && known.kind === 'map')
    return { ...writer, values: withFormerNames(writer.values, known.values) };
  if (writer.kind !== 'struct' || known.kind !== 'struct') return writer;
  const isTaken = (name: string): boolean =>
    known.fields.some(({ first, names }) => first?.name === name && names[0] !== name);
  const fields = writer.fields.flatMap((field) => {
    if (isTaken(field.names[0])) return [];
    const same = known.fields.find(({ names, isGone }) => !isGone && names[0] === field.names[0]);
    if (same === undefined) return field;
    // The reader may know the number as that of a field which has gone since.
    const { number, ...unnumbered } = field;
    const isReused = known.fields.some((each) => each.isGone && each.number === number);
    const type = withFormerNames(field.type, same.type);
    return { ...(isReused ? unnumbered : field), names: same.names, type };
  });
  return { ...writer, fields };
}

/** Gives text to the fields that have only been null in a sample, since most conditions on them are for text. */
export function withUntypedFields(draft: Draft): Draft {
  const inner = (type: Draft): Draft =>
    type.kind === 'unknown' ? { kind: 'varchar', isUntyped: true } : withUntypedFields(type);
  if (draft.kind === 'list') return { ...draft, items: inner(draft.items) };
  if (draft.kind === 'map') return { ...draft, values: inner(draft.values) };
  if (draft.kind !== 'struct') return draft;
  return { ...draft, fields: draft.fields.map((field) => ({ ...field, type: inner(field.type) })) };
}

function isInteger({ kind }: Draft): boolean {
  return kind === 'integer' || kind === 'bigint';
}

function isScalar(
  draft: Draft,
): draft is Exclude<Draft, { kind: 'unknown' | 'list' | 'map' | 'struct' }> {
  return !['unknown', 'list', 'map', 'struct'].includes(draft.kind);
}

const integerDigits: Partial<Record<Scalar['kind'], number>> = {
  integer: 10,
  bigint: 19,
  ubigint: 20,
  hugeint: 39,
};

/** For each type, those that hold all of its values, the narrowest first. */
const wider: Partial<Record<Scalar['kind'], readonly ScalarKind[]>> = {
  integer: ['bigint', 'hugeint', 'double'],
  bigint: ['hugeint', 'double'],
  ubigint: ['hugeint', 'double'],
  hugeint: ['double'],
  float: ['double'],
  date: ['timestamp', 'timestamp_ns', 'varchar'],
  timestamp: ['timestamp_ns', 'varchar'],
  timestamp_ns: ['varchar'],
  timestamptz: ['timestamptz_ns', 'varchar'],
  timestamptz_ns: ['varchar'],
  time: ['varchar'],
  interval: ['varchar'],
  uuid: ['varchar'],
};

function widened(one: Scalar, other: Scalar): Scalar | undefined {
  if (one.kind === 'decimal') {
    if (other.kind === 'float' || other.kind === 'double') return { kind: 'double' };
    const scale = Math.max(one.scale, other.kind === 'decimal' ? other.scale : 0);
    const digits =
      other.kind === 'decimal' ? other.precision - other.scale : integerDigits[other.kind];
    if (digits === undefined) return undefined;
    const precision = Math.max(one.precision - one.scale, digits) + scale;
    return { kind: 'decimal', precision: Math.min(precision, DECIMAL_DIGITS_MAX), scale };
  }
  if (one.kind === 'varchar' && other.kind === 'blob') return other;
  const ofOther = [other.kind, ...(wider[other.kind] ?? [])];
  const kind = [one.kind, ...(wider[one.kind] ?? [])].find((each) => ofOther.includes(each));
  return kind && { kind };
}
