/** A schema of Kafka Connect, which says what the JSON of its converters means. */
import type { JsonSchemaNode } from '@odradek/schemas';
import type { ScalarKind } from '../../model/types.ts';
import { placeholderDraft } from '../change-events.ts';
import { type Draft, json, type Scalar, Walk, withConnectName } from '../draft.ts';
import { type LogicalType, logicalTypeOf } from './logical-types.ts';

/** A part that is `undefined` is JSON that means what it says. */
export type ConnectSchema =
  | LogicalType
  | { readonly form: 'plain' | 'bytes'; readonly type: Scalar }
  | { readonly form: 'array'; readonly items: ConnectSchema | undefined }
  | MapSchema
  | {
      readonly form: 'struct';
      readonly name?: unknown;
      readonly fields: ReadonlyMap<string, ConnectSchema | undefined>;
    };

/** It is written as an object if its keys are text, and otherwise as an array of pairs. */
interface MapSchema {
  readonly form: 'map';
  readonly keys: ConnectSchema | undefined;
  readonly values: ConnectSchema | undefined;
}

const DEPTH_MAX = 200;
const bytes: ConnectSchema = { form: 'bytes', type: { kind: 'blob' } };

const kinds = new Map<unknown, ScalarKind>([
  ['boolean', 'boolean'],
  ['int8', 'integer'],
  ['int16', 'integer'],
  ['int32', 'integer'],
  ['int64', 'bigint'],
  ['float', 'float'],
  ['double', 'double'],
  ['string', 'varchar'],
]);

/** From the `schema` of an envelope. */
export function envelopeSchema(written: unknown, depth = 0): ConnectSchema | undefined {
  if (depth > DEPTH_MAX) return undefined;
  const own = Object(written) as Record<string, unknown>;
  const { type, fields } = own;
  const inner = (part: unknown): ConnectSchema | undefined => envelopeSchema(part, depth + 1);
  const logical = logicalTypeOf(own['name'], own['parameters']);
  if (logical !== undefined) return logical;
  if (type === 'bytes') return bytes;
  if (type === 'array') return { form: 'array', items: inner(own['items']) };
  if (type === 'map')
    return { form: 'map', keys: inner(own['keys']), values: inner(own['values']) };
  if (type === 'struct' && Array.isArray(fields)) {
    const nameOf = (field: unknown): string => String((Object(field) as { field?: unknown }).field);
    return {
      form: 'struct',
      name: own['name'],
      fields: new Map(fields.map((each) => [nameOf(each), inner(each)])),
    };
  }
  const kind = kinds.get(type);
  return kind && { form: 'plain', type: placeholderDraft(own['parameters']) ?? { kind } };
}

/** The scalar that Connect's converter has declared with this part of a JSON schema, if any. */
export function declaredScalar({
  json: keywords,
}: JsonSchemaNode): Extract<ConnectSchema, { type: Scalar }> | undefined {
  if (typeof keywords === 'boolean') return undefined;
  const logical = logicalTypeOf(keywords['title'], keywords['connect.parameters']);
  if (logical !== undefined || keywords['connect.type'] !== 'bytes') return logical;
  return { form: 'bytes', type: { kind: 'blob' } };
}

/** What Connect's converter has declared in a JSON schema. `undefined` if that is nothing. */
export function declaredSchema(root: JsonSchemaNode): ConnectSchema | undefined {
  const known = new Map<JsonSchemaNode, ConnectSchema | undefined>();
  const schemaOf = (node: JsonSchemaNode | undefined): ConnectSchema | undefined => {
    if (node === undefined || known.has(node)) return node && known.get(node);
    known.set(node, undefined);
    known.set(node, declaredScalar(node) ?? containerOf(node) ?? choiceOf(node));
    return known.get(node);
  };
  const containerOf = (node: JsonSchemaNode): ConnectSchema | undefined => {
    const fields = new Map(
      Array.from(node.properties ?? [], ([name, each]) => [name, schemaOf(each)]),
    );
    if (fields.values().some(Boolean)) return { form: 'struct', fields };
    const [items, values] = [schemaOf(node.items), schemaOf(node.additionalProperties)];
    if (items !== undefined) return { form: 'array', items };
    return values && { form: 'map', keys: undefined, values };
  };
  const choiceOf = ({ ref, allOf = [], anyOf = [], oneOf = [] }: JsonSchemaNode) =>
    [ref, ...allOf, ...anyOf, ...oneOf].map(schemaOf).find(Boolean);
  return schemaOf(root);
}

export function connectDraft(root: ConnectSchema): Draft {
  // A single BLOB column gets the bytes of the record as they are.
  if (root.form === 'bytes') return json;
  const walk = new Walk();
  const draftOf = (schema: ConnectSchema | undefined): Draft => {
    if (schema === undefined) return json;
    if ('type' in schema) return schema.type;
    return walk.into(schema, schema.form === 'struct' ? schema.fields.size : 1, () => {
      if (schema.form === 'array') return { kind: 'list', items: draftOf(schema.items) };
      if (schema.form === 'map') {
        const { keys, values } = schema;
        return keys && 'type' in keys
          ? { kind: 'map', keys: keys.type, values: draftOf(values) }
          : json;
      }
      return {
        kind: 'struct',
        fields: Array.from(schema.fields, ([name, each]) => ({
          names: [name],
          type: draftOf(each),
        })),
      };
    });
  };
  return withConnectName(draftOf(root), root.form === 'struct' && root.name);
}
