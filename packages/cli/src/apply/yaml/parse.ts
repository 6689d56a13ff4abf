/**
 * Reads YAML into nodes with line numbers. Every scalar stays the text that was written, so `no`,
 * `1e3` and 9223372036854775807 mean what the reader of that key decides. Tags, and keys that are
 * not texts, are refused.
 *
 * Spec: YAML 1.2.2 with its failsafe schema; merge keys (`<<`) of YAML 1.1.
 */
import { blockKey, blockText, plainText, quotedText } from './scalars.ts';
import { Source } from './source.ts';

export type YamlNode = { readonly line: number } & (
  | { readonly type: 'text'; readonly text: string }
  /** Nothing, or `null` or `~` without quotes. */
  | { readonly type: 'empty' }
  | { readonly type: 'list'; readonly items: readonly YamlNode[] }
  | { readonly type: 'mapping'; readonly entries: ReadonlyMap<string, YamlEntry> }
);

export interface YamlEntry {
  /** Of the key. */
  readonly line: number;
  readonly value: YamlNode;
}

const DEPTH_MAX = 64;
const MERGE_KEY = '<<';
const dash = /-(?![^ \t\n])/y;
const anchorName = /[&*][^\s,[\]{}]*/y;

/** One node for each document. Throws a `YamlError`. */
export function parseYaml(text: string): readonly YamlNode[] {
  let line = 1;
  return text
    .replace(/\r\n?/g, '\n')
    .replace(/(?<!\n)$/, '\n')
    .split(/(?<=^|\n)(?:---|\.\.\.)(?=[ \t\n])/)
    .map((part) => {
      const source = new Source(part, line);
      line += part.split('\n').length - 1;
      return new DocumentParser(source).parse();
    });
}

class DocumentParser {
  readonly #source: Source;
  readonly #anchors = new Map<string, YamlNode>();
  #depth = 0;

  constructor(source: Source) {
    this.#source = source;
  }

  parse(): YamlNode {
    const source = this.#source;
    source.skipBlanks();
    source.take(/%YAML 1\.\d/y);
    const node = this.#block(-1, 'dash');
    source.skipToIndented();
    if (source.next !== '') source.fail('this line is not indented like those before it');
    return node;
  }

  /** The value after a key, a dash or an anchor, whose owner is indented by `indent`. */
  #block(indent: number, after: 'key' | 'dash' | 'anchor'): YamlNode {
    const source = this.#source;
    const { line } = source;
    source.skipToIndented();
    const isItem = source.peek(dash) !== undefined;
    // A list may be indented like its key.
    const least = isItem && after === 'key' ? indent : indent + 1;
    if (source.next === '' || (source.isFirstInLine && source.column < least))
      return { type: 'empty', line };
    if (source.next === '&')
      return this.#anchored(() => this.#block(indent, after === 'key' ? 'key' : 'anchor'));
    if (isItem || source.peek(blockKey) !== undefined) {
      if (after !== 'dash' && !source.isFirstInLine)
        source.fail('a list or a second key must begin a new line; if this is a text, quote it');
      return this.#nested(() => (isItem ? this.#blockList() : this.#blockMapping()));
    }
    if (source.next === '|' || source.next === '>')
      return { type: 'text', line: source.line, text: blockText(source, indent) };
    const node = this.#inline(indent, 'block');
    source.skipToIndented();
    if (source.next === '' || source.isFirstInLine) return node;
    return source.fail(
      source.next === ':'
        ? `this key follows a value in line ${node.line}: check the indentation and the colons`
        : 'unexpected text after a value: put the whole value in quotes',
    );
  }

  #blockList(): YamlNode {
    const source = this.#source;
    const { line, column } = source;
    const items: YamlNode[] = [];
    while (source.column === column && source.take(dash) !== undefined) {
      items.push(this.#block(column, 'dash'));
      source.skipToIndented();
    }
    return { type: 'list', line, items };
  }

  #blockMapping(): YamlNode {
    const source = this.#source;
    const { line, column } = source;
    const entries = new Map<string, YamlEntry>();
    while (source.next !== '' && source.column === column) {
      if (source.peek(blockKey) === undefined)
        source.fail('expected "key: value", with a space after the colon; check the indentation');
      const entry = { line: source.line, key: this.#key(column, 'block') };
      source.take(/[ \t]*:/y);
      this.#add(entries, entry, this.#block(column, 'key'));
      source.skipToIndented();
    }
    return this.#merged(line, entries);
  }

  #inline(indent: number, style: 'block' | 'flow'): YamlNode {
    const source = this.#source;
    const { line, next } = source;
    if (next === '[' || next === '{') return this.#nested(() => this.#flow());
    if (next === '"' || next === "'") return { type: 'text', line, text: quotedText(source, indent) };
    if (next === '&') {
      return this.#anchored(() => {
        source.skipBlanks();
        return this.#nested(() => this.#inline(indent, style));
      });
    }
    if (next === '*') {
      const node = this.#anchors.get(source.take(anchorName)?.slice(1) ?? '');
      return node ?? source.fail('* refers to an anchor that is not defined; for a text, use "*"');
    }
    const text = plainText(source, indent, style);
    return /^(~|null|Null|NULL)$/.test(text)
      ? { type: 'empty', line }
      : { type: 'text', line, text };
  }

  /** `[a, b]` or `{a: b}`. */
  #flow(): YamlNode {
    const source = this.#source;
    const { line } = source;
    const open = source.take(/./y);
    const close = open === '[' ? ']' : '}';
    const items: YamlNode[] = [];
    const entries = new Map<string, YamlEntry>();
    const next = (): string => {
      source.skipBlanks();
      return source.next || source.fail(`${open} is not closed by ${close}`, line);
    };
    while (next() !== close) {
      if (open === '[') items.push(this.#inline(-1, 'flow'));
      else {
        const entry = { line: source.line, key: this.#key(-1, 'flow') };
        if (next() !== ':') source.fail('expected "key: value", with a space after the colon');
        source.take(/:/y);
        const isEmpty = next() === ',' || next() === close;
        const value = isEmpty ? ({ type: 'empty', line } as const) : this.#inline(-1, 'flow');
        this.#add(entries, entry, value);
      }
      if (next() !== close && source.take(/,/y) === undefined)
        source.fail(`expected , or ${close} for line ${line}; quote values that contain { } [ ] :`);
    }
    source.take(/./y);
    return open === '[' ? { type: 'list', line, items } : this.#merged(line, entries);
  }

  #key(indent: number, style: 'block' | 'flow'): string {
    const source = this.#source;
    return /["']/.test(source.next) ? quotedText(source, indent) : plainText(source, indent, style);
  }

  #add(
    entries: Map<string, YamlEntry>,
    { key, line }: { readonly key: string; readonly line: number },
    value: YamlNode,
  ): void {
    const earlier = entries.get(key);
    if (earlier !== undefined)
      this.#source.fail(`the key ${key} is already in line ${earlier.line}: remove one`, line);
    entries.set(key, { line, value });
  }

  #merged(line: number, entries: Map<string, YamlEntry>): YamlNode {
    const merge = entries.get(MERGE_KEY);
    if (merge === undefined) return { type: 'mapping', line, entries };
    entries.delete(MERGE_KEY);
    for (const node of merge.value.type === 'list' ? merge.value.items : [merge.value]) {
      if (node.type !== 'mapping')
        return this.#source.fail('<< needs a mapping, such as *defaults', merge.line);
      for (const [key, entry] of node.entries) if (!entries.has(key)) entries.set(key, entry);
    }
    return { type: 'mapping', line, entries };
  }

  #anchored(read: () => YamlNode): YamlNode {
    const name = this.#source.take(anchorName)?.slice(1) ?? '';
    const node = this.#nested(read);
    this.#anchors.set(name, node);
    return node;
  }

  #nested(read: () => YamlNode): YamlNode {
    if (++this.#depth > DEPTH_MAX) this.#source.fail(`more than ${DEPTH_MAX} levels of nesting`);
    const node = read();
    this.#depth--;
    return node;
  }
}
