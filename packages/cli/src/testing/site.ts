/** A node with its services in this process, as one end of a cluster link. */
import assert from 'node:assert/strict';
import { Client, type LinkedPartitionStatus, SpecialTime } from '@odradek/client';
import { type RunningServer, type StartServerOptions, startServer } from '@odradek/server';
import { eventually } from '@odradek/world/testing';
import { type Outcome, run } from './stage.ts';

export const patience = { timeoutMs: 60_000, pauseMs: 100 };

const quick = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'log.cleaner.backoff.ms': '100',
};

export class Site implements AsyncDisposable {
  readonly server: RunningServer;
  readonly client: Client;
  readonly admin: ReturnType<Client['admin']>;

  static async start(
    settings: Readonly<Record<string, string>> = {},
    options: StartServerOptions = {},
  ): Promise<Site> {
    return new Site(await startServer({ ...options, settings: { ...quick, ...settings } }));
  }

  private constructor(server: RunningServer) {
    this.server = server;
    this.client = new Client({ bootstrapServers: this.address, logLevel: 'error' });
    this.admin = this.client.admin();
  }

  /** Of its first listener. */
  get address(): string {
    return this.server.bootstrapServers.split(',')[0] ?? '';
  }

  run(line: string, ...words: string[]): Promise<Outcome> {
    return run(`${line} --bootstrap-server ${this.address}`, { words });
  }

  /** Returns the output. */
  async succeed(line: string, ...words: string[]): Promise<string> {
    const { status, out, error } = await this.run(line, ...words);
    assert.equal(status, 0, out + error);
    return out;
  }

  /** Returns all that it has printed. */
  async fail(line: string, ...words: string[]): Promise<string> {
    const { status, out, error } = await this.run(line, ...words);
    assert.notEqual(status, 0, out + error);
    return out + error;
  }

  /** Creates the link `l`, which syncs often. */
  linkTo(source: Site, ...settings: string[]): Promise<string> {
    const all = ['mirror.metadata.refresh.interval.ms=200', ...settings];
    return this.succeed(
      `links create l --from ${source.address}`,
      ...all.flatMap((each) => ['--set', each]),
    );
  }

  /** Each in a batch of its own. `KEY=VALUE` has a key, and `KEY=` is a tombstone. */
  async write(topic: string, ...texts: string[]): Promise<void> {
    await using producer = this.client.producer();
    for (const text of texts) {
      const [key, value] = text.includes('=') ? text.split('=') : [null, text];
      await producer.send({ topic, partition: 0, key, value: value || null });
    }
  }

  /** The committed records, as `OFFSET:VALUE`. */
  read(topic: string): Promise<string[]> {
    return Array.fromAsync(
      this.client.replay({ topics: [topic] }),
      ({ offset, value }) => `${offset}:${value ?? ''}`,
    );
  }

  async startOffsetOf(topic: string): Promise<number | undefined> {
    return (
      await this.admin.listOffsets([{ topic, partition: 0, timestamp: SpecialTime.earliest }])
    )[0]?.offset;
  }

  untilEqualTo(source: Site, topic: string): Promise<void> {
    return eventually(
      async () => assert.deepEqual(await this.read(topic), await source.read(topic)),
      patience,
    );
  }

  /** Of the topic's first partition. */
  untilLinkHas(topic: string, expected: Partial<LinkedPartitionStatus>): Promise<void> {
    return eventually(async () => {
      const topics = (await this.admin.links.describe()).flatMap((link) => link.topics);
      assert.partialDeepStrictEqual(
        topics.find(({ name }) => name === topic)?.partitions[0],
        expected,
      );
    }, patience);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client.close({ signal: AbortSignal.timeout(1000) }).catch(() => undefined);
    await this.server.stop();
  }
}
