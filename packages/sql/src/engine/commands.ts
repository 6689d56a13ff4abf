/** Tells the kinds of statements apart. DuckDB parses the queries within them. */
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { statementsOf } from '../model/statements.ts';
import { TokenReader } from '../model/token-reader.ts';
import { type InsertCommand, readInsert } from './insert/command.ts';
import { type PlainViewCommand, plainViewCommandOf } from './plain-view-commands.ts';
import { Text } from './text.ts';
import { type ViewCommand, viewCommandOf } from './view-commands.ts';

export type Command =
  | { readonly type: 'query' | 'explain' | 'explain analyze'; readonly query: Text }
  | { readonly type: 'subscribe'; readonly query: Text }
  | { readonly type: 'show tables' }
  | InsertCommand
  | { readonly type: 'view'; readonly view: ViewCommand }
  | { readonly type: 'plain view'; readonly view: PlainViewCommand }
  | {
      readonly type: 'create table';
      readonly path: readonly string[];
      /** With their parentheses. */
      readonly columns: Text;
      readonly ifDeclared: 'fail' | 'keep' | 'replace';
    }
  | {
      readonly type: 'drop table';
      readonly path: readonly string[];
      readonly ifMissing: 'fail' | 'ignore';
    };

export const SUPPORTED =
  'The statements are SELECT, DESCRIBE, SUMMARIZE, EXPLAIN, SUBSCRIBE, INSERT INTO, SHOW TABLES, SHOW VIEWS, CREATE or DROP of a TABLE, VIEW, MATERIALIZED VIEW or STREAM, and ALTER of the last two.';

export function commandOf(statement: string, database?: string): Command {
  const [first, second] = statementsOf(statement);
  if (first === undefined) throw new SqlError(sqlStates.syntaxError, 'The statement is empty.');
  if (second !== undefined)
    throw new SqlError(sqlStates.syntaxError, 'Send one statement at a time.', second.start);
  const end = first.start + first.text.length;
  const words = new TokenReader(statement.slice(0, end));
  while (words.take(';'));
  const rest = () => Text.of(statement, words.position, end);

  const view = viewCommandOf(words, statement.slice(0, end), database);
  if (view !== undefined) return { type: 'view', view };
  const plain = plainViewCommandOf(words, statement.slice(0, end), database);
  if (plain !== undefined) return { type: 'plain view', view: plain };
  if (words.take('insert into')) return readInsert(words, statement.slice(0, end));
  const explain = words.take('explain analyze', 'explain');
  if (explain !== undefined) return { type: explain, query: rest() };
  if (words.take('subscribe to', 'subscribe'))
    return { type: 'subscribe', query: subscribed(words, rest()) };
  for (const verb of ['describe', 'summarize']) {
    const from = { start: verb.length, end: verb.length, text: ' FROM' };
    if (words.follows(`${verb} latest (`) || words.follows(`${verb} raw (`))
      return { type: 'query', query: rest().edited([from]) };
  }
  if (words.take('show tables', 'show topics')) {
    words.end();
    return { type: 'show tables' };
  }
  if (words.take('drop table')) {
    const ifMissing = words.take('if exists') ? 'ignore' : 'fail';
    const path = words.path();
    words.end();
    return { type: 'drop table', path, ifMissing };
  }
  const create = words.take(
    'create or replace table',
    'create table if not exists',
    'create table',
  );
  if (create === undefined && /\semit\s+changes$/i.test(first.text))
    throw new SqlError(
      sqlStates.syntaxError,
      'Write SUBSCRIBE before the query, in place of EMIT CHANGES after it.',
    );
  if (create === undefined) return { type: 'query', query: rest() };
  const path = words.path();
  const columns = rest();
  passColumns(words);
  return { type: 'create table', path, columns, ifDeclared: ifDeclared[create] };
}

function passColumns(words: TokenReader): void {
  if (words.follows('as') || words.follows('with'))
    words.fail('columns. To keep the result of a query, write CREATE MATERIALIZED VIEW');
  if (!words.take('('))
    words.fail('columns, as in CREATE TABLE "my-topic" (id BIGINT, total DECIMAL(12,2))');
  words.enclosed();
  words.end();
}

/** A query, or else what may follow `FROM`, such as a name or `latest(name)`. */
function subscribed(words: TokenReader, rest: Text): Text {
  if (words.isAtEnd) words.fail('a name or a query');
  const isQuery = ['(', 'select', 'from', 'with', 'values'].some((word) => words.follows(word));
  return isQuery ? rest : rest.within('FROM ', '');
}

const ifDeclared = {
  'create table': 'fail',
  'create table if not exists': 'keep',
  'create or replace table': 'replace',
} as const;
