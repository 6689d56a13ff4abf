/** What a change of schema does to each field. */
import type { Draft, StructDraft } from '../formats/draft.ts';
import { isCapturedRow, matchFields } from '../formats/field-identity.ts';
import type { SqlType } from '../model/types.ts';

/** `path` has the older names, and the new one of a field that is added. Lists and maps have no step in it. */
type SchemaChange = { readonly path: readonly string[] } & (
  | { readonly type: 'add' | 'remove' }
  | { readonly type: 'rename'; readonly name: string }
  | { readonly type: Exclude<TypeChange, 'unchanged'>; readonly to: Draft }
);

/**
 * After `widen`, what is stored can stay as it is. After `rewrite`, each value must be converted,
 * which can fail. After `refuse`, old values have no meaning in the new type.
 */
type TypeChange = 'unchanged' | 'widen' | 'rewrite' | 'refuse';

const promotions = [
  ['tinyint', 'smallint', 'integer', 'bigint'],
  ['float', 'double'],
];
const exactKinds = ['tinyint', 'smallint', 'integer', 'bigint', 'ubigint', 'hugeint', 'decimal'];

/** For two types without fields. */
export function typeChangeOf(older: Draft | SqlType, newer: Draft | SqlType): TypeChange {
  if (older.kind === 'decimal' && newer.kind === 'decimal') {
    if (older.scale !== newer.scale || older.precision > newer.precision) return 'rewrite';
    return older.precision === newer.precision ? 'unchanged' : 'widen';
  }
  if (older.kind === newer.kind) return 'unchanged';
  const kinds = promotions.find((each) => each.includes(older.kind) && each.includes(newer.kind));
  if (kinds) return kinds.indexOf(older.kind) < kinds.indexOf(newer.kind) ? 'widen' : 'refuse';
  const takesNumbers = ['hugeint', 'decimal', 'double', 'varchar'].includes(newer.kind);
  return exactKinds.includes(older.kind) && takesNumbers ? 'rewrite' : 'refuse';
}

/** Without any, the schema is unchanged. Records of different names are not versions of each other. */
export function changesOf(older: Draft, newer: Draft): SchemaChange[] {
  return changesAt([], older, newer, false);
}

function changesAt(
  path: readonly string[],
  older: Draft,
  newer: Draft,
  isRow: boolean,
): SchemaChange[] {
  if (older.kind === 'struct' && newer.kind === 'struct')
    return fieldChanges(path, older, newer, isRow);
  if (older.kind === 'list' && newer.kind === 'list')
    return changesAt(path, older.items, newer.items, false);
  if (older.kind === 'map' && newer.kind === 'map')
    return [
      ...changesAt(path, older.keys, newer.keys, false),
      ...changesAt(path, older.values, newer.values, false),
    ];
  const type = typeChangeOf(older, newer);
  return type === 'unchanged' ? [] : [{ type, path, to: newer }];
}

function fieldChanges(
  path: readonly string[],
  older: StructDraft,
  newer: StructDraft,
  isRow: boolean,
): SchemaChange[] {
  if (path.length === 0 && (older.name ?? newer.name) !== (newer.name ?? older.name)) return [];
  // A JSON schema may say nothing about the fields.
  if (newer.fields.length === 0) return [];
  const matches = matchFields(older, newer, isRow);
  const ofOlder = older.fields.flatMap((old, index): SchemaChange[] => {
    const [field, own] = [matches[index], [...path, old.names[0]]];
    if (field === undefined) return [{ type: 'remove', path: own }];
    const inner = changesAt(own, old.type, field.type, isCapturedRow(older, old));
    const [name] = field.names;
    return name === old.names[0] ? inner : [{ type: 'rename', path: own, name }, ...inner];
  });
  const added = newer.fields.filter((field) => !matches.includes(field));
  return [
    ...ofOlder,
    ...added.map(({ names }) => ({ type: 'add', path: [...path, names[0]] }) as const),
  ];
}

/** To compare columns, which have only their present names. */
export function draftOfType(type: SqlType): Draft {
  if (type.kind === 'list') return { kind: 'list', items: draftOfType(type.items) };
  if (type.kind === 'map')
    return { kind: 'map', keys: draftOfType(type.keys), values: draftOfType(type.values) };
  if (type.kind !== 'struct') return type;
  return {
    kind: 'struct',
    fields: type.fields.map((field) => ({ names: [field.name], type: draftOfType(field.type) })),
  };
}
