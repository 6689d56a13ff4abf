/** A producer and a consumer of a group, with our client's defaults, that note each record's delay. */
import { Client } from '@odradek/client/any-world';
import { Violation } from '../checkers/violation.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { SimulatedWorld } from '../machine/machine.ts';

interface SentRecord {
  readonly partition: number;
  readonly sentMs: number;
  acknowledgedMs?: number;
  consumedMs?: number;
}

const SEND_EVERY_MS = 350;

export class Application {
  readonly name: string;
  readonly records: SentRecord[] = [];
  /** The first error that it was given. */
  failure: unknown;
  readonly #cluster: Cluster;
  readonly #world: SimulatedWorld;
  readonly #partitionCount: number;
  #isSending = true;

  /** Its topic has its name. */
  constructor(cluster: Cluster, name: string, partitionCount: number) {
    this.name = name;
    this.#cluster = cluster;
    this.#world = cluster.client(name);
    this.#partitionCount = partitionCount;
  }

  start({ isTransactional = false } = {}): void {
    const sending = isTransactional ? this.#transact() : this.#send();
    for (const running of [sending, this.#consume()]) running.catch(this.#failed);
  }

  stopSending(): void {
    this.#isSending = false;
  }

  /** From sending until the record was acknowledged and consumed, or until now. */
  delayMsOf({
    sentMs,
    acknowledgedMs = this.#nowMs,
    consumedMs = this.#nowMs,
  }: SentRecord): number {
    return Math.max(acknowledgedMs, consumedMs) - sentMs;
  }

  get #nowMs(): number {
    return this.#cluster.simulation.scheduler.nowMs;
  }

  readonly #failed = (error: unknown): void => {
    this.failure ??= error;
  };

  #connect(): Client {
    return new Client(this.#world, { bootstrapServers: this.#cluster.bootstrapServers });
  }

  /** Each round is one transaction. */
  async #transact(): Promise<void> {
    const producer = this.#connect().producer({ transactionalId: this.name });
    while (this.#isSending) {
      const first = this.records.length;
      const round = Array.from({ length: this.#partitionCount }, (_, partition) => {
        this.records.push({ partition, sentMs: this.#nowMs });
        return { topic: this.name, partition, value: String(first + partition) };
      });
      await producer.transaction(() => producer.sendAll(round));
      for (const record of this.records.slice(first)) record.acknowledgedMs = this.#nowMs;
      await this.#world.clock.sleep(SEND_EVERY_MS);
    }
  }

  async #send(): Promise<void> {
    const producer = this.#connect().producer();
    while (this.#isSending) {
      for (let partition = 0; partition < this.#partitionCount; partition++) {
        const record: SentRecord = { partition, sentMs: this.#nowMs };
        const value = String(this.records.push(record) - 1);
        producer.send({ topic: this.name, partition, value }).then(() => {
          record.acknowledgedMs = this.#nowMs;
        }, this.#failed);
      }
      await this.#world.clock.sleep(SEND_EVERY_MS);
    }
  }

  async #consume(): Promise<void> {
    const { name } = this;
    const options = { topics: [name], groupId: name, autoOffsetReset: 'earliest' } as const;
    const numbersAt = new Map<string, number>();
    for await (const { partition, offset, value } of this.#connect().consumer(options)) {
      const number = Number(String(value));
      const record = this.records[number];
      // A group may deliver a record again, but only from the same place.
      const place = `${name}-${partition} @${offset}`;
      const isMoved = record?.consumedMs !== undefined && numbersAt.get(place) !== number;
      if (record === undefined || isMoved)
        throw new Violation('each record is stored once', `record ${number} is at ${place}`);
      numbersAt.set(place, number);
      record.consumedMs ??= this.#nowMs;
    }
  }
}
