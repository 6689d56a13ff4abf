/** Finds or registers the schema that a request names, and encodes JSON with it. */

import { asError, type RecordPart } from '@odradek/client';
import {
  loadWriteOf,
  type RegisteredSchema,
  type RegistryClient,
} from '@odradek/client/schema-registry';
import { HttpError } from '@odradek/rest';
import { parseJsonExactly, type SchemaType } from '@odradek/schemas';
import { ruleTopicOf } from '@odradek/wire/delays';
import { LRUCache } from 'lru-cache';
import { codes, httpErrorOf } from '../base/errors.ts';

/** With none of `schema`, `id` and `version`, the subject's latest version is meant. */
interface SchemaChoice extends RecordPart {
  readonly type?: SchemaType | undefined;
  readonly schema?: string | undefined;
  readonly id?: number | undefined;
  readonly version?: number | undefined;
  /** In place of the JSON encoding of Avro's specification. */
  readonly isPlainJson?: boolean | undefined;
  readonly subject?: string | undefined;
  readonly strategy?: 'TOPIC_NAME' | 'RECORD_NAME' | 'TOPIC_RECORD_NAME' | undefined;
}

interface SchemaWriter extends Pick<RegisteredSchema, 'id' | 'subject' | 'version'> {
  readonly type: SchemaType;
  /** `what` names the key or value in an error. */
  encode(json: Buffer, what: string): Promise<Buffer>;
}

const CACHED_LENGTH_MAX = 4 * 1024 * 1024;
/** A subject's new version is used after this time. */
const CACHE_MS = 30_000;

export class SchemaWriters {
  readonly #registry: RegistryClient | undefined;
  readonly #writers = new LRUCache<string, Promise<SchemaWriter>>({
    maxSize: CACHED_LENGTH_MAX,
    // A compiled schema takes memory also if its name is short.
    sizeCalculation: (_, key) => key.length + CACHED_LENGTH_MAX / 256,
    ttl: CACHE_MS,
  });

  constructor(registry: RegistryClient | undefined) {
    this.#registry = registry;
  }

  of(choice: SchemaChoice): Promise<SchemaWriter> {
    const key = JSON.stringify(choice);
    const known = this.#writers.get(key);
    if (known !== undefined) return known;
    const loading = this.#load({ ...choice, topic: ruleTopicOf(choice.topic) });
    loading.catch(() => this.#writers.delete(key));
    this.#writers.set(key, loading);
    return loading;
  }

  async #load(choice: SchemaChoice): Promise<SchemaWriter> {
    const registry = this.#registry;
    if (registry === undefined) throw noRegistry();
    const subject = choice.subject ?? (await subjectOf(registry, choice));
    const {
      id,
      version,
      schemaType: type = 'AVRO',
    } = await find(registry, subject, choice).catch((error: unknown) => {
      const { code, message } = httpErrorOf(error);
      throw new HttpError(code, `The subject ${subject}: ${message}`);
    });
    if (type !== (choice.type ?? type))
      throw new HttpError(
        codes.invalidSchema,
        `The schema ${id} has the type ${type}, but the request has the format ${choice.type}.`,
      );
    const options = { subject, json: true, exact: true, standardJson: choice.isPlainJson !== true };
    const write = await loadWriteOf(registry, options, choice, id);
    const encode = async (json: Buffer, what: string): Promise<Buffer> => {
      try {
        return await write(parseJsonExactly(json.toString()), undefined);
      } catch (error) {
        const message = `${what} does not fit the schema ${id}: ${asError(error).message}`;
        throw new HttpError(codes.notConvertible, message);
      }
    };
    return { id, subject, version, type, encode };
  }
}

export function noRegistry(): HttpError {
  return new HttpError(
    codes.badRequest,
    'This gateway has no schema registry. A node needs schema.registry.listener, and odradek gateway --registry.',
  );
}

function find(
  registry: RegistryClient,
  subject: string,
  { type: schemaType, schema, id, version }: SchemaChoice,
): Promise<RegisteredSchema> {
  if (id !== undefined) return registry.version(subject, { id });
  if (schema === undefined) return registry.version(subject, version);
  const definition = { schemaType, schema };
  // A caller who may not register schemas can still send one that is registered.
  return registry.lookUp(subject, definition).catch(() => registry.register(subject, definition));
}

async function subjectOf(registry: RegistryClient, choice: SchemaChoice): Promise<string> {
  const { topic, part, type: schemaType, schema, id, strategy = 'TOPIC_NAME' } = choice;
  if (strategy === 'TOPIC_NAME') return `${topic}-${part}`;
  const given = schema === undefined ? undefined : { schemaType, schema };
  const definition = id === undefined ? given : await registry.schema(id);
  const name = definition && (await registry.parse(definition)).name;
  if (name !== undefined) return strategy === 'RECORD_NAME' ? name : `${topic}-${name}`;
  throw new HttpError(
    codes.invalidSchema,
    `The strategy ${strategy} needs a schema or schema_id of a record with a name.`,
  );
}
