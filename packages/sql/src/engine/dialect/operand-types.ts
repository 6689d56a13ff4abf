/**
 * Asks DuckDB for the types of operands. Each is put into a list and taken out again, which the plan has
 * with its type and its place in the text. The wrappers are all alike, so `GROUP BY` still recognizes its expressions.
 */
import { randomUUID } from 'node:crypto';
import { SqlError } from '../../model/sql-error.ts';
import type { SqlType } from '../../model/types.ts';
import type { Database } from '../database.ts';
import { parsePlanJson, typeOfBound } from '../planner/bound-expression.ts';
import { sqlTypeOf } from '../result-types.ts';
import { Text } from '../text.ts';
import type { Operand } from './rewriting.ts';
import { call, hasNode, jsonOf, type Node, selection, sqlOf, textConstant } from './tree.ts';

interface Probe {
  readonly text: Text;
  /** By the byte at which its wrapper begins. */
  readonly places: ReadonlyMap<number, Operand>;
}

/** A wrapper is a call, or a constant if the binder could compute it. */
interface BoundNode extends Node {
  readonly qname?: Node['qualified_name'];
  readonly return_type?: object;
  readonly value?: { readonly type?: object };
}

const EXTRACTION = 'list_extract';
const LIST = 'list_value';
const END = '), 1)';
/** No text of a user has it. */
const MARK = `m${randomUUID().replaceAll('-', '')}_`;
const FIRST: Node = { ...textConstant(''), literal: { kind: 'INTEGER', text: '1' } };
const clockWords = /^(current_(date|time|timestamp)|localtime(stamp)?)$/i;

export async function probeOf(
  database: Database,
  tree: unknown,
  operands: readonly Operand[],
): Promise<Probe> {
  const indexes = new Map(operands.map(({ rewritten }, index) => [rewritten, index]));
  const marked = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map(marked);
    const node: Node = Object.fromEntries(
      Object.entries(value).map(([key, part]) => [key, marked(part)]),
    );
    const index = indexes.get(value);
    return index === undefined ? node : call(`${MARK}${index}`, call(LIST, node), FIRST);
  };
  const [first = '', ...parts] = (await sqlOf(database, marked(tree))).split(MARK);
  const places = new Map<number, Operand>();
  let [text, byteCount] = [first, Buffer.byteLength(first)];
  for (const part of parts) {
    const operand = operands[Number.parseInt(part, 10)];
    if (operand !== undefined) places.set(byteCount, operand);
    const wrapped = part.replace(/^\d+/, EXTRACTION);
    text += wrapped;
    byteCount += Buffer.byteLength(wrapped);
  }
  return { text: Text.own(text), places };
}

/** By the nodes of the user's tree. `undefined` if the probe cannot be bound. */
export async function typesIn(
  database: Database,
  { text, places }: Probe,
): Promise<Map<Node, SqlType> | undefined> {
  const call = 'json_serialize_plan(?, optimize := false, skip_null := true)';
  const plan = parsePlanJson(await database.serializedText(call, text));
  if ((plan as { error?: boolean }).error) return undefined;
  const types = new Map<Node, SqlType>();
  const bytes = Buffer.from(text.value);
  const endsAt = (end: number) => bytes.toString('latin1', end - END.length, end) === END;
  hasNode(plan, (node: BoundNode) => {
    const [start, length] = [Number(node.query_location), Number(node.query_location_length)];
    const name = node.qname?.path.at(-1);
    const bound = name === EXTRACTION || name === LIST ? node.return_type : node.value?.type;
    // The nodes of macros and views have places in their own texts, so the end must fit too.
    const whole = places.get(start);
    if (bound && whole && endsAt(start + length)) types.set(whole.original, typeOfBound(bound));
    // A cast that changes nothing gives its own place to the extraction.
    const inner = places.get(start - EXTRACTION.length - 1);
    const list = bound && inner && endsAt(start + length + END.length - 1) && typeOfBound(bound);
    if (inner && list && list.kind === 'list') types.set(inner.original, list.items);
    return false;
  });
  return types;
}

/** A plan has an expression once if the query repeats it, and none that the binder has computed. */
export async function addMissingTypes(
  database: Database,
  operands: readonly Operand[],
  types: Map<Node, SqlType>,
): Promise<void> {
  const missing = () => operands.filter(({ original }) => !types.has(original));
  for (const keyOf of [jsonOf, withoutTableNames]) {
    const scopes = new Set(missing().map(({ scope }) => scope));
    for (const scope of scopes) {
      const own = operands.filter((operand) => operand.scope === scope);
      const known = own.filter(({ original }) => types.has(original));
      const twins = new Map(known.map(({ original }) => [keyOf(original), types.get(original)]));
      for (const { original } of own) {
        const type = types.get(original) ?? twins.get(keyOf(original));
        if (type !== undefined) types.set(original, type);
      }
    }
  }
  const constants = missing().filter(({ original }) => !hasNode(original, refersToRow));
  if (constants.length === 0) return;
  const text = await sqlOf(database, selection(constants.map(({ rewritten }) => rewritten)));
  const statement = await database.prepare(Text.own(text)).catch((error: unknown) => {
    // It is in a part of the query that is not used, or the next round finds a form that can be bound.
    if (!(error instanceof SqlError)) throw error;
  });
  if (statement === undefined) return;
  for (const [index, { original }] of constants.entries())
    types.set(original, sqlTypeOf(statement.columnType(index)));
  statement.destroySync();
}

function withoutTableNames(node: Node): string {
  return JSON.stringify(JSON.parse(jsonOf(node)), (key, value: unknown) =>
    key === 'column_names' && Array.isArray(value) ? String(value.at(-1)).toLowerCase() : value,
  );
}

function refersToRow(node: Node): boolean {
  if (node.class === 'COLUMN_REF') return !clockWords.test(node.column_names?.join('.') ?? '');
  return /^(STAR|POSITIONAL_REFERENCE|SUBQUERY|WINDOW)$/.test(node.class ?? '');
}
