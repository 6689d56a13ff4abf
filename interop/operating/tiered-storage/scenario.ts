/** The life of a tiered topic, and all that clients see of it. Java's consumer reads the records. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { Client, SpecialTime } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { runJava } from '../../harness/programs/java.ts';

const where = { topic: 'ledger', partition: 0 };
const FIRST_MS = 1_700_000_000_000;
const PADDING = 'x'.repeat(300_000);
const TRANSACTIONS = 6;
const RECORDS_EACH = 4;
const PATIENCE = { timeoutMs: 180_000 };
const configs = {
  'remote.storage.enable': 'true',
  'segment.bytes': '1048576',
  'segment.ms': String(FIRST_MS),
  'retention.ms': '-1',
  'remote.copy.lag.ms': '-1',
  'remote.copy.lag.bytes': '2000000',
};
const mistakes = [
  { 'remote.storage.enable': 'false' },
  { 'cleanup.policy': 'compact' },
  { 'remote.log.copy.disable': 'true' },
  { 'remote.copy.lag.ms': '2' },
  { 'retention.bytes': '1999999' },
];

export async function lifeOfTopic(node: BrokerNode): Promise<Record<string, unknown>> {
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const admin = client.admin();
  const at = async (timestamp: number) => (await admin.listOffsets([{ ...where, timestamp }]))[0];
  const until = (timestamp: number, offset: number) =>
    eventually(async () => assert.equal((await at(timestamp))?.offset, offset), PATIENCE);
  const offsets = async () => {
    const times = [
      ...Object.values(SpecialTime).filter((time) => time !== SpecialTime.maxTimestamp),
      0,
      FIRST_MS + 1,
      FIRST_MS + 3,
      2 * FIRST_MS,
    ];
    return Object.fromEntries(
      await Array.fromAsync(times, async (time) => [time, await at(time)] as const),
    );
  };
  const set = (settings: Readonly<Record<string, string>>) => {
    const changes = Object.entries(settings).map(([name, value]) => ({
      name,
      operation: 'set' as const,
      value,
    }));
    return admin.alterConfigs([{ type: 'topic', name: where.topic, changes }]);
  };
  await admin.createTopics([{ name: where.topic, partitions: 1, configs }]);
  const seen: Record<string, unknown> = { empty: await offsets() };

  await writeTransactions(client);
  const end = TRANSACTIONS * (RECORDS_EACH + 1);
  await until(SpecialTime.latest, end);
  // Three segments follow the fifth one, and are above the lag together.
  await until(SpecialTime.latestTiered, 17);
  seen['delayed'] = await offsets();
  await set({ 'remote.copy.lag.ms': '0' });
  // The active segment has three records and a marker.
  await until(SpecialTime.latestTiered, end - 5);
  seen['uploaded'] = await offsets();
  const local = {
    committed: await readAll(node, 'read_committed'),
    max: await at(SpecialTime.maxTimestamp),
  };
  await set({ 'local.retention.ms': '1' });
  await until(SpecialTime.earliestLocal, end);
  seen['remote'] = await offsets();
  seen['committed'] = await readAll(node, 'read_committed');
  assert.deepEqual(seen['committed'], local.committed);
  seen['uncommitted'] = await readAll(node, 'read_uncommitted');
  // Apache Kafka only looks at local segments for it.
  if (node.kind === 'odradek') assert.deepEqual(await at(SpecialTime.maxTimestamp), local.max);

  seen['refusals'] = await Array.fromAsync(mistakes, (settings) => set(settings).catch(String));
  await admin.deleteRecords([{ ...where, beforeOffset: 2 }]);
  seen['deleted'] = await offsets();
  await set({ 'remote.log.copy.disable': 'true', 'local.retention.ms': '-2' });
  seen['read-only'] = await readAll(node, 'read_uncommitted', 2);
  await set({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
  await until(SpecialTime.earliest, end);
  seen['off'] = await offsets();
  return seen;
}

/** Each spans two segments, and every other one is aborted. */
async function writeTransactions(client: Client): Promise<void> {
  const producer = client.producer({ transactionalId: 'books' });
  const abort = new Error('abort');
  for (let number = 0; number < TRANSACTIONS; number++) {
    await producer
      .transaction(async () => {
        for (let index = number * RECORDS_EACH; index < (number + 1) * RECORDS_EACH; index++)
          await producer.send({ ...where, value: index + PADDING, timestamp: FIRST_MS + index });
        if (number % 2 === 0) throw abort;
      })
      .catch((error: unknown) => assert.equal(error, abort));
  }
}

async function readAll(node: BrokerNode, isolation: string, deletedCount = 0): Promise<string[]> {
  const count =
    (TRANSACTIONS * RECORDS_EACH) / (isolation === 'read_committed' ? 2 : 1) - deletedCount;
  const lines = await consume(node, count, [
    ...[
      '--topic',
      where.topic,
      '--partition',
      '0',
      '--offset',
      'earliest',
      '--isolation-level',
      isolation,
    ],
    ...[
      '--formatter-property',
      'print.offset=true',
      '--formatter-property',
      'print.timestamp=true',
    ],
  ]);
  return lines.map((line) => `${line.slice(0, 40)} ${hash('sha1', line)}`);
}

export async function consume(
  { bootstrap }: BrokerNode,
  count: number,
  args: readonly string[],
): Promise<string[]> {
  const { stdout, stderr } = await runJava('org.apache.kafka.tools.consumer.ConsoleConsumer', [
    ...[
      '--bootstrap-server',
      bootstrap,
      '--max-messages',
      String(count),
      '--timeout-ms',
      '90000',
      ...args,
    ],
  ]);
  const lines = stdout.trim().split('\n');
  assert.equal(lines.length, count, stderr);
  return lines;
}
