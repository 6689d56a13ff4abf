/** From the bytes of a record to its JSON. */

import { isUtf8 } from 'node:buffer';
import {
  asError,
  type ConsumerRecord,
  type RecordPart,
  type TopicPartition,
} from '@odradek/client';
import { type RegistryClient, RegistryError, RegistrySerde } from '@odradek/client/schema-registry';
import { type Detected, SchemaDetector } from '@odradek/records/detection';
import type { KeyLookup } from '@odradek/records/key-lookup';
import { integerKeyOf } from '@odradek/records/plain-bytes';
import { HttpError } from '@odradek/rest';
import { stringifyExactly } from '@odradek/schemas';
import { LRUCache } from 'lru-cache';
import * as z from 'zod/mini';
import { codes, httpErrorOf } from '../base/errors.ts';
import { compactJson } from './json-reader.ts';
import { noRegistry } from './schema-writers.ts';

/** `auto` goes by a schema id, or else takes JSON or text. `standard` is the same with Avro's own JSON encoding. */
export type Format = 'auto' | 'standard' | 'json' | 'string' | 'binary';
export const ownFormats = ['auto', 'json', 'string', 'binary'] as const;

type Stored = Pick<ConsumerRecord, 'offset' | 'timestamp' | 'key' | 'value' | 'headers'>;

/** JSON text, or why there is none. */
type Part = string | HttpError;

interface Decoded {
  readonly key: Part;
  readonly value: Part;
}

const header = z.object({ key: z.string(), value: z.nullable(z.string()) });

export const recordSchema = z.object({
  topic: z.string(),
  partition: z.int(),
  offset: z.int(),
  timestamp: z.optional(z.int()),
  key: z.optional(z.unknown()),
  value: z.optional(z.unknown()),
  headers: z.optional(z.array(header)),
  error: z.optional(z.string()),
  key_base64: z.optional(z.string()),
  value_base64: z.optional(z.string()),
});

const DETECTORS_MAX = 1000;

export class Decoders {
  readonly #registry: RegistryClient | undefined;
  readonly #detectors = new LRUCache<string, Record<RecordPart['part'], SchemaDetector>>({
    max: DETECTORS_MAX,
  });
  readonly #serdes: Readonly<Record<'auto' | 'standard', RegistrySerde>> | undefined;

  constructor(registry: RegistryClient | undefined) {
    const options = { json: true, exact: true, validate: false };
    this.#registry = registry;
    this.#serdes = registry && {
      auto: new RegistrySerde(registry, options),
      standard: new RegistrySerde(registry, { ...options, standardJson: true }),
    };
  }

  /** Only returns a promise while a schema is fetched. It rejects if the registry fails, which is not the record's fault. */
  decode(topic: string, record: Stored, format: Format): Decoded | Promise<Decoded> {
    const key = this.#part(record, { topic, part: 'key' }, format);
    const value = this.#part(record, { topic, part: 'value' }, format);
    if (!(key instanceof Promise || value instanceof Promise)) return { key, value };
    return Promise.all([key, value]).then(([key, value]) => ({ key, value }));
  }

  /** Only a filter needs its decoders, so they are loaded late. */
  async keyLookupOf(topic: string): Promise<KeyLookup> {
    const lookups = await import('@odradek/records/key-lookup');
    return new lookups.KeyLookup(this.#registry, topic);
  }

  #part(record: Stored, where: RecordPart, format: Format): Part | Promise<Part> {
    const bytes = record[where.part];
    if (bytes === null) return 'null';
    switch (format) {
      case 'binary':
        return `"${bytes.toString('base64')}"`;
      case 'json':
        return compactJson(bytes) ?? unreadable(where, 'it is not JSON');
      case 'string':
        return textOf(bytes, where);
      case 'auto':
      case 'standard': {
        const detected = this.#detectorOf(where).detect(record);
        if (!(detected instanceof Promise))
          return this.#asDetected(detected, record, where, format);
        return detected.then(
          (found) => this.#asDetected(found, record, where, format),
          (error: unknown) => Promise.reject(httpErrorOf(error)),
        );
      }
    }
  }

  #detectorOf({ topic, part }: RecordPart): SchemaDetector {
    let detectors = this.#detectors.get(topic);
    if (detectors === undefined) {
      const of = (each: RecordPart['part']) => new SchemaDetector(this.#registry, topic, each);
      this.#detectors.set(topic, (detectors = { key: of('key'), value: of('value') }));
    }
    return detectors[part];
  }

  #asDetected(
    detected: Detected,
    record: Stored,
    where: RecordPart,
    format: 'auto' | 'standard',
  ): Part | Promise<Part> {
    const bytes = record[where.part];
    if (bytes === null) return 'null';
    if (detected === 'plain') return guessed(bytes, where);
    if (detected !== 'unsure') return this.#withSchema(record, bytes, where, format);
    return unreadable(
      where,
      'its 8 bytes may be a number, or have a schema that is not known to be of this topic',
    );
  }

  #withSchema(
    record: Stored,
    bytes: Buffer,
    where: RecordPart,
    format: 'auto' | 'standard',
  ): Part | Promise<Part> {
    const serde = this.#serdes?.[format];
    if (serde === undefined) return unreadable(where, noRegistry().message);
    const fail = (error: unknown): Part => {
      if (error instanceof RegistryError && !error.isMissing) throw httpErrorOf(error);
      return unreadable(where, asError(error).message);
    };
    try {
      const value = serde.deserialize(bytes, where, record);
      return value instanceof Promise
        ? value.then(stringifyExactly, fail)
        : stringifyExactly(value);
    } catch (error) {
      return fail(error);
    }
  }
}

/**
 * The members of a record's JSON object, without its braces. A part that is unreadable is left out, since null would
 * mean a deletion. It is there in base64, with an `error`.
 */
export function membersOf(
  { topic, partition }: TopicPartition,
  record: Stored,
  decoded: Decoded,
): string {
  let text = `"topic":"${topic}","partition":${partition},"offset":${record.offset}`;
  let failure: HttpError | undefined;
  for (const part of ['key', 'value'] as const) {
    const json = decoded[part];
    if (typeof json === 'string') text += `,"${part}":${json}`;
    else {
      text += `,"${part}_base64":"${record[part]?.toString('base64')}"`;
      failure = json;
    }
  }
  if (failure !== undefined) text += `,"error":${JSON.stringify(failure.message)}`;
  if (record.headers.length === 0) return text;
  const headers = record.headers.map(({ key, value }) => ({
    key,
    value: value && Buffer.from(value).toString('base64'),
  }));
  return `${text},"headers":${JSON.stringify(headers)}`;
}

/** What filters and tickets compare: a string without its quotes, and anything else as JSON. */
export function keyTextOf(json: Part): string | undefined {
  if (typeof json !== 'string' || json === 'null') return undefined;
  return json.startsWith('"') ? JSON.parse(json) : json;
}

function guessed(bytes: Buffer, where: RecordPart): Part {
  const integer = where.part === 'key' ? integerKeyOf(bytes) : undefined;
  if (integer !== undefined) return String(integer);
  // Ids such as 007 and 123 should have one type.
  const mayBeJson = where.part === 'value' || '{["'.includes(String.fromCharCode(bytes[0] ?? 0));
  return (mayBeJson ? compactJson(bytes) : undefined) ?? textOf(bytes, where);
}

function textOf(bytes: Buffer, where: RecordPart): Part {
  return isUtf8(bytes) ? JSON.stringify(bytes.toString()) : unreadable(where, 'it is not UTF-8');
}

function unreadable({ part }: RecordPart, reason: string): HttpError {
  return new HttpError(codes.notConvertible, `The ${part} cannot be read: ${reason}`);
}
