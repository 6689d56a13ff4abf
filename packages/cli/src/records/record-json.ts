/**
 * Records as lines of JSON, for `consume --json` and `produce --json`. Bytes that are not valid
 * UTF-8 are written as Base64, in an object. For a key that is one of Java's numbers, that also has the number.
 */

import type { ConsumerRecord, ProducerRecord } from '@odradek/client';
import { integerKeyOf } from '@odradek/records/plain-bytes';
import { UsageMistake } from '../process/failure.ts';

type Bytes = string | null | { readonly base64: string; readonly integer?: string };

export function jsonOf(record: ConsumerRecord): string {
  const { topic, partition, offset, timestamp, key, value } = record;
  const headers = record.headers.map((header) => [header.key, bytesOut(header.value)]);
  return JSON.stringify({
    topic,
    partition,
    offset,
    timestamp,
    key: keyOut(key),
    value: bytesOut(value),
    headers,
  });
}

/** The digits are text, since readers of JSON round a large number. */
function keyOut(key: Buffer | null): Bytes {
  const integer = key === null ? undefined : integerKeyOf(key);
  return key === null || integer === undefined
    ? bytesOut(key)
    : { base64: key.toString('base64'), integer: String(integer) };
}

function bytesOut(bytes: Uint8Array | null): Bytes {
  if (bytes === null) return null;
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const text = buffer.toString('utf8');
  return Buffer.from(text, 'utf8').equals(buffer) ? text : { base64: buffer.toString('base64') };
}

type Fields = Readonly<Record<string, unknown>>;

/** The offset is ignored when producing. */
const fieldNames = ['topic', 'partition', 'offset', 'timestamp', 'key', 'value', 'headers'];

/** Editors leave such lines, and they are no JSON. */
export function isBlank(line: Buffer): boolean {
  return line.every(isSpace);
}

const isSpace = (byte: number): boolean => byte === 0x20 || byte === 0x09 || byte === 0x0d;

/** Throws a `UsageMistake` for an invalid line. */
export function recordOfJson(line: string): ProducerRecord | Omit<ProducerRecord, 'topic'> {
  const fields = fieldsOf(line);
  const { topic, partition, timestamp, headers = [] } = fields;
  if (topic !== undefined && typeof topic !== 'string') throw wrong('topic', 'a text');
  return {
    ...(topic === undefined ? {} : { topic }),
    partition: numberIn('partition', partition),
    timestamp: timestamp === -1 ? undefined : numberIn('timestamp', timestamp),
    key: bytesIn('key', fields['key']),
    value: bytesIn('value', fields['value']),
    headers: headersIn(headers),
  };
}

function fieldsOf(line: string): Fields {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    throw new UsageMistake('not JSON, as --json requires');
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new UsageMistake('a record must be an object such as {"key":"k","value":"v"}');
  }
  const stranger = Object.keys(value).find((name) => !fieldNames.includes(name));
  if (stranger === undefined) return value as Fields;
  throw new UsageMistake(`a record has no field "${stranger}", only ${fieldNames.join(', ')}`);
}

function numberIn(name: string, value: unknown): number | undefined {
  if (value === undefined) return undefined;
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
  throw wrong(name, 'a whole number');
}

function bytesIn(name: string, value: unknown): Buffer | string | null {
  if (value === undefined || value === null) return null;
  if (typeof value === 'string') return value;
  if (typeof value === 'object' && 'base64' in value && typeof value.base64 === 'string') {
    const bytes = Buffer.from(value.base64, 'base64');
    if ('integer' in value && String(value.integer) !== String(integerKeyOf(bytes)))
      throw wrong(
        name,
        'written from its "base64", which has another "integer": remove that, or change both',
      );
    if (bytes.toString('base64') === value.base64) return bytes;
  }
  throw wrong(name, 'a string, null, or {"base64":"…"}');
}

function headersIn(headers: unknown): { key: string; value: Buffer | string | null }[] {
  const expected = 'an array such as [["name","value"]]';
  if (!Array.isArray(headers)) throw wrong('headers', expected);
  return headers.map((header: unknown) => {
    if (!Array.isArray(header) || header.length !== 2) throw wrong('headers', expected);
    const [key, value]: unknown[] = header;
    if (typeof key !== 'string') throw wrong('headers', expected);
    return { key, value: bytesIn(`header ${key}`, value) };
  });
}

function wrong(name: string, expected: string): UsageMistake {
  return new UsageMistake(`"${name}" is ${expected}`);
}
