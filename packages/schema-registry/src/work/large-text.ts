/** Copying, escaping or hashing a megabyte takes milliseconds, and a broker may share this event loop. */
import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Schema } from '../model/schema.ts';

const SLICE_LENGTH = 100_000;
const EMPTY_FIELD = '"schema":""';

export function isLarge({ schema }: Schema): boolean {
  return schema.length > SLICE_LENGTH;
}

export async function pauseIfLarge(schema: Schema): Promise<void> {
  // The first may still run before the loop has looked at its sockets again.
  if (isLarge(schema)) await nextTurn().then(() => nextTurn());
}

/** Puts the text into the last field `schema` of `json`, which is empty, one slice in each turn. */
export async function withSchemaText(json: string, { schema }: Schema): Promise<Buffer> {
  assert(json.includes(EMPTY_FIELD));
  const position = json.lastIndexOf(EMPTY_FIELD) + EMPTY_FIELD.length - 1;
  const pieces = [Buffer.from(json.slice(0, position))];
  for (let start = 0; start < schema.length; start += SLICE_LENGTH) {
    // The halves of a split surrogate pair are escaped, and a parser joins them again.
    const quoted = JSON.stringify(schema.slice(start, start + SLICE_LENGTH));
    pieces.push(Buffer.from(quoted).subarray(1, -1));
    await nextTurn();
  }
  return Buffer.concat([...pieces, Buffer.from(json.slice(position))]);
}
