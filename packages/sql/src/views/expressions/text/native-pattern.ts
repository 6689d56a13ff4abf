/**
 * Translates the simple patterns of RE2 for JavaScript's engine, which is many times faster than `re2js`.
 * On ASCII text they mean the same, and their backtracking has a bound that is known beforehand.
 */

interface NativePattern {
  readonly source: string;
  readonly groupCount: number;
  /** On longer text, a search might take more than `STEPS_MAX`. */
  readonly lengthMax: number;
}

/** A part matches in at most `ways * length ** loops` ways. */
interface Part {
  readonly source: string;
  readonly ways: number;
  readonly loops: number;
  readonly canBeEmpty: boolean;
}

interface Reader {
  rest: string;
  groupCount: number;
  readonly dot: string;
}

const STEPS_MAX = 2 ** 27;
const PATTERN_LENGTH_MAX = 1000;

const ESCAPE = String.raw`\\(?:[!-/:-@[-\x60{-~tnrf]|x[0-7][\da-fA-F])`;
const MEMBER = String.raw`(?:${ESCAPE}|[^\\[\]-])`;
const character = new RegExp(String.raw`^(?:${ESCAPE}|\\[dDwW]|[^\\[\](){}|*+?.^$])`);
const characterClass = new RegExp(
  String.raw`^\[(?!\^?\])\^?(?:\\[dws](?!-[^\]])|${MEMBER}(?:-${MEMBER})?)*-?\]`,
);
const SPACES = String.raw`\t\n\f\r `;

/** `undefined` for a pattern that is not simple. */
export function nativePatternOf(pattern: string, dot: 'all' | 'line'): NativePattern | undefined {
  if (pattern.length > PATTERN_LENGTH_MAX || /[^\0-\x7f]/.test(pattern)) return undefined;
  const reader = { rest: pattern, groupCount: 0, dot: dot === 'all' ? '[^]' : '[^\\n]' };
  const part = alternatives(reader);
  if (part === undefined || reader.rest !== '') return undefined;
  // Each start is tried, and each way takes a step for each character of the pattern.
  const tries = STEPS_MAX / (part.ways * (pattern.length + 1));
  const lengthMax = Math.floor(tries ** (1 / (part.loops + 1))) - 1;
  return { source: part.source, groupCount: reader.groupCount, lengthMax };
}

function take(reader: Reader, token: RegExp): string | undefined {
  const text = token.exec(reader.rest)?.[0];
  reader.rest = reader.rest.slice(text?.length ?? 0);
  return text;
}

function alternatives(reader: Reader): Part | undefined {
  const first = sequence(reader);
  if (first === undefined || take(reader, /^\|/) === undefined) return first;
  const second = alternatives(reader);
  if (second === undefined) return undefined;
  return {
    source: `${first.source}|${second.source}`,
    ways: first.ways + second.ways,
    loops: Math.max(first.loops, second.loops),
    canBeEmpty: first.canBeEmpty || second.canBeEmpty,
  };
}

function sequence(reader: Reader): Part | undefined {
  let whole: Part = { source: '', ways: 1, loops: 0, canBeEmpty: true };
  while (/^[^|)]/.test(reader.rest)) {
    const part = term(reader);
    if (part === undefined) return undefined;
    whole = {
      source: whole.source + part.source,
      ways: whole.ways * part.ways,
      loops: whole.loops + part.loops,
      canBeEmpty: whole.canBeEmpty && part.canBeEmpty,
    };
  }
  return whole;
}

function term(reader: Reader): Part | undefined {
  const anchor = take(reader, /^(?:[$^]|\\[bB])/);
  if (anchor !== undefined) return { source: anchor, ways: 1, loops: 0, canBeEmpty: true };
  const opening = take(reader, /^\((?:\?:)?/);
  if (opening !== undefined) return group(reader, opening);
  const source = oneCharacter(reader);
  if (source === undefined) return undefined;
  const repetition = take(reader, /^(?:[*+?]|\{(?:0|[1-9]\d?)(?:,(?:[1-9]\d?)?)?\})\??/) ?? '';
  const [least = 0, most = repetition.startsWith('?') ? 1 : least] =
    repetition.match(/\d+/g)?.map(Number) ?? [];
  if (most < least) return undefined;
  return {
    source: source + repetition,
    ways: most + 1,
    loops: /[*+]|,\}/.test(repetition) ? 1 : 0,
    canBeEmpty: /^(?:[*?]|\{0)/.test(repetition),
  };
}

/** A group may be optional, but not repeated. The engines disagree about an optional one that matches nothing. */
function group(reader: Reader, opening: string): Part | undefined {
  if (opening === '(') reader.groupCount++;
  const inner = alternatives(reader);
  const closing = take(reader, /^\)\??/);
  if (inner === undefined || closing === undefined) return undefined;
  const source = opening + inner.source + closing;
  if (closing === ')') return { ...inner, source };
  return inner.canBeEmpty
    ? undefined
    : { ...inner, source, ways: inner.ways + 1, canBeEmpty: true };
}

function oneCharacter(reader: Reader): string | undefined {
  if (take(reader, /^\./) !== undefined) return reader.dot;
  const space = take(reader, /^\\[sS]/);
  if (space !== undefined) return space === '\\s' ? `[${SPACES}]` : `[^${SPACES}]`;
  const members = take(reader, characterClass);
  return (
    members?.replaceAll(/\\./g, (all) => (all === '\\s' ? SPACES : all)) ?? take(reader, character)
  );
}
