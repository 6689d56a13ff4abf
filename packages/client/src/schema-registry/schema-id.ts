/**
 * How a record names its schema, in Confluent's format: the byte 0 and an id of 4 bytes, or the byte
 * 1 and a GUID of 16. This is in a header, or else at the start of the key or value.
 */
import type { ReadRecord } from '../consumer/record.ts';
import type { RecordPart } from '../serdes/serde.ts';

export const headerNames = { key: '__key_schema_id', value: '__value_schema_id' } as const;

const ID_BYTES = 5;
const GUID_BYTES = 17;

/** The id or GUID that the key or value of a record seems to carry. */
export function schemaIdOf(
  record: Pick<ReadRecord, 'key' | 'value' | 'headers'>,
  part: RecordPart['part'],
): number | string | undefined {
  const bytes = record[part];
  return bytes === null ? undefined : decodeId(idHeader(record, part) ?? bytes);
}

export function idHeader(
  { headers }: Pick<ReadRecord, 'headers'>,
  part: RecordPart['part'],
): Buffer | undefined {
  if (headers.length === 0) return undefined;
  const value = headers.findLast(({ key }) => key === headerNames[part])?.value;
  return value ? Buffer.from(value.buffer, value.byteOffset, value.length) : undefined;
}

export function decodeId(bytes: Buffer): number | string | undefined {
  if (bytes[0] === 0 && bytes.length >= ID_BYTES) return bytes.readInt32BE(1);
  if (bytes[0] !== 1 || bytes.length < GUID_BYTES) return undefined;
  return bytes.toString('hex', 1, GUID_BYTES).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

export function encodeId(id: number | string): Buffer {
  if (typeof id === 'string') return Buffer.from(`01${id.replaceAll('-', '')}`, 'hex');
  const bytes = Buffer.alloc(ID_BYTES);
  bytes.writeInt32BE(id, 1);
  return bytes;
}

export function sizeOfId(id: number | string): number {
  return typeof id === 'string' ? GUID_BYTES : ID_BYTES;
}
