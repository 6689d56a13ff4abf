/** `~`, `regexp_replace` and `regexp_split_to_array` by RE2, for the patterns with which that gives PostgreSQL's answer. */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { quotedText } from '../../model/types.ts';
import type { Call } from './calls.ts';
import { checkSameMatches, mayBeEmpty } from './pattern-matches.ts';
import { PatternError, partsOf, readPattern } from './pattern-syntax.ts';
import { DUCKDB_ADVICE, failure } from './text.ts';

/** PostgreSQL refuses these, so the call is DuckDB's. */
const ofDuckDb = /^(?:\\.|[^\\])*?(?:\\[pPzQC]|\(\?(?:P?<\w|[a-zA-Z-]+:))/s;
/** A pattern from a column cannot be analysed. These match alike: single characters and classes, and one or more of them. */
const PLAIN_PATTERN = String.raw`\^?(?:(?:[^\\\[(){}|*+?^$]|\\[^[:alnum:]]|\\[dDwW]|\[\^?[^\\\[\]]+\])\+?)*\$?`;

export function replacing(call: Call): string | undefined {
  const [, pattern, replacement, flags, ...others] = call.arguments;
  if (replacement === undefined || others.length > 0 || isOwn(pattern?.text, flags?.text))
    return undefined;
  const rest = flags === undefined ? '' : ', a4';
  const { text } = replacement;
  const usesGroups = /\\[1-9]/.test(text ?? '');
  const isGlobal = flags?.text?.includes('g') === true;
  const read = patternOf(call, flags, { usesGroups });
  // RE2 skips an empty match directly after another match.
  if (isGlobal && read.mayBeEmpty && text !== '' && !read.isAnchored)
    throw refusal(call, 'it can match the empty text, and the flag is g');
  const checked =
    text === undefined
      ? `CASE WHEN contains(a3, '\\') THEN ${failure('A replacement with a backslash must be a constant or a parameter.')} ELSE a3 END`
      : quotedText(rewriteOf(text, read.groupCount));
  const body = `regexp_replace(a1, ${read.expression}, ${checked}${rest})`;
  if (pattern?.text !== undefined || !isGlobal) return body;
  return `CASE WHEN regexp_matches('', a2) THEN ${failure('With the flag g, a pattern that matches the empty text must be a constant or a parameter.')} ELSE ${body} END`;
}

/** PostgreSQL ignores matches without characters. */
export function splitting(call: Call): string | undefined {
  const [, pattern, flags, ...others] = call.arguments;
  if (pattern === undefined || others.length > 0 || isOwn(pattern.text, flags?.text))
    return undefined;
  if (pattern.text === '') return `regexp_split_to_array(a1, '')`;
  const read = patternOf(call, flags, { usesGroups: false });
  if (read.mayBeEmpty) throw refusal(call, 'it can match the empty text');
  const body = `regexp_split_to_array(a1, ${read.expression}${flags === undefined ? '' : ', a3'})`;
  if (pattern.text !== undefined) return body;
  return `CASE WHEN a2 <> '' AND regexp_matches('', a2) THEN ${failure('A pattern to split at must not match the empty text.')}
    WHEN a2 IS NOT NULL THEN ${body} END`;
}

/**
 * For a test whether a pattern matches at all, where it makes no difference which match is found. Without
 * `text`, the pattern is `a2`. `undefined` if it is DuckDB's.
 */
export function searchPattern(
  name: string,
  text: string | undefined,
  { ignoresCase }: { ignoresCase: boolean },
): string | undefined {
  const modes = `(?s${ignoresCase ? 'i' : ''})`;
  if (text === undefined) {
    const other = failure(
      `A pattern of ${name} with \\b, \\B or \\s must be a constant or a parameter.`,
    );
    return `CASE WHEN regexp_matches(a2, '\\\\[bBs]|\\[\\[[.=]') THEN ${other} ELSE '${modes}' || a2 END`;
  }
  if (isOwn(text)) return undefined;
  const [start = '', own = ''] = /^\(\?([ims]+)\)/.exec(text) ?? [];
  const isByLines = own.lastIndexOf('m') > own.lastIndexOf('s');
  try {
    const { source } = readPattern(text.slice(start.length), { isByLines });
    return quotedText(
      `${modes}${isByLines ? '(?m)' : ''}${own.includes('i') ? '(?i)' : ''}${source}`,
    );
  } catch (error) {
    throw error instanceof PatternError ? refusal({ name }, error.message) : error;
  }
}

/** The flag l is DuckDB's, for a literal text. */
function isOwn(pattern = '', flags = ''): boolean {
  return flags.includes('l') || ofDuckDb.test(pattern);
}

interface ReadPattern {
  /** For RE2. */
  readonly expression: string;
  readonly groupCount: number;
  readonly mayBeEmpty: boolean;
  /** Whether it can only match at the start of the text. */
  readonly isAnchored: boolean;
}

function patternOf(
  call: Call,
  flags: Call['arguments'][number] | undefined,
  { usesGroups }: { usesGroups: boolean },
): ReadPattern {
  const given = flags === undefined ? '' : checkedFlags(call, flags);
  const text = call.arguments[1]?.text;
  if (text === undefined) {
    const other = failure(
      `A pattern of ${call.name} with groups, alternatives or optional parts must be a constant or a parameter.`,
    );
    const expression = `CASE WHEN NOT regexp_full_match(a2, ${quotedText(PLAIN_PATTERN)}) THEN ${other} ELSE '(?s)' || a2 END`;
    return { expression, groupCount: 0, mayBeEmpty: false, isAnchored: false };
  }
  const [start = '', modes = ''] = /^\(\?([ims]+)\)/.exec(text) ?? [];
  const isByLines = modes.lastIndexOf('m') > modes.lastIndexOf('s');
  const ignoresCase = modes.includes('i') || given.lastIndexOf('i') > given.lastIndexOf('c');
  try {
    if (text.startsWith('***')) throw new PatternError('it begins with ***');
    const { options, source } = readPattern(text.slice(start.length), { isByLines });
    checkSameMatches(options, { usesGroups, isByLines, ignoresCase });
    const groups = partsOf(options).filter((part) => part.type === 'group' && part.isCaptured);
    return {
      expression: quotedText(`(?s${isByLines ? 'm' : ''}${ignoresCase ? 'i' : ''})${source}`),
      groupCount: groups.length,
      mayBeEmpty: mayBeEmpty(options),
      isAnchored: !isByLines && options.every(([first]) => first?.type === 'start'),
    };
  } catch (error) {
    throw error instanceof PatternError ? refusal(call, error.message) : error;
  }
}

function checkedFlags(call: Call, { text, tokens }: Call['arguments'][number]): string {
  // A parameter has no value while its statement is described.
  if (text === undefined && !/^(\$\d+|null)$/i.test(tokens[0]?.text ?? ''))
    throw refusal(call, 'its flags are not a constant or a parameter');
  if (/[mnpw]/.test(text ?? '')) throw refusal(call, 'it has a flag for lines in place of (?m)');
  return text ?? '';
}

/** In PostgreSQL, `\&` is the match, a missing group is empty, and any other backslash is itself. */
function rewriteOf(replacement: string, groupCount: number): string {
  return replacement.replace(/\\([1-9&\\]?)/g, (all, mark: string) => {
    if (mark === '&') return '\\0';
    if (mark === '' || mark === '\\') return '\\\\';
    return Number(mark) <= groupCount ? all : '';
  });
}

function refusal({ name }: Pick<Call, 'name'>, reason: string): SqlError {
  return new SqlError(
    sqlStates.notSupported,
    `${name} may not match this pattern as PostgreSQL does, since ${reason}. ${DUCKDB_ADVICE}`,
  );
}
