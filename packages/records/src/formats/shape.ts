/** The type of a topic's keys or values, from its schemas and from samples of its records. */

import type { ParsedSchema } from '@odradek/schemas';
import { builderOf } from '../columns/builder.ts';
import { Misfit } from '../columns/misfit.ts';
import { integerKeyOf, isText } from '../model/plain-bytes.ts';
import { DECIMAL_DIGITS_MAX, type ScalarKind, type SqlType } from '../model/types.ts';
import { declaredPlaceholderOf } from './change-events.ts';
import { type ConnectSchema, connectDraft } from './connect/schema.ts';
import { type Decode, decoderOf } from './decoder.ts';
import {
  type Draft,
  extended,
  mergedAll,
  type Shape,
  shapeOf,
  unknown,
  withFirstDefaults,
  withUntypedFields,
} from './draft.ts';
import { Envelopes } from './json/envelope.ts';
import { inferredDraft, isObject, outlinesOf } from './json/inference.ts';
import { skipStart } from './json/scanner.ts';
import { messageAt, messageIndexesOf } from './protobuf/messages.ts';
import { draftsOf, fingerprintOf } from './schema-drafts.ts';

export type { Shape } from './draft.ts';
export type { Hints } from './hints.ts';

export interface Evidence {
  /** Those of the subject, the oldest first. */
  readonly versions: readonly ParsedSchema[];
  readonly samples: readonly Sample[];
  /** The schema that holds now, if that is an earlier version, as after a change that was undone. */
  readonly present?: ParsedSchema | undefined;
  /** Set if the samples may be numbers, or else have the schema of another topic. */
  readonly isUnsure?: boolean;
}

export interface Sample {
  readonly writer: ParsedSchema | undefined;
  /** What follows the schema id. */
  readonly payload: Buffer;
  /** Only the time tells which of two schemas in envelopes is the newer. */
  readonly timeMs?: number;
}

/** The share of samples that must agree, so that the others count as bad records. */
const MOST = 0.9;

export function valueShape(evidence: Evidence): Shape {
  return shapeFrom(evidence, plainValues);
}

export function keyShape(evidence: Evidence): Shape {
  return shapeFrom(evidence, plainKeys, withFirstDefaults);
}

function shapeFrom(
  evidence: Evidence,
  infer: (payloads: readonly Buffer[]) => Draft,
  adjust = (declared: Draft): Draft => declared,
): Shape {
  if (evidence.isUnsure) return { type: { kind: 'blob' } };
  const { samples } = evidence;
  const { carried, bare } = sortedOut(samples);
  const plain =
    bare.length === 0 ? unknown : withUntypedFields(infer(bare.map(({ payload }) => payload)));
  const drafts = [...schemaDrafts(evidence), ...carried.map(connectDraft)];
  const newest = drafts.at(-1);
  if (newest === undefined)
    return refined(shapeOf(samples.length === 0 ? { kind: 'varchar' } : plain), samples);
  const declared = adjust(mergedAll(drafts));
  // A subject does not make records fit it, and a few records without a schema do not change it.
  const isRecord = plain.kind === 'struct' && declared.kind === 'struct';
  if (!isRecord && bare.length > samples.length / 2) return refined(shapeOf(plain), samples);
  const placeholders = [...new Set(drafts.flatMap((draft) => declaredPlaceholderOf(draft) ?? []))];
  const schemas = {
    newest,
    count: drafts.length,
    fingerprints: [...new Set(drafts.map(fingerprintOf))],
    ...(placeholders.length > 0 && { placeholders }),
  };
  const withoutSchema = new Set(bare);
  const added = isRecord ? extended(declared, plain) : declared;
  const addedNames =
    isRecord && added.kind === 'struct'
      ? added.fields.slice(declared.fields.length).map(({ names }) => names[0])
      : [];
  return refined(
    { ...shapeOf(added), schemas },
    samples,
    (sample, { path }) =>
      !withoutSchema.has(sample) || addedNames.includes(path.split(/[.[]/)[0] ?? ''),
  );
}

/** The schemas in envelopes, the oldest first, and the samples that have no schema at all. */
function sortedOut(samples: readonly Sample[]): { carried: ConnectSchema[]; bare: Sample[] } {
  const envelopes = new Envelopes();
  const lastTimes = new Map<ConnectSchema, number>();
  const bare = samples.filter(({ writer, payload, timeMs = 0 }) => {
    if (writer !== undefined) return false;
    const schema = isEnvelope(envelopes, payload) ? envelopes.schema : undefined;
    if (schema !== undefined)
      lastTimes.set(schema, Math.max(timeMs, lastTimes.get(schema) ?? timeMs));
    return schema === undefined;
  });
  const carried = [...lastTimes]
    .sort(([, one], [, other]) => one - other)
    .map(([schema]) => schema);
  return { carried, bare };
}

/** Whether it is JSON in Connect's envelope, with a schema. */
export function carriesSchema(payload: Buffer): boolean {
  const envelopes = new Envelopes();
  return isEnvelope(envelopes, payload) && envelopes.schema !== undefined;
}

function isEnvelope(envelopes: Envelopes, payload: Buffer): boolean {
  const { length } = payload;
  return envelopes.payloadIfAny(payload, skipStart(payload, 0, length), length) !== undefined;
}

/** The oldest first. */
export function schemaDrafts({ versions, samples, present }: Evidence): Draft[] {
  const texts = new Set(versions.map(({ text }) => text));
  const writers = new Set(samples.flatMap(({ writer }) => writer ?? []));
  const schemas = [...[...writers].filter(({ text }) => !texts.has(text)), ...versions];
  if (present !== undefined) schemas.push(present);
  if (schemas.length === 0) return [];
  const messages = messageNames(samples);
  const drafts = schemas.flatMap((schema) => draftsOf(schema, messages));
  const draft = mergedAll(drafts);
  if (draft.kind !== 'unknown' && (draft.kind !== 'struct' || draft.fields.length > 0))
    return drafts;
  // A JSON schema may say nothing about the fields.
  const open = samples.filter(({ writer }) => writer?.type === 'JSON');
  return [withUntypedFields(inferredDraft(outlinesOf(open.map(({ payload }) => payload))))];
}

/** A Protobuf file has several messages, and only records say which of them a topic has. */
function messageNames(samples: readonly Sample[]): Set<string> {
  const names = new Set<string>();
  const seen = new Map<ParsedSchema, Set<string>>();
  for (const { writer, payload } of samples) {
    if (writer?.type !== 'PROTOBUF') continue;
    misfitOf(() => {
      const { indexes } = messageIndexesOf(payload);
      const known = seen.get(writer) ?? new Set();
      if (known.has(indexes.join())) return;
      seen.set(writer, known.add(indexes.join()));
      names.add(messageAt(writer, indexes).type.typeName);
    });
  }
  return names;
}

function plainValues(payloads: readonly Buffer[]): Draft {
  const values = outlinesOf(payloads);
  const present = values.filter((value) => value !== 'unknown');
  const objects = present.filter(isObject);
  const badCount = payloads.length - values.length;
  if (objects.length > 0 && objects.length >= (present.length + badCount) / 2)
    return inferredDraft(objects);
  if (values.length < MOST * payloads.length) return textOrBytes(payloads);
  const draft = inferredDraft(values);
  // A `varchar` would get the bytes as they are, with their quotes.
  return draft.kind === 'varchar' && badCount === 0 ? { kind: 'json' } : draft;
}

function plainKeys(payloads: readonly Buffer[]): Draft {
  const envelopes = new Envelopes();
  const wrapped = payloads.filter((payload) => isEnvelope(envelopes, payload));
  if (wrapped.length > payloads.length / 2) return inferredDraft(outlinesOf(wrapped));
  if (payloads.every(isText)) return { kind: 'varchar' };
  const sizes = new Set(payloads.map(({ length }) => length));
  // Some integers are text by chance, and some look like doubles.
  if (sizes.size > 1 || payloads.every((key) => integerKeyOf(key) === undefined))
    return { kind: 'blob' };
  return { kind: sizes.has(4) ? 'integer' : 'bigint' };
}

function textOrBytes(payloads: readonly Buffer[]): Draft {
  return { kind: payloads.filter(isText).length >= MOST * payloads.length ? 'varchar' : 'blob' };
}

const finer: Partial<Record<SqlType['kind'], ScalarKind>> = {
  timestamp: 'timestamp_ns',
  timestamptz: 'timestamptz_ns',
  time: 'varchar',
  interval: 'varchar',
};

/**
 * JSON and Protobuf do not say whether a time has nanoseconds. Columns that hold them span only the
 * years 1678 to 2261, so a column gets them only if a sample needs them. The same goes for
 * the places of a decimal without a fixed scale. `counts` says whether a misfit may change a column.
 */
function refined(
  shape: Shape,
  samples: readonly Sample[],
  counts: (sample: Sample, misfit: Misfit) => boolean = () => true,
): Shape {
  if (!mayBeCoarse(shape.type)) return shape;
  const target = builderOf(shape.type);
  const decoders = new Map<ParsedSchema | undefined, Decode>();
  for (const sample of samples) {
    const { writer, payload } = sample;
    const decode = decoders.get(writer) ?? decoderOf(writer, target, shape.hints);
    decoders.set(writer, decode);
    const misfit = misfitOf(() => decode(payload, 0, payload.length));
    target.truncate(0);
    if (misfit?.tooCoarse === undefined || !counts(sample, misfit)) continue;
    const kind = finer[misfit.tooCoarse.kind];
    const type = misfit.finer ?? (kind && { kind });
    if (type !== undefined)
      return refined(
        { ...shape, type: replaced(shape.type, misfit.tooCoarse, type) },
        samples,
        counts,
      );
  }
  return shape;
}

function mayBeCoarse(type: SqlType): boolean {
  if (type.kind === 'list') return mayBeCoarse(type.items);
  if (type.kind === 'map') return mayBeCoarse(type.values);
  if (type.kind === 'struct') return type.fields.some((field) => mayBeCoarse(field.type));
  return type.kind === 'decimal' ? type.precision === DECIMAL_DIGITS_MAX : type.kind in finer;
}

function replaced(type: SqlType, old: SqlType, replacement: SqlType): SqlType {
  const within = (inner: SqlType): SqlType => replaced(inner, old, replacement);
  if (type === old) return replacement;
  if (type.kind === 'list') return { ...type, items: within(type.items) };
  if (type.kind === 'map') return { ...type, keys: within(type.keys), values: within(type.values) };
  if (type.kind !== 'struct') return type;
  return { ...type, fields: type.fields.map((field) => ({ ...field, type: within(field.type) })) };
}

function misfitOf(task: () => void): Misfit | undefined {
  try {
    task();
    return undefined;
  } catch (error) {
    if (error instanceof Misfit) return error;
    throw error;
  }
}
