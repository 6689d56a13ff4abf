/** Reads `INSERT INTO`. */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { type Token, tokensOf } from '../../model/statements.ts';
import type { TokenReader } from '../../model/token-reader.ts';
import { type Span, Text } from '../text.ts';

export interface InsertCommand {
  readonly type: 'insert';
  readonly path: readonly string[];
  readonly isRaw: boolean;
  /** `by name` takes the names of the query's columns, and `in order` those of the table. */
  readonly columns: readonly string[] | 'by name' | 'in order';
  readonly query: Text;
}

/** An expression in `VALUES`, in bytes of the query. */
export interface Item extends Span {
  /** Set if it is nothing but this parameter. */
  readonly parameter: number | undefined;
}

const queryStarts = ['select', 'from', 'with', 'values', '('];

/** After `INSERT INTO`. `words` are those of `statement`. */
export function readInsert(words: TokenReader, statement: string): InsertCommand {
  const isRaw = words.take('raw (') !== undefined;
  const path = isRaw && statement[words.position] === "'" ? [words.value()] : words.path();
  if (isRaw) words.expect(')');
  const hasList = words.follows('(') && !queryStarts.some((word) => words.follows(`( ${word}`));
  const columns =
    hasList && words.take('(') ? words.names() : (words.take('by name') ?? 'in order');
  if (!queryStarts.some((word) => words.follows(word)))
    words.fail('VALUES or a query. A name with a dash needs quotes');
  const start = words.position;
  checkClauses(tokensOf(statement).filter((token) => token.start >= start));
  return { type: 'insert', path, isRaw, columns, query: Text.of(statement, start) };
}

/** The rows of a query that is nothing but `VALUES`, and otherwise none. */
export function itemsOf(query: Text): Item[][] {
  const [first, ...tokens] = tokensOf(query.value);
  if (first?.text.toLowerCase() !== 'values') return [];
  let [index, byte] = [0, 0];
  const byteOf = (next: number): number => {
    byte += Buffer.byteLength(query.value.slice(index, next));
    index = next;
    return byte;
  };
  const rows: Item[][] = [];
  let parts: Token[] = [];
  let depth = 0;
  for (const token of tokens) {
    const level = depth;
    depth += depthChangeOf(token);
    if (level === 0 && token.text === '(') rows.push([]);
    else if (level === 0 && token.text !== ',') return [];
    else if (level === 1 && (depth === 0 || token.text === ',')) {
      const [head, last] = [parts[0], parts.at(-1)];
      const parameter =
        head === last && head?.kind === 'parameter' ? Number(head.text.slice(1)) : undefined;
      if (head && last)
        rows.at(-1)?.push({ start: byteOf(head.start), end: byteOf(last.end), parameter });
      parts = [];
    } else if (level > 0) parts.push(token);
  }
  return rows;
}

function checkClauses(tokens: readonly Token[]): void {
  let depth = 0;
  for (const [index, token] of tokens.entries()) {
    depth += depthChangeOf(token);
    const [word, next] = [token, tokens[index + 1]].map((each) => each?.text.toLowerCase());
    if (depth === 0 && (word === 'returning' || (word === 'on' && next === 'conflict')))
      throw new SqlError(
        sqlStates.notSupported,
        'INSERT has no RETURNING and no ON CONFLICT: it only appends records. A record with the same _key replaces a row of latest().',
        token.start,
      );
  }
}

function depthChangeOf({ kind, text }: Token): number {
  if (kind !== 'symbol') return 0;
  return '([{'.includes(text) ? 1 : ')]}'.includes(text) ? -1 : 0;
}
