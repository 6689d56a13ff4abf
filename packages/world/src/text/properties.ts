/**
 * Java's .properties files: `key=value`, `key: value` or `key value`, lines continued by a
 * backslash, comments, and the escapes of characters. Text in, pairs out, in order.
 *
 * Spec: java.util.Properties#load.
 */

/** A repeated key keeps its last value. Throws `SyntaxError` on a broken `\u` escape. */
export function parseProperties(text: string): Map<string, string> {
  return new Map(propertyEntries(text));
}

/** Also those whose keys are repeated. */
export function* propertyEntries(text: string): Generator<[key: string, value: string]> {
  for (const line of logicalLines(text)) {
    const { key, value } = splitLine(line);
    yield [unescape(key, key), unescape(value, key)];
  }
}

/**
 * What a text would be as the value of a key in such a file: escapes count, and a backslash at the end
 * of a line joins it with the next. Lines that none joins stay lines. Throws `SyntaxError`.
 */
export function propertyValue(key: string, text: string): string {
  return unescape(text.replace(/^[ \t\f]+/, ''), key);
}

/** The text that `parseProperties` and Java read as these pairs. */
export function formatProperties(pairs: ReadonlyMap<string, string>): string {
  const keyText = (key: string): string => key.split(' ').map(escapeValue).join('\\ ');
  return [...pairs].map(([key, value]) => `${keyText(key)}=${escapeValue(value)}\n`).join('');
}

/** A text as the value of a key, escaped as Java writes it. */
export function escapeValue(value: string): string {
  return value
    .replace(/[\\:=#!]/g, '\\$&')
    .replace(/^ /, '\\ ')
    .replace(/[^\x20-\x7e]/g, (character) => {
      return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0').toUpperCase()}`;
    });
}

function* logicalLines(text: string): Generator<string> {
  let pending = '';
  for (const natural of text.split(/\r\n|\n|\r/)) {
    const line = natural.replace(/^[ \t\f]+/, '');
    // Nothing was gathered yet: comments count, also after a line that only continues.
    if (pending === '' && (line === '' || line[0] === '#' || line[0] === '!')) continue;
    if (endsInEscape(line)) {
      pending += line.slice(0, -1);
    } else {
      yield pending + line;
      pending = '';
    }
  }
  if (pending !== '') yield pending;
}

/** An odd number of backslashes: the last one escapes the end of the line. */
function endsInEscape(line: string): boolean {
  let count = 0;
  while (count < line.length && line[line.length - 1 - count] === '\\') count += 1;
  return count % 2 === 1;
}

function splitLine(line: string): { key: string; value: string } {
  let end = 0;
  while (end < line.length && !' \t\f=:'.includes(line.charAt(end))) {
    end += line[end] === '\\' ? 2 : 1;
  }
  const rest = line.slice(end);
  const separator = /^[ \t\f]*[=:]?[ \t\f]*/.exec(rest)?.[0] ?? '';
  return { key: line.slice(0, end), value: rest.slice(separator.length) };
}

const named: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n', f: '\f' };

function unescape(text: string, key: string): string {
  if (!text.includes('\\')) return text;
  const escapeForm = /\\(u[0-9a-fA-F]{4}|(?:\r\n|\r|\n)[ \t\f]*|[^]|$)/g;
  return text.replace(escapeForm, (_, escaped: string) => {
    if (/^[\r\n]/.test(escaped)) return '';
    if (escaped.length === 5) return String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
    if (escaped === 'u') {
      throw new SyntaxError(`Malformed \\uxxxx encoding in ${key}: a backslash is written \\\\`);
    }
    return named[escaped] ?? escaped;
  });
}

/** The path of Java's login file in the options for its command line. */
export function loginFileIn(options: string | undefined): string | undefined {
  return javaPathIn(options, 'java.security.auth.login.config');
}

/** The path of the last `-Dproperty=FILE` in the options for Java's command line. */
export function javaPathIn(options: string | undefined, property: string): string | undefined {
  const form = new RegExp(`(?:^|\\s)["']?-D${property.replaceAll('.', '\\.')}==?(\\S+)`, 'g');
  const path = [...(options ?? '').matchAll(form)].at(-1)?.[1]?.replaceAll(/^["']|["']$/g, '');
  return path === undefined ? undefined : pathOfUrl(path);
}

/** Java takes a `file:` URL in place of a path. */
export function pathOfUrl(path: string): string {
  if (!/^file:/i.test(path)) return path;
  return decodeURIComponent(path.replace(/^file:(?:\/\/(?=\/))?/i, ''));
}
