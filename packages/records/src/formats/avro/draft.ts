/** The columns of an Avro schema. */
import type { AvroSchema, AvroTree, RecordField, UnionSchema } from '@odradek/schemas';
import { Misfit } from '../../columns/misfit.ts';
import { placeholderDraft } from '../change-events.ts';
import { Cursor } from '../cursor.ts';
import {
  type Draft,
  type DraftField,
  json,
  mergedAll,
  unknown,
  Walk,
  withConnectName,
} from '../draft.ts';
import { branchName, readAsJson, recordsOf } from './reader.ts';
import {
  connectTypeOf,
  isAnnotatedInteger,
  isScalar,
  type ScalarSchema,
  scalarType,
} from './scalars.ts';

export function avroDraft(tree: AvroTree): Draft {
  const walk = new Walk();
  const draftOf = (schema: AvroSchema): Draft => {
    const named = connectTypeOf(schema);
    if (named !== undefined) return named.type;
    if (isScalar(schema)) return scalarDraft(schema);
    if (schema.type === 'union') return unionDraft(schema, draftOf);
    return walk.into(schema, schema.type === 'record' ? schema.fields.length : 1, () => {
      if (schema.type === 'array') return { kind: 'list', items: draftOf(schema.items) };
      if (schema.type === 'map')
        return { kind: 'map', keys: { kind: 'varchar' }, values: draftOf(schema.values) };
      const fields = schema.fields.map((field): DraftField => {
        const text = defaultJson(tree, field);
        return {
          names: [field.name, ...field.aliases],
          type: draftOf(field.schema),
          default:
            text === undefined
              ? undefined
              : {
                  recordName: schema.name,
                  json: text,
                  ...(isNullable(field.schema) && { isNullable: true }),
                },
        };
      });
      return { kind: 'struct', name: schema.name, fields };
    });
  };
  const { root } = tree;
  return withConnectName(draftOf(root), root.type === 'record' && root.connectName);
}

function scalarDraft(schema: ScalarSchema): Draft {
  if (schema.type === 'null') return unknown;
  const declared = schema.type === 'string' && placeholderDraft(schema.connectParameters);
  if (declared) return declared;
  const type = scalarType(schema);
  return isAnnotatedInteger(schema)
    ? { ...type, counted: schema.type === 'int' ? 'integer' : 'bigint' }
    : type;
}

export function isNullable(schema: AvroSchema): boolean {
  return schema.type === 'union' && schema.branches.some(({ type }) => type === 'null');
}

function unionDraft(schema: UnionSchema, draftOf: (schema: AvroSchema) => Draft): Draft {
  const branches = schema.branches.filter(({ type }) => type !== 'null');
  const records = recordsOf(schema);
  if (records.length < 2) return mergedAll(branches.map(draftOf));
  if (new Set(records.map(branchName)).size < branches.length) return json;
  return {
    kind: 'struct',
    fields: records.map((record) => ({ names: [branchName(record)], type: draftOf(record) })),
  };
}

/** `undefined` without a default, and for one that is null or invalid. */
function defaultJson(tree: AvroTree, field: RecordField): string | undefined {
  const bytes = field.default === null ? undefined : tree.encodedDefault(field);
  if (bytes === undefined) return undefined;
  const cursor = new Cursor('Avro');
  cursor.open(bytes, 0, bytes.length);
  try {
    return readAsJson(field.schema, cursor);
  } catch (error) {
    if (error instanceof Misfit) return undefined;
    throw error;
  }
}
