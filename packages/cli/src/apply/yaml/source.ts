/** A position in the text of one YAML document, and what lies between its values. */

/** Its message never quotes a value, which could be a secret. */
export class YamlError extends Error {
  override readonly name = 'YamlError';
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

const blanks = /(?:[ \t\n]|(?<![^ \t\n])#[^\n]*)*/y;

export class Source {
  readonly #text: string;
  #position = 0;
  #lineStart = 0;
  #line: number;

  constructor(text: string, firstLine: number) {
    this.#text = text;
    this.#line = firstLine;
  }

  get line(): number {
    return this.#line;
  }

  get column(): number {
    return this.#position - this.#lineStart;
  }

  /** Empty at the end. */
  get next(): string {
    return this.#text.charAt(this.#position);
  }

  get isFirstInLine(): boolean {
    return this.column === 0 || /^[ \t]+$/.test(this.#text.slice(this.#lineStart, this.#position));
  }

  /** The pattern must be sticky. */
  peek(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#position;
    return pattern.exec(this.#text)?.[0];
  }

  take(pattern: RegExp): string | undefined {
    const found = this.peek(pattern);
    if (found === undefined) return undefined;
    const breaks = found.split('\n').length - 1;
    if (breaks > 0) this.#lineStart = this.#position + found.lastIndexOf('\n') + 1;
    this.#line += breaks;
    this.#position += found.length;
    return found;
  }

  /** Skips spaces, line breaks and comments. */
  skipBlanks(): void {
    this.take(blanks);
  }

  /** The same where indentation counts. */
  skipToIndented(): void {
    this.skipBlanks();
    if (this.peek(/(?:-|[\w.-]+:)\u00a0/y) !== undefined)
      this.fail('a no-break space follows the colon or the dash: use a plain space');
    if (this.next === '' || !this.isFirstInLine) return;
    if (this.#text.slice(this.#lineStart, this.#position).includes('\t'))
      this.fail('this line is indented with a tab: use spaces');
    if (/\s/.test(this.next))
      this.fail('this line is indented with a special space, such as a no-break space: use spaces');
  }

  fail(message: string, line = this.#line): never {
    throw new YamlError(line, message);
  }
}
