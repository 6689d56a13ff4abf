/** Cuts a stream of JSON objects, with or without line breaks, into the single ones. */
import { HttpError } from '@odradek/rest';
import { codes } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { BACKSLASH, CLOSING, isSpace, JsonError, OBJECT, QUOTE } from './json-scan.ts';

const byteOrderMark = Buffer.from('\uFEFF');

export class ObjectSplitter {
  #pieces: Buffer[] = [];
  #size = 0;
  #depth = 0;
  #within: 'structure' | 'string' | 'escape' = 'structure';

  /** The objects that end in this chunk. After an error, it cannot tell where the next one begins. */
  *split(chunk: Buffer): Generator<Buffer, void> {
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at] ?? 0;
      if (this.#depth === 0 && byte !== OBJECT) {
        if (!isSpace(byte) && !byteOrderMark.includes(byte)) throw notAnObject(byte);
        start = at + 1;
      } else if (this.#endsWith(byte)) {
        this.#keep(chunk.subarray(start, at + 1));
        yield Buffer.concat(this.#pieces);
        [this.#pieces, this.#size, start] = [[], 0, at + 1];
      }
    }
    if (start < chunk.length) this.#keep(chunk.subarray(start));
  }

  expectEnd(): void {
    if (this.#depth > 0) throw new JsonError('it ends too early');
  }

  #endsWith(byte: number): boolean {
    if (this.#within === 'escape') this.#within = 'string';
    else if (byte === QUOTE) this.#within = this.#within === 'string' ? 'structure' : 'string';
    else if (this.#within === 'string') this.#within = byte === BACKSLASH ? 'escape' : 'string';
    else if (byte === OBJECT) this.#depth++;
    else if (byte === OBJECT + CLOSING) return --this.#depth === 0;
    return false;
  }

  #keep(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#size += piece.length;
    if (this.#size > limits.recordBytes)
      throw new HttpError(codes.tooLarge, `A record is larger than ${limits.recordBytes} bytes.`);
  }
}

function notAnObject(byte: number): JsonError {
  return new JsonError(
    byte === 0 || byte >= 0xfe
      ? 'it seems to be UTF-16; send UTF-8'
      : 'each record must be an object, with nothing but white space between them',
  );
}
