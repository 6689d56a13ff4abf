/**
 * Transactions over several partitions and a group's offsets, while nodes fail: readers with
 * read_committed see each committed transaction as a whole, and no others. Spec: KIP-98, KIP-890.
 */

import { Client } from '@odradek/client/any-world';
import { TransactionHistory } from '../checkers/transactions.ts';
import { originOf } from '../checkers/values.ts';
import { Violation } from '../checkers/violation.ts';
import { POWER_FAULTS, PROCESS_FAULTS } from '../faults/faults.ts';
import { committedOffsets, createTopic, fetchRecords } from '../requests/questions.ts';
import { TIER_SETTINGS, TIERED_TOPIC } from '../store/store.ts';
import { TransactionalWriter } from './transactional-writer.ts';
import {
  type RunningWorkload,
  SMALL_SEGMENTS,
  type Workload,
  type WorkloadContext,
} from './workload.ts';

const TOPIC = 'transfers';
const PARTITION_COUNT = 3;
const WRITER_COUNT = 3;
const READER_COUNT = 2;
const SETUP_MS_MAX = 60_000;
const CATCH_UP_MS_MAX = 90_000;
const POLL_MS = 500;
const OLD_VERSION = 0.3;

const settings: Readonly<Record<string, string>> = {
  'transaction.state.log.num.partitions': '2',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
};

export const transactions: Workload = {
  name: 'transactions',
  settings,
  faults: PROCESS_FAULTS,
  begin: (context) => new Transfers(context),
};

/** The same with synced writes, so that power losses are allowed too. */
export const transactionsSynced: Workload = {
  name: 'transactions-synced',
  settings: { ...settings, 'log.flush.interval.messages': '1' },
  faults: [...PROCESS_FAULTS, ...POWER_FAULTS],
  begin: (context) => new Transfers(context),
};

/** The same on a tiered topic, so that most transactions are read from the store. */
export const transactionsTiered: Workload = {
  ...transactionsSynced,
  name: 'transactions-tiered',
  settings: { ...transactionsSynced.settings, ...TIER_SETTINGS },
  begin: (context) => new Transfers(context, { ...TIERED_TOPIC, 'internal.segment.bytes': '8000' }),
};

type Contents = Map<string, { writer: string; number: number }[]>;

class Transfers implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #history = new TransactionHistory();
  readonly #writers: string[] = [];
  readonly #configs: Readonly<Record<string, string>>;
  #checks = 0;

  constructor(context: WorkloadContext, configs = SMALL_SEGMENTS) {
    this.#configs = configs;
    this.#context = context;
  }

  async setup(): Promise<void> {
    const wish = { name: TOPIC, partitionCount: PARTITION_COUNT, configs: this.#configs };
    const { witness } = this.#context;
    await witness.eventually('a topic', (asker) => createTopic(asker, wish), SETUP_MS_MAX);
    if (this.#context.random.chance(OLD_VERSION)) await this.#useOldVersion();
    for (let index = 1; index <= WRITER_COUNT; index += 1) this.#writers.push(`writer-${index}`);
  }

  async run(): Promise<void> {
    const writing = this.#writers.map((name) =>
      new TransactionalWriter(this.#context, {
        name,
        topic: TOPIC,
        partitionCount: PARTITION_COUNT,
        groupId: name,
        history: this.#history,
      }).run(),
    );
    const reading = Array.from({ length: READER_COUNT }, (_, index) => this.#readAlong(index));
    const { store } = this.#context.cluster;
    store.beginFaults();
    await Promise.all([...writing, ...reading]);
    store.endFaults();
  }

  async check(): Promise<void> {
    if (this.#history.committedCount === 0) {
      throw new Violation('a healthy cluster accepts commits', 'nothing');
    }
    this.#checks += 1;
    const contents = await this.#readAll(`checker-${this.#checks}`);
    const offsets = new Map<string, number | undefined>();
    for (const writer of this.#writers) {
      const found = await this.#context.witness.eventually(
        `the offset of ${writer}`,
        (asker) => committedOffsets(asker, writer),
        CATCH_UP_MS_MAX,
      );
      offsets.set(writer, found.get(`${TOPIC}-0`));
    }
    this.#history.found(contents, (writer) => offsets.get(writer));
  }

  /**
   * Clients use the protocol from before KIP-890: they add partitions themselves, and keep their
   * epoch.
   */
  async #useOldVersion(): Promise<void> {
    const { cluster, random } = this.#context;
    const client = new Client(cluster.client('operator'), {
      bootstrapServers: cluster.bootstrapServers,
    });
    const level = random.integer(2);
    const feature = { name: 'transaction.version', level, type: 'safe-downgrade' } as const;
    await client.admin().updateFeatures([feature]);
    await client.close();
  }

  /** During faults, no record of an aborted transaction may be read. */
  async #readAlong(index: number): Promise<void> {
    const { cluster } = this.#context;
    const client = new Client(cluster.client(`reader-${index}`), {
      bootstrapServers: cluster.bootstrapServers,
    });
    const consumer = client.consumer({ isolation: 'read_committed' });
    await consumer.assign(PARTITIONS);
    consumer.seekToBeginning();
    while (!this.#context.isOver) {
      for (const block of await consumer.poll({ timeoutMs: POLL_MS })) {
        const partition = String(block.partition);
        block.forEach(({ value }) => {
          const { producer, number } = originOf(value, partition);
          this.#history.seen(partition, producer, number);
        });
      }
    }
    await client.close();
  }

  /** All committed records, once no transaction is open. */
  async #readAll(name: string): Promise<Contents> {
    const { cluster, witness } = this.#context;
    const { clock } = witness.world;
    const client = new Client(cluster.client(name), { bootstrapServers: cluster.bootstrapServers });
    const consumer = client.consumer({ isolation: 'read_committed' });
    await consumer.assign(PARTITIONS);
    consumer.seekToBeginning();
    const contents: Contents = new Map(PARTITIONS.map(({ partition }) => [String(partition), []]));
    const ends = new Map<number, number>();
    for (const where of PARTITIONS) {
      const { highWatermark } = await witness.eventually(
        `the end of ${TOPIC}-${where.partition}`,
        (asker) => fetchRecords(asker, where, 0, { decode: false }),
        CATCH_UP_MS_MAX,
      );
      ends.set(where.partition, highWatermark);
    }
    const dueMs = clock.monotonicMs() + CATCH_UP_MS_MAX;
    const isBehind = (where: (typeof PARTITIONS)[number]): boolean =>
      (consumer.position(where) ?? 0) < (ends.get(where.partition) ?? 0);
    while (PARTITIONS.some(isBehind)) {
      if (clock.monotonicMs() > dueMs) {
        const at = PARTITIONS.map((where) => consumer.position(where)).join(', ');
        throw new Violation('every transaction ends', `read up to ${at} of ${[...ends.values()]}`);
      }
      for (const block of await consumer.poll({ timeoutMs: POLL_MS })) {
        const partition = String(block.partition);
        block.forEach(({ value }) => {
          const { producer: writer, number } = originOf(value, partition);
          contents.get(partition)?.push({ writer, number });
        });
      }
    }
    await client.close();
    return contents;
  }
}

const PARTITIONS = Array.from({ length: PARTITION_COUNT }, (_, partition) => ({
  topic: TOPIC,
  partition,
}));
