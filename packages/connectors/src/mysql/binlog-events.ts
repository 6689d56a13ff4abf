/** The bytes of the binary log's events: headers, checksums, and the fields of each kind. */
import { crc32 } from 'node:zlib';
import type { ByteReader } from '../capture/byte-reader.ts';
import { inflated } from './compression.ts';
import { uuidOf } from './gtids.ts';
import { hasBit, packed } from './table-map.ts';

const CODE_AT = 4;
const FLAGS_AT = 17;
/** Set in the format event while its file is open, and left out of the checksum. */
const IN_USE_FLAG = 1;
/** In MariaDB's GTID event. */
const PREPARED_XA_FLAG = 64;
const CHECKSUM_BYTES = 4;
/** What LOAD DATA has before its statement, beyond the fields of a query. */
const LOAD_FIELDS_BYTES = 13;
/** A flag of the header, `LOG_EVENT_THREAD_SPECIFIC_F`. */
export const USES_TEMPORARY_TABLE = 4;
export const codes = {
  query: 2,
  rotate: 4,
  format: 15,
  commit: 16,
  load: 18,
  tableMap: 19,
  incident: 26,
  gtid: 33,
  anonymousGtid: 34,
  previousGtids: 35,
  prepare: 38,
  partialUpdate: 39,
  payload: 40,
  taggedGtid: 42,
  mariadbGtid: 162,
  compressedQuery: 165,
};
/** Each kind has three codes: for inserts, updates and deletes. */
export const rowEvents = new Map<number, RowsKind>(
  [
    { first: 23, hasExtra: false, isCompressed: false },
    { first: 30, hasExtra: true, isCompressed: false },
    { first: 166, hasExtra: false, isCompressed: true },
    { first: 169, hasExtra: true, isCompressed: true },
  ].flatMap((kind) =>
    (['c', 'u', 'd'] as const).map((op, index) => [kind.first + index, { ...kind, op }] as const),
  ),
);

export interface Header {
  readonly seconds: number;
  readonly code: number;
  readonly serverId: number;
  readonly size: number;
  readonly end: number;
  readonly flags: number;
}

interface RowsKind {
  readonly op: 'c' | 'u' | 'd';
  readonly hasExtra: boolean;
  readonly isCompressed: boolean;
}

interface Beginning {
  /** The GTID as text, if the transaction has one. */
  readonly id: string | null;
  readonly mysqlGtid?: { readonly server: string; readonly number: number };
  readonly isXa?: boolean;
}

interface Query {
  readonly db: string;
  /** The session's status variables. */
  readonly variables: Buffer;
  readonly bytes: Buffer;
  /** The bytes as UTF-8, which need not be their character set. */
  readonly text: string;
}

/** Of one file. */
export class Checksums {
  /** Unknown until the first format event. */
  #checksumBytes: number | undefined;

  get hasSeenFormat(): boolean {
    return this.#checksumBytes !== undefined;
  }

  /** Returns the event without its CRC-32, if the file has checksums. */
  verified(event: Buffer): Buffer {
    const isFormat = event[CODE_AT] === codes.format;
    // The byte before a format event's checksum names the algorithm of the file; 0 is none.
    if (isFormat) this.#checksumBytes ??= event.at(-1 - CHECKSUM_BYTES) === 0 ? 0 : CHECKSUM_BYTES;
    if (this.#checksumBytes !== CHECKSUM_BYTES) return event;
    const body = event.subarray(0, -CHECKSUM_BYTES);
    const covered = isFormat ? body.with(FLAGS_AT, body.readUInt8(FLAGS_AT) & ~IN_USE_FLAG) : body;
    if (crc32(covered) === event.readUInt32LE(body.length)) return body;
    throw new RangeError('an event does not match its checksum');
  }
}

export function decodeHeader(reader: ByteReader): Header {
  return {
    seconds: reader.littleEndian(4),
    code: reader.byte(),
    serverId: reader.littleEndian(4),
    size: reader.littleEndian(4),
    end: reader.littleEndian(4),
    flags: reader.littleEndian(2),
  };
}

/** For the GTID events of all kinds. */
export function decodeBeginning({ code, serverId }: Header, reader: ByteReader): Beginning {
  if (code === codes.gtid) {
    reader.skip(1);
    const gtid = { server: uuidOf(reader), number: reader.littleEndian(8) };
    return { id: `${gtid.server}:${gtid.number}`, mysqlGtid: gtid };
  }
  if (code !== codes.mariadbGtid) return { id: null };
  const sequence = reader.littleEndian(8);
  const id = `${reader.littleEndian(4)}-${serverId}-${sequence}`;
  return { id, isXa: (reader.byte() & PREPARED_XA_FLAG) !== 0 };
}

export function decodeQuery(header: Header, reader: ByteReader): Query {
  reader.skip(11);
  const size = reader.littleEndian(2);
  reader.skip(header.code === codes.load ? LOAD_FIELDS_BYTES : 0);
  const variables = reader.bytes(size);
  const db = reader.terminated();
  const rest = header.code === codes.compressedQuery ? inflated(reader) : reader;
  const bytes = rest.buffer.subarray(rest.at);
  return { db, variables, bytes, text: rest.text() };
}

/** For a table map, after the table's id. */
export function decodeTableName(reader: ByteReader): {
  readonly db: string;
  readonly table: string;
} {
  reader.skip(3);
  const db = reader.terminated();
  reader.skip(1);
  return { db, table: reader.terminated() };
}

/** For a rows event, after the table's id. Undefined if its rows lack columns. */
export function fullRowsOf(kind: RowsKind, reader: ByteReader): ByteReader | undefined {
  reader.skip(2);
  if (kind.hasExtra) reader.skip(reader.littleEndian(2) - 2);
  const columnCount = packed(reader);
  for (let images = kind.op === 'u' ? 2 : 1; images > 0; images--) {
    const present = reader.bytes((columnCount + 7) >> 3);
    for (let index = 0; index < columnCount; index++) if (!hasBit(present, index)) return undefined;
  }
  return kind.isCompressed ? inflated(reader) : reader;
}

/** When the file was begun, if this is its format event. */
export function creationTimeOf(event: Buffer): number | undefined {
  return event[CODE_AT] === codes.format ? event.readUInt32LE() : undefined;
}
