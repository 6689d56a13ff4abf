/** Keeps a `RegistryState` up to date with the topic, and appends to the topic. */
import type { Client, Producer } from '@odradek/client/any-world';
import { CompactedTopic } from '@odradek/client/compacted-topic';
import type { Clock, World } from '@odradek/world';
import { withTimeout } from '@odradek/world/node';
import type { SchemaVersion } from '../model/schema.ts';
import { isLarge, withSchemaText } from '../work/large-text.ts';
import { decodeEntry, type Entry, encodeEntry, type StoredRecord, type Term } from './entries.ts';
import { KeySpellings } from './key-spellings.ts';
import { RegistryState } from './state.ts';

interface StoreOptions {
  readonly topic: string;
  readonly replicationFactor: number;
  /** For reading to the end, and for a write. */
  readonly timeoutMs: number;
}

const LOAD_MS_MAX = 60_000;
const DIAGNOSIS_MS_MAX = 1000;
/** Room for the largest request. Kafka's default of 1 MiB is too small for schemas such as FHIR's. */
const configs = { 'max.message.bytes': String(8 * 1024 * 1024) };
/** The limit for a schema is the topic's `max.message.bytes`, not the producer's. */
const producerOptions = { lingerMs: 0, createTopics: false, requestBytesMax: 16 * 1024 * 1024 };

export class SchemaStore {
  readonly state = new RegistryState();
  readonly topic: CompactedTopic;

  readonly #clock: Clock;
  readonly #client: Client;
  readonly #options: StoreOptions;
  readonly #stopped: AbortSignal;
  readonly #spellings = new KeySpellings();
  #producer: Producer | undefined;
  /** The last large version that was sent, until it is read back. */
  #sent: { value: Buffer; withoutText: string; version: SchemaVersion } | undefined;

  constructor(
    { clock, report }: World,
    client: Client,
    options: StoreOptions,
    signal: AbortSignal,
  ) {
    const { topic: name, replicationFactor, timeoutMs } = options;
    this.#clock = clock;
    this.#client = client;
    this.#options = options;
    this.#stopped = signal;
    this.topic = new CompactedTopic(
      client,
      { name, role: 'schemas', partitions: 'single', replicationFactor, configs },
      { clock, report, signal, contents: 'schemas', isolation: 'read_uncommitted', timeoutMs },
    );
  }

  /** Resolves when the whole topic is read. */
  async start(): Promise<void> {
    await this.topic.start((record) => {
      const entry = this.#decode(record);
      if (entry === undefined) return;
      this.#spellings.note(entry, record);
      this.state.apply(entry);
    });
    await this.topic.readToEnd(LOAD_MS_MAX);
  }

  /** The term in which the store was started. */
  async term(): Promise<Term> {
    const { term: number } = this.topic;
    if (number === 0) return { number };
    const admin = this.#client.admin();
    const [topic] = await admin.describeTopics([this.#options.topic], { signal: this.#stopped });
    return { number, topicId: topic?.id };
  }

  /** Resolves when the state has all that was written before the call. */
  catchUp(): Promise<void> {
    return this.topic.catchUp();
  }

  /** Why a write may have timed out, as far as the topic's metadata shows it. */
  async diagnosis(): Promise<string> {
    const { topic } = this.#options;
    const [described] = await this.#client
      .admin()
      .describeTopics([topic], { timeoutMs: DIAGNOSIS_MS_MAX, signal: this.#stopped })
      .catch(() => []);
    const { replicas = [], inSyncReplicas = [], leader } = described?.partitions[0] ?? {};
    const missing = replicas.filter((id) => leader === -1 || !inSyncReplicas.includes(id));
    if (missing.length === 0) return 'the cluster did not answer';
    return (
      `${topic} has replicas on the brokers ${replicas.join(', ')}, of which ${missing.join(', ')} ` +
      'are down or behind. Writes need a leader and min.insync.replicas: start these brokers.'
    );
  }

  /** Resolves when the entries are committed and in the state. */
  async append(entries: readonly Entry[]): Promise<void> {
    if (entries.length === 0) return;
    const { topic, timeoutMs } = this.#options;
    const dueMs = this.#clock.monotonicMs() + timeoutMs;
    const producer = (this.#producer ??= this.#client.producer(producerOptions));
    const encoded: StoredRecord[] = [];
    for (const entry of entries) encoded.push(await this.#encode(entry));
    const records = encoded
      .flatMap((record) => this.#spellings.withTombstones(record))
      .map((record) => ({ topic, partition: 0, ...record }));
    const send = (timeout: AbortSignal) =>
      producer.sendAll(records, { signal: AbortSignal.any([this.#stopped, timeout]) });
    const last = (await withTimeout(this.#clock, timeoutMs, send)).at(-1);
    if (last === undefined || last.baseOffset < 0) return this.catchUp();
    const end = { partition: 0, offset: last.baseOffset + last.recordCount };
    await this.topic.readTo([end], dueMs - this.#clock.monotonicMs());
  }

  async #encode(entry: Entry): Promise<StoredRecord> {
    if (entry.type !== 'version' || !isLarge(entry.version)) return encodeEntry(entry);
    const { version } = entry;
    const record = encodeEntry({ ...entry, version: { ...version, schema: '' } });
    const withoutText = String(record.value);
    const value = await withSchemaText(withoutText, version);
    this.#sent = { value, withoutText, version };
    return { ...record, value };
  }

  /** A large text that this registry has just written is not parsed and hashed again. */
  #decode(record: StoredRecord): Entry | undefined {
    const sent = this.#sent;
    const { key, value, headers, timestamp = 0 } = record;
    if (!(value instanceof Uint8Array && sent?.value.equals(value))) return decodeEntry(record);
    this.#sent = undefined;
    const entry = decodeEntry({ key, value: sent.withoutText, headers, timestamp });
    if (entry?.type !== 'version') return entry;
    const { schema, guid } = sent.version;
    return { ...entry, version: { ...entry.version, schema, guid } };
  }
}
