/** Finds the calls of some functions in a statement, without parsing it. */
import type { Token } from '../../model/statements.ts';
import { TokenReader } from '../../model/token-reader.ts';

export interface Call {
  /** In lower case. `extract` is given as `date_part`. */
  readonly name: string;
  /** Whether `pg_catalog.` comes before the name. */
  readonly isQualified: boolean;
  /** From the first token of the name to the last one. */
  readonly start: number;
  readonly end: number;
  readonly arguments: readonly Argument[];
  /** The words that stand for commas, as in `substring(a FROM 1 FOR 2)`. */
  readonly separators: readonly Token[];
  /** Whether it is a whole item of a select list. */
  readonly isSelectItem: boolean;
  /** The `) FILTER (WHERE` after the arguments. DuckDB allows none after a macro, so a comma replaces it. */
  readonly filter: { readonly start: number; readonly end: number } | undefined;
}

interface Argument {
  readonly tokens: readonly Token[];
  /** Its value, if it is a constant text. */
  readonly text: string | undefined;
}

/** By indexes into a statement. */
export interface IndexEdit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** The body of a macro with the parameters `a1`, `a2` and so on. `undefined` leaves the call to DuckDB. */
export type Definition = (call: Call) => string | Overloads | undefined;

/** For a result whose type depends on that of the only argument. */
interface Overloads {
  readonly type: string;
  readonly ofType: string;
  readonly ofOthers: string;
}

const separatorWords: Readonly<Record<string, RegExp>> = {
  extract: /^from$/i,
  substring: /^(from|for)$/i,
  overlay: /^(placing|from|for)$/i,
};
const clauseStart = /^(select|from|where|by|having|qualify|on|values|limit|offset)$/i;
const afterItem = /^([,);]|as|from|where|order|limit|union|intersect|except)$/i;
const operatorWord = /^(and|or|is|in|not|between|like|ilike|isnull|notnull|at|collate)$/i;

interface Level {
  /** The word with which its present clause began. */
  clause: string;
  /** Set between the parentheses of a wanted call. */
  readonly call:
    | { readonly nameAt: number; readonly cuts: number[]; readonly words: RegExp | undefined }
    | undefined;
}

export function callsIn(tokens: readonly Token[], isWanted: (name: string) => boolean): Call[] {
  const calls: Call[] = [];
  const levels: Level[] = [{ clause: '', call: undefined }];
  for (const [at, { kind, text }] of tokens.entries()) {
    const level = levels.at(-1);
    if (level === undefined) break;
    if (kind === 'symbol' && '([{'.includes(text)) {
      const name = text === '(' ? nameBefore(tokens, at) : '';
      const call = { nameAt: at - 1, cuts: [at], words: separatorWords[name] };
      levels.push({ clause: '', call: isWanted(functionOf(name)) ? call : undefined });
    } else if (kind === 'symbol' && ')]}'.includes(text)) {
      levels.pop();
      const isInList = levels.at(-1)?.clause === 'select';
      if (level.call)
        calls.push(callOf(tokens, level.call.nameAt, [...level.call.cuts, at], isInList));
    } else if (text === ',' || level.call?.words?.test(text)) level.call?.cuts.push(at);
    else if (clauseStart.test(text)) level.clause = text.toLowerCase();
  }
  // Only DuckDB can unpack arguments, as in `concat(*COLUMNS(*))`.
  return calls.filter((call) => !call.arguments.some(({ tokens }) => tokens[0]?.text === '*'));
}

/** The names of a macro's parameters. */
export function parametersOf(call: Call): string[] {
  return call.arguments.map((_, index) => `a${index + 1}`);
}

/** Its value, if it is written as a whole number. */
export function integerOf(argument: Argument | undefined): number | undefined {
  const text = argument?.tokens.map((token) => token.text).join('') ?? '';
  return /^-?\d+$/.test(text) ? Number(text) : undefined;
}

/** Empty after a dot, as in DuckDB's `text.substr(1)`, unless `pg_catalog` is before that. */
function nameBefore(tokens: readonly Token[], at: number): string {
  const token = tokens[at - 1];
  const isOthers = tokens[at - 2]?.text === '.' && !isQualified(tokens, at - 1);
  // A table or an alias may have a list of columns.
  const isAlias = /^(as|with|recursive|table|view|stream|exists|into)$/i.test(
    tokens[at - 2]?.text ?? '',
  );
  return token?.kind !== 'word' || isOthers || isAlias ? '' : token.text.toLowerCase();
}

function functionOf(name: string): string {
  return name === 'extract' ? 'date_part' : name;
}

function isQualified(tokens: readonly Token[], nameAt: number): boolean {
  return (
    tokens[nameAt - 1]?.text === '.' && tokens[nameAt - 2]?.text.toLowerCase() === 'pg_catalog'
  );
}

/** `cuts` are the parentheses, and the separators between them. */
function callOf(
  tokens: readonly Token[],
  nameAt: number,
  cuts: readonly number[],
  isInList: boolean,
): Call {
  const word = tokens[nameAt]?.text.toLowerCase() ?? '';
  const firstAt = isQualified(tokens, nameAt) ? nameAt - 2 : nameAt;
  const parts = cuts.slice(1).map((end, index) => tokens.slice((cuts[index] ?? 0) + 1, end));
  const after = tokens[(cuts.at(-1) ?? 0) + 1];
  const isAlias =
    after?.kind === 'name' || (after?.kind === 'word' && !operatorWord.test(after.text));
  return {
    name: functionOf(word),
    isQualified: firstAt < nameAt,
    start: tokens[firstAt]?.start ?? 0,
    end: tokens[nameAt]?.end ?? 0,
    arguments: parts
      .filter((part) => part.length > 0)
      .map((part, index) => ({
        tokens: part,
        text:
          word === 'extract' && index === 0
            ? new TokenReader(part[0]?.text ?? '').value()
            : constantOf(part),
      })),
    separators: cuts.flatMap((at) => (tokens[at]?.kind === 'word' ? tokens[at] : [])),
    isSelectItem:
      isInList &&
      /^(select|distinct|,)$/i.test(tokens[firstAt - 1]?.text ?? '') &&
      (after === undefined || isAlias || afterItem.test(after.text)),
    filter: filterAt(tokens, cuts.at(-1) ?? 0),
  };
}

function filterAt(tokens: readonly Token[], closingAt: number): Call['filter'] {
  const [closing, word, opening, where] = tokens.slice(closingAt, closingAt + 4);
  if (!closing || word?.text.toLowerCase() !== 'filter' || opening?.text !== '(') return undefined;
  return {
    start: closing.start,
    end: (where?.text.toLowerCase() === 'where' ? where : opening).end,
  };
}

function constantOf([first, ...rest]: readonly Token[]): string | undefined {
  const isPlain = /^(::(text|varchar))?$/i.test(rest.map(({ text }) => text).join(''));
  return first?.kind === 'text' && isPlain ? new TokenReader(first.text).value() : undefined;
}
