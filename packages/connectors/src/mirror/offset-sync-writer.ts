/** Notes where records landed in the target: every so many of them, and the last of each partition. */
import type { Producer, TopicPartition } from '@odradek/client';
import { encodeOffsetSync, type OffsetPair } from './records.ts';

/** Past this, translation gets coarser. */
const WAITING_MAX = 10_000;

export class OffsetSyncWriter {
  readonly #lagMax: number;
  /** By the identity of the partition's object. */
  readonly #latest = new Map<
    TopicPartition,
    { upstream: number; downstream: number; noted: number }
  >();
  readonly #waiting: ReturnType<typeof encodeOffsetSync>[] = [];

  constructor(lagMax: number) {
    this.#lagMax = lagMax;
  }

  add(partition: TopicPartition, upstream: number, downstream: number): void {
    let latest = this.#latest.get(partition);
    if (latest === undefined)
      this.#latest.set(partition, (latest = { upstream, downstream, noted: -Infinity }));
    latest.upstream = upstream;
    latest.downstream = downstream;
    if (Math.abs(downstream - latest.noted) > this.#lagMax && this.#waiting.length < WAITING_MAX)
      this.#note(partition, latest);
  }

  async flush(producer: Producer, topic: string): Promise<void> {
    for (const [partition, latest] of this.#latest)
      if (latest.noted !== latest.downstream) this.#note(partition, latest);
    await Promise.all(
      this.#waiting.splice(0).map((encoded) => producer.send({ topic, partition: 0, ...encoded })),
    );
  }

  #note(partition: TopicPartition, latest: OffsetPair & { noted: number }): void {
    latest.noted = latest.downstream;
    this.#waiting.push(encodeOffsetSync(partition, latest));
  }
}
