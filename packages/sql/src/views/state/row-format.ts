/**
 * Rows as bytes, in stores and repartition topics. Each value begins with a tag, so reading needs no types.
 * The bytes are equal exactly if the rows are. Running views have them, so tags can only be added.
 */
import { blankRow, type Row, type Value } from '../values/value.ts';
import { ByteWriter } from './byte-writer.ts';

const NULL = 0;
const FALSE = 1;
const TRUE = 2;
const INT32 = 3;
const DOUBLE = 4;
const NAN = 5;
const BIGINT = 6;
const BYTES = 7;
const ARRAY = 8;
/** The tags from here on are the numbers from 0 on. */
const SMALL = 16;
const SMALL_MAX = 254 - SMALL;

const scratch = new ByteWriter();
const doubles = new DataView(new ArrayBuffer(8));

/** One character for each byte. The first is never 255. */
export function encodeRow(row: Row): string {
  writeRow(scratch, row);
  return scratch.takeText();
}

export function decodeRow(bytes: string, start = 0): Row {
  return reader.open(bytes, start).row();
}

export function writeRow(writer: ByteWriter, row: Row): void {
  writeNumber(writer, row.length);
  for (let index = 0; index < row.length; index++) writeValue(writer, row[index] ?? null);
}

export function writeNumber(writer: ByteWriter, value: number): void {
  if ((value | 0) === value && (value !== 0 || 1 / value > 0)) {
    if (value >= 0 && value <= SMALL_MAX) return writer.byte(SMALL + value);
    const position = writer.extend(5);
    writer.bytes[position] = INT32;
    writer.view.setInt32(position + 1, value);
  } else if (Number.isNaN(value)) writer.byte(NAN);
  else {
    const position = writer.extend(9);
    writer.bytes[position] = DOUBLE;
    writer.view.setFloat64(position + 1, value);
  }
}

function writeValue(writer: ByteWriter, value: Value): void {
  if (typeof value === 'number') writeNumber(writer, value);
  else if (typeof value === 'string') writeText(writer, BYTES, value);
  else if (value === null) writer.byte(NULL);
  else if (typeof value === 'boolean') writer.byte(value ? TRUE : FALSE);
  else if (typeof value === 'bigint') writeText(writer, BIGINT, String(value));
  else {
    writer.byte(ARRAY);
    writeRow(writer, value);
  }
}

function writeText(writer: ByteWriter, tag: number, text: string): void {
  writer.byte(tag);
  writeNumber(writer, text.length);
  writer.text(text);
}

export class RowReader {
  #bytes = '';
  #position = 0;

  get isAtEnd(): boolean {
    return this.#position >= this.#bytes.length;
  }

  get rest(): string {
    return this.#bytes.slice(this.#position);
  }

  open(bytes: string, start = 0): this {
    this.#bytes = bytes;
    this.#position = start;
    return this;
  }

  row(): Value[] {
    const length = this.number();
    const row = blankRow(length);
    for (let index = 0; index < length; index++) row[index] = this.#value();
    return row;
  }

  number(): number {
    return this.#number(this.#bytes.charCodeAt(this.#position++));
  }

  #value(): Value {
    const tag = this.#bytes.charCodeAt(this.#position++);
    switch (tag) {
      case NULL:
        return null;
      case FALSE:
      case TRUE:
        return tag === TRUE;
      case BYTES:
        return this.#text();
      case BIGINT:
        return BigInt(this.#text());
      case ARRAY:
        return this.row();
      default:
        return this.#number(tag);
    }
  }

  #number(tag: number): number {
    if (tag >= SMALL) return tag - SMALL;
    if (tag === INT32) return this.#word();
    if (tag === NAN) return Number.NaN;
    if (tag !== DOUBLE) throw new Error('the state of the view has bytes that are no row');
    doubles.setInt32(0, this.#word());
    doubles.setInt32(4, this.#word());
    return doubles.getFloat64(0);
  }

  #word(): number {
    const bytes = this.#bytes;
    const at = this.#position;
    this.#position += 4;
    return (
      (bytes.charCodeAt(at) << 24) |
      (bytes.charCodeAt(at + 1) << 16) |
      (bytes.charCodeAt(at + 2) << 8) |
      bytes.charCodeAt(at + 3)
    );
  }

  #text(): string {
    const length = this.number();
    this.#position += length;
    return this.#bytes.slice(this.#position - length, this.#position);
  }
}

const reader = new RowReader();
