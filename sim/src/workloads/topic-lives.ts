/**
 * Topics that are created, changed, emptied, deleted and recreated, while producers write to them,
 * with and without transactions, and groups of all types read them.
 *
 * A recreated topic contains no old records, and finally each group has read everything: committed
 * offsets of an old topic do not count.
 */
import { Client, ClientError, type Consumer, type ShareConsumer } from '@odradek/client/any-world';
import { RecreatedTopics } from '../checkers/recreated-topics.ts';
import { type Origin, originOf, printedOrigin, valueOf } from '../checkers/values.ts';
import { Violation } from '../checkers/violation.ts';
import { PROCESS_FAULTS } from '../faults/faults.ts';
import { fetchTopic, listTopics, produceBatch } from '../requests/questions.ts';
import { TopicKeeper } from './topic-keeper.ts';
import { WaitingReader } from './waiting-reader.ts';
import type { RunningWorkload, Workload, WorkloadContext } from './workload.ts';

const NAMES = ['brief', 'briefer'] as const;
const WRITER_COUNT = 2;
const PAUSE_MS_MAX = 200;
const DELIVERY_MS_MAX = 5000;
const SETUP_MS_MAX = 60_000;
const CATCH_UP_MS_MAX = 90_000;
const POLL_MS = 500;
/** A member of a classic group notices new partitions after this time. */
const METADATA_MS_MAX = 5000;
const ABORTS = 0.2;
const streamsTopology = NAMES.map((name, index) => ({
  id: String(index),
  sourceTopics: [name],
  repartitionSourceTopics: [],
  repartitionSinkTopics: [],
  changelogTopics: [],
  copartitioned: [],
}));

export const topicLives: Workload = {
  name: 'topic-lives',
  settings: {
    'log.segment.delete.delay.ms': '1000',
    'log.retention.check.interval.ms': '1000',
    'transaction.state.log.num.partitions': '2',
    'share.coordinator.state.topic.num.partitions': '2',
  },
  faults: PROCESS_FAULTS,
  begin: (context) => new TopicLives(context),
};

class TopicLives implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #lives: RecreatedTopics;
  readonly #keepers: readonly TopicKeeper[];
  readonly #groups: GroupReader[] = [];
  #checks = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#lives = new RecreatedTopics(NAMES, (name) => knownIds(context, name));
    context.cluster.listen({ onEnd: () => this.#lives.look() });
    this.#keepers = NAMES.map((name) => new TopicKeeper(context, name));
  }

  async setup(): Promise<void> {
    const { cluster } = this.#context;
    const open = (name: string): Client =>
      new Client(cluster.client(name), {
        bootstrapServers: cluster.bootstrapServers,
        metadataAgeMsMax: METADATA_MS_MAX,
      });
    const admin = open('setting up').admin();
    const change = {
      name: 'share.auto.offset.reset',
      value: 'earliest',
      operation: 'set',
    } as const;
    await admin.alterConfigs([{ type: 'group', name: 'sharing', changes: [change] }]);
    const options = {
      topics: NAMES,
      autoOffsetReset: 'earliest',
      autoCommitIntervalMs: 500,
    } as const;
    const consumer = (groupId: string, groupProtocol: 'classic' | 'consumer'): Consumer =>
      open(groupId).consumer({ ...options, groupId, groupProtocol });
    this.#groups.push(
      new GroupReader('classic', consumer('classic', 'classic')),
      new GroupReader('consumer', consumer('consumer', 'consumer')),
      new GroupReader(
        'streams',
        open('streams').consumer({
          ...options,
          groupId: 'streams',
          groupProtocol: 'streams',
          streamsTopology,
        }),
      ),
      new GroupReader(
        'sharing',
        open('sharing').shareConsumer({ topics: NAMES, groupId: 'sharing' }),
      ),
    );
  }

  async run(): Promise<void> {
    for (const group of this.#groups) group.begin();
    const writers = Array.from({ length: WRITER_COUNT }, (_, index) => index);
    await Promise.all([
      ...this.#keepers.map((keeper) => keeper.run()),
      ...NAMES.map((name) => new WaitingReader(this.#context, name, this.#lives).run()),
      ...writers.map((index) => this.#write(`writer-${index}`)),
      this.#writeTransactions('transactional'),
    ]);
    for (const keeper of this.#keepers) await keeper.finish();
  }

  async check(): Promise<void> {
    this.#checks += 1;
    if (this.#lives.acknowledgedCount === 0)
      throw new Violation('a healthy cluster accepts writes', '');
    for (const name of NAMES) {
      const present = await this.#writeAndRead(name);
      for (const group of this.#groups) await this.#caughtUp(group, name, present);
    }
  }

  async #write(name: string): Promise<void> {
    const { cluster, random } = this.#context;
    const world = cluster.client(name);
    const client = new Client(world, { bootstrapServers: cluster.bootstrapServers });
    const producer = client.producer({ deliveryTimeoutMs: DELIVERY_MS_MAX, blockMsMax: 1000 });
    for (let number = 0; !this.#context.isOver; number += 1) {
      const topic = NAMES[random.integer(NAMES.length)] ?? NAMES[0];
      const origin = { producer: name, number };
      producer
        .send({ topic, value: valueOf(origin) })
        .then(() => this.#lives.acknowledged(topic, origin), ignoreClientErrors);
      await world.clock.sleep(random.between(0, PAUSE_MS_MAX));
    }
    // It may fail to commit offsets of a deleted topic.
    await client.close().catch(ignoreClientErrors);
  }

  async #writeTransactions(name: string): Promise<void> {
    const { cluster, random } = this.#context;
    const world = cluster.client(name);
    const client = new Client(world, {
      bootstrapServers: cluster.bootstrapServers,
      callTimeoutMs: DELIVERY_MS_MAX,
    });
    const options = { transactionalId: name, deliveryTimeoutMs: DELIVERY_MS_MAX, blockMsMax: 1000 };
    let number = 0;
    while (!this.#context.isOver) {
      const producer = client.producer(options);
      try {
        await producer.initTransactions();
        while (!this.#context.isOver) {
          producer.beginTransaction();
          const origins = NAMES.map((topic) => ({ topic, producer: name, number: number++ }));
          const sent = origins.map((each) =>
            producer.send({ topic: each.topic, value: valueOf(each) }),
          );
          await Promise.all(sent);
          if (random.chance(ABORTS)) {
            await producer.abortTransaction();
          } else {
            await producer.commitTransaction();
            for (const each of origins) this.#lives.acknowledged(each.topic, each);
          }
          await world.clock.sleep(random.between(0, PAUSE_MS_MAX));
        }
      } catch (error) {
        ignoreClientErrors(error);
      }
      await producer.close().catch(ignoreClientErrors);
    }
    // It may fail to commit offsets of a deleted topic.
    await client.close().catch(ignoreClientErrors);
  }

  /** Writes one more record to each partition, and reads everything. */
  async #writeAndRead(name: string): Promise<ReadonlySet<string>> {
    const { witness } = this.#context;
    const { id, leaderEpochs } = await witness.eventually(
      `${name} in the metadata`,
      async (asker) => {
        const found = (await listTopics(asker)).find((topic) => topic.name === name);
        if (found === undefined) throw new Violation('created topics exist', name);
        return found;
      },
      SETUP_MS_MAX,
    );
    const present = new Set<string>();
    for (const partition of leaderEpochs.keys()) {
      const origin = { producer: `${name}-${partition}`, number: this.#checks };
      await witness.eventually(
        `a last record in ${name}-${partition}`,
        (asker) => produceBatch(asker, { topic: name, partition }, [origin], 0),
        SETUP_MS_MAX,
      );
      const found = await witness.eventually(
        `all records of ${name}-${partition}`,
        (asker) => fetchTopic(asker, { topicId: id, partition }, name),
        SETUP_MS_MAX,
      );
      for (const each of found) {
        this.#lives.found(name, id, each);
        present.add(printedOrigin(each));
      }
    }
    return present;
  }

  async #caughtUp(group: GroupReader, name: string, present: ReadonlySet<string>): Promise<void> {
    const { clock } = this.#context.witness.world;
    const dueMs = clock.monotonicMs() + CATCH_UP_MS_MAX;
    for (;;) {
      const missing = [...present].filter((origin) => !group.seen.has(origin));
      if (missing.length === 0) return;
      if (group.failure !== undefined) throw group.failure;
      if (clock.monotonicMs() > dueMs) {
        const some = missing.slice(0, 5).join();
        const lacks = `${group.name} lacks ${missing.length} of ${present.size} in ${name}: ${some}`;
        const detail = `${lacks}; it has ${group.assigned}`;
        throw new Violation('groups read all records of a new topic', detail);
      }
      await clock.sleep(100);
    }
  }
}

/** A single member that reads continuously, and remembers the records. */
class GroupReader {
  readonly name: string;
  readonly seen = new Set<string>();
  readonly #consumer: Consumer | ShareConsumer;
  failure: Error | undefined;

  constructor(name: string, consumer: Consumer | ShareConsumer) {
    this.name = name;
    this.#consumer = consumer;
  }

  begin(): void {
    this.#read().catch((error: unknown) => {
      this.failure = error instanceof Error ? error : new Error(String(error));
    });
  }

  /** The assigned partitions, for error messages. */
  get assigned(): string {
    return this.#consumer.assignment.map((each) => `${each.topic}-${each.partition}`).join();
  }

  async #read(): Promise<void> {
    for (;;) {
      for (const block of await this.#consumer.poll({ timeoutMs: POLL_MS })) {
        block.forEach(({ value }) => this.#take(originOf(value, this.name)));
      }
    }
  }

  #take(origin: Origin): void {
    this.seen.add(printedOrigin(origin));
  }
}

function* knownIds({ cluster }: WorkloadContext, name: string): Generator<string> {
  for (const node of cluster.nodes) {
    const id = node.insides?.metadata.state.topics.get(name)?.id;
    if (id !== undefined) yield id;
  }
}

function ignoreClientErrors(error: unknown): void {
  if (!(error instanceof ClientError)) throw error;
}
