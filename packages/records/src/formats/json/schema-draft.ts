/** The columns of a JSON schema. */
import type { JsonSchemaNode as Node } from '@odradek/schemas';
import type { ScalarKind } from '../../model/types.ts';
import { placeholderDraft } from '../change-events.ts';
import { declaredScalar } from '../connect/schema.ts';
import { type Draft, json, mergedAll, unknown, Walk, withConnectName } from '../draft.ts';

/** `time` is left out, since it has an offset. */
const formats = new Map<unknown, ScalarKind>([
  ['date-time', 'timestamptz'],
  ['date', 'date'],
  ['duration', 'interval'],
  ['uuid', 'uuid'],
]);

/** References and combinators can make a few lines describe an exponential number of schemas. */
const VISITS_MAX = 100_000;

/** `unknown` where the schema allows anything. */
export function jsonSchemaDraft(root: Node): Draft {
  const walk = new Walk();
  const open = new Set<Node>();
  let visits = 0;
  const draftOf = (node: Node | undefined): Draft => {
    if (node === undefined) return unknown;
    if (open.has(node) || ++visits > VISITS_MAX) return json;
    open.add(node);
    const { ref, dynamicRef, allOf = [], anyOf = [], oneOf = [], ifMet, ifNotMet } = node;
    const others = [ref, dynamicRef?.target, ...allOf, ...anyOf, ...oneOf, ifMet, ifNotMet];
    const own = typesOf(node).map((type) => ofType(type, node));
    const draft = mergedAll([...own, ...others.map(draftOf)]);
    open.delete(node);
    return draft;
  };
  const ofType = (type: string, node: Node): Draft => {
    const declared = type === 'null' ? undefined : declaredScalar(node);
    if (declared !== undefined) return declared.type;
    if (type === 'object') return walk.into(node, node.properties?.size ?? 1, () => ofObject(node));
    if (type !== 'array') return scalarDraft(type, node);
    return walk.into(node, 1, () => ({
      kind: 'list',
      items: mergedAll([...(node.prefixItems ?? []), node.items].map(draftOf)),
    }));
  };
  const ofObject = ({ properties, patternProperties, additionalProperties }: Node): Draft => {
    const values = properties || patternProperties ? unknown : draftOf(additionalProperties);
    if (values.kind !== 'unknown') return { kind: 'map', keys: { kind: 'varchar' }, values };
    return {
      kind: 'struct',
      fields: Array.from(properties ?? [], ([name, each]) => ({
        names: [name],
        type: draftOf(each),
      })),
    };
  };
  const isOfConnect = root.properties?.values().some((each) => 'connect.index' in keywordsOf(each));
  return withConnectName(draftOf(root), isOfConnect && keywordsOf(root)['title']);
}

function keywordsOf({ json: keywords }: Node): Readonly<Record<string, unknown>> {
  return typeof keywords === 'boolean' ? {} : keywords;
}

function typesOf(node: Node): readonly string[] {
  if (node.types !== undefined) return node.types;
  const values = node.const ?? node.enum;
  if (values !== undefined)
    return values.map((value) => {
      if (value === null) return 'null';
      return Number.isInteger(value) ? 'integer' : typeof value === 'object' ? 'any' : typeof value;
    });
  return node.properties ? ['object'] : node.items || node.prefixItems ? ['array'] : [];
}

function scalarDraft(type: string, node: Node): Draft {
  const keywords = keywordsOf(node);
  switch (type) {
    case 'null':
      return unknown;
    case 'boolean':
      return { kind: 'boolean' };
    case 'integer':
      return { kind: 'bigint' };
    case 'number':
      return { kind: 'double' };
    case 'string':
      return (
        placeholderDraft(keywords['connect.parameters']) ?? {
          kind: formats.get(keywords['format']) ?? 'varchar',
        }
      );
    default:
      return json;
  }
}
