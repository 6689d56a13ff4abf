/** Runs instances of an application against a simulated broker, with text in the topics `in` and `out`. */
import { Client, type ProducerRecord, serdes } from '@odradek/client/any-world';
import type { World } from '@odradek/world';
import {
  BOOTSTRAP,
  type BrokerContext,
  playWithBroker,
} from '../../../client/src/testing/simulated-broker.ts';
import { KafkaStreams, StreamsBuilder, type StreamsOptions, type Topology } from '../index.ts';
import { quickGroups } from './ledger.ts';
import { snapshotDatabase } from './snapshot-database.ts';

export const texts = { key: serdes.string, value: serdes.string };

export function topologyOf(define: (builder: StreamsBuilder) => unknown): Topology {
  const builder = new StreamsBuilder();
  define(builder);
  return builder.build();
}

export function playApplication(
  script: (application: Application) => Promise<void>,
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  return playWithBroker(
    async (context) => {
      const application = new Application(context);
      await application.client
        .admin()
        .createTopics(['in', 'other', 'out'].map((name) => ({ name, partitions: 1 })));
      await script(application);
    },
    { settings: { ...quickGroups, ...settings }, untilMs: 200_000 },
  );
}

class Application {
  readonly world: World;
  readonly client: Client;
  readonly restartBroker: BrokerContext['restart'];

  constructor({ world, restart }: BrokerContext) {
    this.restartBroker = restart;
    this.world = world;
    this.client = new Client(world, { bootstrapServers: BOOTSTRAP });
  }

  create(topology: Topology, options: Partial<StreamsOptions> = {}): KafkaStreams {
    const all = { applicationId: 'app', bootstrapServers: BOOTSTRAP, ...options };
    return new KafkaStreams(this.world, topology, all, (directory) =>
      snapshotDatabase(this.world.disk, directory),
    );
  }

  async start(topology: Topology, options: Partial<StreamsOptions> = {}): Promise<KafkaStreams> {
    const streams = this.create(topology, options);
    await Promise.race([streams.run(), this.until(() => streams.state === 'running')]);
    return streams;
  }

  /** Runs an instance until it has processed all its input. */
  async runThrough(topology: Topology, options: Partial<StreamsOptions> = {}): Promise<void> {
    await using streams = await this.start(topology, options);
    await this.caughtUp(streams);
  }

  async caughtUp(streams: KafkaStreams): Promise<void> {
    const hasNoLag = async (): Promise<boolean> =>
      streams.state === 'running' && (await streams.lag()).every(({ lag }) => lag === 0);
    await Promise.race([streams.run(), this.until(hasNoLag)]);
  }

  async until(isMet: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await isMet())) await this.world.clock.sleep(50);
  }

  /** Each word is a record: `key=value` or `key=value@timestamp`. */
  async write(topic: string, words: string): Promise<void> {
    await using producer = this.client.producer();
    const records = words.split(' ').map((word): ProducerRecord => {
      const [key, value, time] = word.split(/[=@]/);
      return { topic, key, value, timestamp: time === undefined ? undefined : Number(time) };
    });
    await producer.sendAll(records);
  }

  /** All committed records, as words. */
  async read(topic: string): Promise<string> {
    await using consumer = this.client.consumer({
      isolation: 'read_committed',
      autoOffsetReset: 'earliest',
    });
    const partition = { topic, partition: 0 };
    await consumer.assign([partition]);
    const words: string[] = [];
    while (consumer.lag(partition) !== 0) {
      for (const block of await consumer.poll({ timeoutMs: 100 }))
        block.forEach(({ key, value }) => words.push(`${key}=${value}`));
    }
    return words.join(' ');
  }
}
