/**
 * The text that is committed with each offset, in Java's format: a version, the partition's time, and
 * the marks of operators. With it, stream time continues after a restart, and no window is emitted twice.
 */
import { bufferOf, byteString, intAt, intBytes, longAt, longBytes } from '../records/bytes.ts';

interface OffsetMetadata {
  readonly partitionTimeMs: number;
  readonly marks: ReadonlyMap<string, number>;
}

const VERSION_WITHOUT_MARKS = '\x01';
const VERSION = '\x02';
const INT_SIZE = 4;
const LONG_SIZE = 8;
const NONE: OffsetMetadata = { partitionTimeMs: -1, marks: new Map() };

export function encodeOffsetMetadata({ partitionTimeMs, marks }: OffsetMetadata): string {
  let bytes = VERSION + longBytes(partitionTimeMs);
  if (marks.size > 0) bytes += intBytes(marks.size);
  for (const [name, mark] of marks) {
    bytes += intBytes(Buffer.byteLength(name)) + byteString(name) + longBytes(mark);
  }
  return bufferOf(bytes).toString('base64');
}

/** Tools commit other texts, which count as no metadata. */
export function decodeOffsetMetadata(text: string): OffsetMetadata {
  const bytes = byteString(Buffer.from(text, 'base64'));
  const isKnown = bytes.startsWith(VERSION) || bytes.startsWith(VERSION_WITHOUT_MARKS);
  if (!isKnown || bytes.length < 1 + LONG_SIZE) return NONE;
  const marks = new Map<string, number>();
  for (let at = 1 + LONG_SIZE + INT_SIZE; at < bytes.length;) {
    const start = at + INT_SIZE;
    const end = start + intAt(bytes, at);
    at = end + LONG_SIZE;
    if (end < start || at > bytes.length) return NONE;
    marks.set(bufferOf(bytes.slice(start, end)).toString(), longAt(bytes, end));
  }
  return { partitionTimeMs: longAt(bytes, 1), marks };
}
