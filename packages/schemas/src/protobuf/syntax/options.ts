/** Parses and prints options, whose values are in Protobuf's text format. */
import { isUtf8 } from 'node:buffer';
import { LimitError } from '../../model/limits.ts';
import { ESCAPE_LETTERS, NESTING_MAX, type Tokens } from './tokens.ts';
import type { Message, Option, OptionEntry, OptionValue } from './tree.ts';

export function parseOption(tokens: Tokens): Option {
  const path = tokens.separated('.', () => {
    if (!tokens.accept('(')) return tokens.identifier();
    const name = tokens.dottedName();
    tokens.expect(')');
    return `(${name})`;
  });
  if (path.length > NESTING_MAX) tokens.fail('the name of the option has too many parts');
  tokens.expect('=');
  return { path, value: parseValue(tokens) };
}

function parseValue(tokens: Tokens): OptionValue {
  if (tokens.isString) return { kind: 'string', bytes: tokens.string() };
  if (tokens.current === '{' || tokens.current === '<')
    return { kind: 'message', entries: parseEntries(tokens) };
  if (tokens.current === '[') return { kind: 'list', items: parseList(tokens, parseValue) };
  const sign = tokens.accept('-', '+') === '-' ? '-' : '';
  if (!/^\.?\w/.test(tokens.current)) tokens.expected('a value');
  return { kind: 'word', text: sign + tokens.next() };
}

export function parseList<Item>(
  tokens: Tokens,
  parse: (tokens: Tokens) => Item,
  open = '[',
  close = ']',
): Item[] {
  const items: Item[] = [];
  const item = (): void => {
    items.push(parse(tokens));
    tokens.accept(',');
  };
  tokens.block(item, open, close);
  return items;
}

/** A key that is repeated gets a list. */
export function parseEntries(tokens: Tokens): OptionEntry[] {
  const entries = parseList(tokens, parseEntry, tokens.current, tokens.current === '<' ? '>' : '}');
  return Array.from(
    Map.groupBy(entries, ([key]) => key),
    ([key, same]): OptionEntry =>
      (same.length === 1 ? same[0] : undefined) ?? [
        key,
        { kind: 'list', items: same.flatMap(([, value]) => itemsOf(value)) },
      ],
  );
}

function parseEntry(tokens: Tokens): OptionEntry {
  let key: string;
  if (tokens.accept('[')) {
    key = `[${tokens.separated('/', () => tokens.dottedName()).join('/')}]`;
    tokens.expect(']');
  } else key = tokens.identifier();
  tokens.accept(':');
  return [key, parseValue(tokens)];
}

export function itemsOf(value: OptionValue): readonly OptionValue[] {
  return value.kind === 'list' ? value.items : [value];
}

export function entriesOf(value: OptionValue): readonly OptionEntry[] {
  return value.kind === 'message' ? value.entries : [];
}

/** The value of the first part of the path: `(a).b = 1` sets `(a)` to `{ b: 1 }`. */
export function wholeValue({ path, value }: Option): OptionValue {
  return path
    .slice(1)
    .reduceRight<OptionValue>(
      (inner, part) => ({ kind: 'message', entries: [[textFormatKey(part), inner]] }),
      value,
    );
}

export function textFormatKey(part: string): string {
  return part.replace(/^\(\.?(.*)\)$/, '[$1]');
}

export function isCustom({ path }: Option): boolean {
  return path[0].startsWith('(');
}

/** These look like options, but are properties of a field's descriptor. */
export function isPseudoOption({ path }: Option): boolean {
  return path[0] === 'default' || path[0] === 'json_name';
}

/** The values that options give to `name`, or to its field `key`. */
export function optionValues(
  options: readonly Option[],
  name: string,
  key?: string,
): OptionValue[] {
  const values = options.filter(({ path }) => path[0].replace('(.', '(') === name).map(wholeValue);
  if (key === undefined) return values;
  return values.flatMap(entriesOf).flatMap(([each, value]) => (each === key ? itemsOf(value) : []));
}

export function optionText(
  options: readonly Option[],
  name: string,
  key?: string,
): string | undefined {
  return optionValues(options, name, key).map(textOf).at(-1);
}

export function textOf(value: OptionValue): string {
  return value.kind === 'string' ? value.bytes.toString() : printValue(value);
}

export function stringValue(text: string): OptionValue {
  return { kind: 'string', bytes: Buffer.from(text) };
}

/** Texts made from descriptors spell a map as a repeated message with this option. */
export function isMapEntry({ options }: Message): boolean {
  return optionText(options, 'map_entry') === 'true';
}

export function printOption({ path, value }: Option): string {
  return `${path.join('.')} = ${value.kind === 'list' ? inBrackets(value.items.map(printValue)) : printValue(value)}`;
}

export function inBrackets(items: readonly string[]): string {
  return `[${items.length === 1 ? items[0] : onLines(items)}]`;
}

export function printValue(value: OptionValue): string {
  switch (value.kind) {
    case 'word':
      return value.text;
    case 'string':
      return `"${escaped(value.bytes, isUtf8(value.bytes) ? 'utf8' : 'latin1')}"`;
    case 'list':
      return `[${onLines(value.items.map(printValue))}]`;
    case 'message':
      return `{${onLines(value.entries.map(([key, inner]) => `${key}: ${printValue(inner)}`))}}`;
  }
}

function onLines(items: readonly string[]): string {
  return items.length === 0 ? '\n' : `\n${indented(items.join(',\n'))}`;
}

/** Indentation can multiply the size of a deeply nested text. */
const PRINTED_LENGTH_MAX = 4_000_000;

export function indented(text: string): string {
  if (text.length > PRINTED_LENGTH_MAX)
    throw new LimitError(`its canonical text has more than ${PRINTED_LENGTH_MAX} characters`);
  return `  ${text.trimEnd().replaceAll('\n', '\n  ')}\n`;
}

export function escaped(bytes: Buffer, encoding: 'utf8' | 'latin1'): string {
  return bytes.toString(encoding).replace(/["'\\]|[^ -~]/g, (character) => {
    const code = character.charCodeAt(0);
    if (code > 0x7f && encoding === 'utf8') return character;
    if (code >= 0x20 && code < 0x7f) return `\\${character}`;
    return `\\${ESCAPE_LETTERS[code - 7] ?? code.toString(8).padStart(3, '0')}`;
  });
}
