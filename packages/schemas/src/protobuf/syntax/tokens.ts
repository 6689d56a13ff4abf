/** The tokens of a `.proto` file and of Protobuf's text format. */
import { Budget, NAME_LENGTH_MAX } from '../../model/limits.ts';
import { SchemaError } from '../../model/schema-error.ts';

const blank = /\s+|\/\/[^\r\n]*|\/\*[^]*?\*\//y;
const token =
  /[A-Za-z_]\w*|0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?[fF]?|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[^]|$/y;
const escape =
  /(\\(?:[0-7]{1,3}|[xX][\da-fA-F]{1,2}|u[\da-fA-F]{4}|U00(?:0[\da-fA-F]|10)[\da-fA-F]{4}|.))/;

/** The letters for the bytes 7 to 13. */
export const ESCAPE_LETTERS = 'abtnvfr';

/** The limit of protoc. */
export const NESTING_MAX = 32;

export class Tokens {
  /** Empty at the end of the text. */
  current = '';
  readonly #text: string;
  readonly #budget = new Budget();
  #position = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
    this.next();
  }

  get isString(): boolean {
    return this.current.length > 1 && /^["']/.test(this.current);
  }

  /** Returns the current token and moves on. */
  next(): string {
    // Each level of nesting is one more pass over the text when it is printed.
    this.#budget.spend(1 + this.#depth / 4);
    const taken = this.current;
    this.#position += taken.length;
    blank.lastIndex = this.#position;
    while (blank.test(this.#text)) this.#position = blank.lastIndex;
    token.lastIndex = this.#position;
    this.current = token.exec(this.#text)?.[0] ?? '';
    if (this.#text.startsWith('/*', this.#position)) this.fail('the comment is not closed');
    return taken;
  }

  peek(distance = 1): string {
    const [current, position] = [this.current, this.#position];
    for (let step = 0; step < distance; step++) this.next();
    const ahead = this.current;
    [this.current, this.#position] = [current, position];
    return ahead;
  }

  /** Takes the current token if it is one of these. */
  accept(...texts: readonly string[]): string | undefined {
    return texts.includes(this.current) ? this.next() : undefined;
  }

  expect(text: string): void {
    if (!this.accept(text)) this.expected(`"${text}"`);
  }

  identifier(): string {
    if (this.current.length > NAME_LENGTH_MAX) this.fail('the name is too long');
    return /^[A-Za-z_]/.test(this.current) ? this.next() : this.expected('a name');
  }

  /** Such as `Order` or `.shop.Order`. */
  dottedName(): string {
    const name = (this.accept('.') ?? '') + this.separated('.', () => this.identifier()).join('.');
    return name.length > NAME_LENGTH_MAX ? this.fail('the name is too long') : name;
  }

  integer(): number {
    const isNegative = this.accept('-', '+') === '-';
    const value = integerOf(this.current) ?? this.expected('an integer');
    this.next();
    return Number(isNegative ? -value : value);
  }

  /** Adjacent literals make one string. */
  string(): Buffer {
    if (!this.isString) this.expected('a string in quotes');
    const parts: Buffer[] = [];
    while (this.isString) parts.push(unescaped(this.next().slice(1, -1)));
    return Buffer.concat(parts);
  }

  separated<Item>(separator: string, parse: () => Item): [Item, ...Item[]] {
    const items: [Item, ...Item[]] = [parse()];
    while (this.accept(separator)) items.push(parse());
    return items;
  }

  /** Calls `statement` until the closing bracket. */
  block(statement: () => void, open = '{', close = '}'): void {
    this.expect(open);
    if (++this.#depth > NESTING_MAX) this.fail(`more than ${NESTING_MAX} levels are nested`);
    while (!this.accept(close)) {
      if (this.current === '') this.expected(`"${close}"`);
      if (!this.accept(';')) statement();
    }
    this.#depth--;
  }

  expected(what: string): never {
    const found = this.current === '' ? 'the end' : JSON.stringify(this.current.slice(0, 40));
    this.fail(`expected ${what}, found ${found}`);
  }

  fail(message: string): never {
    const lines = this.#text.slice(0, this.#position).split(/\r\n?|\n/);
    throw new SchemaError(
      '',
      `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${message}`,
    );
  }
}

/** Decimal, octal or hexadecimal. */
export function integerOf(text: string): bigint | undefined {
  const [, sign, digits] = /^(-?)(0[0-7]{0,24}|[1-9]\d{0,24}|0x[\da-f]{1,24})$/i.exec(text) ?? [];
  if (digits === undefined) return undefined;
  return BigInt(digits.replace(/^0(?=\d)/, '0o')) * (sign === '-' ? -1n : 1n);
}

export function unescaped(text: string): Buffer {
  return Buffer.concat(
    text.split(escape).map((part, index) => {
      if (index % 2 === 0) return Buffer.from(part);
      const letter = part.charAt(1);
      if (/[0-7]/.test(letter)) return Buffer.of(Number.parseInt(part.slice(1), 8));
      if (ESCAPE_LETTERS.includes(letter)) return Buffer.of(7 + ESCAPE_LETTERS.indexOf(letter));
      if (part.length === 2) return Buffer.from(letter);
      const code = Number.parseInt(part.slice(2), 16);
      return /x/i.test(letter) ? Buffer.of(code) : Buffer.from(String.fromCodePoint(code));
    }),
  );
}
