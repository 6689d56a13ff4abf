/** Records as the bytes and names of systems that have no schemas. */
import { isUtf8 } from 'node:buffer';
import {
  asBuffer,
  type ConnectRecord,
  DataError,
  isNull,
  parseJson,
  type Schema,
  schemas,
  setting,
  toJsonText,
} from '@odradek/connect';
import { decodeText, TextError } from '@odradek/world/text';

export const payloadFormat = setting.oneOf('bytes', 'text', 'json');

/** Throws `DataError`. */
export function decodePayload(
  bytes: Buffer,
  format: 'bytes' | 'text' | 'json',
): Pick<ConnectRecord, 'value' | 'valueSchema'> {
  if (format === 'bytes') return { value: bytes, valueSchema: schemas.bytes };
  try {
    const text = decodeText(bytes);
    return format === 'text'
      ? { value: text, valueSchema: schemas.string }
      : { value: parseJson(text) };
  } catch (error) {
    throw error instanceof TextError ? new DataError(error.message) : error;
  }
}

/** Bytes and strings stay as they are, and all else becomes JSON. */
export function encodePayload(value: unknown, schema: Schema | undefined): Buffer {
  if (value instanceof Uint8Array) return asBuffer(value);
  if (isNull(value)) return Buffer.alloc(0);
  return Buffer.from(typeof value === 'string' ? value : toJsonText(value, schema));
}

/** Replaces `${topic}` and `${key}`. Neither can add a level to a path, or leave one. */
export function fillPath(template: string, { topic, key, keySchema }: ConnectRecord): string {
  return template.replaceAll(/\$\{(topic|key)\}/g, (_, name) => {
    const bytes = name === 'topic' ? Buffer.from(topic) : encodePayload(key, keySchema);
    const text = isUtf8(bytes) ? encodeURIComponent(String(bytes)) : percentEncoded(bytes);
    if (/^\.{0,2}$/.test(text))
      throw new DataError(`the ${name} "${text}" cannot be part of a path`);
    return text;
  });
}

function percentEncoded(bytes: Buffer): string {
  return bytes.toString('hex').toUpperCase().replaceAll(/../g, '%$&');
}
