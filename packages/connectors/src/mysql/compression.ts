/** MySQL compresses whole transactions with zstd, and MariaDB single events with zlib. */
import { inflateSync, zstdDecompressSync } from 'node:zlib';
import { ByteReader } from '../capture/byte-reader.ts';
import { packed } from './table-map.ts';

/** MySQL does not compress a larger transaction. */
const BYTES_MAX = 2 ** 30;
const ALGORITHM_FIELD = 2;
const NO_ALGORITHM = 255;
const EVENT_SIZE_AT = 9;
const HEADER_BYTES = 19;

/** The events within a transaction payload. They have neither checksums nor positions. */
export function eventsOfPayload(reader: ByteReader): Buffer[] {
  let isCompressed = true;
  for (let field = packed(reader); field !== 0; field = packed(reader)) {
    const value = new ByteReader(reader.bytes(packed(reader)));
    if (field === ALGORITHM_FIELD) isCompressed = packed(value) !== NO_ALGORITHM;
  }
  const payload = new ByteReader(
    isCompressed ? unpacked(zstdDecompressSync, reader) : reader.buffer.subarray(reader.at),
  );
  const events: Buffer[] = [];
  while (payload.hasMore) {
    const size = payload.buffer.readUInt32LE(payload.at + EVENT_SIZE_AT);
    if (size < HEADER_BYTES) throw new RangeError('a compressed event is too short');
    events.push(payload.bytes(size));
  }
  return events;
}

/** The rest of one of MariaDB's compressed events. */
export function inflated(reader: ByteReader): ByteReader {
  // The low bits count the bytes of the original size.
  reader.skip(reader.byte() & 7);
  return new ByteReader(unpacked(inflateSync, reader));
}

function unpacked(
  unpack: (bytes: Buffer, options: { maxOutputLength: number }) => Buffer,
  { buffer, at }: ByteReader,
): Buffer {
  try {
    return unpack(buffer.subarray(at), { maxOutputLength: BYTES_MAX });
  } catch (cause) {
    throw new RangeError(`a compressed event cannot be unpacked (${cause})`, { cause });
  }
}
