/** Converts through a registry's serde. It is synchronous once it knows a schema. */
import { RegistryClient, RegistryError, RegistrySerde } from '@odradek/client/schema-registry';
import {
  bySchema,
  type Conversion,
  DataError,
  isNull,
  RetriableError,
  type Schema,
  SchemaRefusedError,
  schemas,
  type Typed,
} from '@odradek/connect';
import { decodeMessageIndexes, type SchemaType } from '@odradek/schemas';
import { noteOrigin, type SchemaOrigin } from './histories.ts';
import { demandFit } from './latest-version.ts';
import type { Mapping } from './mapping.ts';
import type { RegistryConfig } from './settings.ts';

type Reader = ReturnType<Mapping['reader']>;

const ID_BYTES = 5;
const READERS_MAX = 1000;
/** A registry lists each difference, and may add whole schemas. The first difference is enough to act on. */
const DETAILS_LENGTH_MAX = 240;

export function registryConversion(
  mapping: Mapping & { readonly schemaType: SchemaType },
  config: RegistryConfig,
  part: 'key' | 'value',
): Conversion {
  const { json, schemaType } = mapping;
  const registry = clientOf(config);
  const writerOf = bySchema((schema) => {
    const { text, convert } = mapping.writer(schema);
    const serde = new RegistrySerde(registry, {
      json,
      schemaType,
      schema: text,
      version: config['use.latest.version'] ? 'latest' : undefined,
      autoRegister: config['auto.register.schemas'],
      normalize: config['normalize.schemas'],
      subjectStrategy: config[`${part}.subject.name.strategy`],
    });
    return { serde, convert, fitting: new Set<string>() };
  });
  // Confluent's converter writes decimals as Base64 where its own schema says "number".
  const reading = new RegistrySerde(registry, { json, validate: false });
  const readerOf = readersOf(mapping, {
    registry,
    part,
    strategy: config[`${part}.subject.name.strategy`],
  });

  function typed(value: unknown, bytes: Buffer): Typed | Promise<Typed> {
    const reader = readerOf(bytes);
    const read = ({ convert, schema }: Reader): Typed => ({ value: convert(value), schema });
    return reader instanceof Promise ? reader.then(read) : read(reader);
  }

  /** `fitting` has the versions that were checked against this schema. */
  function ifFitting(bytes: Buffer, own: Schema, fitting: Set<string>): Buffer | Promise<Buffer> {
    const id = bytes.toString('latin1', 0, ID_BYTES);
    if (fitting.has(id)) return bytes;
    return Promise.resolve(readerOf(bytes)).then(({ schema }) => {
      if (schema) demandFit(own, schema, { isStrict: config['latest.compatibility.strict'] });
      fitting.add(id);
      return bytes;
    });
  }

  return {
    encode: (value, given, topic) =>
      withConnectErrors(() => {
        if (isNull(value)) return null;
        const schema = given ?? (typeof value === 'string' ? schemas.string : undefined);
        if (schema === undefined)
          throw new DataError(`the ${part} has no schema: use JsonConverter for it`);
        const { serde, convert, fitting } = writerOf(schema);
        const written = serde.serialize(convert(value), { topic, part });
        if (!config['use.latest.version']) return written;
        return written instanceof Promise
          ? written.then((bytes) => ifFitting(bytes, schema, fitting))
          : ifFitting(written, schema, fitting);
      }),
    decode: (bytes, topic) =>
      withConnectErrors<Typed>(() => {
        if (bytes === null) return { value: null };
        const value = reading.deserialize(bytes, { topic, part });
        return value instanceof Promise
          ? value.then((read) => typed(read, bytes))
          : typed(value, bytes);
      }),
  };
}

/** Finds the reader for the schema that a record names. */
function readersOf(
  mapping: Mapping & { readonly schemaType: SchemaType },
  { registry, part, strategy }: Omit<SchemaOrigin, 'parsed'>,
): (bytes: Buffer) => Reader | Promise<Reader> {
  const { schemaType } = mapping;
  const readers = new Map<string, Reader>();
  return (bytes) => {
    const message = schemaType === 'PROTOBUF' ? decodeMessageIndexes(bytes, ID_BYTES) : undefined;
    const key = bytes.toString('latin1', 0, message?.end ?? ID_BYTES);
    const known = readers.get(key);
    if (known !== undefined) return known;
    return registry.schema(bytes.readInt32BE(1)).then(async (stored) => {
      const parsed = await registry.parse(stored);
      if (parsed.type !== schemaType)
        throw new DataError(
          `the ${part} is in ${parsed.type}, but the converter reads ${schemaType}`,
        );
      // Records that have waited for the same schema must share its object.
      const meanwhile = readers.get(key);
      if (meanwhile !== undefined) return meanwhile;
      if (readers.size === READERS_MAX) readers.clear();
      const reader = mapping.reader(parsed, message?.indexes);
      noteOrigin(reader.schema, { registry, parsed, part, strategy });
      readers.set(key, reader);
      return reader;
    });
  };
}

export function clientOf(
  config: Pick<
    RegistryConfig,
    | 'schema.registry.url'
    | 'basic.auth.user.info'
    | 'bearer.auth.token'
    | 'schema.registry.ssl.truststore.location'
  >,
): RegistryClient {
  const [username, ...password] = config['basic.auth.user.info']?.split(':') ?? [];
  const token = config['bearer.auth.token'];
  const trust = config['schema.registry.ssl.truststore.location'];
  return new RegistryClient({
    url: config['schema.registry.url'],
    ...(username !== undefined && { auth: { username, password: password.join(':') } }),
    ...(token !== null && { auth: { token } }),
    ...(trust !== null && { tls: { trust: [trust] } }),
  });
}

function withConnectErrors<Result>(work: () => Result | Promise<Result>): Result | Promise<Result> {
  try {
    const result = work();
    return result instanceof Promise ? result.catch(rethrow) : result;
  } catch (error) {
    return rethrow(error);
  }
}

/** A registry that is down or refuses our login says nothing about the record. */
function rethrow(error: unknown): never {
  if (!(error instanceof Error)) throw error;
  if (error instanceof RegistryError && error.status === 409) throw refusalOf(error);
  const isOfRegistry =
    error instanceof RegistryError &&
    (error.isRetriable || error.status === 401 || error.status === 403);
  throw new (isOfRegistry ? RetriableError : DataError)(error.message, { cause: error });
}

function refusalOf({ message }: RegistryError): SchemaRefusedError {
  const [, subject, details = message] = /subject "(.+?)".*?details: (.*)/s.exec(message) ?? [];
  const shown =
    details.length > DETAILS_LENGTH_MAX ? `${details.slice(0, DETAILS_LENGTH_MAX)}…` : details;
  return new SchemaRefusedError(
    `the registry refuses a new schema${subject === undefined ? '' : ` for the subject ${subject}`} (${shown})`,
    'If its readers can take it, set the compatibility of the subject to NONE, and restart the task.',
  );
}
