/**
 * PostgreSQL's functions in DuckDB's dialect, as decision 0068 describes. A call that means
 * PostgreSQL's function becomes a macro that is made for that call.
 */
import { createHash } from 'node:crypto';
import type { Parameter } from '../../model/session.ts';
import { SqlError } from '../../model/sql-error.ts';
import { type Token, tokensOf } from '../../model/statements.ts';
import { quotedText } from '../../model/types.ts';
import { hasHint } from '../hint.ts';
import { added } from './added.ts';
import { type Call, callsIn, type Definition, type IndexEdit, parametersOf } from './calls.ts';
import { corrected, correctedAggregates } from './corrected.ts';

export const addedFunctions: readonly string[] = Object.keys(added);

/** Stands for `->`, which binds more loosely than `AND` in DuckDB. This operator binds as that one does in PostgreSQL. */
export const ARROW = '~>';
const macroName = /"(\w+) [\da-f]{16}"\(/g;

/** The statements that define macros, and the edits that make the statement call them. */
export function macrosFor(
  statement: string,
  parameters: readonly Parameter[],
): { edits: IndexEdit[]; macros: string[] } {
  const isWanted = (name: string) => Object.hasOwn(added, name) || Object.hasOwn(corrected, name);
  const macros = new Set<string>();
  const edits: IndexEdit[] = [];
  const replace = ({ start, end }: { start: number; end: number }, text: string): void =>
    void edits.push({ start, end, text });
  const isHinted = hasHint(statement);
  const tokens = tokensOf(statement);
  for (const call of callsIn(tokens, isWanted)) {
    const macro = macroFor(call, parameters, isHinted || call.isQualified);
    if (macro === undefined) continue;
    const name = `"${macroNameOf(call.name, macro)}"`;
    macros.add(`CREATE OR REPLACE TEMP MACRO ${name}${macro}`);
    replace(call, name);
    for (const separator of call.separators) replace(separator, ',');
    if (takesFilter(call)) replace(call.filter, ',');
    const [first] = call.arguments;
    // The unit of `extract` is a word.
    if (first?.text !== undefined && first.tokens[0]?.kind === 'word')
      replace(first.tokens[0], quotedText(first.text));
  }
  for (const arrow of isHinted ? arrowsIn(tokens) : []) {
    macros.add(`CREATE OR REPLACE TEMP MACRO "${ARROW}"(a1, a2) AS json_extract(a1, a2)`);
    replace(arrow, ARROW);
  }
  return { edits, macros: [...macros] };
}

/** Equal calls get the same name, by which `GROUP BY` recognizes them. */
export function macroNameOf(word: string, definition: string): string {
  return `${word} ${createHash('sha256').update(definition).digest('hex').slice(0, 16)}`;
}

/** DuckDB names a column after its expression. */
export function withoutMacroNames(text: string): string {
  return text.replace(macroName, '$1(').replaceAll(` ${ARROW} `, ' -> ');
}

function arrowsIn(tokens: readonly Token[]): { start: number; end: number }[] {
  return tokens.flatMap(({ text, start, end }, at) => {
    const [before, next, after] = [tokens[at - 1], tokens[at + 1], tokens[at + 2]];
    const isArrow = text === '-' && next?.text === '>' && next.start === end;
    return isArrow && after?.text !== '>' && before?.text !== '<' ? { start, end: next.end } : [];
  });
}

/** What follows the name in `CREATE MACRO`. */
function macroFor(
  call: Call,
  parameters: readonly Parameter[],
  isCorrected: boolean,
): string | undefined {
  const known = withValues(call, parameters);
  let body: ReturnType<Definition>;
  try {
    body = isCorrected ? corrected[call.name]?.(known) : undefined;
    body ??= added[call.name]?.(known);
  } catch (error) {
    throw error instanceof SqlError ? new SqlError(error.code, error.message, call.start) : error;
  }
  const names = parametersOf(call);
  if (takesFilter(call)) names.push(`a${names.length + 1}`);
  if (typeof body !== 'object') return body && `(${names.join(', ')}) AS ${body}`;
  return `(a1 ${body.type}) AS ${body.ofType}, (a1) AS ${body.ofOthers}`;
}

function takesFilter(call: Call): call is Call & { filter: object } {
  return call.filter !== undefined && correctedAggregates.includes(call.name);
}

/** A pattern or a template may be a parameter, and so may what follows a regular expression. */
function withValues(call: Call, parameters: readonly Parameter[]): Call {
  const isWanted = (at: number): boolean =>
    Object.hasOwn(added, call.name)
      ? at === (call.name === 'format' ? 0 : 1)
      : at > 0 && call.name.startsWith('regexp_');
  const known = call.arguments.map((argument, at) => {
    const written = argument.tokens.map(({ text }) => text).join('');
    const number = /^\$(\d+)(::(text|varchar))?$/i.exec(written)?.[1];
    const text = parameters[Number(number) - 1]?.text ?? undefined;
    return text !== undefined && isWanted(at) ? { ...argument, text } : argument;
  });
  return { ...call, arguments: known };
}
