/** Reads the usual body of a v2 produce request quickly: no white space, and records with only a key and a value. */
import { type Buffer, isUtf8 } from 'node:buffer';
import { limits } from '../base/limits.ts';
import { afterCompact, GAVE_UP } from '../records/compact-scan.ts';
import { afterSpace, CLOSING, COMMA, OBJECT } from '../records/json-scan.ts';
import type { NewRecord } from '../records/writer.ts';

export type GivenRecord = { -readonly [Name in keyof NewRecord]: NewRecord[Name] };

const ascii = (text: string): Uint8Array => new TextEncoder().encode(text);
const opening = ascii('{"records":[');
const keyName = ascii('"key":');
const valueName = ascii('"value":');
const closing = ascii(']}');
const NULL_START = 0x6e;

/** `undefined` for any other body, which may still be valid. */
export function readCompactRecords(bytes: Buffer, topic: string): GivenRecord[] | undefined {
  if (!has(bytes, 0, opening)) return undefined;
  const records: GivenRecord[] = [];
  let at = opening.length - 1;
  do {
    const record = emptyRecord(topic);
    at = fill(record, bytes, at + 1);
    if (at === GAVE_UP || records.push(record) > limits.requestRecords) return undefined;
  } while (bytes[at] === COMMA);
  const isWhole =
    has(bytes, at, closing) && afterSpace(bytes, at + closing.length) === bytes.length;
  return isWhole && isUtf8(bytes) ? records : undefined;
}

/** With all fields, so that every record has the same shape. */
export function emptyRecord(topic: string): GivenRecord {
  return {
    topic,
    partition: undefined,
    key: undefined,
    value: undefined,
    headers: undefined,
    timestamp: undefined,
  };
}

/** Returns the position after the record. */
function fill(record: GivenRecord, bytes: Buffer, recordStart: number): number {
  if (bytes[recordStart] !== OBJECT) return GAVE_UP;
  let at = recordStart;
  do {
    const isKey = record.key === undefined && has(bytes, at + 1, keyName);
    if (!isKey && !(record.value === undefined && has(bytes, at + 1, valueName))) return GAVE_UP;
    const start = at + 1 + (isKey ? keyName : valueName).length;
    at = afterCompact(bytes, start);
    if (at === GAVE_UP) return GAVE_UP;
    const json = bytes[start] === NULL_START ? null : bytes.subarray(start, at);
    if (isKey) record.key = json;
    else record.value = json;
  } while (bytes[at] === COMMA);
  return bytes[at] === OBJECT + CLOSING && record.value !== undefined ? at + 1 : GAVE_UP;
}

function has(bytes: Uint8Array, at: number, expected: Uint8Array): boolean {
  for (let index = 0; index < expected.length; index++)
    if (bytes[at + index] !== expected[index]) return false;
  return true;
}
