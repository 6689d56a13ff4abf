/** The regular expressions of RE2, on strings of JavaScript. No pattern makes a search take long. */
import { createRequire } from 'node:module';
import type * as Re2 from 're2js';
import { refusal } from '../errors.ts';
import { nativePatternOf } from './native-pattern.ts';
import { isAscii } from './utf8.ts';

export interface Match {
  readonly start: number;
  readonly end: number;
  /** The first is the whole match. */
  readonly groups: readonly (string | null | undefined)[];
}

export interface PatternOptions {
  readonly ignoresCase: boolean;
  readonly dot: 'all' | 'line';
  readonly extent: 'part' | 'whole';
}

export class RegularExpression {
  readonly groupCount: number;
  readonly #pattern: string;
  readonly #options: PatternOptions;
  readonly #native: RegExp | undefined;
  readonly #nativeLengthMax: number;
  #linear: Re2.RE2JS | undefined;

  /** Throws a `SqlError` for a pattern that is not valid. */
  constructor(pattern: string, options: PatternOptions) {
    this.#pattern = pattern;
    this.#options = options;
    const native = nativePatternOf(pattern, options.dot);
    this.#native = native && nativeOf(native.source, options);
    this.#nativeLengthMax = native?.lengthMax ?? -1;
    this.groupCount = native && this.#native ? native.groupCount : this.#compiled().groupCount();
  }

  test(text: string): boolean {
    const native = this.#nativeFor(text);
    if (native !== undefined) return native.test(text);
    const matcher = this.#compiled().matcher(text);
    return this.#options.extent === 'whole' ? matcher.matches() : matcher.find();
  }

  /** Gives a function that finds the first match at or after a position. */
  searchIn(text: string): (from: number) => Match | undefined {
    const native = this.#nativeFor(text);
    if (native !== undefined)
      return (from) => {
        native.lastIndex = from;
        const groups = native.exec(text);
        return groups === null ? undefined : { start: groups.index, end: native.lastIndex, groups };
      };
    const matcher = this.#compiled().matcher(text);
    return (from) => {
      if (from > text.length || !matcher.find(from)) return undefined;
      const groups = Array.from({ length: this.groupCount + 1 }, (_, at) => matcher.group(at));
      return { start: matcher.start(), end: matcher.end(), groups };
    };
  }

  #nativeFor(text: string): RegExp | undefined {
    if (this.#native === undefined || text.length > this.#nativeLengthMax || !isAscii(text))
      return undefined;
    this.#native.lastIndex = 0;
    return this.#native;
  }

  #compiled(): Re2.RE2JS {
    this.#linear ??= linearOf(this.#pattern, this.#options);
    return this.#linear;
  }
}

function nativeOf(source: string, { extent, ignoresCase }: PatternOptions): RegExp | undefined {
  try {
    return new RegExp(extent === 'whole' ? `^(?:${source})$` : source, ignoresCase ? 'gi' : 'g');
  } catch {
    // A range such as `[z-a]`, which RE2 then reports.
    return undefined;
  }
}

function linearOf(pattern: string, { ignoresCase, dot }: PatternOptions): Re2.RE2JS {
  const { RE2JS, RE2JSException } = createRequire(import.meta.url)('re2js') as typeof Re2;
  const flags = (ignoresCase ? RE2JS.CASE_INSENSITIVE : 0) | (dot === 'all' ? RE2JS.DOTALL : 0);
  try {
    return RE2JS.compile(pattern, flags);
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw refusal(`The regular expression ${pattern}`, `The cause is: ${error.message}.`);
  }
}
