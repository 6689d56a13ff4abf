/** What the conditions of both filters share: literals, and `&&`, `||`, `!` and parentheses. */
import { ConfigError, Decimal } from '@odradek/connect';

/** Bounds the recursion. */
const DEPTH_MAX = 50;
const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  '\\': '\\',
  "'": "'",
  '"': '"',
};

export type Test<Subject> = (subject: Subject) => boolean;
type Literal = string | boolean | null | Decimal;

/** All methods throw `ConfigError` for text that they do not understand. */
export class ConditionText {
  readonly #text: string;
  readonly #advice: string;
  #position = 0;

  constructor(text: string, advice: string) {
    this.#text = text.trim();
    this.#advice = advice;
  }

  /** Skips spaces, and what the pattern matches. Returns its first group, or else the match. */
  take(pattern: RegExp): string | undefined {
    const rest = this.#text.slice(this.#position).trimStart();
    this.#position = this.#text.length - rest.length;
    const match = pattern.exec(rest);
    if (match?.index !== 0) return undefined;
    this.#position += match[0].length;
    return match[1] ?? match[0];
  }

  demand(pattern: RegExp, expected: string): string {
    return this.take(pattern) ?? this.fail(expected);
  }

  fail(expected: string): never {
    throw new ConfigError(
      `expected ${expected} at character ${this.#position + 1}. ${this.#advice}`,
    );
  }

  /** `&&` binds more tightly than `||`, and both stop as soon as the result is known. */
  logic<Subject>(comparison: () => Test<Subject>, depth = 0): Test<Subject> {
    if (depth > DEPTH_MAX) this.fail(`at most ${DEPTH_MAX} nested parentheses`);
    const factor = (): Test<Subject> => {
      const opening = this.take(/^(?:!\s*)?\(/);
      if (opening === undefined) return comparison();
      const inner = this.logic(comparison, depth + 1);
      this.demand(/^\)/, '&&, || or )');
      return opening === '(' ? inner : (subject) => !inner(subject);
    };
    const terms = this.#separated(/^\|\|/, () => this.#separated(/^&&/, factor));
    return (subject) => terms.some((factors) => factors.every((test) => test(subject)));
  }

  /** Undefined if there is none. */
  literal(): Literal | undefined {
    const word = this.take(/^(true|false|null)\b/);
    if (word !== undefined) return word === 'null' ? null : word === 'true';
    // Groovy reads a number that begins with 0 as octal.
    const number = this.take(/^-?(?:0|[1-9]\d*)(?:\.\d+)?(?![\w.])/);
    return number === undefined ? this.quoted() : Decimal.parse(number);
  }

  quoted(): string | undefined {
    return this.take(/^(?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")/s)
      ?.slice(1, -1)
      .replaceAll(
        /\\(.)/gs,
        (_, sign: string) => escapes[sign] ?? this.fail(`another escape than \\${sign} before`),
      );
  }

  list(): readonly Literal[] {
    this.demand(/^\[/, 'a list');
    const items = this.#separated(/^,/, () => {
      const item = this.literal();
      return item === undefined ? this.fail('text, a number, true, false or null') : item;
    });
    this.demand(/^\]/, 'a comma or ]');
    return items;
  }

  /** The text between two slashes. */
  pattern(): string {
    return this.demand(/^\/((?:[^/\\]|\\.)+)\//, 'a regular expression between slashes');
  }

  #separated<Item>(separator: RegExp, item: () => Item): readonly Item[] {
    const items = [item()];
    while (this.take(separator) !== undefined) items.push(item());
    return items;
  }
}
