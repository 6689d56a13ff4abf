/**
 * A link's lists of regular expressions. They run in the broker's thread on names that the source's users choose, so
 * the built-in engine, which can take exponential time, is out. So is RE2, which lacks the lookaheads that links may have.
 */
import { BacktrackingPattern, Budget, LimitError, patternFactory } from '@odradek/schemas/pattern';
import { splitList } from '@odradek/world/settings';
import { OperationError } from '../context/errors.ts';

type Pattern = Pick<BacktrackingPattern, 'source' | 'test'>;

/** `.*` takes about five. */
const STEPS_PER_CHARACTER = 200;
/** A long choice of names takes some steps for each, whatever it is matched with. */
const STEPS_PER_PATTERN_CHARACTER = 4;
/** Each sync asks for the same names again. */
const REMEMBERED_CHARACTERS_MAX = 4_000_000;

export class NamePatterns {
  readonly #sources: ReadonlySet<string>;
  readonly #patterns: readonly Pattern[];
  readonly #remembered = new Map<string, boolean>();
  #rememberedCharacters = 0;

  /** Throws for a pattern that cannot be matched. */
  constructor(list: string) {
    this.#sources = new Set(splitList(list));
    const patternOf = patternFactory();
    this.#patterns = Array.from(this.#sources, (source) => {
      const pattern = patternOf(`^(?:${source})$`);
      if (pattern.fault === undefined) return pattern;
      if (/\\[1-9k]/.test(source)) return new BacktrackingPattern(pattern.source);
      throw new Error(pattern.fault);
    });
  }

  get isEmpty(): boolean {
    return this.#sources.size === 0;
  }

  /** Whether the list has this very name. */
  names(name: string): boolean {
    return this.#sources.has(name);
  }

  /** Throws `link.invalid` if that takes too long, since either answer could be wrong. */
  matches(name: string): boolean {
    const known = this.#remembered.get(name);
    if (known !== undefined) return known;
    const isMatch = this.#patterns.some((pattern) => test(pattern, name));
    this.#rememberedCharacters += name.length;
    if (this.#rememberedCharacters > REMEMBERED_CHARACTERS_MAX) {
      this.#remembered.clear();
      this.#rememberedCharacters = name.length;
    }
    this.#remembered.set(name, isMatch);
    return isMatch;
  }

  /** Whether a pattern matches the one name, but not the other. */
  tellsApart(name: string, other: string): boolean {
    return this.#patterns.some((pattern) => test(pattern, name) && !test(pattern, other));
  }
}

function test(pattern: Pattern, name: string): boolean {
  const { source } = pattern;
  const steps =
    STEPS_PER_CHARACTER * (name.length + 1) + STEPS_PER_PATTERN_CHARACTER * source.length;
  try {
    return pattern.test(name, new Budget(steps));
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
    throw new OperationError(
      'link.invalid',
      `the pattern ${source.slice(0, 100)} takes too long for ${name.slice(0, 100)}: make it simpler`,
    );
  }
}
