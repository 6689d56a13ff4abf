/** The clients of one site: producers, a transactional one, a group, and deletions. They note what they are told. */
import { Client, ClientError, type Producer } from '@odradek/client/any-world';
import type { Cluster } from '../../cluster/cluster.ts';
import type { SimulatedRandom } from '../../engine/random.ts';
import type { SimulatedMachine } from '../../machine/machine.ts';

export const EVENTS = 'events';
export const STATES = 'states';
/** Its first records are deleted, at times before they were copied. */
export const TRIMMED = 'trimmed';
export const TOPICS = [EVENTS, STATES, TRIMMED];
export const GROUP = 'reader';

export interface Write {
  readonly id: number;
  readonly topic: string;
  readonly partition: number;
  offset: number | undefined;
  outcome: 'unknown' | 'committed' | 'aborted';
  readonly isTransactional: boolean;
}

/** A quiet partition meets other cases than a busy one, and its seed takes far less time. */
const PAUSES_MS_MAX = { busy: 200, quiet: 2000 };
const BUSY_CHANCE = 0.1;
const OPEN_MS_MAX = 400;
const KEY_COUNT = 12;

export class Applications {
  readonly writes: Write[] = [];
  readonly #cluster: Cluster;
  readonly #random: SimulatedRandom;
  readonly #name: string;
  readonly #firstId: number;
  readonly #pauseMsMax: number;
  readonly #machines: SimulatedMachine[] = [];
  readonly #running: Promise<unknown>;
  #isStopping = false;

  constructor(
    cluster: Cluster,
    random: SimulatedRandom,
    { name, firstId }: { readonly name: string; readonly firstId: number },
  ) {
    this.#cluster = cluster;
    this.#random = random;
    this.#name = name;
    this.#firstId = firstId;
    this.#pauseMsMax = PAUSES_MS_MAX[random.chance(BUSY_CHANCE) ? 'busy' : 'quiet'];
    this.#running = Promise.all([
      ...TOPICS.map((topic) => this.#repeat(topic, (client) => this.#produce(client, topic))),
      this.#repeat('transactions', (client, sleep) => this.#transact(client, sleep)),
      this.#repeat('reader', (client) => this.#commit(client)),
      this.#repeat('trimmer', (client, sleep) => this.#trim(client, sleep)),
    ]);
    // Awaited by `stop`.
    this.#running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#running;
  }

  /** With their site. Open transactions stay open. */
  kill(): void {
    for (const machine of this.#machines) machine.kill();
  }

  async #repeat(
    name: string,
    task: (client: Client, sleep: (msMax: number) => Promise<void>) => Promise<unknown>,
  ): Promise<void> {
    const machine = this.#cluster.simulation.machine(`${this.#name}-${name}`);
    this.#machines.push(machine);
    const world = machine.boot();
    const sleep = (msMax: number): Promise<void> => world.clock.sleep(this.#random.integer(msMax));
    await using client = new Client(world, { bootstrapServers: this.#cluster.bootstrapServers });
    while (!this.#isStopping) {
      await sleep(this.#pauseMsMax);
      await task(client, sleep).catch((error: unknown) => {
        if (!(error instanceof ClientError)) throw error;
      });
    }
  }

  /** Many short lives, so that many producer ids are in use on both sides. */
  async #produce(client: Client, topic: string): Promise<void> {
    await using producer = client.producer({
      compression: this.#random.chance(0.3) ? 'gzip' : 'none',
    });
    for (let count = this.#random.integer(4); count >= 0; count--)
      for (const write of await this.#send(producer, topic, false)) write.outcome = 'committed';
  }

  async #transact(client: Client, sleep: (msMax: number) => Promise<void>): Promise<void> {
    await using producer = client.producer({
      transactionalId: 'writer',
      transactionTimeoutMs: 5000,
    });
    await producer.initTransactions();
    for (let count = 0; count < 10 && !this.#isStopping; count++) {
      producer.beginTransaction();
      const writes = await this.#send(producer, this.#random.chance(0.8) ? EVENTS : TRIMMED, true);
      await sleep(Math.max(OPEN_MS_MAX, this.#pauseMsMax));
      const isAborted = this.#random.chance(0.3);
      if (isAborted) for (const write of writes) write.outcome = 'aborted';
      await (isAborted ? producer.abortTransaction() : producer.commitTransaction());
      if (!isAborted) for (const write of writes) write.outcome = 'committed';
    }
  }

  #send(producer: Producer, topic: string, isTransactional: boolean): Promise<readonly Write[]> {
    const sendOne = async (): Promise<Write> => {
      const number = this.#random.integer(KEY_COUNT);
      const [id, partition] = [this.#firstId + this.writes.length, number % 2];
      const write: Write = {
        id,
        topic,
        partition,
        offset: undefined,
        outcome: 'unknown',
        isTransactional,
      };
      this.writes.push(write);
      const value = topic === STATES && this.#random.chance(0.2) ? null : String(id);
      write.offset = (
        await producer.send({ topic, partition, key: `key-${number}`, value })
      ).offset;
      return write;
    };
    return Promise.all(Array.from({ length: 1 + this.#random.integer(4) }, sendOne));
  }

  #commit(client: Client): Promise<void> {
    return client
      .admin()
      .alterGroupOffsets(GROUP, [{ topic: EVENTS, partition: 0, offset: this.#endOf(EVENTS) }]);
  }

  async #trim(client: Client, sleep: (msMax: number) => Promise<void>): Promise<void> {
    await sleep(3000);
    const beforeOffset = Math.max(0, this.#endOf(TRIMMED) - this.#random.integer(10));
    await client.admin().deleteRecords([{ topic: TRIMMED, partition: 0, beforeOffset }]);
  }

  #endOf(topic: string): number {
    const last = this.writes.findLast(
      (each) => each.topic === topic && each.partition === 0 && each.offset !== undefined,
    );
    return (last?.offset ?? -1) + 1;
  }
}
