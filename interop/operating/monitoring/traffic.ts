/** Something for the dashboards to show: clients, a Streams application and a Connect worker. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Client, serdes } from '@odradek/client';
import { KafkaStreams, prometheusText, StreamsBuilder } from '@odradek/streams';
import type { NodeCluster } from '../../harness/brokers/cluster.ts';
import { ConnectWorker } from '../../harness/brokers/connect-worker.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';

const topic = 'orders';

export class Traffic implements AsyncDisposable {
  /** Further addresses with metrics. */
  readonly targets: string[] = [];
  readonly worker: ConnectWorker;
  readonly #stack = new AsyncDisposableStack();

  static async start(cluster: NodeCluster): Promise<Traffic> {
    await cluster.createTopic(topic, { partitions: 3 });
    await cluster.createTopic('copies', { partitions: 1 });
    const client = new Client({ bootstrapServers: cluster.bootstrap, logLevel: 'error' });
    const changes = Object.entries({ metrics: '*', 'interval.ms': '1000' }).map(
      ([name, value]) => ({ name, value, operation: 'set' as const }),
    );
    await client.admin().alterConfigs([{ type: 'clientMetrics', name: 'all', changes }]);
    const properties = { 'offset.flush.interval.ms': '300' };
    const { bootstrap } = cluster;
    const worker = await ConnectWorker.start({
      kind: 'odradek',
      bootstrap,
      group: 'workers',
      properties,
    });
    const traffic = new Traffic(client, worker);
    await traffic.#startStreams(cluster.bootstrap);
    await traffic.#startConnectors();
    return traffic;
  }

  private constructor(client: Client, worker: ConnectWorker) {
    this.#stack.use(client);
    this.worker = this.#stack.use(worker);
    const producer = client.producer();
    const send = () => producer.send({ topic, key: String(Date.now() % 100), value: 'spool' });
    this.#stack.use(setInterval(() => void send().catch(() => undefined), 100));
    const consumer = client.consumer({
      topics: topic,
      groupId: 'billing',
      autoCommitIntervalMs: 300,
    });
    void Array.fromAsync(consumer, ({ offset }) => offset);
  }

  async #startStreams(bootstrapServers: string): Promise<void> {
    const builder = new StreamsBuilder();
    builder
      .stream(topic, { key: serdes.string, value: serdes.string })
      .groupByKey()
      .count({ store: 'counts' });
    const options = {
      applicationId: 'counting',
      bootstrapServers,
      commitIntervalMs: 300,
      replicationFactor: 3,
      logLevel: 'error',
    } as const;
    const streams = this.#stack.use(new KafkaStreams(builder.build(), options));
    void streams.run();
    const server = this.#stack.use(
      createServer((_, response) => response.end(prometheusText(streams.metrics()))),
    );
    const port = await freePort();
    await once(server.listen(port, '127.0.0.1'), 'listening');
    this.targets.push(`127.0.0.1:${port}`);
  }

  async #startConnectors(): Promise<void> {
    const { worker } = this;
    const file = `${temporaryFolder('traffic')}/orders`;
    await worker.put('out', { 'connector.class': 'FileStreamSink', topics: topic, file });
    await worker.put('in', { 'connector.class': 'FileStreamSource', topic: 'copies', file });
    this.targets.push(worker.id);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
