/**
 * A serde for Avro, JSON Schema and Protobuf whose schemas are in a registry. It returns a promise
 * when it first meets a topic or a schema id, and is synchronous afterwards.
 */
import { ValueError } from '@odradek/schemas';
import type { NewHeader } from '@odradek/wire/records';
import type { ReadRecord } from '../consumer/record.ts';
import type { RecordPart, Serde } from '../serdes/serde.ts';
import { Cache } from './cache.ts';
import { loadReader, type Reader } from './reading.ts';
import type { RegistryClient } from './registry-client.ts';
import { decodeId, headerNames, idHeader } from './schema-id.ts';
import { checkOptions, type RegistrySerdeOptions } from './serde-options.ts';
import { loadWriter, type Writer } from './writing.ts';

const REFRESH_MS = 300_000;

export class RegistrySerde<Read = unknown, Written = Read> implements Serde<Read, Written> {
  readonly headerNames = headerNames;
  readonly #registry: RegistryClient;
  readonly #options: RegistrySerdeOptions;
  readonly #writers: Readonly<Record<RecordPart['part'], Cache<string, Writer>>>;
  readonly #readers: Cache<string, Reader>;
  /** Consecutive records mostly have the same schema, and so need no new key for the cache. */
  #last = { topic: '', part: '', id: '' as number | string, key: '' };

  constructor(registry: RegistryClient, options: RegistrySerdeOptions = {}) {
    checkOptions(options);
    this.#registry = registry;
    this.#options = options;
    const { version, schema, refreshMs = REFRESH_MS } = options;
    const readsLatest = typeof version === 'object' ? 'metadata' in version : version === 'latest';
    const writesLatest = readsLatest || (version === undefined && schema === undefined);
    const writers = (): Cache<string, Writer> =>
      new Cache(registry.cacheCapacity, writesLatest ? refreshMs : Infinity);
    this.#writers = { key: writers(), value: writers() };
    this.#readers = new Cache(registry.cacheCapacity, readsLatest ? refreshMs : Infinity);
  }

  /**
   * Loads what is needed to write to a topic and to read all versions of its subject. Use it to fail
   * at startup, or where a serde must be synchronous.
   */
  async prepare(topic: string, part: RecordPart['part'] = 'value'): Promise<void> {
    const { subject } = await this.#writer({ topic, part });
    for (const version of await this.#registry.versions(subject, { deleted: true })) {
      const { id, guid = id } = await this.#registry.version(subject, version, { deleted: true });
      await this.#reader({ topic, part }, this.#options.idLocation === 'header' ? guid : id);
    }
  }

  serialize(content: Written, where: RecordPart, headers?: NewHeader[]): Buffer | Promise<Buffer> {
    const writer = this.#writer(where);
    return writer instanceof Promise
      ? writer.then(({ write }) => write(content, headers))
      : writer.write(content, headers);
  }

  deserialize(
    bytes: Buffer,
    where: RecordPart,
    record?: Pick<ReadRecord, 'headers'>,
  ): Read | Promise<Read> {
    const header = record && idHeader(record, where.part);
    const id = decodeId(header ?? bytes);
    if (id === undefined)
      throw new ValueError('it has no schema id: it was not written by a serializer of a registry');
    const reader = this.#reader(where, id);
    return (
      reader instanceof Promise ? reader.then((read) => read(bytes, header)) : reader(bytes, header)
    ) as Read | Promise<Read>;
  }

  #writer(where: RecordPart): Writer | Promise<Writer> {
    const writers = this.#writers[where.part];
    return (
      writers.get(where.topic) ??
      writers.add(where.topic, () => loadWriter(this.#registry, this.#options, where))
    );
  }

  #reader(where: RecordPart, id: number | string): Reader | Promise<Reader> {
    const { topic, part } = where;
    if (id !== this.#last.id || topic !== this.#last.topic || part !== this.#last.part)
      this.#last = { topic, part, id, key: `${id} ${part} ${topic}` };
    const { key } = this.#last;
    return (
      this.#readers.get(key) ??
      this.#readers.add(key, () => loadReader(this.#registry, this.#options, where, id))
    );
  }
}
