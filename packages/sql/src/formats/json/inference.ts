/** The columns of JSON without a schema, from samples. */
import { Buffer, isUtf8 } from 'node:buffer';
import { parseExactJson } from '@odradek/world/text/exact-json';
import { scanTime } from '../../columns/iso-times.ts';
import { type Draft, type DraftField, mergedAll, Walk } from '../draft.ts';
import { Envelopes } from './envelope.ts';
import { isJson, skipStart, skipValue } from './scanner.ts';

/** An object with more distinct keys is a map: its keys are data. */
const NESTED_KEYS_MAX = 200;
const COLUMNS_MAX = 1000;

/** Stands for a number in a parsed sample, since `1.0` and `1` differ only in their text. */
class Numeral {
  readonly kind: 'bigint' | 'hugeint' | 'double';

  constructor(text: string) {
    const fits = (bits: number): boolean =>
      /^-?\d{1,39}$/.test(text) && BigInt.asIntN(bits, BigInt(text)) === BigInt(text);
    this.kind = fits(64) ? 'bigint' : fits(128) ? 'hugeint' : 'double';
  }
}

/** The value without Connect's envelope, or `undefined` if the bytes are not JSON. */
export function parseSample(payload: Buffer): unknown {
  const { length } = payload;
  if (!isUtf8(payload) || !isJson(payload, 0, length)) return undefined;
  const first = skipStart(payload, 0, length);
  const start = new Envelopes().payloadOf(payload, first, length) ?? first;
  const text = payload.toString('utf8', start, skipValue(payload, start, length, 0));
  return parseExactJson(text, /\d/, (source) => new Numeral(source));
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !isNumeral(value);
}

/** The type of all the values, which come from `parseSample`. */
export function inferredDraft(
  values: readonly unknown[],
  walk = new Walk(),
  keysMax = COLUMNS_MAX,
): Draft {
  const objects = values.filter(isObject);
  const arrays = values.filter((value) => Array.isArray(value));
  const drafts = [...new Set(values.map(scalarKind))].map((kind): Draft => ({ kind }));
  if (objects.length > 0) drafts.push(objectDraft(objects, walk, keysMax));
  if (arrays.length > 0) {
    const items = (): Draft => inferredDraft(arrays.flat(), walk, NESTED_KEYS_MAX);
    drafts.push(walk.into(arrays, 1, () => ({ kind: 'list', items: items() })));
  }
  return mergedAll(drafts);
}

function objectDraft(objects: Record<string, unknown>[], walk: Walk, keysMax: number): Draft {
  const byKey = new Map<string, unknown[]>();
  for (const object of objects) {
    for (const [key, value] of Object.entries(object)) {
      const values = byKey.get(key) ?? [];
      byKey.set(key, values);
      values.push(value);
    }
  }
  if (byKey.size === 0) return { kind: 'struct', fields: [] };
  const inner = (values: unknown[]): Draft => inferredDraft(values, walk, NESTED_KEYS_MAX);
  if (byKey.size > keysMax) {
    const values = (): Draft => inner([...byKey.values()].flat());
    return walk.into(objects, 1, () => ({
      kind: 'map',
      keys: { kind: 'varchar' },
      values: values(),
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

function isNumeral(value: unknown): value is Numeral {
  return value instanceof Numeral;
}

function scalarKind(value: unknown): Numeral['kind'] | TextKind | 'boolean' | 'unknown' {
  if (isNumeral(value)) return value.kind;
  if (typeof value === 'boolean') return 'boolean';
  return typeof value === 'string' ? textKind(value) : 'unknown';
}

type TextKind = 'varchar' | 'date' | 'timestamp' | 'timestamptz';

/** `12:30` is as likely a score or a duration as a time of day. */
function textKind(text: string): TextKind {
  if (text.length > 64) return 'varchar';
  const bytes = Buffer.from(text);
  const kind = scanTime(bytes, 0, bytes.length);
  return kind === undefined || kind === 'time' ? 'varchar' : kind;
}
