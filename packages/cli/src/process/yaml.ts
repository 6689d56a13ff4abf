/**
 * Reads YAML into nodes with line numbers. Every scalar stays the text that was written, so `no`,
 * `1e3` and 9223372036854775807 mean what the reader of that key decides. Tags, and keys that are
 * not texts, are refused.
 *
 * Spec: YAML 1.2.2 with its failsafe schema; merge keys (`<<`) of YAML 1.1.
 */
import * as yaml from 'yaml';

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

/** Its message never quotes a value, which could be a secret. */
export class YamlError extends Error {
  override readonly name = 'YamlError';
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

const MERGE_KEY = '<<';
const SYNTAX =
  'invalid YAML: check the indentation and the space after the colon, and quote values that contain { } [ ] : or begin with a symbol';
/** Instead of the library's messages, some of which quote the text. */
const messages: Partial<Record<yaml.ErrorCode, string>> = {
  BAD_DQ_ESCAPE: 'unknown escape in quotes: write \\\\ for a backslash, or use single quotes',
  BAD_INDENT: 'this line is not indented like those before it, or a bracket is not closed',
  MISSING_CHAR:
    'a quote or a bracket is not closed, or a comma or the space after the colon is missing',
  RESOURCE_EXHAUSTION: 'too many levels of nesting',
  TAB_AS_INDENT: 'this line is indented with a tab: use spaces',
};
/** What word processors and web pages put in, and YAML takes for text. */
const specialSpace = /^[ -]*(?:[\w.-]+:)?[\u00a0\u2000-\u200a\u202f\u3000]/m;

/** One node for each document. Throws a `YamlError`. */
export function parseYaml(written: string): readonly YamlNode[] {
  const text = written.replace(/\r\n?/g, '\n');
  const lineCounter = new yaml.LineCounter();
  const options = { schema: 'failsafe', lineCounter, prettyErrors: false, uniqueKeys: false };
  const documents = yaml.parseAllDocuments(text, options);
  const lineAt = (position: number): number =>
    lineCounter.linePos(Math.min(position, text.trimEnd().length)).line;
  const space = specialSpace.exec(text);
  if (space !== null) {
    const message =
      'a special space, such as a no-break space, indents or follows a colon: use a plain one';
    throw new YamlError(lineAt(space.index), message);
  }
  return documents.map(({ errors: [error], contents }) => {
    if (error !== undefined)
      throw new YamlError(lineAt(error.pos[0]), messages[error.code] ?? SYNTAX);
    return new NodeReader(lineAt).read(contents, 1);
  });
}

class NodeReader {
  readonly #lineAt: (position: number) => number;
  /** An alias shares its anchor's node, so that nested aliases take no memory. */
  readonly #anchors = new Map<string, YamlNode>();

  constructor(lineAt: (position: number) => number) {
    this.#lineAt = lineAt;
  }

  read(node: yaml.ParsedNode | yaml.Pair | null, ownerLine: number): YamlNode {
    if (node === null) return { type: 'empty', line: ownerLine };
    if (yaml.isPair(node)) throw new YamlError(ownerLine, SYNTAX);
    const line = this.#lineAt(node.range[0]);
    if (yaml.isAlias(node)) {
      const anchored = this.#anchors.get(node.source);
      if (anchored !== undefined) return anchored;
      throw new YamlError(line, '* refers to an anchor that is not defined; for a text, use "*"');
    }
    if (node.tag !== undefined) {
      throw new YamlError(line, 'tags (!) are not supported: remove it, or quote the value');
    }
    let result: YamlNode;
    if (yaml.isScalar(node)) result = scalarOf(node, line);
    else if (yaml.isMap(node))
      result = { type: 'mapping', line, entries: this.#entriesOf(node, line) };
    else result = { type: 'list', line, items: node.items.map((item) => this.read(item, line)) };
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, result);
    return result;
  }

  #entriesOf({ items }: yaml.YAMLMap.Parsed, ownerLine: number): Map<string, YamlEntry> {
    const entries = new Map<string, YamlEntry>();
    for (const item of items) {
      const key = this.read(item.key, ownerLine);
      const { line } = key;
      if (key.type !== 'text') throw new YamlError(line, `a key must be a text; ${SYNTAX}`);
      const earlier = entries.get(key.text);
      if (earlier !== undefined) {
        throw new YamlError(
          line,
          `the key ${key.text} is already in line ${earlier.line}: remove one`,
        );
      }
      entries.set(key.text, { line, value: this.read(item.value, line) });
    }
    const merge = entries.get(MERGE_KEY);
    if (merge === undefined) return entries;
    entries.delete(MERGE_KEY);
    for (const node of merge.value.type === 'list' ? merge.value.items : [merge.value]) {
      if (node.type !== 'mapping')
        throw new YamlError(merge.line, '<< needs a mapping, such as *defaults');
      for (const [key, entry] of node.entries) if (!entries.has(key)) entries.set(key, entry);
    }
    return entries;
  }
}

function scalarOf({ type, value }: yaml.Scalar.Parsed, line: number): YamlNode {
  const text = typeof value === 'string' ? value : '';
  if (type !== 'PLAIN') return { type: 'text', line, text };
  if (/^[“”„‘’]/.test(text))
    throw new YamlError(line, `${text[0]} is a typographic quote: use " or '`);
  return /^(|~|null|Null|NULL)$/.test(text)
    ? { type: 'empty', line }
    : { type: 'text', line, text };
}
