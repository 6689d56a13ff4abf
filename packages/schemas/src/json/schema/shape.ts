/**
 * A schema as Confluent's registry sees it when it compares: each shape makes one kind of statement.
 * A list of types is an `anyOf`, and a schema that makes several statements is an `allOf` of them.
 */
import {
  type Combinator,
  combinators,
  constrainedTypes,
  type JsonType,
  type SchemaNode,
} from './node.ts';

export interface Shape {
  readonly kind: JsonType | Combinator | 'any' | 'none' | 'enum' | 'const' | 'not' | 'if';
  readonly node: SchemaNode;
  /** Only combinators have members. */
  readonly members?: readonly Shape[];
}

const shapes = new WeakMap<SchemaNode, Shape>();

export function shapeOf(node: SchemaNode): Shape {
  const known = shapes.get(node);
  if (known !== undefined) return known;
  // A schema that refers to itself without descending into the value says nothing by that.
  const any: Shape = { kind: 'any', node };
  shapes.set(node, any);
  try {
    const members = statementsOf(node);
    const shape: Shape =
      members.length > 1 ? { kind: 'allOf', node, members } : (members[0] ?? any);
    shapes.set(node, shape);
    return shape;
  } catch (error) {
    shapes.delete(node);
    throw error;
  }
}

function statementsOf(node: SchemaNode): Shape[] {
  if (node.json === false) return [{ kind: 'none', node }];
  const typed = (node.types ?? constrainedTypes(node)).map((kind): Shape => ({ kind, node }));
  const statements: Shape[] =
    (node.types?.length ?? 0) > 1 ? [{ kind: 'anyOf', node, members: typed }] : typed;
  for (const kind of ['enum', 'const', 'not'] as const) {
    if (node[kind] !== undefined) statements.push({ kind, node });
  }
  if (node.condition !== undefined) statements.push({ kind: 'if', node });
  for (const kind of combinators) {
    const members = node[kind]?.map(shapeOf);
    if (members !== undefined) statements.push({ kind, node, members });
  }
  for (const target of [node.ref, node.dynamicRef?.target]) {
    if (target !== undefined) statements.push(shapeOf(target));
  }
  return statements;
}
