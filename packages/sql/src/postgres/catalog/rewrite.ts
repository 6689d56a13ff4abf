/** Turns the syntax with which clients ask PostgreSQL's catalog into DuckDB's. */
import { nameOf, type Token, tokensOf } from '../../model/statements.ts';
import { quotedName } from '../../model/types.ts';
import { scopeOf } from './scope.ts';
import { systemTables, viewName } from './tables.ts';

const mayNeedRewriting = /pg_|information_schema|::\s*reg|regclass|jsonb|json_build_object/i;
/** What follows a table or a value, and is no alias. */
const keywords = words(`where join inner left right full cross natural on using group order having
  limit offset union intersect except window fetch for from and or then else end when qualify`);
const operatorWords = new Map([
  ['~~', 'LIKE'],
  ['~~*', 'ILIKE'],
  ['!~~', 'NOT LIKE'],
]);
const oidTypes = words('regclass regtype regnamespace');

/** A statement that names nothing of PostgreSQL's stays as it is. */
export function rewriteForEngine(statement: string): string {
  if (!mayNeedRewriting.test(statement)) return statement;
  return new Rewriting(new Rewriting(statement).withPlainOperators()).withOurCatalog();
}

class Rewriting {
  readonly #statement: string;
  readonly #tokens: readonly Token[];
  /** Names without their quotes, in lower case. Texts keep theirs. */
  readonly #keys: readonly string[];
  /** What each token becomes. */
  readonly #texts: string[];

  constructor(statement: string) {
    this.#statement = statement;
    this.#tokens = tokensOf(statement);
    this.#keys = this.#tokens.map((token) => nameOf(token).toLowerCase());
    this.#texts = this.#tokens.map(({ text }) => text);
  }

  /** Without `COLLATE pg_catalog.default`, and with `OPERATOR(pg_catalog.=)` as `=`. */
  withPlainOperators(): string {
    for (const [at, key] of this.#keys.entries()) {
      if (key === 'collate' && this.#key(at + 1) === 'pg_catalog') this.#remove(at, at + 3);
      if (key !== 'operator' || this.#key(at + 2) !== 'pg_catalog') continue;
      const end = this.#partnerOf(at + 1);
      const operator = this.#keys.slice(at + 4, end).join('');
      this.#remove(at, end);
      this.#texts[at] = ` ${operatorWords.get(operator) ?? operator}`;
    }
    return this.#result();
  }

  withOurCatalog(): string {
    const readsCatalog = this.#keys.some(
      (key, at) =>
        systemTables.get('pg_catalog')?.has(key) ||
        (key === 'information_schema' && this.#key(at + 1) === '.'),
    );
    for (const at of this.#keys.keys()) {
      if (this.#key(at - 1) === '.') continue;
      this.#rewriteName(at);
      this.#rewriteCast(at);
      this.#rewriteCall(at);
      if (readsCatalog) this.#rewriteDifferences(at);
    }
    return this.#result();
  }

  #result(): string {
    const parts = this.#tokens.map(({ start }, at) => {
      const space = this.#statement.slice(this.#tokens[at - 1]?.end ?? 0, start);
      // What was removed may have been all that parted its neighbours.
      return space + (this.#texts[at] || ' ');
    });
    return parts.join('') + this.#statement.slice(this.#tokens.at(-1)?.end ?? 0);
  }

  #rewriteName(at: number): void {
    const key = this.#key(at);
    const isQualified = systemTables.has(key) && this.#key(at + 1) === '.';
    const [schema, nameAt] = isQualified ? [key, at + 2] : ['pg_catalog', at];
    const [name, after] = [this.#key(nameAt), this.#key(nameAt + 1)];
    const table = systemTables.get(schema)?.get(name);
    if (isQualified && (schema === 'pg_catalog' || table || after === '('))
      this.#remove(at, at + 1);
    if (table === undefined || after === '.' || !(isQualified || table.listsColumns)) return;
    const scope = table.listsColumns ? scopeOf(this.#tokens, nameAt) : 'all';
    const view = quotedName(viewName(schema, name, scope));
    this.#texts[nameAt] = this.#aliasAfter(nameAt) ? view : `${view} AS "${name}"`;
  }

  /** `'orders'::regclass` is an OID, and `oid::regclass` a name. */
  #rewriteCast(at: number): void {
    if (this.#key(at) !== ':' || this.#key(at + 1) !== ':') return;
    const typeAt = this.#key(at + 2) === 'pg_catalog' ? at + 4 : at + 2;
    const type = this.#key(typeAt);
    if (['name', 'regproc'].includes(type) || this.#tokens[typeAt]?.text === '"char"') {
      this.#texts[typeAt] = 'text';
      if (type === 'regproc') this.#edit(at - 1, (text) => text.replace("'pg_catalog.", "'"));
    } else if (type === 'jsonb') {
      this.#texts[typeAt] = 'json';
    } else if (oidTypes.has(type)) {
      const isName = this.#isConstant(at - 1) && this.#tokens[at - 1]?.kind !== 'word';
      const call = isName ? `to_${type}` : `${type}_name`;
      this.#edit(this.#operandStart(at - 1), (text) => ` ${call}(${text}`);
      this.#remove(at, typeAt);
      this.#texts[typeAt] = ')';
    }
  }

  #rewriteCall(at: number): void {
    if (this.#key(at + 1) !== '(') return;
    if (this.#key(at) === 'json_build_object') this.#texts[at] = 'json_object';
    if (this.#key(at) !== 'cast') return;
    const typeAt = this.#partnerOf(at + 1) - 1;
    const type = this.#key(typeAt);
    if (this.#key(typeAt - 1) !== 'as') return;
    if (type === 'jsonb') this.#texts[typeAt] = 'json';
    if (!oidTypes.has(type)) return;
    const isName = this.#isConstant(at + 2) && this.#tokens[at + 2]?.kind !== 'word';
    this.#texts[at] = isName ? `to_${type}` : `${type}_name`;
    this.#remove(typeAt - 1, typeAt);
  }

  /** DuckDB has this syntax too, so it keeps its meaning in queries of topics. */
  #rewriteDifferences(at: number): void {
    const key = this.#key(at);
    if (['like', 'ilike'].includes(key) && this.#isWholeConstant(at + 1)) {
      // PostgreSQL has this escape character by default, and DuckDB none.
      if (!['escape', ':'].includes(this.#key(at + 2))) {
        this.#edit(at + 1, (text) => `${text} ESCAPE '\\'`);
      }
    } else if (key === 'string_to_array' && this.#key(at + 1) === '(') {
      // PostgreSQL takes any function as a table. As a value, the subquery means the same.
      const end = this.#partnerOf(at + 1);
      const alias = this.#aliasAfter(end);
      if (alias === undefined) return;
      this.#edit(at, (text) => `(SELECT ${text}`);
      this.#edit(end, (text) => `${text} AS ${alias})`);
    } else if (/^'\{[\w,]*\}'$/.test(key)) {
      // An array, such as '{0}' or '{r,p}'.
      this.#edit(at, (text) => `[${text.slice(2, -2).replace(/\b\d*[a-z_]\w*/gi, "'$&'")}]`);
    }
  }

  #isConstant(at: number): boolean {
    const kind = this.#tokens[at]?.kind;
    return kind === 'text' || kind === 'parameter' || /^\d+$/.test(this.#key(at));
  }

  #isWholeConstant(at: number): boolean {
    const isOperand = this.#tokens[at + 1]?.kind === 'symbol' && !'),:'.includes(this.#key(at + 1));
    return this.#isConstant(at) && !isOperand;
  }

  #aliasAfter(at: number): string | undefined {
    const token = this.#tokens[this.#key(at + 1) === 'as' ? at + 2 : at + 1];
    const isAlias =
      token?.kind === 'name' || (token?.kind === 'word' && !keywords.has(token.text.toLowerCase()));
    return isAlias ? token.text : undefined;
  }

  /** Of a path, a call or an expression in parentheses. */
  #operandStart(end: number): number {
    let start = end;
    if (this.#key(end) === ')') {
      start = this.#partnerOf(end);
      const before = this.#tokens[start - 1];
      if (before?.kind === 'word' && before.end === this.#tokens[start]?.start) start--;
    }
    while (this.#key(start - 1) === '.') start -= 2;
    return start;
  }

  /** The other parenthesis, or this one if there is none. */
  #partnerOf(at: number): number {
    const step = this.#key(at) === '(' ? 1 : -1;
    for (let index = at, depth = 0; this.#tokens[index] !== undefined; index += step) {
      const text = this.#tokens[index]?.text;
      if (text === '(' || text === ')') depth += text === '(' ? 1 : -1;
      if (depth === 0) return index;
    }
    return at;
  }

  #key(at: number): string {
    return this.#keys[at] ?? '';
  }

  #edit(at: number, change: (text: string) => string): void {
    const text = this.#texts[at];
    if (text !== undefined) this.#texts[at] = change(text);
  }

  #remove(first: number, last: number): void {
    this.#texts.fill('', first, last + 1);
  }
}

function words(text: string): ReadonlySet<string> {
  return new Set(text.split(/\s+/));
}
