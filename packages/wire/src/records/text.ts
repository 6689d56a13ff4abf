/**
 * UTF-8 in the keys and values of records. A call into the runtime costs about 100 ns to read and 40 ns
 * to write, whatever the length, so short ASCII text is handled by loops.
 */
import { Buffer } from 'node:buffer';

const SHORT_SIZE = 16;
const SHORT_WRITE_SIZE = 10;
/** An argument list of each short size, for reuse. */
const codeLists = Array.from({ length: SHORT_SIZE + 1 }, (_, length) =>
  Array.from({ length }, () => 0),
);

/** What `toString` and `write` call after they have looked at their arguments. */
interface Encodings {
  readonly utf8Slice: (this: Buffer, start: number, end: number) => string;
  readonly utf8Write: (this: Buffer, text: string, at: number, size: number) => number;
  readonly latin1Write: (this: Buffer, text: string, at: number, size: number) => number;
}

const { utf8Slice, utf8Write, latin1Write } = Buffer.prototype as Encodings;

export function readUtf8(buffer: Buffer, at: number, size: number): string {
  const codes = size <= SHORT_SIZE ? codeLists[size] : undefined;
  if (codes !== undefined) {
    let bits = 0;
    for (let index = 0; index < size; index++) {
      const code = buffer[at + index] ?? 0;
      codes[index] = code;
      bits |= code;
    }
    if (bits < 0x80) return String.fromCharCode.apply(undefined, codes);
  }
  return utf8Slice.call(buffer, at, at + size);
}

/** `size` is the length of the text in bytes. */
export function writeUtf8(buffer: Buffer, at: number, text: string, size: number): void {
  // With as many bytes as characters, it is plain ASCII.
  if (size !== text.length) utf8Write.call(buffer, text, at, size);
  else if (size > SHORT_WRITE_SIZE) latin1Write.call(buffer, text, at, size);
  else for (let index = 0; index < size; index++) buffer[at + index] = text.charCodeAt(index);
}
