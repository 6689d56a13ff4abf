/** The response that tells the offset or the error of each record, in the form of Confluent's v2 API. */
import { Buffer } from 'node:buffer';
import type { Acknowledgement } from '@odradek/client';
import { HttpError, Reply } from '@odradek/rest';
import * as z from 'zod/mini';
import { codes, errorJson, isTemporary } from '../base/errors.ts';
import type { Outcome } from '../records/writer.ts';

const nullableNumber = z.nullable(z.int());

export const offsetsResponse = {
  offsets: z.array(
    z.object({
      partition: nullableNumber,
      offset: nullableNumber,
      error_code: nullableNumber,
      error: z.nullable(z.string()),
    }),
  ),
};

interface Form {
  /** Which records must be written for the status 200. Many senders look at nothing else. */
  readonly needs: 'any' | 'all';
  /** Further members as JSON in ASCII, each after a comma. */
  readonly more?: string;
}

const ascii = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text));
const END = ',"error_code":null,"error":null}';
const opening = ascii('{"offsets":[{"partition":');
const beforeOffset = ascii(',"offset":');
const between = ascii(`${END},{"partition":`);
/** With the digits of the largest partition and offset. */
const RECORD_BYTES_MAX = between.length + beforeOffset.length + 10 + 16;
const ZERO = 0x30;
const GROUP = 1e9;

export function offsetsReply(outcomes: readonly Outcome[], { needs, more = '' }: Form): Reply {
  if (areAllKnown(outcomes)) return new Reply(200, writtenBody(outcomes, more));
  const offsets = outcomes.map((each) =>
    each instanceof HttpError
      ? { partition: null, offset: null, error_code: recordCodeOf(each), error: each.message }
      : { partition: each.partition, offset: each.offset, error_code: null, error: null },
  );
  const members = `"offsets":${JSON.stringify(offsets)}${more}`;
  const errors = outcomes.filter((each) => each instanceof HttpError);
  const [first] = errors;
  if (first === undefined || (needs === 'any' && errors.length < outcomes.length))
    return new Reply(200, `{${members}}`);
  return new Reply(first.status, `${JSON.stringify(errorJson(first)).slice(0, -1)},${members}}`);
}

function areAllKnown(outcomes: readonly Outcome[]): outcomes is readonly Acknowledgement[] {
  for (const each of outcomes) if (each instanceof HttpError || each.offset < 0) return false;
  return outcomes.length > 0;
}

/** As bytes, which spares joining a text for each record, and then measuring and encoding the whole. */
function writtenBody(written: readonly Acknowledgement[], more: string): Buffer {
  const closing = `${END}]${more}}`;
  const bytes = Buffer.allocUnsafe(written.length * RECORD_BYTES_MAX + closing.length);
  let at = 0;
  for (const { partition, offset } of written) {
    const before = at === 0 ? opening : between;
    bytes.set(before, at);
    at = putNumber(bytes, at + before.length, partition);
    bytes.set(beforeOffset, at);
    at = putNumber(bytes, at + beforeOffset.length, offset);
  }
  return bytes.subarray(0, at + bytes.write(closing, at, 'latin1'));
}

/** Returns the position after it. Nine digits at a time fit the arithmetic of 32 bits. */
function putNumber(bytes: Buffer, start: number, value: number): number {
  if (value >= GROUP)
    return putDigits(bytes, putNumber(bytes, start, Math.floor(value / GROUP)), value % GROUP, 9);
  let count = 1;
  for (let bound = 10; bound <= value; bound *= 10) count++;
  return putDigits(bytes, start, value, count);
}

function putDigits(bytes: Buffer, start: number, value: number, count: number): number {
  let rest = value | 0;
  for (let at = start + count - 1; at >= start; at--) {
    const next = (rest / 10) | 0;
    bytes[at] = ZERO + rest - 10 * next;
    rest = next;
  }
  return start + count;
}

/** Confluent's clients know four codes for a record, and send it again after `recordRetriable`. */
function recordCodeOf(error: HttpError): number {
  if (error.status === 401) return codes.unauthorized;
  if (error.status === 403) return codes.forbidden;
  // Java's client takes a missing topic or partition for one that may still appear.
  return isTemporary(error) || error.status === 404 ? codes.recordRetriable : codes.recordRefused;
}
