/** Looks for a text in a record, however the record spells it. */
import type { ConsumerRecord } from '@odradek/client';
import { windows1252 } from '@odradek/world/text';
import type { Decoded } from './decoder.ts';
import type { Message } from './message.ts';

const jsonEscapes = /(?:\\(?:u[\da-fA-F]{4}|["\\/bfnrt]))+/g;
/** JSON in a string of JSON has its escapes escaped. */
const NESTING_MAX = 3;

/** `wanted` is in lower case. Without `record`, only what is shown is searched. */
export function hasText(
  wanted: string,
  { key, value, headers }: Message,
  record: Pick<ConsumerRecord, 'key' | 'value' | 'headers'> | undefined,
): boolean {
  return (
    wanted === '' ||
    isInPart(wanted, value, record?.value) ||
    isInPart(wanted, key, record?.key) ||
    headers.some(
      (each, index) =>
        isIn(wanted, each.key) || isInPart(wanted, each.value, record?.headers[index]?.value),
    )
  );
}

function isInPart(wanted: string, part: Decoded | null, bytes?: Uint8Array | null): boolean {
  if (part === null) return false;
  if (isIn(wanted, part.text)) return true;
  const isPlain = part.format === 'text' && !part.text.includes('\ufffd');
  if (!bytes || isPlain || part.format === 'schema') return false;
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  // Without its zeros, the Latin letters of UTF-16 are Latin-1.
  return isIn(wanted, buffer.toString()) || isIn(wanted, windows1252(buffer).replaceAll('\0', ''));
}

function isIn(wanted: string, text: string, depth = 0): boolean {
  if (text.toLowerCase().includes(wanted)) return true;
  if (depth === NESTING_MAX || !text.includes('\\')) return false;
  const unescaped = text.replaceAll(jsonEscapes, (escapes) => JSON.parse(`"${escapes}"`));
  return isIn(wanted, unescaped, depth + 1);
}
