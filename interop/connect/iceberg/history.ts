/** Makes the records of a topic from a seed, sends them, and knows the rows that its table must have. */
import { Client, type Producer } from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import { avro, avroKey } from './avro.ts';
import { type Cell, type Row, rowOf } from './cells.ts';
import { Dice } from './dice.ts';
import type { Format, Made, Payload } from './format.ts';
import { json } from './json.ts';
import { protobuf } from './protobuf.ts';

export interface Cluster {
  readonly bootstrap: string;
  readonly client: Client;
  readonly registry: RegistryClient;
  readonly registryUrl: string;
}

export interface Plot {
  readonly format: keyof typeof formats;
  readonly mode: 'append' | 'latest' | 'changes';
}

interface Change {
  readonly effect: 'write' | 'delete' | 'truncate';
  readonly keyNumber: number;
  readonly value: Made | undefined;
}

const formats = { avro, json, protobuf } satisfies Record<string, Format>;
const KEY_COUNT = 60;
/** Shortly before a year ends. */
const START_MS = Date.UTC(2025, 11, 31, 22);

export class History {
  readonly topic: string;
  readonly dice: Dice;
  /** By key, or by place in the topic. */
  readonly rows: Map<string, Row> = new Map<string, Row>();
  /** By partition, the offset after the last committed record. */
  readonly ends: number[] = [0];
  /** Of the last record. Each has a later one, which orders a key's records in several partitions. */
  timeMs: number = START_MS;
  readonly #cluster: Cluster;
  readonly #plot: Plot;
  readonly #ids = new Map<string, number>();
  #client: Client;
  #producer: Producer;
  #version = -1;

  constructor(cluster: Cluster, topic: string, plot: Plot, seed: number) {
    this.#cluster = cluster;
    this.topic = topic;
    this.#plot = plot;
    this.dice = new Dice(seed);
    this.#client = new Client({ bootstrapServers: cluster.bootstrap });
    this.#producer = this.#client.producer({ transactionalId: topic });
  }

  async start(): Promise<void> {
    if (this.dice.oneIn(2)) this.ends.push(0);
    const policy = this.#plot.mode === 'latest' ? 'compact' : 'delete';
    const configs = { 'cleanup.policy': policy, 'retention.ms': '-1' };
    await this.#cluster.client
      .admin()
      .createTopics([{ name: this.topic, partitions: this.ends.length, configs }]);
    await this.#producer.initTransactions();
  }

  async addPartition(): Promise<void> {
    await this.#cluster.client
      .admin()
      .createPartitions([{ name: this.topic, count: this.ends.push(0) }]);
    // A client remembers the number of partitions.
    await this.#client.close();
    this.#client = new Client({ bootstrapServers: this.#cluster.bootstrap });
    this.#producer = this.#client.producer({ transactionalId: this.topic });
    await this.#producer.initTransactions();
  }

  /** One transaction with at least one record. Some producers still have earlier versions. */
  async send(version: number, end: 'commit' | 'abort' | 'truncate' = 'commit'): Promise<void> {
    const { dice } = this;
    const changes = Array.from({ length: 1 + dice.below(dice.oneIn(10) ? 150 : 12) }, () =>
      this.#change(dice.oneIn(5) ? dice.below(version + 1) : version),
    );
    if (end !== 'abort' && version > this.#version) {
      dice.isFull = true;
      changes.unshift(this.#change(version));
      dice.isFull = false;
      this.#version = version;
    }
    if (end === 'truncate')
      changes.splice(-1, 0, { effect: 'truncate', keyNumber: 0, value: this.#value(version, 't') });
    const prepared = [];
    for (const change of changes) prepared.push({ change, ...(await this.#recordOf(change)) });
    this.#producer.beginTransaction();
    const sent = await Promise.all(
      prepared.map(async (each) => ({
        ...each,
        offset: (await this.#producer.send(each.record)).offset,
      })),
    );
    if (end === 'abort') return this.#producer.abortTransaction();
    await this.#producer.commitTransaction();
    for (const { change, record, row, offset } of sent) {
      const name =
        this.#plot.mode === 'append' ? `${record.partition}-${offset}` : String(change.keyNumber);
      this.ends[record.partition] = offset + 1;
      if (change.effect === 'truncate') this.rows.clear();
      else if (change.effect === 'delete') this.rows.delete(name);
      else this.rows.set(name, { ...row, _offset: `i${offset}` });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
  }

  #change(version: number): Change {
    const { dice } = this;
    const { mode } = this.#plot;
    const keyNumber = dice.below(KEY_COUNT);
    if (!dice.isNull())
      return { effect: 'write', keyNumber, value: this.#value(version, dice.pick(['c', 'u'])) };
    const value = mode === 'changes' && dice.oneIn(2) ? this.#value(version, 'd') : undefined;
    return { effect: mode === 'append' ? 'write' : 'delete', keyNumber, value };
  }

  #value(version: number, op: 'c' | 'u' | 'd' | 't'): Made | undefined {
    const format: Format = formats[this.#plot.format];
    return this.#plot.mode === 'changes'
      ? format.event?.(this.dice, version, op)
      : format.value(this.dice, version);
  }

  #keyOf({ effect, keyNumber }: Change): readonly [Payload | undefined, Cell] {
    const { mode, format } = this.#plot;
    if (effect === 'truncate' || (mode === 'append' && keyNumber % 4 === 0))
      return [undefined, null];
    if (format !== 'avro' || mode !== 'changes')
      return [{ bytes: Buffer.from(`clé ${keyNumber}`) }, `sclé ${keyNumber}`];
    const key = avroKey(keyNumber, this.dice);
    return [key, key.row];
  }

  async #recordOf(change: Change) {
    const [key, keyCell] = this.#keyOf(change);
    const partition = change.keyNumber % this.ends.length;
    const timestamp = (this.timeMs += 1 + this.dice.below(60_000));
    const headers = this.dice.some((index) => ({
      key: `h${index}`,
      value: Buffer.from(this.dice.word()),
    }));
    const record = {
      ...{ topic: this.topic, partition, timestamp, headers },
      key: await this.#framed(key, 'key'),
      value: await this.#framed(change.value, 'value'),
    };
    const row = rowOf([
      ...Object.entries(change.value?.row ?? {}),
      ['_key', keyCell],
      ['_kafka_partition', `i${partition}`],
      ['_timestamp', `z${timestamp}000`],
      [
        '_headers',
        headers.map((each) => ({ key: `s${each.key}`, value: `b${each.value.toString('hex')}` })),
      ],
    ]);
    return { record, row };
  }

  async #framed(payload: Payload | undefined, part: 'key' | 'value'): Promise<Buffer | null> {
    if (payload?.schema === undefined) return payload?.bytes ?? null;
    const { schema, bytes } = payload;
    const id =
      this.#ids.get(schema.schema) ??
      (await this.#cluster.registry.register(`${this.topic}-${part}`, schema)).id;
    this.#ids.set(schema.schema, id);
    const prefix = Buffer.alloc(5);
    prefix.writeInt32BE(id, 1);
    return Buffer.concat([prefix, bytes]);
  }
}
