import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { gzipSync } from 'node:zlib';
import { ZERO_UUID } from '@odradek/wire';
import { errorCode } from '@odradek/wire/errors';
import type { World } from '@odradek/world';
import { NodeConfig } from '../config/node-config.ts';
import { standaloneSettings } from '../config/standalone.ts';
import type { MetadataChanges } from '../metadata/changes.ts';
import { MetricRegistry } from '../metrics/registry.ts';
import { type TestMetric, writeMetrics } from '../testing/otlp-writer.ts';
import { strictSampler } from '../testing/strict-sampler.ts';
import { ClientTelemetry, type Push } from './client-telemetry.ts';

function setUp(subscriptions: Record<string, Record<string, string>>) {
  const configs = new Map(
    Object.entries(subscriptions).map(([name, settings]) => [
      `16:${name}`,
      new Map(Object.entries(settings)),
    ]),
  );
  let nowMs = 0;
  let drawn = 0;
  const lines: string[] = [];
  const world = {
    clock: { monotonicMs: () => nowMs },
    random: { uuid: () => `${'A'.repeat(21)}${++drawn}` },
    report: { warn: (line: string) => lines.push(line) },
  } as unknown as World;
  const silent = { error() {}, warn() {}, info() {}, debug() {} };
  const settings = new Map([...standaloneSettings(), ['telemetry.max.bytes', '1000']]);
  const telemetry = new ClientTelemetry(world, new NodeConfig(settings, silent));
  const listeners: ((changes: MetadataChanges) => void)[] = [];
  telemetry.listenTo({
    state: { configs },
    onChange: (listener: (changes: MetadataChanges) => void) => {
      listeners.push(listener);
      return () => {};
    },
  } as never);
  const metrics = new MetricRegistry(strictSampler);
  metrics.addSource(() => telemetry.families());
  return {
    telemetry,
    lines,
    text: () => [...metrics.text()].join(''),
    pass: (ms: number) => {
      nowMs += ms;
    },
    change: (name: string, values: Record<string, string>) => {
      configs.set(`16:${name}`, new Map(Object.entries(values)));
      const changed = { configs: [{ resourceType: 16, resourceName: name }] };
      for (const listener of listeners) listener(changed as unknown as MetadataChanges);
    },
  };
}

function client(attributes: Record<string, string> = {}) {
  const state = { isGone: false };
  return {
    state,
    attributes: new Map(Object.entries(attributes)),
    clientId: attributes['client_id'] ?? 'app',
    isGone: () => state.isGone,
  };
}

/** Asks for a subscription, which must be given. */
function subscribed(telemetry: ClientTelemetry, who = client(), id: string = ZERO_UUID) {
  const answer = telemetry.subscription(id, who);
  assert.ok(typeof answer !== 'number', `error ${String(answer)}`);
  return answer;
}

function pushOf(
  { clientInstanceId, subscriptionId }: { clientInstanceId: string; subscriptionId: number },
  metrics: readonly TestMetric[] = [],
  changes: Partial<Push> = {},
): Push {
  const bytes = writeMetrics(metrics);
  const push = { clientInstanceId, subscriptionId, terminating: false, compressionType: 0 };
  return { ...push, metrics: bytes, ...changes };
}

const all = { metrics: '*', 'interval.ms': '1000' };

suite('clients that push metrics', () => {
  test('get all metrics of their subscriptions, at the shortest interval', () => {
    const { telemetry } = setUp({
      java: { metrics: 'a.,b.', 'interval.ms': '5000', match: 'client_software_name=apache.*' },
      rack: {
        metrics: 'c.,a.',
        'interval.ms': '2000',
        match: 'client_id=app,client_source_port=1',
      },
      other: { metrics: 'd.', 'interval.ms': '100', match: 'client_id=ap' },
    });
    const attributes = { client_software_name: 'apache-kafka-java', client_id: 'app' };
    const first = subscribed(telemetry, client(attributes));
    assert.deepEqual(first.metrics, ['a.', 'b.']);
    assert.equal(first.intervalMs, 5000);
    assert.notEqual(first.clientInstanceId, ZERO_UUID);
    const second = subscribed(telemetry, client({ ...attributes, client_source_port: '1' }));
    assert.deepEqual(second.metrics, ['a.', 'b.', 'c.']);
    assert.equal(second.intervalMs, 2000);
    assert.notEqual(first.subscriptionId, second.subscriptionId);
    const nobody = subscribed(telemetry, client());
    assert.deepEqual(nobody.metrics, []);
    assert.equal(nobody.intervalMs, 300_000, 'they ask again every five minutes');
  });

  test('get all metrics if one subscription has all', () => {
    const { telemetry } = setUp({ all, some: { metrics: 'a.' } });
    assert.deepEqual(subscribed(telemetry).metrics, ['*']);
  });

  test('are published with their metrics: gauges replace, deltas add up', () => {
    const { telemetry, text, pass } = setUp({ all });
    const subscription = subscribed(telemetry);
    const name = 'org.apache.kafka.producer.record.send.total';
    const metrics: TestMetric[] = [
      { name, value: 5, kind: 'delta', attributes: { 'topic-name': 'orders' } },
      { name: 'org.apache.kafka.producer.latency.avg', value: 2.5 },
    ];
    assert.equal(telemetry.push(pushOf(subscription, metrics), client()), 0);
    pass(1000);
    assert.equal(telemetry.push(pushOf(subscription, metrics), client()), 0);
    const labels = `client_instance_id="${subscription.clientInstanceId}",client_id="app"`;
    const shown = text();
    const counter = 'kafka_client_producer_record_send_total';
    assert.ok(shown.includes(`${counter}{topic_name="orders",${labels}} 10\n`), shown);
    assert.ok(shown.includes(`# TYPE ${counter} counter\n`));
    assert.ok(shown.includes(`kafka_client_producer_latency_avg{${labels}} 2.5\n`));
  });

  test('may not push earlier than their interval', () => {
    const { telemetry, pass } = setUp({ all });
    const subscription = subscribed(telemetry);
    const { THROTTLING_QUOTA_EXCEEDED } = errorCode;
    const id = subscription.clientInstanceId;
    assert.equal(telemetry.subscription(id, client()), THROTTLING_QUOTA_EXCEEDED);
    assert.equal(telemetry.push(pushOf(subscription), client()), 0, 'the first push is free');
    assert.equal(telemetry.push(pushOf(subscription), client()), THROTTLING_QUOTA_EXCEEDED);
    pass(1000);
    assert.equal(telemetry.push(pushOf(subscription), client()), 0);
    const last = pushOf(subscription, [], { terminating: true });
    assert.equal(telemetry.push(last, client()), 0, 'nor is who says goodbye');
    assert.equal(telemetry.push(last, client()), errorCode.INVALID_REQUEST);
  });

  test('get changed subscriptions at once', () => {
    const { telemetry, change, pass } = setUp({ all });
    const subscription = subscribed(telemetry);
    change('all', { ...all, 'interval.ms': '2000' });
    const push = telemetry.push(pushOf(subscription), client());
    assert.equal(push, errorCode.UNKNOWN_SUBSCRIPTION_ID);
    const renewed = subscribed(telemetry, client(), subscription.clientInstanceId);
    assert.notEqual(renewed.subscriptionId, subscription.subscriptionId);
    pass(2000);
    assert.equal(telemetry.push(pushOf(renewed), client()), 0);
  });

  test('get an error for invalid pushes', () => {
    const metrics: TestMetric[] = [{ name: 'a', value: 1 }];
    const cases: [Partial<Push>, number][] = [
      [{ compressionType: 9 }, errorCode.UNSUPPORTED_COMPRESSION_TYPE],
      [{ metrics: Buffer.alloc(1001) }, errorCode.TELEMETRY_TOO_LARGE],
      [{ metrics: Buffer.from('nonsense') }, errorCode.INVALID_RECORD],
      [{ compressionType: 1, metrics: Buffer.from('nonsense') }, errorCode.INVALID_RECORD],
      [{ compressionType: 1, metrics: gzipSync(Buffer.alloc(100_000)) }, errorCode.INVALID_RECORD],
      [{ compressionType: 1, metrics: gzipSync(writeMetrics(metrics)) }, errorCode.NONE],
      [{ clientInstanceId: ZERO_UUID }, errorCode.INVALID_REQUEST],
    ];
    for (const [changes, code] of cases) {
      const { telemetry, text } = setUp({ all });
      const push = pushOf(subscribed(telemetry), metrics, changes);
      assert.equal(telemetry.push(push, client()), code);
      assert.equal(text().includes('kafka_client_a{'), code === 0);
    }
  });

  test('are forgotten after they disconnect or miss three pushes', () => {
    const { telemetry, text, pass } = setUp({ all: { ...all, 'interval.ms': '30000' } });
    const leaving = client();
    const staying = client();
    for (const who of [leaving, staying]) {
      telemetry.push(pushOf(subscribed(telemetry, who), [{ name: 'a', value: 1 }]), who);
    }
    const count = (): number => text().split('kafka_client_a{').length - 1;
    assert.equal(count(), 2);
    leaving.state.isGone = true;
    assert.equal(count(), 1);
    pass(89_999);
    assert.equal(count(), 1);
    pass(1);
    assert.equal(count(), 0);
    assert.equal(telemetry.instanceCount, 0);
  });

  test('have limits for what they push', () => {
    const { telemetry, text, pass } = setUp({ all });
    const subscription = subscribed(telemetry);
    const push = (from: number, count: number): void => {
      const metrics = Array.from({ length: count }, (_, i) => ({ name: `m${from + i}`, value: 1 }));
      const bytes = { compressionType: 1, metrics: gzipSync(writeMetrics(metrics)) };
      assert.equal(telemetry.push(pushOf(subscription, [], bytes), client()), 0);
      pass(1000);
    };
    for (let from = 0; from < 1100; from += 100) push(from, 100);
    assert.equal(text().split('\nkafka_client_m').length - 1, 1000);
    assert.match(text(), /^kafka_server_client_metrics_left_out_total 100$/m);
  });
});
