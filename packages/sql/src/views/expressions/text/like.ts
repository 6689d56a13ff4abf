/** Matches the patterns of `LIKE`, in at most the product of the two lengths. */
import { unsupported } from '../errors.ts';
import { charactersOf, nextCharacter } from './utf8.ts';

/** What stands between two `%`: literal bytes, and `null` for each `_`. */
type Segment = (string | null)[];

export function likeMatcher(pattern: string, escape: string): (text: string) => boolean {
  const [first = [], ...others] = segmentsOf(pattern, escape);
  const last = others.pop();
  if (last === undefined) return (text) => endOf(first, text, 0) === text.length;
  return (text) => {
    let position = endOf(first, text, 0);
    for (const segment of others) if (position >= 0) position = endOfFirst(segment, text, position);
    return position >= 0 && startOfLast(last, text) >= position;
  };
}

function segmentsOf(pattern: string, escape: string): Segment[] {
  let segment: Segment = [];
  const segments = [segment];
  const characters = charactersOf(pattern).values();
  for (const character of characters) {
    const isEscape = character === escape;
    if (!isEscape && character === '%') {
      segment = [];
      segments.push(segment);
    } else if (!isEscape && character === '_') segment.push(null);
    else {
      const literal = isEscape ? characters.next().value : character;
      // DuckDB fails only if the match gets that far.
      if (literal === undefined) unsupported('LIKE with a pattern that ends with its escape');
      segment.push(typeof segment.at(-1) === 'string' ? segment.pop() + literal : literal);
    }
  }
  return segments;
}

/** -1 unless the segment matches at `start`. */
function endOf(segment: Segment, text: string, start: number): number {
  let position = start;
  for (const part of segment) {
    if (part === null ? position >= text.length : !text.startsWith(part, position)) return -1;
    position = part === null ? nextCharacter(text, position) : position + part.length;
  }
  return position;
}

function endOfFirst(segment: Segment, text: string, from: number): number {
  for (let start = from; start <= text.length; start = nextCharacter(text, start)) {
    start = text.indexOf(segment[0] ?? '', start);
    if (start < 0) break;
    const end = endOf(segment, text, start);
    if (end >= 0) return end;
  }
  return -1;
}

/** Negative unless the text ends with the segment. */
function startOfLast(segment: Segment, text: string): number {
  let position = text.length;
  for (let index = segment.length - 1; index >= 0; index--) {
    const part = segment[index] ?? '';
    if (!text.endsWith(part, position)) return -1;
    position -= part.length || 1;
    while ((text.charCodeAt(position) & 0xc0) === 0x80) position--;
  }
  return position;
}
