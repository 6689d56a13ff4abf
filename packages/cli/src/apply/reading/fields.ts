/** Reads the values of a YAML mapping by their types, and collects the mistakes with their lines. */
import { didYouMean } from '../../command-line/nearest.ts';
import type { YamlEntry, YamlNode } from '../../process/yaml.ts';
import { hasVariable } from './variables.ts';

export interface FileReading {
  readonly file: string;
  readonly mistakes: string[];
}

const kinds = { text: 'a text', empty: 'empty', list: 'a list', mapping: 'a mapping' } as const;
const INT_MAX = 2 ** 31 - 1;

/** After a mistake its methods return a substitute, so that one run finds all mistakes. */
export class Fields {
  readonly #reading: FileReading;
  readonly #what: string;
  readonly #node: YamlNode;
  readonly #entries: ReadonlyMap<string, YamlEntry>;

  /** `what` is such as `a topic`. Without `keys`, any key is allowed. */
  constructor(reading: FileReading, node: YamlNode, what: string, keys?: readonly string[]) {
    this.#reading = reading;
    this.#what = what;
    this.#node = node;
    this.#entries = node.type === 'mapping' ? node.entries : new Map();
    if (node.type !== 'mapping')
      this.refuse(`${what} must be a mapping ("key: value"), but is ${kinds[node.type]}`);
    for (const key of this.keys) {
      if (keys === undefined || keys.includes(key)) continue;
      const advice = didYouMean(key, keys) || `. It may have ${keys.join(', ')}.`;
      // A line that lacks the space after its colon may hold a secret.
      this.refuse(`unknown key ${key.replace(/([:=]).*/s, '$1…')} in ${what}${advice}`, key);
    }
  }

  get file(): string {
    return this.#reading.file;
  }

  get keys(): readonly string[] {
    return [...this.#entries.keys()];
  }

  has(key: string): boolean {
    return this.#entries.has(key);
  }

  /** `FILE:LINE` of a key, or of the mapping. */
  place(key = ''): string {
    return `${this.file}:${(this.#entries.get(key) ?? this.#node).line}`;
  }

  refuse(message: string, key?: string): undefined {
    this.#reading.mistakes.push(`${this.place(key)}: ${message}`);
  }

  require(key: string): void {
    if (this.#node.type === 'mapping' && !this.has(key)) this.refuse(`${this.#what} needs ${key}`);
  }

  /** As it is written; it may be `""`, or contain variables. */
  rawText(key: string): string | undefined {
    const node = this.#entries.get(key)?.value;
    return node && this.#textOf(node, key);
  }

  /** It may be `""`. */
  value(key: string): string | undefined {
    return this.#withoutVariables(this.rawText(key), key);
  }

  text(key: string): string | undefined {
    return this.#asName(this.rawText(key), key);
  }

  requiredText(key: string): string {
    this.require(key);
    return this.text(key) ?? '';
  }

  /** One text, or a list of them. */
  texts(key: string): string[] | undefined {
    const node = this.#entries.get(key)?.value;
    if (node === undefined) return undefined;
    const items = node.type === 'list' ? node.items : [node];
    if (items.length === 0) this.refuse(`${key} is an empty list: add a value, or remove it`, key);
    return items.flatMap((item) => this.#asName(this.#textOf(item, key), key) ?? []);
  }

  integer(key: string, least: number, most = INT_MAX): number | undefined {
    const text = this.text(key);
    if (text === undefined) return undefined;
    const number = Number(text);
    if (/^[1-9]\d*$/.test(text) && number >= least && number <= most) return number;
    return this.refuse(`${key} must be digits for ${least} to ${most}, not ${text}`, key);
  }

  boolean(key: string): boolean | undefined {
    const word = this.choice(key, ['true', 'false']);
    return word && word === 'true';
  }

  choice<Word extends string>(key: string, words: readonly Word[]): Word | undefined {
    const text = this.text(key);
    return text === undefined ? undefined : this.#wordOf(text, key, words);
  }

  choices<Word extends string>(key: string, words: readonly Word[]): Word[] | undefined {
    return this.texts(key)?.flatMap((text) => this.#wordOf(text, key, words) ?? []);
  }

  /** A missing or empty value is a mapping without keys. */
  mapping(key: string, keys?: readonly string[]): Fields {
    const { line, value } = this.#entries.get(key) ?? { line: this.#node.line };
    const none = { type: 'mapping', line, entries: new Map() } as const;
    const node = value === undefined || value.type === 'empty' ? none : value;
    return new Fields(this.#reading, node, key, keys);
  }

  /** A list of mappings; a missing or empty value has none. */
  list(key: string, what: string, keys: readonly string[]): Fields[] {
    const node = this.#entries.get(key)?.value;
    if (node === undefined || node.type === 'empty') return [];
    if (node.type === 'list')
      return node.items.map((item) => new Fields(this.#reading, item, what, keys));
    this.refuse(
      `${key} must be a list, but is ${kinds[node.type]}: begin each item with "- "`,
      key,
    );
    return [];
  }

  #textOf(node: YamlNode, key: string): string | undefined {
    if (node.type === 'text') return node.text;
    const advice = {
      empty: 'give a value, or remove the key; the text null needs quotes',
      list: 'write several values as "a,b", and quote a text that begins with [',
      mapping: 'check the indentation, and quote a text that begins with {',
    }[node.type];
    return this.refuse(`${key} must be a text, but is ${kinds[node.type]}: ${advice}`, key);
  }

  #asName(text: string | undefined, key: string): string | undefined {
    if (text === '') return this.refuse(`${key} is empty`, key);
    if (text === text?.trim()) return this.#withoutVariables(text, key);
    return this.refuse(`${key} begins or ends with a space or a line break: remove it`, key);
  }

  #withoutVariables(text: string | undefined, key: string): string | undefined {
    if (text === undefined || !hasVariable(text)) return text;
    const rule = "variables are only resolved in passwords and in a connector's config";
    return this.refuse(`${key} has a variable, but ${rule}`, key);
  }

  /** Ignores case and `_`, as in `IdempotentWrite` and `IDEMPOTENT_WRITE`. */
  #wordOf<Word extends string>(text: string, key: string, words: readonly Word[]) {
    const plain = (word: string): string => word.replaceAll('_', '').toLowerCase();
    const advice = didYouMean(text, words) || `. It may be ${words.join(', ')}.`;
    return (
      words.find((word) => plain(word) === plain(text)) ??
      this.refuse(`${key} cannot be ${text}${advice}`, key)
    );
  }
}
