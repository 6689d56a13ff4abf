/** The columns of JSON without a schema, from samples. */
import { isUtf8 } from 'node:buffer';
import { scanTime } from '../../columns/iso-times.ts';
import type { ScalarKind } from '../../model/types.ts';
import { type Draft, type DraftField, mergedAll, Walk } from '../draft.ts';
import { Envelopes } from './envelope.ts';
import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  firstMember,
  isJson,
  LETTER_F,
  LETTER_N,
  LETTER_T,
  nextMember,
  OPEN_ARRAY,
  OPEN_OBJECT,
  passed,
  QUOTE,
  skipColon,
  skipStart,
  skipString,
  skipValue,
} from './scanner.ts';

/** A value with the type of each scalar in its place. Null is `unknown`. */
type Outline = Leaf | Outline[] | ObjectOutline;

type Leaf = ScalarKind | 'unknown' | `${NumberKind} in text`;

type NumberKind = 'bigint' | 'hugeint' | 'double';

const numbersInText = new Map<Leaf, NumberKind>([
  ['bigint in text', 'bigint'],
  ['hugeint in text', 'hugeint'],
  ['double in text', 'double'],
]);

type ObjectOutline = Map<string, Outline>;

/** An object with more distinct keys is a map: its keys are data. */
const NESTED_KEYS_MAX = 200;
const COLUMNS_MAX = 1000;

/** Those of the payloads that are JSON, without Connect's envelope. */
export function outlinesOf(payloads: readonly Buffer[]): Outline[] {
  const envelopes = new Envelopes();
  return payloads
    .filter((payload) => isUtf8(payload) && isJson(payload, 0, payload.length))
    .map((payload) => {
      const first = skipStart(payload, 0, payload.length);
      const at = envelopes.payloadOf(payload, first, payload.length) ?? first;
      return outlineAt(payload, { at });
    });
}

export function isObject(outline: Outline): outline is ObjectOutline {
  return outline instanceof Map;
}

/** The type of all the values. */
export function inferredDraft(
  values: readonly Outline[],
  walk: Walk = new Walk(),
  keysMax: number = COLUMNS_MAX,
): Draft {
  const objects = values.filter(isObject);
  const arrays = values.filter((value) => Array.isArray(value));
  const kinds = new Set(values.filter((value) => typeof value === 'string'));
  const hasNumbers = numbersInText.values().some((kind) => kinds.has(kind));
  const drafts = Array.from(kinds, (leaf): Draft => {
    const number = numbersInText.get(leaf);
    if (number !== undefined) return { kind: hasNumbers ? number : 'varchar' };
    return { kind: leaf as ScalarKind | 'unknown' };
  });
  if (objects.length > 0) drafts.push(objectDraft(objects, walk, keysMax));
  if (arrays.length > 0) {
    const items = (): Draft => inferredDraft(arrays.flat(), walk, NESTED_KEYS_MAX);
    drafts.push(walk.into(arrays, 1, () => ({ kind: 'list', items: items() })));
  }
  return mergedAll(drafts);
}

function objectDraft(objects: readonly ObjectOutline[], walk: Walk, keysMax: number): Draft {
  const byKey = new Map<string, Outline[]>();
  for (const object of objects) {
    for (const [key, value] of object) {
      const values = byKey.get(key);
      if (values === undefined) byKey.set(key, [value]);
      else values.push(value);
    }
  }
  const inner = (values: Outline[]): Draft => inferredDraft(values, walk, NESTED_KEYS_MAX);
  if (byKey.size > keysMax) {
    return walk.into(objects, 1, () => ({
      kind: 'map',
      keys: { kind: 'varchar' },
      values: inner([...byKey.values()].flat()),
    }));
  }
  return walk.into(objects, byKey.size, () => ({
    kind: 'struct',
    fields: Array.from(
      byKey,
      ([key, values]): DraftField => ({ names: [key], type: inner(values) }),
    ),
  }));
}

/** Moves `place` past a value that is known to be valid. */
function outlineAt(bytes: Buffer, place: { at: number }): Outline {
  const { at: start } = place;
  const end = bytes.length;
  if (bytes[start] !== OPEN_OBJECT && bytes[start] !== OPEN_ARRAY) {
    place.at = skipValue(bytes, start, end, 0);
    return scalarKind(bytes, start, place.at);
  }
  const members: Outline = bytes[start] === OPEN_ARRAY ? [] : new Map();
  const close = isObject(members) ? CLOSE_OBJECT : CLOSE_ARRAY;
  place.at = firstMember(bytes, start, end, close);
  while (place.at >= 0) {
    if (isObject(members)) members.set(keyAt(bytes, place), outlineAt(bytes, place));
    else members.push(outlineAt(bytes, place));
    place.at = nextMember(bytes, place.at, end, close);
  }
  place.at = -place.at;
  return members;
}

function keyAt(bytes: Buffer, place: { at: number }): string {
  const { at: start } = place;
  const { escapes } = passed;
  const end = skipString(bytes, start, bytes.length);
  place.at = skipColon(bytes, end, bytes.length);
  return escapes === passed.escapes
    ? bytes.toString(undefined, start + 1, end - 1)
    : (JSON.parse(bytes.toString(undefined, start, end)) as string);
}

function scalarKind(bytes: Buffer, start: number, end: number): Leaf {
  const first = bytes[start];
  if (first === LETTER_N) return 'unknown';
  if (first === LETTER_T || first === LETTER_F) return 'boolean';
  if (first !== QUOTE) return numberKind(bytes, start, end);
  if (isExactNumeral(bytes, start + 1, end - 1))
    return `${numberKind(bytes, start + 1, end - 1)} in text`;
  const kind = scanTime(bytes, start + 1, end - 1);
  // `12:30` is as likely a score or a duration as a time of day.
  return kind === undefined || kind === 'time' ? 'varchar' : kind;
}

/** Whether a text loses nothing as a number, as `007` and a fraction with many digits would. */
function isExactNumeral(bytes: Buffer, start: number, end: number): boolean {
  if (end - start > 38 || (bytes[start] ?? 0) > 0x39) return false;
  const text = bytes.toString('latin1', start, end);
  if (/^(0|-?[1-9]\d*)$/.test(text)) return true;
  return /^-?\d+\.\d+$/.test(text) && String(Number(text)) === text.replace(/\.?0*$/, '');
}

function numberKind(bytes: Buffer, start: number, end: number): NumberKind {
  for (let at = start + 1; at < end; at++) if (((bytes[at] ?? 0) & 0xf0) !== 0x30) return 'double';
  if (end - start <= 18) return 'bigint';
  if (end - start > 40) return 'double';
  const value = BigInt(bytes.toString('latin1', start, end));
  if (BigInt.asIntN(64, value) === value) return 'bigint';
  return BigInt.asIntN(128, value) === value ? 'hugeint' : 'double';
}
