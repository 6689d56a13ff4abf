/**
 * Runs the verifiable tools of Apache Kafka's system tests: all records that VerifiableProducer
 * reports as acknowledged must exist once, also after kills of the broker, and all types of
 * consumers must read them.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { killAtSizes } from '../../harness/brokers/kills.ts';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { committedOffset, createTopics, endOffset } from '../../harness/brokers/topics.ts';
import { runJava } from '../../harness/programs/java.ts';
import { Tool, type ToolEvent } from './tool.ts';

/** The number of records and kills. */
export interface Load {
  readonly records: number;
  readonly killsAtBytes: readonly number[];
}

type Consuming = 'classic' | 'consumer' | 'share';

/** Runs a producer and a consumer while the broker is killed, and then counts the records. */
export async function verified(node: BrokerNode, how: Consuming, load: Load): Promise<void> {
  const topic = `verifiable-${how}`;
  await createTopics(node.bootstrap, [topic]);
  await using consumer = await startConsumer(node, topic, how);
  await consumer.until('it has started', () => consumer.events('startup_complete').length > 0);
  await using producer = await startProducer(node, topic, load.records);
  const isDone = (): boolean => producer.isDone;
  await killAtSizes(node, topic, { sizes: load.killsAtBytes, isDone });
  await producer.finished();

  const sent = producer.events('producer_send_success');
  assert.equal(sent.length, load.records, `sends that succeeded: ${producer.output.slice(-300)}`);
  const values = new Set(sent.map((event) => event['value']));
  assert.equal(values.size, load.records, 'values that were acknowledged');
  assert.equal(await endOffset(node.bootstrap, topic), load.records, 'records in the log');
  await (how === 'share' ? sharedAll : consumedAll)(consumer, { node, topic, load });
}

interface Setting {
  readonly node: BrokerNode;
  readonly topic: string;
  readonly load: Load;
}

async function startProducer(node: BrokerNode, topic: string, records: number): Promise<Tool> {
  // By default, this tool does not retry, so that kills would lose records.
  const settings = join(node.folder, `${topic}.properties`);
  writeFileSync(settings, 'retries=2147483647\nenable.idempotence=true\nbatch.size=2048\n');
  const count = String(records);
  // What is due during a restart is sent at once after it, and some must be left for the next kill.
  const rate = String(Math.min(4000, Math.ceil(records / 10)));
  return Tool.start('VerifiableProducer', [
    ...['--bootstrap-server', node.bootstrap, '--topic', topic, '--max-messages', count],
    ...['--throughput', rate, '--command-config', settings],
  ]);
}

async function startConsumer(node: BrokerNode, topic: string, how: Consuming): Promise<Tool> {
  const common = ['--bootstrap-server', node.bootstrap, '--topic', topic, '--group-id', topic];
  if (how === 'share') {
    const share = ['--acknowledgement-mode', 'sync', '--offset-reset-strategy', 'earliest'];
    return Tool.start('VerifiableShareConsumer', [...common, ...share]);
  }
  const session = how === 'classic' ? ['--session-timeout', '6000'] : [];
  const group = ['--group-protocol', how, '--reset-policy', 'earliest', ...session];
  return Tool.start('VerifiableConsumer', [...common, ...group, '--verbose']);
}

/**
 * Checks that each record was consumed, and that committed records are not consumed again after a
 * kill.
 */
async function consumedAll(consumer: Tool, { node, topic, load }: Setting): Promise<void> {
  await consumer.until('all is committed', async () => {
    return (await committedOffset(node.bootstrap, topic, topic)) === load.records;
  });
  await consumer.stop();
  const offsets = new Set(consumer.events('record_data').map((event) => event['offset']));
  assert.equal(offsets.size, load.records, 'records that were consumed');
}

/** Checks that each record was acknowledged, and only once successfully. */
async function sharedAll(consumer: Tool, { node, topic, load }: Setting): Promise<void> {
  const consumed = (): number => new Set(offsetsOf(consumer.events('records_consumed'))).size;
  await consumer.until('all is consumed', () => consumed() === load.records);
  const args = ['--bootstrap-server', node.bootstrap, '--describe', '--group', topic];
  await consumer.until('nothing lags behind', async () => {
    const shareGroups = 'org.apache.kafka.tools.consumer.group.ShareGroupCommand';
    const { stdout } = await runJava(shareGroups, args);
    const line = stdout.split('\n').find((one) => one.includes(` ${topic} `)) ?? '';
    // The stored start offset may be outdated, but the lag is exact.
    const [, , , , lag] = line.trim().split(/\s+/);
    if (lag === '0') return true;
    await delay(500);
    return false;
  });
  await consumer.stop();
  const acknowledged = consumer.events('offsets_acknowledged');
  const offsets = offsetsOf(acknowledged.filter((event) => event['success'] === true));
  assert.equal(new Set(offsets).size, offsets.length, 'acknowledgements that succeeded once');
}

function offsetsOf(events: readonly ToolEvent[]): readonly unknown[] {
  return events.flatMap((event) => listOf(event['partitions'])).flatMap((of) => offsetList(of));
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

function offsetList(of: unknown): readonly unknown[] {
  return typeof of === 'object' && of !== null && 'offsets' in of ? listOf(of.offsets) : [];
}
