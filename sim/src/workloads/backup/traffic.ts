/** Clients that write, delete and commit during backups, and note in the history what came of it. */
import { type Admin, Client, ClientError, type Producer } from '@odradek/client/any-world';
import { EPOCH_MS } from '../../engine/clock.ts';
import type { WorkloadContext } from '../workload.ts';
import { EVENTS, GROUP, type History, READ, STATES, TRIMMED, type Write } from './history.ts';

export const ID_HEADER = 'id';
const KEY_COUNT = 12;
/** Keys go out of use, so that some end with a tombstone, which expires. */
const WRITES_PER_NEW_KEY = 15;
const PAUSE_MS_MAX = 250;

export function nowMsOf({ cluster }: WorkloadContext): number {
  return Math.floor(EPOCH_MS + cluster.simulation.scheduler.nowMs);
}

export class Traffic {
  readonly #context: WorkloadContext;
  readonly #history: History;

  constructor(context: WorkloadContext, history: History) {
    this.#context = context;
    this.#history = history;
  }

  async run(): Promise<void> {
    const { random } = this.#context;
    const { commits, deletions } = this.#history;
    await Promise.all([
      this.#produce('event-writer', EVENTS),
      this.#produce('state-writer', STATES),
      this.#repeat('transaction-writer', PAUSE_MS_MAX, (client) => this.#transact(client)),
      this.#repeat('reader', 1000, (client) =>
        this.#raise(client, commits, this.#history.endOf(READ), (admin, offset) =>
          admin.alterGroupOffsets(GROUP, [{ topic: EVENTS, partition: READ, offset }]),
        ),
      ),
      this.#repeat('trimmer', 6000, (client) => {
        const offset = this.#history.endOf(TRIMMED) - random.integer(20);
        return this.#raise(client, deletions, offset, (admin, beforeOffset) =>
          admin.deleteRecords([{ topic: EVENTS, partition: TRIMMED, beforeOffset }]),
        );
      }),
    ]);
  }

  /** After an error of the client, the outcome stays unknown. */
  async #repeat(
    name: string,
    pauseMsMax: number,
    task: (client: Client) => Promise<unknown>,
  ): Promise<void> {
    const { cluster, random } = this.#context;
    const world = cluster.client(name);
    await using client = new Client(world, { bootstrapServers: cluster.bootstrapServers });
    while (!this.#context.isOver) {
      await world.clock.sleep(random.integer(pauseMsMax));
      await task(client).catch((error: unknown) => {
        if (!(error instanceof ClientError)) throw error;
      });
    }
  }

  #produce(name: string, topic: string): Promise<void> {
    let producer: Producer | undefined;
    return this.#repeat(name, PAUSE_MS_MAX, async (client) => {
      for (const write of await this.#send((producer ??= client.producer()), topic))
        write.committedMs = nowMsOf(this.#context);
    });
  }

  /** A few transactions of one producer. The next one ends what this one leaves open. */
  async #transact(client: Client): Promise<void> {
    const { random, witness } = this.#context;
    await using producer = client.producer({ transactionalId: 'w', transactionTimeoutMs: 5000 });
    await producer.initTransactions();
    for (let count = 0; count < 10 && !this.#context.isOver; count++) {
      producer.beginTransaction();
      const writes = await this.#send(producer, EVENTS);
      await witness.world.clock.sleep(random.integer(2 * PAUSE_MS_MAX));
      const isAborted = random.chance(0.3);
      for (const write of writes) write.isAborted = isAborted;
      await (isAborted ? producer.abortTransaction() : producer.commitTransaction());
      if (!isAborted) for (const write of writes) write.committedMs = nowMsOf(this.#context);
    }
  }

  #send(producer: Producer, topic: string): Promise<readonly Write[]> {
    const { random } = this.#context;
    const { writes } = this.#history;
    const sendOne = async (): Promise<Write> => {
      const number = Math.floor(writes.length / WRITES_PER_NEW_KEY) + random.integer(KEY_COUNT);
      const write: Write = {
        ...{ topic, partition: number % 2, key: `key-${number}`, id: writes.length },
        isTombstone: topic === STATES && random.chance(0.4),
        // Not in order, so that a time also cuts through batches.
        timestamp: nowMsOf(this.#context) - random.integer(200),
        committedMs: Infinity,
        isAborted: false,
      };
      writes.push(write);
      const { partition, key, timestamp } = write;
      const value = write.isTombstone ? null : 'x'.repeat(random.integer(100));
      const headers = { [ID_HEADER]: String(write.id) };
      const sent = await producer.send({ topic, partition, key, value, timestamp, headers });
      write.offset = sent.offset;
      return write;
    };
    return Promise.all(Array.from({ length: 1 + random.integer(5) }, sendOne));
  }

  async #raise(
    client: Client,
    changes: History['commits'],
    offset: number,
    change: (admin: Admin, offset: number) => Promise<unknown>,
  ): Promise<void> {
    if (offset <= (changes.at(-1)?.offset ?? 0)) return;
    const noted = { offset, sentMs: nowMsOf(this.#context), acknowledgedMs: Infinity };
    changes.push(noted);
    await change(client.admin(), offset);
    noted.acknowledgedMs = nowMsOf(this.#context);
  }
}
