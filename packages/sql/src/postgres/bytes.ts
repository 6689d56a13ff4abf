/** Reads and writes the fields of messages. Spec: PostgreSQL's manual, "Message Data Types". */
import { Buffer, isUtf8 } from 'node:buffer';
import { SqlError, sqlStates } from '../model/sql-error.ts';

const INITIAL_BYTES = 4096;

export function violation(message: string): SqlError {
  return new SqlError(sqlStates.protocolViolation, message);
}

export function textOf(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  throw new SqlError(sqlStates.dataException, 'A text is not valid UTF-8, the only encoding here.');
}

export class Reader {
  readonly #bytes: Buffer;
  readonly #subject: string;
  #position = 0;

  /** `subject` begins a sentence, such as `The Bind message`. */
  constructor(bytes: Buffer, subject: string) {
    this.#bytes = bytes;
    this.#subject = subject;
  }

  bytes(length: number): Buffer {
    const end = this.#position + length;
    if (length < 0 || end > this.#bytes.length) throw violation(`${this.#subject} is too short.`);
    const bytes = this.#bytes.subarray(this.#position, end);
    this.#position = end;
    return bytes;
  }

  rest(): Buffer {
    return this.bytes(this.#bytes.length - this.#position);
  }

  character(): string {
    return this.bytes(1).toString('latin1');
  }

  int16(): number {
    return this.bytes(2).readInt16BE();
  }

  uint16(): number {
    return this.bytes(2).readUInt16BE();
  }

  int32(): number {
    return this.bytes(4).readInt32BE();
  }

  uint32(): number {
    return this.bytes(4).readUInt32BE();
  }

  int64(): bigint {
    return this.bytes(8).readBigInt64BE();
  }

  /** A text that a zero ends. */
  string(): string {
    const end = this.#bytes.indexOf(0, this.#position);
    const text = textOf(this.bytes(end - this.#position));
    this.#position++;
    return text;
  }

  /** Bytes after their length, which is -1 for null. */
  value(): Buffer | null {
    const length = this.int32();
    return length === -1 ? null : this.bytes(length);
  }

  /** Items after their count. */
  list<Item>(readItem: () => Item): Item[] {
    return Array.from({ length: this.uint16() }, readItem);
  }

  end(): void {
    if (this.#position < this.#bytes.length) throw violation(`${this.#subject} is too long.`);
  }
}

/** Collects messages. One that is begun and not ended, because of an error, is left out. */
export class Writer {
  #bytes = Buffer.allocUnsafe(INITIAL_BYTES);
  #position = 0;
  #endedLength = 0;

  get length(): number {
    return this.#endedLength;
  }

  begin(type: string): this {
    this.#position = this.#endedLength;
    return this.byte(type.charCodeAt(0)).int32(0);
  }

  end(): void {
    this.#bytes.writeInt32BE(this.#position - this.#endedLength - 1, this.#endedLength + 1);
    this.#endedLength = this.#position;
  }

  /** Returns the position for `endValue`, which fills in the length. */
  beginValue(): number {
    return this.int32(0).#position;
  }

  endValue(start: number): void {
    this.#bytes.writeInt32BE(this.#position - start, start - 4);
  }

  byte(value: number): this {
    this.#position = this.#withRoom(1).writeUInt8(value, this.#position);
    return this;
  }

  int16(value: number): this {
    this.#position = this.#withRoom(2).writeUInt16BE(value & 0xffff, this.#position);
    return this;
  }

  int32(value: number): this {
    this.#position = this.#withRoom(4).writeInt32BE(value | 0, this.#position);
    return this;
  }

  int64(value: bigint): this {
    this.#position = this.#withRoom(8).writeBigInt64BE(value, this.#position);
    return this;
  }

  float32(value: number): this {
    this.#position = this.#withRoom(4).writeFloatBE(value, this.#position);
    return this;
  }

  float64(value: number): this {
    this.#position = this.#withRoom(8).writeDoubleBE(value, this.#position);
    return this;
  }

  text(text: string, encoding: 'utf8' | 'base64' | 'hex' = 'utf8'): this {
    const length = this.#withRoom(text.length * 3).write(text, this.#position, encoding);
    this.#position += length;
    return this;
  }

  /** A text that a zero ends, so it cannot contain one. */
  string(text: string): this {
    return this.text(text.replaceAll('\0', '\ufffd')).byte(0);
  }

  take(): Buffer {
    const messages = this.#bytes.subarray(0, this.#endedLength);
    this.#bytes = Buffer.allocUnsafe(INITIAL_BYTES);
    this.#position = 0;
    this.#endedLength = 0;
    return messages;
  }

  #withRoom(length: number): Buffer {
    const needed = this.#position + length;
    if (needed > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(Math.max(needed, this.#bytes.length * 2));
      this.#bytes.copy(larger, 0, 0, this.#position);
      this.#bytes = larger;
    }
    return this.#bytes;
  }
}
