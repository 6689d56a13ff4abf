/**
 * One record: how it looks to readers (a view that copies nothing) and how it is written in
 * format 2.
 *
 * Which batch it stands in and what surrounds it: `reader.ts`, `builder.ts`.
 * Spec: https://kafka.apache.org/documentation/#record; headers in KIP-82.
 */
import { Buffer } from 'node:buffer';
import {
  type Cursor,
  readVarint,
  varintSize,
  varlongSize,
  writeVarint,
  writeVarlong,
} from '../codec/varint.ts';
import { readUtf8, writeUtf8 } from './text.ts';

export interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/** Text is written as UTF-8. */
export type Content = Uint8Array | string;

/** A record to be written. */
export interface NewRecord {
  readonly timestamp: number;
  readonly key: Content | null;
  readonly value: Content | null;
  readonly headers?: readonly NewHeader[] | undefined;
}

export interface NewHeader {
  readonly key: string;
  readonly value: Content | null;
}

/** Where the parts of a record lie in its buffer; sizes below 0 mean null. */
interface RecordLayout {
  readonly keyAt: number;
  readonly keySize: number;
  readonly valueAt: number;
  readonly valueSize: number;
  readonly headersAt: number;
  readonly headerCount: number;
  /** With its length prefix. */
  readonly size: number;
}

/** A record that was read. Parts are views made when asked for: keep the result, not the question. */
export class RecordView {
  readonly offset: number;
  readonly timestamp: number;
  /** −1 when the producer was not idempotent. */
  readonly sequence: number;
  readonly size: number;
  readonly headerCount: number;
  #buffer: Buffer;
  #keyAt: number;
  #keySize: number;
  #valueAt: number;
  #valueSize: number;
  #headersAt: number;

  constructor(
    buffer: Buffer,
    offset: number,
    timestamp: number,
    sequence: number,
    layout: RecordLayout,
  ) {
    this.offset = offset;
    this.timestamp = timestamp;
    this.sequence = sequence;
    this.size = layout.size;
    this.headerCount = layout.headerCount;
    this.#buffer = buffer;
    this.#keyAt = layout.keyAt;
    this.#keySize = layout.keySize;
    this.#valueAt = layout.valueAt;
    this.#valueSize = layout.valueSize;
    this.#headersAt = layout.headersAt;
  }

  /** For `BatchReader`, when its caller keeps no record: this view becomes that of another one. */
  moveTo(
    buffer: Buffer,
    offset: number,
    timestamp: number,
    sequence: number,
    layout: RecordLayout,
  ): this {
    // oxlint-disable-next-line typescript/no-this-alias -- for all other code, these stay read-only
    const self: { -readonly [Name in keyof RecordView]: RecordView[Name] } = this;
    self.offset = offset;
    self.timestamp = timestamp;
    self.sequence = sequence;
    self.size = layout.size;
    self.headerCount = layout.headerCount;
    if (this.#buffer !== buffer) this.#buffer = buffer;
    this.#keyAt = layout.keyAt;
    this.#keySize = layout.keySize;
    this.#valueAt = layout.valueAt;
    this.#valueSize = layout.valueSize;
    this.#headersAt = layout.headersAt;
    return this;
  }

  get hasKey(): boolean {
    return this.#keySize >= 0;
  }

  get hasValue(): boolean {
    return this.#valueSize >= 0;
  }

  get key(): Buffer | null {
    return view(this.#buffer, this.#keyAt, this.#keySize);
  }

  get value(): Buffer | null {
    return view(this.#buffer, this.#valueAt, this.#valueSize);
  }

  /** The key as UTF-8. Faster than `key.toString()`, because it needs no view. */
  get keyText(): string | null {
    return text(this.#buffer, this.#keyAt, this.#keySize);
  }

  get valueText(): string | null {
    return text(this.#buffer, this.#valueAt, this.#valueSize);
  }

  /** What the positions below refer to. With them, a decoder needs no view. */
  get bytes(): Buffer {
    return this.#buffer;
  }

  get keyStart(): number {
    return this.#keyAt;
  }

  /** Before `keyStart` if the key is null. */
  get keyEnd(): number {
    return this.#keyAt + this.#keySize;
  }

  get valueStart(): number {
    return this.#valueAt;
  }

  /** Before `valueStart` if the value is null. */
  get valueEnd(): number {
    return this.#valueAt + this.#valueSize;
  }

  /** Unlike `headers`, it makes no objects. `name` is in UTF-8. */
  hasHeader(name: Uint8Array): boolean {
    const buffer = this.#buffer;
    headerCursor.at = this.#headersAt;
    for (let index = 0; index < this.headerCount; index++) {
      const keySize = readVarint(buffer, headerCursor, buffer.length);
      const keyAt = headerCursor.at;
      if (keySize === name.length && buffer.compare(name, 0, keySize, keyAt, keyAt + keySize) === 0)
        return true;
      headerCursor.at += keySize;
      const valueSize = readVarint(buffer, headerCursor, buffer.length);
      headerCursor.at += Math.max(valueSize, 0);
    }
    return false;
  }

  /** Decoded anew each time; their structure was checked when the record was read. */
  get headers(): RecordHeader[] {
    const headers: RecordHeader[] = [];
    const buffer = this.#buffer;
    const cursor: Cursor = { at: this.#headersAt };
    for (let index = 0; index < this.headerCount; index++) {
      const keySize = readVarint(buffer, cursor, buffer.length);
      const key = readUtf8(buffer, cursor.at, keySize);
      cursor.at += keySize;
      const valueSize = readVarint(buffer, cursor, buffer.length);
      const value = view(buffer, cursor.at, valueSize);
      cursor.at += Math.max(valueSize, 0);
      headers.push({ key, value });
    }
    return headers;
  }
}

const headerCursor: Cursor = { at: 0 };
const NO_HEADERS: readonly NewHeader[] = [];
/** Besides key, value and headers, a record takes at most: length, attributes and two deltas. */
const RECORD_OVERHEAD_MAX = 21;

/** What `measureRecord` found of the record that it saw last; sizes below 0 mean null. */
const measured = { keySize: -1, valueSize: -1, headersSize: 1 };

/** Has to come before `writeRecord`. Answers a bound on its size that holds at any offset and time. */
export function measureRecord({ key, value, headers }: NewRecord): number {
  const keySize = contentSize(key);
  const valueSize = contentSize(value);
  const headersSize = headers === undefined || headers.length === 0 ? 1 : sizeOfHeaders(headers);
  measured.keySize = keySize;
  measured.valueSize = valueSize;
  measured.headersSize = headersSize;
  return RECORD_OVERHEAD_MAX + sizeWithPrefix(keySize) + sizeWithPrefix(valueSize) + headersSize;
}

/**
 * Writes the record that was measured last where there is room for the bound, and returns the
 * position after it.
 */
export function writeRecord(
  buffer: Buffer,
  at: number,
  record: NewRecord,
  offsetDelta: number,
  timestampDelta: number,
): number {
  const { keySize, valueSize, headersSize } = measured;
  const bodySize =
    1 +
    varlongSize(timestampDelta) +
    varintSize(offsetDelta) +
    sizeWithPrefix(keySize) +
    sizeWithPrefix(valueSize) +
    headersSize;
  let position = writeVarint(buffer, at, bodySize);
  buffer[position++] = 0;
  position = writeVarlong(buffer, position, timestampDelta);
  position = writeVarint(buffer, position, offsetDelta);
  position = writeContent(buffer, position, record.key, keySize);
  position = writeContent(buffer, position, record.value, valueSize);
  if (headersSize === 1) return writeVarint(buffer, position, 0);
  return writeHeaders(buffer, position, record.headers ?? NO_HEADERS);
}

function writeHeaders(buffer: Buffer, at: number, headers: readonly NewHeader[]): number {
  let position = writeVarint(buffer, at, headers.length);
  for (const { key, value } of headers) {
    position = writeContent(buffer, position, key, contentSize(key));
    position = writeContent(buffer, position, value, contentSize(value));
  }
  return position;
}

function sizeOfHeaders(headers: readonly NewHeader[]): number {
  let size = varintSize(headers.length);
  for (const { key, value } of headers) {
    size += sizeWithPrefix(contentSize(key)) + sizeWithPrefix(contentSize(value));
  }
  return size;
}

function contentSize(content: Content | null): number {
  if (content === null) return -1;
  return typeof content === 'string' ? Buffer.byteLength(content) : content.length;
}

function sizeWithPrefix(size: number): number {
  return size < 0 ? 1 : varintSize(size) + size;
}

function writeContent(buffer: Buffer, at: number, content: Content | null, size: number): number {
  const position = writeVarint(buffer, at, size);
  if (content === null) return position;
  if (typeof content === 'string') writeUtf8(buffer, position, content, size);
  else buffer.set(content, position);
  return position + size;
}

function text(buffer: Buffer, at: number, size: number): string | null {
  return size < 0 ? null : readUtf8(buffer, at, size);
}

function view(buffer: Buffer, at: number, size: number): Buffer | null {
  return size < 0 ? null : buffer.subarray(at, at + size);
}
