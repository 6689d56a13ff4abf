import assert from 'node:assert/strict';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { suite } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { startBroker } from '../main.ts';

const listener = { 'metrics.http.listener': 'http://127.0.0.1:0' };

/** The values of a metric by their labels as written; '' without labels. */
function valuesOf(name: string, all: string): Map<string, number> {
  const lines = all.split('\n').filter((line) => new RegExp(`^${name}[ {]`).test(line));
  return new Map(
    lines.map((line) => {
      const [, labels = '', value] = /^\w+(?:\{(.*)\})? (\S+)$/.exec(line) ?? [];
      return [labels, Number(value)];
    }),
  );
}

async function asked(url: string, raw: string): Promise<string> {
  const { hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname);
  socket.write(raw);
  return text(socket);
}

suite('the HTTP endpoints of a node', () => {
  test('leave out what the system does not tell', async (t) => {
    await using broker = await startBroker({ settings: listener });
    t.mock.method(process, 'memoryUsage', () => {
      throw new Error('EMFILE');
    });
    const all = await (await fetch(broker.metricsUrl!)).text();
    assert.equal(valuesOf('process_resident_memory_bytes', all).size, 0);
    assert.equal(valuesOf('process_cpu_seconds_total', all).size, 1);
  });

  test('have metrics of producers and consumers', async () => {
    await using broker = await startBroker({ settings: listener });
    const kafka = new Kafka({
      brokers: [broker.bootstrapServers],
      logLevel: logLevel.NOTHING,
    });
    const producer = kafka.producer();
    await producer.connect();
    const admin = kafka.admin();
    await admin.connect();
    await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 2 }] });
    await producer.send({
      topic: 'orders',
      messages: [
        { value: 'a', partition: 0 },
        { value: 'b', partition: 0 },
      ],
    });
    const consumer = kafka.consumer({ groupId: 'team', maxWaitTimeInMs: 50 });
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    const { promise: read, resolve } = Promise.withResolvers<void>();
    await consumer.run({ autoCommit: false, eachMessage: async () => resolve() });
    await read;
    await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '1' }]);
    const response = await fetch(broker.metricsUrl!);
    assert.match(response.headers.get('content-type') ?? '', /version=0\.0\.4/);
    const all = await response.text();
    await Promise.all([producer, admin, consumer].map((client) => client.disconnect()));
    const messages = valuesOf('kafka_server_brokertopicmetrics_messagesin_total', all);
    assert.equal(messages.get(''), 2);
    assert.equal(messages.get('topic="orders"'), 2);
    const sent = valuesOf('kafka_server_brokertopicmetrics_bytesin_total', all);
    const got = valuesOf('kafka_server_brokertopicmetrics_bytesout_total', all);
    assert.ok(sent.get('topic="orders"')! > 70);
    assert.ok(got.get('topic="orders"')! >= sent.get('topic="orders"')!);
    assert.equal(
      valuesOf('kafka_coordinator_group_groupmetadatamanager_numgroups', all).get(''),
      1,
    );
    assert.equal(
      valuesOf('kafka_consumergroup_lag', all).get(
        'consumergroup="team",topic="orders",partition="0"',
      ),
      1,
    );
    assert.equal(valuesOf('kafka_topic_partitions', all).get('topic="orders"'), 2);
    assert.equal(
      valuesOf('kafka_controller_kafkacontroller_activecontrollercount', all).get(''),
      1,
    );
    assert.equal(valuesOf('kafka_server_replicamanager_underreplicatedpartitions', all).get(''), 0);
    const requests = valuesOf('kafka_network_requestmetrics_totaltimems_count', all);
    assert.equal(requests.get('request="Produce"'), 1);
    assert.ok(
      valuesOf('kafka_network_requestmetrics_totaltimems', all).has(
        'request="Produce",quantile="0.99"',
      ),
    );
    const errors = valuesOf('kafka_network_requestmetrics_errors_total', all);
    assert.equal(errors.get('request="Produce",error="NONE"'), 1);
    assert.ok(valuesOf('process_resident_memory_bytes', all).get('')! > 1e6);
    const open = valuesOf('process_open_fds', all).get('')!;
    assert.ok(open > 3 && open < valuesOf('process_max_fds', all).get('')!);
  });

  test('report whether the node is healthy and ready', async () => {
    await using broker = await startBroker({ settings: listener });
    for (const path of ['/healthz', '/readyz', '/']) {
      const response = await fetch(new URL(path, broker.metricsUrl));
      assert.equal(response.status, 200, path);
    }
    assert.equal((await fetch(new URL('/other', broker.metricsUrl))).status, 404);
  });

  test('refuse invalid requests, and answer one for each connection', async () => {
    await using broker = await startBroker({ settings: listener });
    const url = broker.metricsUrl!;
    assert.match(await asked(url, 'POST /metrics HTTP/1.1\r\n\r\n'), /^HTTP\/1\.1 405 /);
    assert.match(await asked(url, 'nonsense\r\n\r\n'), /^HTTP\/1\.1 400 /);
    assert.match(await asked(url, `GET / HTTP/1.1\r\nX: ${'y'.repeat(9000)}`), /^HTTP\/1\.1 431 /);
    const head = await asked(url, 'HEAD /metrics HTTP/1.1\r\n\r\n');
    assert.match(head, /^HTTP\/1\.1 200 /);
    assert.ok(head.endsWith('\r\n\r\n'));
    const older = await asked(url, 'GET /healthz HTTP/1.0\r\n\r\n');
    assert.doesNotMatch(older, /chunked/i);
    assert.match(older, /\r\n\r\nok\n?$/);
  });

  test('do not prevent the start if their port is in use', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => other.once('listening', resolve));
    const { port } = other.address() as { port: number };
    await using broker = await startBroker({
      settings: { 'metrics.http.listener': `http://127.0.0.1:${port}` },
    });
    assert.equal(broker.metricsUrl, undefined);
    assert.match(broker.bootstrapServers, /:\d+$/);
    other.close();
  });

  test('refuse an invalid address', async () => {
    const settings = { 'metrics.http.listener': 'localhost' };
    await assert.rejects(startBroker({ settings }), /http\(s\):\/\/host:port/);
  });
});

test('the metrics port refuses public names on localhost, and can demand a login', async () => {
  const settings = { ...listener, 'metrics.http.login': 'scraper:hush' };
  await using broker = await startBroker({ settings });
  const statusOf = async (path: string, ...headers: string[]): Promise<string | undefined> => {
    const request = [`GET ${path} HTTP/1.1`, ...headers, '', ''].join('\r\n');
    return (await asked(broker.metricsUrl!, request)).split(' ')[1];
  };
  const login = (text: string): string => `authorization: Basic ${btoa(text)}`;
  assert.equal(await statusOf('/metrics', 'Host: localhost:1', login('scraper:hush')), '200');
  assert.equal(await statusOf('/metrics', 'Host: other.example', login('scraper:hush')), '403');
  assert.equal(await statusOf('/metrics', login('scraper:hus')), '401');
  assert.equal(await statusOf('/debug/profile'), '401');
  assert.equal(await statusOf('/readyz'), '200');
  await assert.rejects(
    startBroker({ settings: { ...listener, 'metrics.http.login': '' } }),
    /must be USER:PASSWORD/,
  );
  await assert.rejects(
    startBroker({ settings: { 'metrics.http.listener': 'https://127.0.0.1:0' } }),
    /needs the keys of a listener with TLS/,
  );
});
