/** The five ways to write a text in YAML. Spec: YAML 1.2.2, sections 7.3 and 8.1. */
import type { Source } from './source.ts';

const FIRST = String.raw`(?:[^\s\-?:,[\]{}#&*!|>'"%@\x60]|[\-?:](?=[^ \t\n]))`;
const IN_BLOCK = String.raw`(?:[ \t]*(?:[^ \t\n:#]|:(?=[^ \t\n])|(?<![ \t\n])#))`;
const IN_FLOW = String.raw`(?:[ \t]*(?:[^ \t\n:#,[\]{}]|:(?=[^ \t\n,[\]{}])|(?<![ \t\n])#))`;
const QUOTED_LINE = String.raw`"(?:[^"\\\n]|\\.)*"|'(?:[^'\n]|'')*'`;

/** A key of an indented mapping, with its colon. */
export const blockKey: RegExp = new RegExp(
  String.raw`(?:${QUOTED_LINE}|${FIRST}${IN_BLOCK}*)[ \t]*:(?![^ \t\n])`,
  'y',
);

const escapes: Readonly<Record<string, string>> = {
  ...{ '0': '\0', a: '\x07', b: '\b', t: '\t', '\t': '\t', n: '\n', v: '\v', f: '\f', r: '\r' },
  ...{ e: '\x1b', ' ': ' ', '"': '"', '/': '/', '\\': '\\' },
  ...{ N: '\x85', _: '\xa0', L: '\u2028', P: '\u2029' },
};
const inDoubleQuotes =
  /\\(?:\n(?:[ \t]*\n)*[ \t]*|x[\da-fA-F]{2}|u[\da-fA-F]{4}|U00(?:0[\da-fA-F]|10)[\da-fA-F]{4}|.)|[ \t]*\n[ \t\n]*/gs;
const lineBreaks = /[ \t]*\n[ \t\n]*/g;

/** It goes on in the following lines that are indented by more than `indent`. */
export function plainText(source: Source, indent: number, style: 'block' | 'flow'): string {
  const first = source.next;
  if (/[“”„‘’]/.test(first)) source.fail(`${first} is a typographic quote: use " or '`);
  const rest = style === 'flow' ? IN_FLOW : IN_BLOCK;
  const further = String.raw`(?:[ \t]*\n)+ {${indent + 1},}${rest}+`;
  const text = source.take(new RegExp(`${FIRST}${rest}*(?:${further})*`, 'y'));
  if (text !== undefined) return text.replace(lineBreaks, folded);
  if (first === '!') source.fail('tags (!) are not supported: remove it, or quote the value');
  if (/\s/.test(first)) source.fail('a value begins with a special space: use a plain one');
  return source.fail(`a value cannot begin with ${first}: put it in quotes`);
}

export function quotedText(source: Source, indent: number): string {
  const { next: quote, line } = source;
  const text = source.take(quote === '"' ? /"(?:[^"\\]|\\.)*"/sy : /'(?:[^']|'')*'/y)?.slice(1, -1);
  // Otherwise a forgotten quote could swallow the keys up to the next one.
  const outdented = new RegExp(`\\n(?! {${indent + 1}}| *\\n)`);
  if (text === undefined || outdented.test(text))
    return source.fail(`the quote ${quote} is not closed`, line);
  if (quote === "'") return text.replace(lineBreaks, folded).replaceAll("''", "'");
  return text.replace(inDoubleQuotes, (found) => {
    if (!found.startsWith('\\')) return folded(found);
    if (found[1] === '\n') return '\n'.repeat(found.split('\n').length - 2);
    if (found.length > 2) return String.fromCodePoint(Number.parseInt(found.slice(2), 16));
    const advice = 'write \\\\ for a backslash, or use single quotes';
    return escapes[found.slice(1)] ?? source.fail(`unknown escape in quotes: ${advice}`, line);
  });
}

/** The lines after `|` or `>`. */
export function blockText(source: Source, indent: number): string {
  const header =
    source.take(/[|>](?:[1-9][+-]?|[+-][1-9]?)?(?=(?:[ \t]+(?:#[^\n]*)?)?(?:\n|$))/y) ??
    source.fail(`the text must begin in the line after ${source.next}, or be in quotes`);
  source.take(/[^\n]*\n?/y);
  const stated = /\d/.exec(header)?.[0];
  const lead = source.peek(/(?: *\n)* */y)?.split('\n') ?? [];
  const first = lead.at(-1)?.length ?? 0;
  // Without any text, the blank lines have no content either.
  const found = first > indent ? first : lead.reduce((most, { length }) => Math.max(most, length), 0);
  const width =
    stated === undefined ? Math.max(found, indent + 1) : Math.max(indent, 0) + Number(stated);
  const text = (source.take(new RegExp(`(?: {${width}}[^\\n]*\\n| *\\n)*`, 'y')) ?? '')
    .split('\n')
    .map((line) => line.slice(width))
    .join('\n');
  const content = text.replace(/\n+$/, '');
  const body = header.startsWith('|')
    ? content
    : content.replace(/(?<=(?:^|\n)[^ \t\n][^\n]*)\n+(?=[^ \t\n])/g, folded);
  if (header.includes('+')) return body + text.slice(content.length);
  return header.includes('-') || body === '' ? body : `${body}\n`;
}

/** One line break is a space; of several, the first is dropped. */
function folded(breaks: string): string {
  return '\n'.repeat(breaks.split('\n').length - 2) || ' ';
}
