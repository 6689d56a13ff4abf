/** `@odradek/sql/completion`: what can be typed at a place in a statement. It also runs in a browser. */
import { nameOf, type Token, tokensOf } from './statements.ts';
import { type Column, quotedName } from './types.ts';
import { functions, keywords, reservedWords, tableFunctions } from './words.ts';

export { quotedName } from './types.ts';

export interface Known {
  readonly tables: readonly string[];
  /** By table. With types, the fields of structs are completed too. */
  readonly columns: ReadonlyMap<string, readonly Column[] | readonly string[]>;
}

export interface Choice {
  readonly text: string;
  readonly kind: 'table' | 'column' | 'keyword' | 'function';
}

export interface Completions {
  /** A choice replaces the text from here to the cursor. */
  readonly start: number;
  readonly choices: readonly Choice[];
}

interface Source {
  readonly table: string;
  readonly alias: string | undefined;
}

/** What stands directly before the cursor. */
interface BegunWord {
  readonly start: number;
  /** Without quotes. */
  readonly prefix: string;
  readonly isInQuotes: boolean;
}

type Field = Column | string;

const listEnds = new Set(
  '; select where group having qualify window order limit union except intersect'.split(' '),
);
/** In their arguments, `FROM` is not followed by a table. */
const functionsWithFrom = new Set(['extract', 'substring', 'trim', 'overlay']);

/** The topics that the statement seems to read. It may be unfinished. */
export function tablesIn(statement: string): string[] {
  return [...new Set(sourcesOf(tokensOf(statement)).map(({ table }) => table))];
}

/** `index` is the cursor. In a script, only the statement at the cursor counts. */
export function completionsAt(statement: string, index: number, known: Known): Completions {
  const before = statement.slice(0, index);
  const typed = tokensOf(before);
  const last = typed.at(-1);
  const isInQuotes = last?.kind === 'unclosed' && last.text.startsWith('"');
  const isInComment = /--[^\n\r]*$/.test(before.slice(last?.end ?? 0));
  if (isInComment || (last?.kind === 'unclosed' && !isInQuotes))
    return { start: index, choices: [] };
  const isInWord = isInQuotes || (last?.kind === 'word' && last.end === index);
  const start = isInWord ? last.start : index;
  const prefix = before.slice(start).replace(/^"/, '').replaceAll('""', '"');

  const word = { start, prefix, isInQuotes };
  return tablesAt(before, typed, word, known) ?? wordsAt(statement, index, word, known);
}

/** `undefined` where no table is expected. */
function tablesAt(
  before: string,
  typed: readonly Token[],
  word: BegunWord,
  known: Known,
): Completions | undefined {
  // A topic's name may have been begun without the quotes that it needs.
  const start = word.isInQuotes ? word.start : startOfTopic(before);
  const leading = typed.filter(({ end }) => end <= start);
  if (!tablePlaces(leading).includes(leading.length)) return undefined;
  const prefix = word.isInQuotes ? word.prefix : before.slice(start);
  const isOnlyTopics = word.isInQuotes || leading.at(-1)?.text === '(';
  const choices = [
    ...matching(known.tables, prefix, 'table', tableText),
    ...(isOnlyTopics ? [] : matching(tableFunctions, prefix, 'function')),
  ];
  return { start, choices };
}

function wordsAt(statement: string, index: number, word: BegunWord, known: Known): Completions {
  const { start, prefix, isInQuotes } = word;
  // Without the unfinished word, whose quote would swallow the rest of the statement.
  const after = statement.slice(index).replace(isInQuotes ? /^[^"\s]*"/ : /^\w*/, '');
  const tokens = tokensOf(`${statement.slice(0, start)} ${after}`);
  const sources = sourcesOf(statementAt(tokens, start));
  const path = pathBefore(tokens.filter(({ end }) => end <= start));
  const columns = matching(namesUnder(path, sources, known), prefix, 'column', nameText);
  if (path.length > 0 || isInQuotes || (prefix === '' && columns.length > 0))
    return { start, choices: columns };
  const inTypedCase = (text: string): string => (/^[a-z]/.test(prefix) ? text.toLowerCase() : text);
  const choices = [
    ...columns,
    ...matching(keywords, prefix, 'keyword', inTypedCase),
    ...(prefix === '' ? [] : matching(functions, prefix, 'function')),
  ];
  return { start, choices };
}

function startOfTopic(text: string): number {
  let start = text.length;
  while (/[\w.-]/.test(text.charAt(start - 1))) start--;
  return start;
}

function matching(
  names: readonly string[],
  prefix: string,
  kind: Choice['kind'],
  textOf: (name: string) => string = String,
): Choice[] {
  return [...new Set(names)]
    .filter((name) => name.toLowerCase().startsWith(prefix.toLowerCase()))
    .map((name) => ({ text: textOf(name), kind }));
}

function isPlain(name: string): boolean {
  return /^[a-z_]\w*$/i.test(name) && !reservedWords.has(name.toLowerCase());
}

function nameText(name: string): string {
  return isPlain(name) ? name : quotedName(name);
}

function tableText(topic: string): string {
  const parts = topic.split('.');
  return parts.length <= 2 && parts.every(isPlain) ? topic : quotedName(topic);
}

function wordAt(tokens: readonly Token[], index: number): string {
  return tokens[index]?.text.toLowerCase() ?? '';
}

function nameAt(tokens: readonly Token[], index: number): string | undefined {
  const token = tokens[index];
  const isName =
    token?.kind === 'name' || (token?.kind === 'word' && !reservedWords.has(wordAt(tokens, index)));
  return isName ? nameOf(token) : undefined;
}

function statementAt(tokens: readonly Token[], index: number): readonly Token[] {
  const first = tokens.findLastIndex(({ text, end }) => text === ';' && end <= index) + 1;
  const end = tokens.findIndex(({ text, start }) => text === ';' && start >= index);
  return tokens.slice(first, end < 0 ? undefined : end);
}

/** The indexes at which a table is expected. That of the next token can be one. */
function tablePlaces(tokens: readonly Token[]): number[] {
  const places: number[] = [];
  /** For each open parenthesis. */
  const levels: ('tables' | 'arguments' | 'other')[] = ['other'];
  for (let index = 0; index < tokens.length; index++) {
    const [previous, word] = [wordAt(tokens, index - 1), wordAt(tokens, index)];
    const level = levels.at(-1);
    const isFrom = word === 'from' && level !== 'arguments' && previous !== 'distinct';
    const isPlace =
      isFrom ||
      ['join', 'describe', 'summarize', 'table'].includes(word) ||
      (word === ',' && level === 'tables') ||
      (word === '(' && places.at(-1) === index - 1 && tableFunctions.includes(previous));
    if (isPlace) places.push(index + 1);
    if (word === '(') levels.push(functionsWithFrom.has(previous) ? 'arguments' : 'other');
    else if (word === ')') levels.splice(Math.max(1, levels.length - 1));
    else if (isFrom || listEnds.has(word)) levels[levels.length - 1] = isFrom ? 'tables' : 'other';
  }
  return places;
}

function sourcesOf(tokens: readonly Token[]): Source[] {
  const ofWith = tokens.flatMap((token, index) =>
    wordAt(tokens, index + 1) === 'as' && wordAt(tokens, index + 2) === '(' ? nameOf(token) : [],
  );
  return tablePlaces(tokens).flatMap((place) => {
    let table = nameAt(tokens, place);
    if (table === undefined || wordAt(tokens, place + 1) === '(') return [];
    let next = place + 1;
    for (; wordAt(tokens, next) === '.'; next += 2) table += `.${nameAt(tokens, next + 1) ?? ''}`;
    if (wordAt(tokens, place - 1) === '(') next = afterArguments(tokens, next);
    const alias = nameAt(tokens, wordAt(tokens, next) === 'as' ? next + 1 : next);
    return ofWith.includes(table) ? [] : { table, alias };
  });
}

function afterArguments(tokens: readonly Token[], start: number): number {
  let index = start;
  for (let depth = 1; depth > 0 && index < tokens.length; index++)
    depth += Number(wordAt(tokens, index) === '(') - Number(wordAt(tokens, index) === ')');
  return index;
}

/** `o` and `customer` at the end of `SELECT o.customer.`, in lower case. */
function pathBefore(tokens: readonly Token[]): string[] {
  const path: string[] = [];
  for (let index = tokens.length - 1; wordAt(tokens, index) === '.'; index -= 2)
    path.unshift(nameAt(tokens, index - 1)?.toLowerCase() ?? '');
  return path;
}

function namesUnder(path: readonly string[], sources: readonly Source[], known: Known): string[] {
  const named = sources.filter(
    ({ table, alias }) => (alias ?? table.split('.').at(-1))?.toLowerCase() === (path[0] ?? '.'),
  );
  let fields = (named.length > 0 ? named : sources).flatMap(
    ({ table }): readonly Field[] => known.columns.get(table) ?? [],
  );
  for (const name of path.slice(named.length > 0 ? 1 : 0))
    fields = fields.flatMap((field) =>
      typeof field !== 'string' && field.name.toLowerCase() === name && field.type.kind === 'struct'
        ? field.type.fields
        : [],
    );
  return fields.map((field) => (typeof field === 'string' ? field : field.name));
}
