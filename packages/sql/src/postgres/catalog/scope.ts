/**
 * Tells whether a list of columns needs samples of all topics. It needs fewer only if the `SELECT`
 * that reads it has a condition, of a known form, that the rows of all other topics fail.
 */
import type { Token } from '../../model/statements.ts';
import type { Scope } from './context.ts';

/** A path, a symbol, `CONSTANT`, or all that is in brackets or in a `CASE`. */
interface Term {
  readonly text: string;
  /** The index of its last token, or of the opening one if it has `terms`. */
  readonly at: number;
  readonly terms?: readonly Term[];
}

const CONSTANT = '<constant>';
const DEPTH_MAX = 100;
const closers = new Map(Object.entries({ '(': ')', '[': ']', '{': '}', case: 'end' }));
const cast = '(?: : : (?:text|varchar|name|regclass|oid|integer|bigint))*';
const value = `(?:${CONSTANT}${cast}|\\( parse_ident \\( ${CONSTANT} \\) \\) \\[ ${CONSTANT} \\])`;
const comparison = new RegExp(
  `^(?:quote_ident \\( (\\S+) \\)|(\\S+)) (?:(?:=|like) ${value}|in \\( ${value}(?: , ${value})* \\))$`,
);
const selectBounds = /^(select|union|intersect|except)$/;
const clauseStarts = /^(from|join|where|group|having|window|qualify|order|limit|offset|fetch)$/;
/** What ends the condition of a join, and belongs to the next table. */
const joinWords = /^(left|inner|outer|cross|natural)$/;
/** With these, a row can have an effect although it fails the conditions. */
const unusualWords = /^(right|full|asof|positional|semi|anti|(un)?pivot|(table)?sample|with)$/;
/** A join sees only some of the tables, so there such a name may be that of another table's column. */
const bareColumn = /(^| )(table_name|attrelid|relname)( |$)/;
/** Columns of system tables that never name a topic. */
const emptyColumn = /\.(conrelid|indrelid|prrelid|typrelid)$/;

/** `at` is the token that names `pg_attribute` or `information_schema.columns`. */
export function scopeOf(tokens: readonly Token[], at: number): Scope {
  const statement = termsOf(tokens);
  const select = selectAround(statement, at);
  if (select.some(({ text }) => unusualWords.test(text))) return 'all';
  const clauses = split(select, clauseStarts);
  const sources = clauses
    .filter(({ word }) => word === 'from' || word === 'join')
    .flatMap(({ terms }) => split(terms, /^,$/).map((each) => each.terms));
  const own = sources.find(([first]) => first?.at === at);
  const alias = own && aliasOf(own);
  if (alias === undefined) return 'all';

  const conditions = clauses.flatMap(({ word, terms }, index) => {
    if (word === 'where') return conjuncts(terms);
    const before = clauses[index - 1]?.terms.at(-1)?.text ?? '';
    // The condition of an outer join removes rows only from the table that it joins.
    if (word !== 'join' || (/^(left|outer)$/.test(before) && terms[0]?.at !== at)) return [];
    const condition = split(terms, /^on$/)[1]?.terms ?? [];
    const end = condition.findIndex(
      ({ text }, next) =>
        text === ',' || (joinWords.test(text) && condition[next + 1]?.text !== '('),
    );
    return conjuncts(end === -1 ? condition : condition.slice(0, end)).filter(
      (each) => !bareColumn.test(textOf(each)),
    );
  });
  const name = own?.[0]?.text === 'pg_attribute' ? 'attrelid' : 'table_name';
  const columns = [name, `${alias}.${name}`];
  const partners = conditions.flatMap((terms) => {
    const [left = '', operator, right = '', ...rest] = terms.map(({ text }) => text);
    if (operator !== '=' || rest.length > 0) return [];
    return columns.includes(left) ? [right] : columns.includes(right) ? [left] : [];
  });
  if (partners.some((partner) => isAlwaysEmpty(partner, textOf(statement)))) return 'named';
  for (const source of sources) {
    const table = source[0]?.text === 'pg_class' ? aliasOf(source) : undefined;
    const isShadowed = textOf(statement).includes('pg_class as (');
    if (table !== undefined && !isShadowed && partners.includes(`${table}.oid`)) {
      // Topics have no type for their rows.
      if (conditions.some((terms) => isJoinedWithType(terms, table, textOf(statement))))
        return 'named';
      columns.push('relname', `${table}.relname`, `${table}.oid`);
    }
  }
  return conditions.some((terms) => choosesTables(terms, columns)) ? 'named' : 'all';
}

/** Whether the condition holds only if a constant names the table in one of the columns. */
function choosesTables(terms: readonly Term[], columns: readonly string[]): boolean {
  const [first] = terms;
  if (terms.length === 1 && first?.text === 'case' && first.terms?.[0]?.text === 'when') {
    return split(first.terms, /^(when|then|else)$/)
      .filter(({ word }) => word === 'then' || word === 'else')
      .every((branch) => conjuncts(branch.terms).some((each) => choosesTables(each, columns)));
  }
  const match = comparison.exec(textOf(terms));
  return match !== null && columns.includes(match[1] ?? match[2] ?? '');
}

function isJoinedWithType(terms: readonly Term[], table: string, statement: string): boolean {
  const [left, operator, right = ''] = terms.map(({ text }) => text);
  const type = /^(\w+)\.oid$/.exec(right)?.[1];
  const isEquality = terms.length === 3 && left === `${table}.reltype` && operator === '=';
  return isEquality && type !== undefined && new RegExp(` pg_type (as )?${type} `).test(statement);
}

/** Unless the statement gives the column's name to other values, by an alias or a union. */
function isAlwaysEmpty(path: string, statement: string): boolean {
  const name = emptyColumn.exec(path)?.[1];
  if (name === undefined) return false;
  const rest = statement.replaceAll(`.${name} as ${name}`, '').replaceAll(`.${name}`, '');
  const isDirect = statement.includes(` pg_publication_rel ${path.split('.')[0]} `);
  return !rest.includes(name) && (isDirect || !statement.includes(' union '));
}

/** The conditions that must all hold. None if that is not plain. */
function conjuncts(terms: readonly Term[]): (readonly Term[])[] {
  if (terms.some(({ text }) => /^(or|between|select|from)$/.test(text))) return [];
  return split(terms, /^and$/).flatMap(({ terms: part }) =>
    part.length === 1 && part[0]?.text === '(' ? conjuncts(part[0].terms ?? []) : [part],
  );
}

/** `undefined` if the columns get other names too. */
function aliasOf(source: readonly Term[]): string | undefined {
  const names = (split(source, /^(on|using|left|inner|cross|natural)$/)[0]?.terms ?? []).filter(
    ({ text }) => text !== 'as',
  );
  return names.length > 2 ? undefined : names.at(-1)?.text.split('.').at(-1);
}

function selectAround(terms: readonly Term[], at: number): readonly Term[] {
  const term = terms.findLast((each) => each.at <= at);
  if (term?.terms !== undefined) return selectAround(term.terms, at);
  return split(terms, selectBounds).find((part) => term && part.terms.includes(term))?.terms ?? [];
}

/** Each part has the word that began it. */
function split(terms: readonly Term[], words: RegExp): { word: string; terms: Term[] }[] {
  const parts = [{ word: '', terms: [] as Term[] }];
  for (const [index, term] of terms.entries()) {
    // The FROM of IS DISTINCT FROM begins no clause.
    const isOperator = term.text === 'from' && terms[index - 1]?.text === 'distinct';
    if (words.test(term.text) && !isOperator) parts.push({ word: term.text, terms: [] });
    else parts.at(-1)?.terms.push(term);
  }
  return parts;
}

function textOf(terms: readonly Term[]): string {
  return terms
    .map(({ text, terms }) => (terms ? `${text} ${textOf(terms)} ${closers.get(text)}` : text))
    .join(' ');
}

function termsOf(tokens: readonly Token[]): Term[] {
  const top: Term[] = [];
  const open: { terms: Term[]; closer: string | undefined }[] = [];
  for (let at = 0; at < tokens.length; at++) {
    const kind = tokens[at]?.kind;
    let path = tokens[at]?.text ?? '';
    for (; tokens[at + 1]?.text === '.'; at += 2) path += `.${tokens[at + 2]?.text}`;
    const isConstant = kind === 'text' || kind === 'parameter' || /^\d+$/.test(path);
    const text = isConstant ? CONSTANT : path.toLowerCase().replace(/^pg_catalog\./, '');
    const { terms = top, closer } = open.at(-1) ?? {};
    if (text === closer) open.pop();
    else if (closers.has(text) && open.length < DEPTH_MAX) {
      const inner: Term[] = [];
      terms.push({ text, at, terms: inner });
      open.push({ terms: inner, closer: closers.get(text) });
    } else if (closers.has(text)) return [];
    else terms.push({ text, at });
  }
  return top;
}
