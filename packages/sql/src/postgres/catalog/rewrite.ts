/** Turns the syntax with which clients ask PostgreSQL's catalog into DuckDB's. */
import { DATABASE } from '../../model/names.ts';
import { nameOf, type Token, tokensOf } from '../../model/statements.ts';
import { quotedName, quotedText } from '../../model/types.ts';
import { textItems } from '../values/parameters.ts';
import { scopeOf } from './scope.ts';
import { functionColumns, KEYWORDS, listsColumns, systemTable, viewName } from './tables.ts';

const mayNeedRewriting = /pg_|information_schema|::\s*reg|regclass|jsonb|json_build_object|'\{/i;
/** What follows a table or a value, and is no alias. */
const keywords = words(`where join inner left right full cross natural on using group order having
  limit offset union intersect except window fetch for from and or then else end when qualify`);
const operatorWords = new Map([
  ['~~', 'LIKE'],
  ['~~*', 'ILIKE'],
  ['!~~', 'NOT LIKE'],
]);
const schemas = words('pg_catalog information_schema');
/** Of one dimension. JSON and DuckDB's structs have colons. */
const arrayText = /^'\{(?:[^{}":]|"(?:[^"\\]|\\.)*")*\}'$/s;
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

  /** Without `COLLATE pg_catalog.default` and our database before system schemas, and with `OPERATOR(pg_catalog.=)` as `=`. */
  withPlainOperators(): string {
    for (const [at, key] of this.#keys.entries()) {
      if (key === 'collate' && this.#key(at + 1) === 'pg_catalog') this.#remove(at, at + 3);
      if (schemas.has(key) && this.#key(at - 1) === '.' && this.#key(at - 2) === DATABASE)
        this.#remove(at - 2, at - 1);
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
        systemTable('pg_catalog', key) !== undefined ||
        (key === 'information_schema' && this.#key(at + 1) === '.'),
    );
    for (const at of this.#keys.keys()) {
      if (readsCatalog) this.#rewriteFunctionColumn(at);
      if (this.#key(at - 1) === '.') continue;
      this.#rewriteArray(at, readsCatalog ? 'any' : 'typed');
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
    const isQualified = schemas.has(key) && this.#key(at + 1) === '.';
    const [schema, nameAt] = isQualified ? [key, at + 2] : ['pg_catalog', at];
    const [name, after] = [this.#key(nameAt), this.#key(nameAt + 1)];
    const table = systemTable(schema, name);
    if (isQualified && (schema === 'pg_catalog' || table || after === '('))
      this.#remove(at, at + 1);
    if (name === KEYWORDS && after === '(') return this.#remove(nameAt + 1, nameAt + 2);
    if (table === undefined || after === '.' || !(isQualified || listsColumns(table))) return;
    const scope = listsColumns(table) ? scopeOf(this.#tokens, nameAt) : 'all';
    const view = quotedName(viewName(table, scope));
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
      const calls = this.#callsFor(type, this.#isName(at - 1), this.#castAfter(typeAt));
      this.#edit(this.#operandStart(at - 1), (text) => ` ${calls.join('(')}(${text}`);
      this.#remove(at, typeAt);
      this.#texts[typeAt] = ')'.repeat(calls.length);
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
    const calls = this.#callsFor(type, this.#isName(at + 2), this.#castAfter(typeAt + 1));
    this.#texts[at] = calls.join('(');
    this.#remove(typeAt - 1, typeAt);
    this.#texts[typeAt] = ')'.repeat(calls.length - 1);
  }

  /** A value of these types is both an OID and a name. A cast that follows tells which is wanted. */
  #callsFor(type: string, isName: boolean, next: string): string[] {
    if (/^(oid|int)/.test(next)) return [`to_${type}`];
    if (!isName) return [`${type}_name`];
    return /^(text|varchar|name)$/.test(next) ? [`${type}_name`, `to_${type}`] : [`to_${type}`];
  }

  #castAfter(at: number): string {
    const typeAt = this.#key(at + 1) === 'as' ? at + 2 : at + 3;
    const isCast =
      this.#key(at + 1) === ':' || (this.#key(at + 1) === 'as' && this.#key(at + 3) === ')');
    if (!isCast) return '';
    return this.#key(this.#key(typeAt) === 'pg_catalog' ? typeAt + 2 : typeAt);
  }

  #isName(at: number): boolean {
    return this.#isConstant(at) && this.#tokens[at]?.kind !== 'word';
  }

  /** A column such as `typreceive` has names, and needs OIDs to be compared with a number or an OID. */
  #rewriteFunctionColumn(at: number): void {
    if (!functionColumns().has(this.#key(at))) return;
    const start = this.#operandStart(at);
    const after = this.#keys.slice(at + 1, at + 6).join(' ');
    const before = this.#keys.slice(Math.max(0, start - 3), start).join(' ');
    const isOid =
      /^(: : oid|(=|! =|< >) (\d+|(\S+ \. )?oid))( |$)/.test(after) ||
      /(^| )(\d+|oid) (=|! =|< >)$/.test(before);
    if (!isOid) return;
    this.#edit(start, (text) => ` regproc_oid(${text}`);
    this.#edit(at, (text) => `${text})`);
  }

  /** `'{1,2}'` is a plain text in DuckDB, unless it is `typed` by a cast to an array, or by ANY or ALL. */
  #rewriteArray(at: number, which: 'any' | 'typed'): void {
    const token = this.#tokens[at];
    if (token?.kind !== 'text' || !arrayText.test(token.text)) return;
    const after = this.#keys.slice(at + 1, at + 14).join(' ');
    const isTyped =
      /^: : (pg_catalog \. )?(\w+ ){1,4}(\( [\d ,]+\) )?\[/.test(after) ||
      /^(any|all) \($/.test(`${this.#key(at - 2)} ${this.#key(at - 1)}`);
    if (!isTyped && (which === 'typed' || !/^'\{[\w,]*\}'$/.test(token.text))) return;
    const items = textItems(token.text.slice(1, -1).replaceAll("''", "'"));
    // Without a cast, digits can only be compared with numbers if they are numbers.
    const isNumeric = !after.startsWith(':') && items.every((item) => /^-?\d+$/.test(item ?? '0'));
    const texts = items.map((item) =>
      item === null || isNumeric ? String(item) : quotedText(item),
    );
    this.#texts[at] = `[${texts.join(', ')}]`;
  }

  /** DuckDB has this syntax too, so it keeps its meaning in queries of topics. */
  #rewriteDifferences(at: number): void {
    const key = this.#key(at);
    if (['like', 'ilike'].includes(key) && this.#isWholeConstant(at + 1)) {
      // PostgreSQL has this escape character by default, and DuckDB none.
      if (!['escape', ':'].includes(this.#key(at + 2))) {
        this.#edit(at + 1, (text) => `${text} ESCAPE '\\'`);
      }
    } else if (key.split(' ')[0] === 'string_to_array' && this.#key(at + 1) === '(') {
      // PostgreSQL takes any function as a table. As a value, the subquery means the same.
      const end = this.#partnerOf(at + 1);
      const alias = this.#aliasAfter(end);
      if (alias === undefined) return;
      this.#edit(at, (text) => `(SELECT ${text}`);
      this.#edit(end, (text) => `${text} AS ${alias})`);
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
