/** Tells the kinds of statements apart. DuckDB parses the queries within them. */
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { nameOf, statementsOf, type Token, tokensOf } from '../model/statements.ts';
import { Text } from './text.ts';

export type Command =
  | { readonly type: 'query' | 'explain' | 'explain analyze'; readonly query: Text }
  | { readonly type: 'show tables' }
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
  'The statements are SELECT, DESCRIBE, SUMMARIZE, EXPLAIN, SHOW TABLES, CREATE TABLE and DROP TABLE.';

export function commandOf(statement: string): Command {
  const [first, second] = statementsOf(statement);
  if (first === undefined) throw new SqlError(sqlStates.syntaxError, 'The statement is empty.');
  if (second !== undefined)
    throw new SqlError(sqlStates.syntaxError, 'Send one statement at a time.', second.start);
  const end = first.start + first.text.length;
  const words = new Words(
    tokensOf(statement.slice(0, end)).filter(({ text }) => text !== ';'),
    end,
  );
  const rest = () => Text.of(statement, words.position, end);

  if (words.take('explain', 'analyze')) return { type: 'explain analyze', query: rest() };
  if (words.take('explain')) return { type: 'explain', query: rest() };
  for (const verb of ['describe', 'summarize'])
    if (words.follows(verb, 'latest', '(') || words.follows(verb, 'raw', '('))
      return {
        type: 'query',
        query: rest().edited([{ start: verb.length, end: verb.length, text: ' FROM' }]),
      };
  if (words.take('show', 'tables') || words.take('show', 'topics')) {
    words.expectEnd();
    return { type: 'show tables' };
  }
  if (words.take('drop', 'table')) {
    const ifMissing = words.take('if', 'exists') ? 'ignore' : 'fail';
    const path = words.path();
    words.expectEnd();
    return { type: 'drop table', path, ifMissing };
  }
  const isReplacing = words.take('create', 'or', 'replace', 'table');
  if (!isReplacing && !words.take('create', 'table')) return { type: 'query', query: rest() };
  const isKeeping = !isReplacing && words.take('if', 'not', 'exists');
  const path = words.path();
  const columns = rest();
  words.skipColumns();
  words.expectEnd();
  const ifDeclared = isReplacing ? 'replace' : isKeeping ? 'keep' : 'fail';
  return { type: 'create table', path, columns, ifDeclared };
}

class Words {
  readonly #tokens: readonly Token[];
  readonly #end: number;
  #index = 0;

  constructor(tokens: readonly Token[], end: number) {
    this.#tokens = tokens;
    this.#end = end;
  }

  get position(): number {
    return this.#tokens[this.#index]?.start ?? this.#end;
  }

  follows(...words: string[]): boolean {
    return words.every(
      (word, index) => this.#tokens[this.#index + index]?.text.toLowerCase() === word,
    );
  }

  /** Moves on only if all of them follow. */
  take(...words: string[]): boolean {
    const follows = this.follows(...words);
    if (follows) this.#index += words.length;
    return follows;
  }

  path(): string[] {
    const path: string[] = [];
    do {
      const token = this.#tokens[this.#index];
      if (token?.kind !== 'word' && token?.kind !== 'name')
        throw this.#expected('the name of a topic');
      path.push(nameOf(token));
      this.#index++;
    } while (this.take('.'));
    return path;
  }

  skipColumns(): void {
    if (!this.take('('))
      throw this.#expected(
        'columns, as in CREATE TABLE "my-topic" (id BIGINT, total DECIMAL(12,2))',
      );
    for (let depth = 1; depth > 0; this.#index++) {
      const text = this.#tokens[this.#index]?.text;
      if (text === undefined) throw this.#expected('a closing parenthesis');
      if (text === '(') depth++;
      if (text === ')') depth--;
    }
  }

  expectEnd(): void {
    if (this.#index < this.#tokens.length) throw this.#expected('the end of the statement');
  }

  #expected(what: string): SqlError {
    return new SqlError(sqlStates.syntaxError, `Expected ${what}.`, this.position);
  }
}
