/**
 * The regular expressions of a schema, matched by RE2 in linear time. RE2 has no lookaround and no
 * backreferences. Lookaheads right after `^`, their usual place, are matched separately.
 */
import { RE2JS } from 're2js';
import { Budget, LimitError } from '../../model/limits.ts';

const SOURCE_LENGTH_MAX = 4096;
const SHORT_TEXT_LENGTH = 256;
const INSTRUCTIONS_PER_SCHEMA_MAX = 100_000;

/** Building a large character class takes as long as this many instructions. */
const CLASS_COST = 200;

/** ECMAScript's `\s`; that of RE2 is ASCII only. */
const SPACES = String.raw`\t-\r\p{Z}\x{feff}`;

const token = /\\[^]|\[(?:\\[^]|[^\]\\])*\]?|[^]/g;

interface Part {
  readonly expression: RE2JS;
  readonly mustMatch: boolean;
  /** How many instructions can be active at once. */
  readonly width: number;
}

/** Returns a factory for the patterns of one schema, which share a limit on their size. */
export function patternFactory(): (source: string) => Pattern {
  const known = new Map<string, Pattern>();
  const instructions = new Budget(INSTRUCTIONS_PER_SCHEMA_MAX);
  return (source) => {
    const pattern = known.get(source) ?? new Pattern(source, instructions);
    known.set(source, pattern);
    return pattern;
  };
}

export class Pattern {
  readonly source: string;
  readonly #instructions: Budget;
  #parts: readonly Part[] | LimitError | undefined;

  constructor(source: string, instructions: Budget) {
    this.source = source;
    this.#instructions = instructions;
  }

  /** Throws a `LimitError` if the pattern cannot be matched in bounded time. */
  test(text: string, budget: Budget): boolean {
    this.#parts ??= this.#compile();
    if (this.#parts instanceof LimitError) throw this.#parts;
    // Few instructions are active at once, unless a long text was made to keep them busy.
    const share = text.length > SHORT_TEXT_LENGTH ? 1 / 2 : 1 / 8;
    for (const { expression, mustMatch, width } of this.#parts) {
      budget.spend(1 + text.length * (1 + width * share));
      // Unlike `test`, a matcher builds no automaton, which may take 8 MB for each pattern.
      if (expression.matcher(text).find() !== mustMatch) return false;
    }
    return true;
  }

  #compile(): readonly Part[] | LimitError {
    try {
      if (this.source.length > SOURCE_LENGTH_MAX)
        throw new LimitError(`it is longer than ${SOURCE_LENGTH_MAX} characters`);
      this.#instructions.spend(this.source.length + CLASS_COST * costlyClasses(this.source));
      return splitLookaheads(this.source).map(([source, mustMatch]) => {
        const expression = RE2JS.compile(RE2JS.translateRegExp(source).replace(token, withSpaces));
        this.#instructions.spend(expression.programSize());
        return { expression, mustMatch, width: isOnePass(source) ? 2 : expression.programSize() };
      });
    } catch (error) {
      const shown = JSON.stringify(this.source.slice(0, 100));
      return new LimitError(`the pattern ${shown} is not supported (${(error as Error).message})`);
    }
  }
}

/** Such as `^[a-z]{1,500}$`: anchored, without groups or alternatives, with at most one repetition. */
function isOnePass(source: string): boolean {
  const operators = (source.match(token) ?? []).filter((text) => /^[(|*+?{]$/.test(text));
  return /^\^[^*+?{]/.test(source) && operators.length <= 1 && !operators.includes('|');
}

/** Unicode categories, and ranges that are folded to both cases. */
function costlyClasses(source: string): number {
  return source.match(/\(\?\w*i/.test(source) ? /\\p|-/gi : /\\p/gi)?.length ?? 0;
}

function withSpaces(text: string): string {
  if (text === '\\s') return `[${SPACES}]`;
  if (text === '\\S') return `[^${SPACES}]`;
  return text.replace(/\\[^]/g, (escape) => (escape === '\\s' ? SPACES : escape));
}

/** `^(?!a)(?=b)c` becomes: not `^a`, `^b` and `^c`. */
function splitLookaheads(source: string): [source: string, mustMatch: boolean][] {
  if (!source.startsWith('^(?')) return [[source, true]];
  const parts: [string, boolean][] = [];
  let start = 1;
  let depth = 0;
  for (const { 0: text, index } of source.matchAll(token)) {
    if (text === '|' && depth === 0) return [[source, true]];
    if (text === '(') depth++;
    if (text !== ')' || --depth > 0 || !/^\(\?[=!]/.test(source.slice(start))) continue;
    parts.push([`^(?:${source.slice(start + 3, index)})`, source[start + 2] === '=']);
    start = index + 1;
  }
  return [...parts, [`^${source.slice(start)}`, true]];
}
