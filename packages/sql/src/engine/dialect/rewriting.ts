/** One application of the rules to a syntax tree, with the types that are known so far. */
import { SqlError } from '../../model/sql-error.ts';
import { macroNameOf } from '../../postgres/functions/index.ts';
import { failure } from '../../postgres/functions/text.ts';
import type { Text } from '../text.ts';
import type { Context, OperandType } from './rule.ts';
import { ruleFor } from './rules.ts';
import { call, hasNode, type Node } from './tree.ts';

/** A node of the user's tree whose type a rule needs. */
export interface Operand {
  readonly original: Node;
  readonly rewritten: Node;
  /** The query in which its names have their meaning. */
  readonly scope: Node;
}

/** `final` is the last application, in which an operand without a type is an error. */
export type Stage = 'probe' | 'cautious probe' | 'final';

export class Rewriting {
  readonly tree: unknown;
  readonly operands: Operand[] = [];
  /** By their names, what follows those in `CREATE MACRO`. */
  readonly macros = new Map<string, string>();
  /** For each node that has changed, the user's. */
  readonly originals = new Map<Node, Node>();
  readonly #text: Text;
  readonly #bytes: Buffer;
  readonly #types: ReadonlyMap<Node, OperandType>;
  readonly #stage: Stage;

  constructor(text: Text, tree: Node, types: ReadonlyMap<Node, OperandType>, stage: Stage) {
    this.#text = text;
    this.#bytes = Buffer.from(text.value);
    this.#types = types;
    this.#stage = stage;
    this.tree = this.#visit(tree, tree);
  }

  /** Returns the same object if nothing within it changes. */
  #visit(value: unknown, outer: Node): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const original: Node = value;
    const scope = original.select_list ? original : outer;
    const parts = Object.entries(value).map(
      ([key, part]) => [key, this.#visit(part, scope)] as const,
    );
    const isSame = parts.every(([key, part]) => part === Reflect.get(value, key));
    if (Array.isArray(value)) return isSame ? value : parts.map(([, part]) => part);
    const node = this.#applyRule(isSame ? original : Object.fromEntries(parts), scope);
    if (node !== original) this.originals.set(node, original);
    return node;
  }

  #applyRule(node: Node, scope: Node): Node {
    const rule = ruleFor(node);
    // Only DuckDB has `COLUMNS(*)`, which stands for operands of several types.
    if (rule === undefined || hasStar(node)) return node;
    let lacksType = false;
    const context: Context = {
      typeOf: (operand) => {
        const type = this.#typeOf(operand, scope);
        lacksType ||= type === undefined;
        return type;
      },
      wordsOf: ({ query_location: at = 0, query_location_length: length = 0 }) =>
        length === 0 ? '' : this.#bytes.toString('utf8', at, at + length).toLowerCase(),
      sql: (template, ...operands) => this.#macroCall(template, operands),
      isCautious: this.#stage === 'cautious probe',
    };
    try {
      const result = rule(node, context) ?? node;
      const final = lacksType && this.#stage === 'final' ? this.#unknown(node) : result;
      if (isSameNode(final, node)) return node;
      return node.alias === undefined ? final : { ...final, alias: node.alias };
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      const position = this.#text.originalIndex(node.query_location ?? Number.NaN);
      throw new SqlError(error.code, error.message, position);
    }
  }

  #typeOf(rewritten: Node, scope: Node): OperandType | undefined {
    if (rewritten.literal !== undefined) return literalType(rewritten.literal);
    const original = this.originals.get(rewritten) ?? rewritten;
    this.operands.push({ original, rewritten, scope });
    return this.#types.get(original);
  }

  /** DuckDB does not bind what a query never uses, so this is an error only if it is computed. */
  #unknown({ query_location: at = 0, query_location_length: length = 0 }: Node): Node {
    const words = this.#bytes.toString('utf8', at, at + length).slice(0, 100);
    const message = `The types in "${words}" are unknown, and so is its meaning in PostgreSQL. Compute it in a subquery.`;
    return this.#macroCall(failure(message), []);
  }

  #macroCall(template: string, operands: readonly Node[]): Node {
    const definition = `(${operands.map((_, index) => `a${index + 1}`).join(', ')}) AS (${template})`;
    const name = macroNameOf('postgres', definition);
    this.macros.set(name, definition);
    return call(name, ...operands);
  }
}

/** A rule may have built the node again from the same parts. */
function isSameNode(a: unknown, b: unknown): boolean {
  if (a === b || typeof a !== 'object' || typeof b !== 'object' || !a || !b) return a === b;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => isSameNode(Reflect.get(a, key), Reflect.get(b, key)))
  );
}

function hasStar(node: Node): boolean {
  return hasNode(node, (each) => each.class === 'STAR' && Reflect.get(each, 'columns') === true);
}

function literalType({ kind, text = '' }: NonNullable<Node['literal']>): OperandType {
  if (kind === 'BOOLEAN') return { kind: 'boolean' };
  if (kind !== 'INTEGER' && kind !== 'NUMERIC') return { kind: 'untyped' };
  const size = Math.abs(Number(text.replaceAll('_', '')));
  if (kind === 'INTEGER' && size < 2 ** 63) return { kind: size < 2 ** 31 ? 'integer' : 'bigint' };
  const digits = text.replace(/\D/g, '');
  if (/e/i.test(text) || digits.length > 38) return { kind: 'double' };
  return { kind: 'decimal', precision: digits.length, scale: text.split('.')[1]?.length ?? 0 };
}
