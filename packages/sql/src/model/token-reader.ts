/** Reads the tokens of a statement from left to right. */
import { SqlError, sqlStates } from './sql-error.ts';
import { nameOf, type Token, tokensOf } from './statements.ts';

export class TokenReader {
  readonly #text: string;
  readonly #tokens: readonly Token[];
  #index = 0;

  constructor(text: string) {
    this.#text = text;
    this.#tokens = tokensOf(text);
  }

  get isAtEnd(): boolean {
    return this.#index === this.#tokens.length;
  }

  /** Where the next token begins. */
  get position(): number {
    return this.#tokens[this.#index]?.start ?? this.#text.length;
  }

  /** Passes the first of these phrases that comes next, and returns it. They are in lower case. */
  take<Phrase extends string>(...phrases: readonly Phrase[]): Phrase | undefined {
    const found = phrases.find((phrase) => this.follows(phrase));
    this.#index += found?.split(' ').length ?? 0;
    return found;
  }

  follows(phrase: string): boolean {
    return phrase
      .split(' ')
      .every((word, at) => this.#tokens[this.#index + at]?.text.toLowerCase() === word);
  }

  expect<Phrase extends string>(...phrases: readonly Phrase[]): Phrase {
    return this.take(...phrases) ?? this.fail(phrases.join(' or ').toUpperCase());
  }

  takeInteger(): number | undefined {
    const text = this.#tokens[this.#index]?.text ?? '';
    if (!/^\d+$/.test(text)) return undefined;
    this.#index++;
    return Number(text);
  }

  /** Passes all that is left, and returns its text. */
  rest(): string {
    const start = this.position;
    this.#index = this.#tokens.length;
    return this.#text.slice(start);
  }

  /** In lower case unless it is quoted, as in PostgreSQL. */
  name(): string {
    const token = this.#nameToken();
    return token.kind === 'word' ? token.text.toLowerCase() : nameOf(token);
  }

  /** The parts of a topic's name, which keep their case. */
  path(): string[] {
    const path = [nameOf(this.#nameToken())];
    while (this.take('.')) path.push(nameOf(this.#nameToken()));
    return path;
  }

  /** After an opening parenthesis: names that keep their case, and the closing one. */
  names(): string[] {
    const names = [nameOf(this.#nameToken())];
    while (this.expect(',', ')') === ',') names.push(nameOf(this.#nameToken()));
    return names;
  }

  /** A quoted text, a name, or a number. */
  value(): string {
    const token = this.#tokens[this.#index];
    if (token?.kind === 'text') {
      this.#index++;
      return contentOf(token.text);
    }
    const whole = (this.take('-', '+') ?? '') + this.name();
    return this.take('.') ? `${whole}.${this.name()}` : whole;
  }

  /** After an opening parenthesis: the text up to its closing one, which is passed too. */
  enclosed(): string {
    const start = this.position;
    for (let depth = 1; ; this.#index++) {
      const token = this.#tokens[this.#index] ?? this.fail(')');
      if (token.text === '(') depth++;
      if (token.text === ')' && --depth === 0) {
        this.#index++;
        return this.#text.slice(start, token.start);
      }
    }
  }

  end(): void {
    if (!this.isAtEnd) this.fail('the end of the statement');
  }

  fail(expected: string): never {
    const found = this.#tokens[this.#index]?.text.slice(0, 100);
    const where = found === undefined ? 'at the end' : `at "${found}"`;
    const message = `Syntax error ${where}: expected ${expected}.`;
    throw new SqlError(sqlStates.syntaxError, message, this.position);
  }

  #nameToken(): Token {
    const token = this.#tokens[this.#index];
    if (token?.kind !== 'word' && token?.kind !== 'name') return this.fail('a name');
    this.#index++;
    return token;
  }
}

const escapes: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', b: '\b', f: '\f' };

function contentOf(text: string): string {
  if (text.startsWith("'")) return text.slice(1, -1).replaceAll("''", "'");
  if (text.startsWith('$')) {
    const tagLength = text.indexOf('$', 1) + 1;
    return text.slice(tagLength, -tagLength);
  }
  return text
    .slice(2, -1)
    .replace(/\\(.)|''/gs, (_, letter: string = "'") => escapes[letter] ?? letter);
}
