/**
 * Producers without our client: they write batches directly with the protocol, without idempotence.
 * One of the topics is synced before acknowledgements.
 *
 * An error here is always the node's.
 */

import type { Origin } from '../checkers/values.ts';
import { NoAnswer, type Respondent } from '../cluster/asker.ts';
import { DISK_FAULTS, POWER_FAULTS, PROCESS_FAULTS } from '../faults/faults.ts';
import { produceBatch, Refused, type TopicPartition } from '../requests/questions.ts';
import {
  type RunningWorkload,
  SMALL_SEGMENTS,
  type Workload,
  type WorkloadContext,
} from './workload.ts';

const PARTITION_COUNT = 2;
const PRODUCER_COUNT = 2;
const LINGERING_PRODUCER_COUNT = 10;
const BATCH_RECORDS_MAX = 8;
const PAUSE_MS_MAX = 200;

export const plainProduce: Workload = {
  name: 'plain-produce',
  settings: {},
  faults: [...PROCESS_FAULTS, ...POWER_FAULTS, ...DISK_FAULTS],
  begin: (context) => new PlainProduce(context, PRODUCER_COUNT),
};

/** With this long linger, a simulation's few requests are enough to make records wait. */
export const lingeringProduce: Workload = {
  ...plainProduce,
  name: 'lingering-produce',
  settings: { 'log.append.linger.ms': '60' },
  begin: (context) => new PlainProduce(context, LINGERING_PRODUCER_COUNT),
};

class PlainProduce implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #producerCount: number;
  #acknowledgedCount = 0;

  constructor(context: WorkloadContext, producerCount: number) {
    this.#context = context;
    this.#producerCount = producerCount;
  }

  async setup(): Promise<void> {
    const { topics, witness } = this.#context;
    const plain = { name: 'plain', partitionCount: PARTITION_COUNT, configs: SMALL_SEGMENTS };
    const synced = {
      ...plain,
      name: 'synced',
      configs: { ...SMALL_SEGMENTS, 'flush.messages': '1' },
    };
    await topics.create(witness, plain, { isSynced: false });
    await topics.create(witness, synced, { isSynced: true });
  }

  async run(): Promise<void> {
    const producers: Promise<void>[] = [];
    for (let index = 1; index <= this.#producerCount; index += 1)
      producers.push(this.#produce(index));
    await Promise.all(producers);
  }

  async check(): Promise<void> {
    if (this.#acknowledgedCount === 0) throw new Error('no record was acknowledged');
  }

  async #produce(index: number): Promise<void> {
    const { cluster, random, topics } = this.#context;
    const producer = `plain-${index}`;
    const world = cluster.client(producer);
    const asker = cluster.asker(world);
    for (const { records } of topics.partitions) {
      records.addProducer(producer, { isIdempotent: false, isOrdered: true });
    }
    for (let number = 0; !this.#context.isOver;) {
      const where = topics.partitions[random.integer(topics.partitions.length)];
      if (where === undefined) return;
      const origins: Origin[] = [];
      const count = 1 + random.integer(BATCH_RECORDS_MAX);
      for (let record = 0; record < count; record += 1) {
        origins.push({ producer, number });
        where.records.sent({ producer, number });
        number += 1;
      }
      await this.#write(asker, where, origins, world.clock.nowMs());
      await world.clock.sleep(random.between(0, PAUSE_MS_MAX));
    }
    asker.close();
  }

  async #write(
    asker: Respondent,
    where: TopicPartition,
    origins: readonly Origin[],
    timestamp: number,
  ): Promise<void> {
    const records = this.#context.topics.find(where.topic, where.partition);
    try {
      const baseOffset = await produceBatch(asker, where, origins, timestamp);
      for (const [index, origin] of origins.entries()) {
        records.acknowledged(origin, baseOffset + index);
      }
      this.#acknowledgedCount += origins.length;
    } catch (error) {
      // The result is unknown, so both outcomes are valid.
      if (!(error instanceof NoAnswer || error instanceof Refused)) throw error;
    }
  }
}
