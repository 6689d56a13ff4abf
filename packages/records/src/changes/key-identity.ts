/**
 * When two keys are the same: if their fields have the same values, whichever version of a schema has
 * written them. A field that a key lacks counts as the default that it was first given, or else as null.
 */
import { Buffer } from 'node:buffer';
import { type ParsedSchema, parseJsonExactly, stringifyExactly } from '@odradek/schemas';
import {
  type Builder,
  type BytesBuilder,
  builderOf,
  type StructBuilder,
} from '../columns/builder.ts';
import { Misfit } from '../columns/misfit.ts';
import { connectDraft } from '../formats/connect/schema.ts';
import { type Decode, decoderOf } from '../formats/decoder.ts';
import {
  type Draft,
  firstOf,
  mergedAll,
  shapeOf,
  withFirstDefaults,
  withFirstSymbols,
} from '../formats/draft.ts';
import { Envelopes } from '../formats/json/envelope.ts';
import { fromJsonText } from '../formats/json/reader.ts';
import { messageAt, messageIndexesOf } from '../formats/protobuf/messages.ts';
import { draftsOf } from '../formats/schema-drafts.ts';
import type { SqlType } from '../model/types.ts';
import { KeyWriter } from './key-writer.ts';

/** Writes the value in the first row of a builder. */
type Write = () => void;

/** No text has these bytes. Views store identities, so their form never changes. */
const STRUCT = 0xfe;
const NULL = 0xff;
const MESSAGES_MAX = 100;
const FIRST_MESSAGE: readonly number[] = [0];

const output = new KeyWriter();

/**
 * Keys of different kinds are different, whatever their values. A topic has several with a subject for each record name, or if
 * several captured tables are routed to it. `versions` are those of the subject.
 */
export function kindOfKey(writer: Draft, versions: readonly Draft[]): string {
  if (writer.kind !== 'struct') return '';
  const isVersion = versions.some((each) => each.kind === 'struct' && each.name === writer.name);
  return writer.connectName ?? (isVersion ? '' : (writer.name ?? ''));
}

/** For what follows the id of `writer`. `versions` are those of the subject, the oldest first. */
export function identityDecoder(
  writer: ParsedSchema,
  versions: readonly ParsedSchema[],
  target: BytesBuilder,
): Decode {
  const decoderFor = (message: string): Decode => {
    const draftsIn = (schema: ParsedSchema) => draftsOf(schema, new Set([message]));
    const [drafts, own] = [versions.flatMap(draftsIn), mergedAll(draftsIn(writer))];
    const kind = kindOfKey(own, drafts);
    if (writer.type === 'JSON') return jsonIdentity(target, kind);
    const ofKind = drafts.filter((each) => kindOfKey(each, drafts) === kind);
    return draftIdentity(writer, mergedAll([...ofKind, own]), target, kind);
  };
  if (writer.type !== 'PROTOBUF') return decoderFor('');
  const decoders = new Map<string, Decode>();
  return (bytes, start, end) => {
    const indexes =
      bytes[start] === 0 ? FIRST_MESSAGE : messageIndexesOf(bytes.subarray(start, end)).indexes;
    const place = indexes === FIRST_MESSAGE ? '' : indexes.join();
    let decode = decoders.get(place);
    if (decode === undefined) {
      if (decoders.size >= MESSAGES_MAX) decoders.clear();
      decoders.set(place, (decode = decoderFor(messageAt(writer, indexes).type.typeName)));
    }
    decode(bytes, start, end);
  };
}

/** For a key without a schema id. It is its bytes, unless Connect's envelope gives it a schema. */
export function plainIdentityDecoder(target: BytesBuilder): Decode {
  const envelopes = new Envelopes();
  const decoders = new WeakMap<object, Decode>();
  return (bytes, start, end) => {
    const schema =
      envelopes.payloadIfAny(bytes, start, end) === undefined ? undefined : envelopes.schema;
    if (schema === undefined) return target.appendBytes(bytes, start, end);
    let decode = decoders.get(schema);
    if (decode === undefined) {
      const draft = connectDraft(schema);
      decoders.set(
        schema,
        (decode = draftIdentity(undefined, draft, target, kindOfKey(draft, []))),
      );
    }
    decode(bytes, start, end);
  };
}

function draftIdentity(
  writer: ParsedSchema | undefined,
  merged: Draft,
  target: BytesBuilder,
  kind: string,
): Decode {
  const prefix = Buffer.from(kind).toString('latin1');
  const draft = withFirstSymbols(withFirstDefaults(merged));
  const { type, hints } = shapeOf(draft);
  const builder = builderOf(comparableType(type));
  const decode = decoderOf(writer, builder, hints);
  const write = writerOf(draft, builder);
  return (bytes, start, end) => {
    builder.truncate(0);
    decode(bytes, start, end);
    output.size = 0;
    output.text(prefix);
    write();
    target.appendBytes(output.bytes, 0, output.size);
  };
}

/** As text, a value is the same in every type that can hold it. Integers are printed later, which is faster. */
function comparableType(type: SqlType): SqlType {
  if (type.kind === 'struct')
    return {
      ...type,
      fields: type.fields.map((field) => ({ ...field, type: comparableType(field.type) })),
    };
  if (type.kind === 'integer' || type.kind === 'bigint') return { kind: 'bigint' };
  if (type.kind === 'list' || type.kind === 'map') return { kind: 'json' };
  return type.kind === 'blob' || type.kind === 'json' ? type : { kind: 'varchar' };
}

function writerOf(draft: Draft, builder: Builder): Write {
  let write: Write;
  if (builder.layout === 'struct') write = fieldsWriter(draft, builder);
  else if (builder.layout === 'fixed') write = () => output.integer(builder.integerAt(0));
  else if (draft.kind === 'decimal')
    write = () => output.decimal((builder as BytesBuilder).keyAt(0));
  else write = () => output.text((builder as BytesBuilder).keyAt(0));
  return () => (builder.isNullAt(0) ? output.byte(NULL) : write());
}

/** In the order of their first names, and without those that have the value of an absent field. */
function fieldsWriter(draft: Draft, { children }: StructBuilder): Write {
  const own = draft.kind === 'struct' ? draft.fields : [];
  const fields = own
    .flatMap((field, index) => {
      const builder = children[index];
      if (builder === undefined || field.isGone) return [];
      const write = writerOf(field.type, builder);
      fromJsonText(builder)(field.default?.json ?? 'null');
      output.size = 0;
      write();
      builder.truncate(0);
      return {
        name: firstOf(field).name,
        write,
        absent: Buffer.from(output.bytes.subarray(0, output.size)),
      };
    })
    .sort((one, other) => (one.name < other.name ? -1 : 1))
    .map((field) => ({ ...field, name: Buffer.from(field.name).toString('latin1') }));
  return () => {
    output.byte(STRUCT);
    for (const { name, write, absent } of fields) {
      const start = output.size;
      const valueStart = output.openField(name);
      write();
      if (output.endsWith(absent, valueStart)) output.size = start;
      else output.closeField(valueStart);
    }
  };
}

/** A JSON schema need not name all properties, so the key itself says which it has. */
function jsonIdentity(target: BytesBuilder, kind: string): Decode {
  const sorted = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    const members = Object.entries(value).filter(([, each]) => each !== null);
    members.sort(([one], [other]) => (one < other ? -1 : 1));
    return Object.fromEntries(members.map(([name, each]) => [name, sorted(each)]));
  };
  return (bytes, start, end) => {
    try {
      target.appendString(
        kind + stringifyExactly(sorted(parseJsonExactly(bytes.toString('utf8', start, end)))),
      );
    } catch (error) {
      throw error instanceof SyntaxError ? new Misfit('the key is not valid JSON') : error;
    }
  };
}
