/** Text that takes a known place on a terminal. Spec: Unicode's annex 11, East Asian Width. */
import { terminalText } from '../process/terminal-text.ts';

const graphemes = new Intl.Segmenter();
const wide =
  /^[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff01-\uff60\uffe0-\uffe6\u{20000}-\u{3fffd}\p{Emoji_Presentation}]|\ufe0f/u;
const invisible = /^[\p{Mark}\p{Format}]+$/u;
const escapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** Without control characters. */
export function oneLine(text: string): string {
  return terminalText(text.replace(/[\n\r\t]/g, (character) => escapes[character] ?? ''));
}

/** How many columns a text without control characters takes. */
export function displayWidth(text: string): number {
  if (/^[ -\u02ff]*$/.test(text)) return text.length;
  let width = 0;
  for (const { segment } of graphemes.segment(text))
    if (!invisible.test(segment)) width += wide.test(segment) ? 2 : 1;
  return width;
}

/** The line of `text` in which `position` is, and a caret below that place. */
export function excerptAt(text: string, position: number): string {
  const lines = text.slice(0, position).split(/\r\n|[\n\r]/);
  const shown = (part = ''): string => oneLine(part.replaceAll('\t', ' '));
  const before = shown(lines.at(-1)?.replace(/^.{2,}(.{50})$/s, '…$1'));
  const after = shown(/^[^\n\r]*/.exec(text.slice(position))?.[0].replace(/^(.{30}).{2,}/s, '$1…'));
  const start = `line ${lines.length}: ${before}`;
  return `${start}${after}\n${' '.repeat(displayWidth(start))}^`;
}
