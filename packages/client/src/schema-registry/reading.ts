/** Prepares everything for reading the records of one schema: resolution, migration and rules. */
import {
  type Codec,
  decodeMessageIndexes,
  inSequence,
  type ParsedSchema,
  type RuleStep,
  SchemaError,
} from '@odradek/schemas';
import type { RecordPart } from '../serdes/serde.ts';
import { Cache } from './cache.ts';
import type { RegisteredSchema, StoredSchema } from './definitions.ts';
import { withMessageName } from './message-name.ts';
import { notingSchema } from './read-schemas.ts';
import type { RegistryClient } from './registry-client.ts';
import { noteNames } from './reused-names.ts';
import { sizeOfId } from './schema-id.ts';
import {
  codecOptions,
  completing,
  jsonStyleOf,
  ownSchema,
  type PassingOptions,
  type RegistrySerdeOptions,
  rulesOf,
  subjectFor,
} from './serde-options.ts';
import { watchingStoredFields } from './stored-fields.ts';
import { RegistryError } from './transport.ts';

/** `header` is set if the id is there, and not at the start of `bytes`. */
export type Reader = (bytes: Buffer, header: Buffer | undefined) => unknown;

type Decode = (bytes: Buffer, start: number) => unknown;

/** The schema that wrote a record, and where it is read. */
interface Source {
  readonly registry: RegistryClient;
  readonly options: PassingOptions;
  readonly where: RecordPart;
  readonly stored: StoredSchema;
  readonly schema: ParsedSchema;
}

export async function loadReader(
  registry: RegistryClient,
  options: RegistrySerdeOptions,
  where: RecordPart,
  id: number | string,
): Promise<Reader> {
  // The record name is not known yet, but only the subject's context matters here.
  const subject = subjectFor(options, where, '');
  const stored = await registry.schema(id, subject);
  const source = {
    registry,
    options,
    where,
    stored,
    schema: await registry.parse(stored, { subject }),
  };
  const idSize = sizeOfId(id);
  if (source.schema.type === 'PROTOBUF') return messageReader(source, idSize);
  const decode = await loadDecoder(source);
  return (bytes, header) => decode(bytes, header === undefined ? idSize : 0);
}

/** A Protobuf schema has a decoder for each of its messages. */
async function messageReader(source: Source, idSize: number): Promise<Reader> {
  const decoders = new Cache<number | string | undefined, Decode>(source.registry.cacheCapacity);
  const decoderFor = (indexes: readonly number[]): Decode | Promise<Decode> => {
    const key = indexes.length === 1 ? indexes[0] : indexes.join();
    return decoders.get(key) ?? decoders.add(key, () => loadDecoder(source, indexes));
  };
  const { schema, options } = source;
  const loadsAll = options.isInternal === true && options.message === undefined;
  for (const message of loadsAll ? schema.recordNames() : [options.message]) {
    try {
      const { messageIndexes } = schema.codec({ message });
      await decoderFor(decodeMessageIndexes(messageIndexes, 0).indexes);
    } catch (error) {
      // This only loads ahead. If a record has that message, it gets the error.
      if (error instanceof RegistryError && error.isRetriable) throw error;
    }
  }
  return (bytes, header) => {
    const { indexes, end } = decodeMessageIndexes(header ?? bytes, idSize);
    const start = header === undefined ? end : 0;
    const decode = decoderFor(indexes);
    return decode instanceof Promise
      ? decode.then((loaded) => loaded(bytes, start))
      : decode(bytes, start);
  };
}

async function loadDecoder(source: Source, indexes?: readonly number[]): Promise<Decode> {
  const { registry, options, where, stored, schema } = source;
  const written = schema.codec({ message: indexes, ...codecOptions(options) });
  if (options.version !== undefined) return versionDecoder(source, written);
  const own = ownSchema(options);
  const reader = own && (await registry.parse(own, { subject: subjectFor(options, where, '') }));
  const resolving = resolvingCodec(reader ?? schema, source, written);
  // The rules belong to the writer's schema, and may use fields that the reader lacks.
  const rules = await rulesOf(stored, 'READ', options, written);
  noteNames(registry, reader ?? schema);
  const finish = [
    output(resolving, reader ?? schema, options),
    notingSchema(registry, reader ?? schema, options),
    storedStep(source, written, resolving),
  ];
  if (rules === undefined) return decoder(resolving, finish);
  return decoder(written, [rules, reader && completing(written, resolving), ...finish]);
}

function storedStep({ options, where }: Source, written: Codec, read: Codec): RuleStep | undefined {
  if (options.isInternal !== true) return undefined;
  return watchingStoredFields(written, read, where.topic, options.warnings);
}

async function versionDecoder(source: Source, written: Codec): Promise<Decode> {
  const { registry, options, where } = source;
  const { version } = options;
  const subject = subjectFor(options, where, written.name);
  const target = await registry.version(subject, version, { deleted: typeof version === 'number' });
  const reader = await registry.parse(target, { subject });
  const migrations = await migrationsTo(target, source);
  const message = options.message ?? reader.recordNames().find((name) => name === written.name);
  const codec =
    migrations.length === 0
      ? resolvingCodec(reader, source, written)
      : reader.codec({ message, ...codecOptions(options) });
  const finish = [
    await rulesOf(target, 'READ', options, codec),
    output(codec, reader, options),
    notingSchema(registry, reader, options),
    migrations.length === 0 ? storedStep(source, written, codec) : undefined,
  ];
  if (migrations.length === 0) return decoder(codec, finish);
  return decoder(written, [
    (value) => written.toJson(value),
    ...migrations,
    (json) => codec.fromJson(json),
    completing(codec),
    ...finish,
  ]);
}

function resolvingCodec(
  reader: ParsedSchema,
  { schema: writer, options, where }: Source,
  written: Codec,
): Codec {
  if (reader.type !== writer.type)
    throw new SchemaError('', `expected a record of type ${reader.type}, found ${writer.type}`);
  const codec = reader.codec({
    writer,
    message: options.message ?? written.name,
    // As after a rollback. A reader of other topics loses nothing by leaving a field out.
    onSkipped: (field) =>
      options.isInternal === true &&
      options.warnings?.warn(
        'stored values have a field or symbol that the schema of the serde lacks',
        {
          topic: where.topic,
          field,
          todo: 'each update of such a value loses it: add it to the schema if it is still needed',
        },
      ),
    onRounded: () =>
      options.warnings?.warn('an integer past 2^53 is rounded', {
        topic: where.topic,
        todo: 'give the serde `json: true`, which keeps its digits',
      }),
    ...codecOptions(options),
  });
  if (reader.type !== 'PROTOBUF' || codec.name === written.name) return codec;
  throw new SchemaError('', `expected the message ${codec.name}, found ${written.name}`);
}

/** Each version holds the rules that lead to it from the one before, and back. */
async function migrationsTo(
  target: RegisteredSchema,
  { registry, options, stored }: Source,
): Promise<RuleStep[]> {
  const { subject, version: to } = target;
  const deleted = { deleted: true };
  const { version: from } = await registry
    .lookUp(subject, stored, deleted)
    .catch((error: unknown) => {
      // A schema from another subject can still be resolved.
      if (error instanceof RegistryError && error.isMissing) return target;
      throw error;
    });
  if (from === to) return [];
  const steps: RuleStep[] = [];
  for (const version of await registry.versions(subject, deleted)) {
    if (version <= Math.min(from, to) || version > Math.max(from, to)) continue;
    const step = await rulesOf(
      await registry.version(subject, version, deleted),
      from < to ? 'UPGRADE' : 'DOWNGRADE',
      options,
    );
    if (step !== undefined) steps.push(step);
  }
  return from < to ? steps : steps.reverse();
}

function output(
  codec: Codec,
  schema: ParsedSchema,
  options: RegistrySerdeOptions,
): RuleStep | undefined {
  const { json, message } = options;
  if (json !== true) return undefined;
  const style = jsonStyleOf(options);
  const { name = schema.name } = codec;
  if (schema.type !== 'PROTOBUF' || message !== undefined)
    return (value) => codec.toJson(value, style);
  return (value) => withMessageName(codec.toJson(value), `${name}`);
}

function decoder(codec: Codec, steps: readonly (RuleStep | undefined)[]): Decode {
  if (!steps.some(Boolean)) return codec.decode;
  const finish = inSequence(steps);
  return (bytes, start) => finish(codec.decode(bytes, start));
}
