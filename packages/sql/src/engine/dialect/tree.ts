/** DuckDB's syntax tree, as `json_serialize_sql` writes it. */
import { quotedName } from '../../model/types.ts';
import type { Database } from '../database.ts';
import { Text } from '../text.ts';

/** The properties that matter here, of any node. */
export interface Node {
  readonly class?: string;
  readonly type?: string;
  readonly alias?: string;
  readonly query_location?: number;
  readonly query_location_length?: number;
  readonly function_name?: string;
  readonly is_operator?: boolean;
  readonly qualified_name?: { readonly path: readonly string[] };
  readonly arguments?: readonly { readonly name?: string; readonly expression: Node }[];
  readonly literal?: { readonly kind: string; readonly text?: string };
  readonly column_names?: readonly string[];
  readonly children?: readonly Node[];
  readonly child?: Node;
  readonly left?: Node;
  readonly right?: Node;
  readonly input?: Node;
  readonly lower?: Node;
  readonly upper?: Node;
  readonly try_cast?: boolean;
  readonly type_expr?: Node;
  readonly type_name?: string;
  readonly select_list?: readonly Node[];
  readonly order_bys?: { readonly type: string; readonly orders: readonly Node[] };
  readonly null_order?: string;
  readonly expression?: Node;
  readonly subquery?: { readonly node: Node };
}

export function call(name: string, ...operands: readonly Node[]): Node {
  return {
    class: 'FUNCTION',
    type: 'FUNCTION',
    order_bys: { type: 'ORDER_MODIFIER', orders: [] },
    arguments: operands.map((expression) => ({ name: '', expression })),
    ...nameOf(name),
  };
}

/** The same call of another function or operator. */
export function renamed(node: Node, name: string): Node {
  return { ...node, alias: '', ...nameOf(name) };
}

export function withOperands(node: Node, ...operands: readonly Node[]): Node {
  return { ...node, arguments: operands.map((expression) => ({ name: '', expression })) };
}

export function operandsOf(node: Node): Node[] {
  return (node.arguments ?? []).map(({ expression }) => expression);
}

export function textConstant(text: string): Node {
  return { class: 'CONSTANT', type: 'VALUE_CONSTANT', literal: { kind: 'STRING', text } };
}

/** The value of a constant text, which a parameter is by now, also with a cast. */
export function constantTextOf(node: Node | undefined): string | undefined {
  const isPlainCast =
    node?.class === 'CAST' &&
    /^(varchar|text)$/i.test(node.type_expr?.type_name ?? '') &&
    node.type_expr?.children?.length === 0;
  if (isPlainCast) return constantTextOf(node.child);
  return node?.literal?.kind === 'STRING' ? (node.literal.text ?? '') : undefined;
}

/** Whether `test` holds for the node or for one within it. */
export function hasNode(value: unknown, test: (node: Node) => boolean): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return test(value) || Object.values(value).some((each) => hasNode(each, test));
}

/** A statement that only selects these expressions. */
export function selection(items: readonly Node[]): unknown {
  const node = {
    type: 'SELECT_NODE',
    cte_map: { map: [] },
    select_list: items,
    from_table: { type: 'EMPTY' },
    aggregate_handling: 'STANDARD_HANDLING',
  };
  return { statements: [{ node }] };
}

export function sqlOf(database: Database, tree: unknown): Promise<string> {
  return database.serializedText('json_deserialize_sql(?)', Text.own(jsonOf(tree)));
}

/** Without locations, where an unknown one is a number too large for JavaScript. */
export function jsonOf(tree: unknown): string {
  return JSON.stringify(tree, (key, value: Node | null) => {
    if (key.startsWith('query_location')) return undefined;
    // DuckDB writes the name of a window function without quotes.
    const name = value?.class === 'WINDOW' ? value.function_name : undefined;
    return name?.includes(' ') && !name.startsWith('"')
      ? { ...value, ...nameOf(quotedName(name)) }
      : value;
  });
}

function nameOf(name: string): Node {
  return { function_name: name, qualified_name: { path: [name] } };
}
