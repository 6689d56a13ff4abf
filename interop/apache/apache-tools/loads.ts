/**
 * Runs Apache Kafka's client compatibility test, replica verification and performance tools.
 */
import assert from 'node:assert/strict';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import { runJava } from '../../harness/programs/java.ts';
import { Tool } from './tool.ts';

const LONG_TIMEOUT_MS = 300_000;
/** By default, the consumers give up after ten seconds without a record. */
const patience = ['--timeout', '60000'];

/** Runs ClientCompatibilityTest, which expects all features. */
export async function compatible(node: BrokerNode): Promise<void> {
  await createTopics(node.bootstrap, ['compatibility']);
  const all = ['offsets-for-times', 'cluster-id', 'create-topics', 'describe-acls'];
  all.push('describe-configs', 'idempotent-producer');
  const output = await runTool('ClientCompatibilityTest', node, [
    ...['--topic', 'compatibility', '--num-cluster-nodes', '1'],
    ...['--expect-record-too-large-exception', 'false'],
    ...all.flatMap((feature) => [`--${feature}-supported`, 'true']),
  ]);
  assert.match(output, /SUCCESS\./);
}

/** Runs kafka-replica-verification, which fetches from all replicas. */
export async function replicasAgree(node: BrokerNode): Promise<void> {
  await createTopics(node.bootstrap, ['compared'], { partitions: 2 });
  // Each batch goes to a random partition. With few of them, one partition may stay empty.
  const sending = ['--topic', 'compared', '--num-records', '10000', '--record-size', '100'];
  await runTool('ProducerPerformance', node, [...sending, '--throughput', '-1']);
  await using tool = await Tool.start('ReplicaVerificationTool', [
    ...['--broker-list', node.bootstrap, '--topics-include', 'compared', '--time', '-2'],
    ...['--report-interval-ms', '500'],
  ]);
  const verdict = /max lag is (\d+) for partition compared-\d at offset (\d+) among 2 partitions/;
  await tool.until('it has compared all', () => {
    const [, lag, offset] = verdict.exec(tool.output.split('\n').at(-2) ?? '') ?? [];
    return lag === '0' && Number(offset) > 0;
  });
}

/** Runs kafka-producer-perf-test, then kafka-consumer-perf-test with both group protocols. */
export async function measured(node: BrokerNode, records: number): Promise<void> {
  await createTopics(node.bootstrap, ['measured'], { partitions: 3 });
  const count = String(records);
  const producing = await runJava(
    'org.apache.kafka.tools.ProducerPerformance',
    [
      ...['--topic', 'measured', '--num-records', count, '--record-size', '200'],
      ...['--throughput', '-1', '--bootstrap-server', node.bootstrap],
    ],
    { timeoutMs: LONG_TIMEOUT_MS },
  );
  const sent = `${records} records sent, .* records/sec`;
  assert.match(producing.stdout, new RegExp(sent), producing.stderr.slice(-300));
  for (const protocol of ['classic', 'consumer']) {
    const args = ['--topic', 'measured', '--num-records', count, '--group', protocol];
    args.push('--command-property', `group.protocol=${protocol}`, '--hide-header', ...patience);
    const output = await runTool('ConsumerPerformance', node, args);
    assert.equal(Number(output.trim().split(/, /)[4]), records, `with ${protocol}: ${output}`);
  }
}

/** Runs kafka-share-consumer-perf-test with a group that starts at the first record. */
export async function measuredShare(node: BrokerNode, records: number): Promise<void> {
  await createTopics(node.bootstrap, ['shared']);
  const config = ['--alter', '--entity-type', 'groups', '--entity-name', 'sharers'];
  config.push('--add-config', 'share.auto.offset.reset=earliest');
  const bootstrap = ['--bootstrap-server', node.bootstrap];
  const set = await runJava('org.apache.kafka.tools.ConfigCommand', [...bootstrap, ...config]);
  assert.equal(set.status, 0, set.stderr.slice(-300));
  const sending = ['--topic', 'shared', '--num-records', String(records), '--record-size', '200'];
  await runTool('ProducerPerformance', node, [...sending, '--throughput', '-1']);
  const args = ['--topic', 'shared', '--group', 'sharers', '--num-records', String(records)];
  const output = await runTool('ShareConsumerPerformance', node, [
    ...[...args, '--hide-header', ...patience],
  ]);
  assert.equal(Number(output.trim().split(/, /)[5]), records, output);
}

/** Runs kafka-e2e-latency with both values of acks. */
export async function measuredLatency(node: BrokerNode): Promise<void> {
  for (const acks of ['1', 'all']) {
    const args = ['--topic', `latency-${acks}`, '--num-records', '300', '--producer-acks', acks];
    args.push('--record-size', '100', '--record-key-size', '8', '--num-headers', '1');
    args.push('--record-header-key-size', '4', '--record-header-size', '8');
    const output = await runTool('EndToEndLatency', node, args);
    assert.match(output, /Percentiles: 50th = \d+, 99th = \d+, 99.9th = \d+/);
  }
}

async function runTool(name: string, node: BrokerNode, args: readonly string[]): Promise<string> {
  const all = ['--bootstrap-server', node.bootstrap, ...args];
  const timeoutMs = LONG_TIMEOUT_MS;
  const result = await runJava(`org.apache.kafka.tools.${name}`, all, { timeoutMs });
  if (result.status !== 0) {
    throw new Error(`status ${result.status}: ${(result.stdout + result.stderr).slice(-800)}`);
  }
  return result.stdout;
}
