/** Hands what tasks write to the producer. Tasks cannot wait; whoever runs them does, while it is full. */
import type { Content, Producer, ProducerOptions, ProducerRecord } from '@odradek/client/any-world';
import { partitionForKey } from '@odradek/wire/records';
import type { Headers } from '../records/headers.ts';
import type { PartitionChoice, TaskOutput } from '../task/output.ts';

/** A record whose partition is chosen when it is known how many its topic has. */
interface ChoosingRecord extends ProducerRecord {
  readonly choosePartition: PartitionChoice;
}

export class RecordOutput implements TaskOutput {
  readonly #producer: Producer;
  /** Set while the producer has no room. */
  #accepting: Promise<void> | undefined;
  #held: ProducerRecord[] = [];

  constructor(producer: Producer) {
    this.#producer = producer;
  }

  get isFull(): boolean {
    return this.#accepting !== undefined;
  }

  write(
    topic: string,
    partition: number | PartitionChoice | undefined,
    key: Content | null,
    value: Content | null,
    timestamp: number | undefined,
    headers: Headers,
  ): void {
    const record = { topic, key, value, timestamp, headers };
    const placed: ProducerRecord | ChoosingRecord =
      typeof partition === 'function'
        ? { ...record, choosePartition: partition }
        : { ...record, partition };
    if (this.isFull) this.#held.push(placed);
    else this.#accepting = this.#producer.enqueue(placed);
  }

  /** Resolves when the producer has taken all records. Nothing may be written meanwhile. */
  async drain(): Promise<void> {
    await this.#accepting;
    for (const record of this.#held) await this.#producer.enqueue(record);
    this.#held = [];
    this.#accepting = undefined;
  }

  /** Resolves when all records are written. */
  async flush(): Promise<void> {
    await this.drain();
    await this.#producer.flush();
  }
}

/** For topologies with sinks that choose partitions. */
export function choosingPartitioner(): NonNullable<ProducerOptions['partitioner']> {
  let turn = 0;
  return (_topic, key, count, record) => {
    const chosen = isChoosing(record) ? record.choosePartition(count) : undefined;
    if (chosen !== undefined) return chosen;
    return key === null ? turn++ % count : partitionForKey(key, count);
  };
}

function isChoosing(record: ProducerRecord): record is ChoosingRecord {
  return 'choosePartition' in record;
}
