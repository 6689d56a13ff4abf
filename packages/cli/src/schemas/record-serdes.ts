/** Converts keys and values between JSON and their schemas, for `produce` and `consume`. */

import {
  ClientError,
  type ConsumerRecord,
  type Content,
  DeserializationError,
  type ProducerRecord,
} from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import { RegistryError, RegistrySerde } from '@odradek/client/schema-registry';
import { SchemaDetector } from '@odradek/records/detection';
import { parseJsonExactly, stringifyExactly } from '@odradek/schemas';
import type { ParsedOptions } from '../command-line/arguments.ts';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';
import type { recordSchemaOptions } from './options.ts';
import { type RegistryChoice, registryUrl, subjectAndVersion } from './registry.ts';
import { isFile, SchemaSources } from './schema-sources.ts';

export type RecordSchemaChoice = RegistryChoice & ParsedOptions<typeof recordSchemaOptions>;

type Part = 'key' | 'value';

/** Other binary data can look like an id. After this many unknown ones, the registry is left alone. */
const UNKNOWN_IDS_MAX = 100;

/** The returned function throws a `UsageMistake` for a record that does not match its schema. */
export async function recordEncoder(
  choice: RecordSchemaChoice,
  context: Context,
): Promise<(record: ProducerRecord) => Promise<ProducerRecord>> {
  const sources = new SchemaSources(choice, context);
  const serdes = {
    key: await givenSerde('key', choice, sources),
    value: await givenSerde('value', choice, sources),
  };
  const encode = async (record: ProducerRecord, part: Part): Promise<Content | null> => {
    const [content = null, serde] = [record[part], serdes[part]];
    if (content === null || serde === undefined) return content;
    try {
      return await serde.serialize(parseJsonExactly(content.toString()), {
        topic: record.topic,
        part,
      });
    } catch (error) {
      if (error instanceof ClientError || !(error instanceof Error) || context.signal.aborted)
        throw error;
      throw new UsageMistake(
        `the ${part} is ${error instanceof SyntaxError ? 'not JSON' : 'invalid'}: ${error.message}`,
      );
    }
  };
  return async (record) => ({
    ...record,
    key: await encode(record, 'key'),
    value: await encode(record, 'value'),
  });
}

/** The `guessed` parts are decoded if they turn out to have a schema, and else stay as they are. */
export async function recordDecoder(
  choice: RecordSchemaChoice,
  guessed: readonly Part[],
  context: Context,
): Promise<(record: ConsumerRecord) => Promise<ConsumerRecord>> {
  const sources = new SchemaSources(choice, context);
  const decoderOf = async (part: Part): Promise<Decode> => {
    const serde = await givenSerde(part, choice, sources);
    if (serde !== undefined) return (record) => decode(serde, record, part);
    if (!guessed.includes(part) || registryUrl(choice) === undefined)
      return (record) => record[part];
    return guessing(sources.registry, part, context);
  };
  const [keyOf, valueOf] = [await decoderOf('key'), await decoderOf('value')];
  return async (record) => {
    const { topic, partition, offset, timestamp, hasLogAppendTime, size } = record;
    const [key, value] = [await keyOf(record), await valueOf(record)];
    // These would describe other bytes if the output were produced again.
    const stale = [
      choice['key-schema'] && '__key_schema_id',
      choice['value-schema'] && '__value_schema_id',
    ];
    const headers = record.headers.filter((header) => !stale.includes(header.key));
    return { topic, partition, offset, timestamp, hasLogAppendTime, size, key, value, headers };
  };
}

type Decode = (record: ConsumerRecord) => Buffer | null | Promise<Buffer | null>;

async function givenSerde(
  part: Part,
  choice: RecordSchemaChoice,
  sources: SchemaSources,
): Promise<RegistrySerde | undefined> {
  const text = choice[`${part}-schema`];
  const options = { json: true, exact: true, message: choice[`${part}-message`] };
  if (text === undefined) return undefined;
  if (text === 'latest') return new RegistrySerde(sources.registry, { ...options, version: text });
  if (isFile(text))
    return new RegistrySerde(sources.registry, {
      ...options,
      ...(await sources.file(text)).definition,
    });
  const { subject, version = 'latest' } = subjectAndVersion(text);
  return new RegistrySerde(sources.registry, { ...options, subject, version });
}

async function decode(
  serde: RegistrySerde,
  record: ConsumerRecord,
  part: Part,
): Promise<Buffer | null> {
  const bytes = record[part];
  try {
    return (
      bytes &&
      Buffer.from(
        stringifyExactly(await serde.deserialize(bytes, { topic: record.topic, part }, record)),
      )
    );
  } catch (error) {
    throw new DeserializationError(
      record,
      part,
      error,
      `Without --${part}-schema, such records are printed as they are.`,
    );
  }
}

function guessing(registry: RegistryClient, part: Part, context: Context): Decode {
  const serde = new RegistrySerde(registry, { json: true, exact: true, validate: false });
  const detectors = new Map<string, SchemaDetector>();
  const unknownIds = new Set<number | string>();
  let hasGivenUp = false;
  let hasWarned = false;
  return async (record) => {
    if (hasGivenUp) return record[part];
    const detector =
      detectors.get(record.topic) ?? new SchemaDetector(registry, record.topic, part);
    detectors.set(record.topic, detector);
    const detected = await Promise.resolve(detector.detect(record)).catch((error: unknown) => {
      hasGivenUp = true;
      context.printError(
        `the schema registry cannot be read, so records are printed as they are: ${String(error)}`,
      );
      return 'unsure' as const;
    });
    if (typeof detected === 'string' || unknownIds.has(detected.schemaId)) return record[part];
    const id = detected.schemaId;
    return decode(serde, record, part).catch(({ message, cause }: DeserializationError) => {
      if (cause instanceof RegistryError)
        hasGivenUp = !cause.isMissing || unknownIds.add(id).size >= UNKNOWN_IDS_MAX;
      if (!hasWarned)
        context.printError(
          `${message}\nSuch records are printed as they are; --raw turns decoding off.`,
        );
      hasWarned = true;
      return record[part];
    });
  };
}
