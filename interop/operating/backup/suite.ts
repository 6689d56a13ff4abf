/** A cluster under Apache's transactional copier is backed up to MinIO, destroyed, and restored into a smaller one. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { until } from '@odradek/world/testing';
import kafkajs from 'kafkajs';
import { Tool } from '../../apache/apache-tools/tool.ts';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { scripts, startNode } from '../../harness/brokers/nodes.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { runJava } from '../../harness/programs/java.ts';
import { needed, runParts } from '../../harness/programs/servers.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite } from '../../harness/suite.ts';
import { startMinio } from '../tiered-storage/stores.ts';

type Odradek = (command: string, ...options: string[]) => Promise<string>;

/** More than the copier gets through in small transactions. */
const INPUT_COUNT = 200_000;

export const backup: Suite = {
  name: 'backup',
  proves:
    "after a backup under transactions and a restore, Java's clients go on from their offsets",
  inputs: ['packages/broker', 'packages/operations', 'packages/cli/src/backup'],
  run: (score, { only }) => runParts(score, only, { transactions: destroyAndRestore }),
};

async function destroyAndRestore(score: Score): Promise<void> {
  needed(await java());
  await using store = await startMinio();
  const odradek: Odradek = async (command, ...options) => {
    const args = [...command.split(' '), store.url('history/backups'), ...options];
    return (await runOrThrow(join(scripts, 'odradek'), args, { env: store.logins[0] })).stdout;
  };
  const original = await backUpUnderLoad(odradek);
  await using node = await startNode({ kind: 'odradek' });
  const { bootstrap } = node;
  await odradek('restore', '--bootstrap-server', bootstrap);
  const offset = await copierOffset(bootstrap);

  await score.check(
    'committed records have their offsets and times, and no other is visible',
    async () => {
      assert.equal((await values(bootstrap)).length, original.length);
      assert.deepEqual(await javaLines(bootstrap, original.length, 'read_uncommitted'), original);
    },
  );
  await score.check(
    'KafkaJS gets past unused offsets, with one batch in each response',
    async () => {
      const count = 30;
      assert.deepEqual((await kafkaJsValues(bootstrap, count)).slice(0, count), numbers(0, count));
    },
  );
  await score.check('the copier goes on from its offset, and skips nothing', async () => {
    assert.ok(offset > 0 && offset <= original.length, `offset ${offset} of ${original.length}`);
    const copier = await startCopier(bootstrap, '--transaction-size', '50000');
    await copier.finished();
    assert.deepEqual(await values(bootstrap), [
      ...numbers(0, original.length),
      ...numbers(offset, INPUT_COUNT),
    ]);
  });
}

/** Returns as much of the output as the backup has, as Java read it from the original cluster. */
async function backUpUnderLoad(odradek: Odradek): Promise<readonly string[]> {
  await using cluster = await startCluster({ kind: 'odradek' });
  const { bootstrap } = cluster;
  await writeInput(cluster);
  const copier = await startCopier(bootstrap, '--transaction-size', '3', '--enable-random-aborts');
  try {
    for (let count = 0; count < 2; count++) {
      const before = await copierOffset(bootstrap);
      await copier.until(
        'it has gone on',
        async () => (await copierOffset(bootstrap)) > before + 30,
      );
      await odradek('backup', '--bootstrap-server', bootstrap);
    }
  } finally {
    await copier.stop();
  }
  const count = Number(/(\d+) records/.exec(await odradek('backup verify'))?.[1]) - INPUT_COUNT;
  const lines = await javaLines(bootstrap, count, 'read_committed');
  await Promise.all(cluster.nodes.map((node) => node.kill9()));
  for (const { dataDirectory } of cluster.nodes) rmSync(dataDirectory, { recursive: true });
  return lines;
}

async function writeInput(cluster: NodeCluster): Promise<void> {
  for (const topic of ['input', 'output']) await cluster.createTopic(topic);
  await using client = clientOf(cluster.bootstrap);
  const producer = client.producer();
  await Promise.all(
    numbers(0, INPUT_COUNT).map((value) => producer.send({ topic: 'input', value })),
  );
}

function startCopier(bootstrap: string, ...options: string[]): Promise<Tool> {
  return Tool.start('TransactionalMessageCopier', [
    ...['--broker-list', bootstrap, '--transactional-id', 'copier', '--consumer-group', 'copier'],
    ...['--input-topic', 'input', '--input-partition', '0', '--output-topic', 'output', ...options],
  ]);
}

async function copierOffset(bootstrap: string): Promise<number> {
  await using client = clientOf(bootstrap);
  const [committed] = await client
    .admin()
    .listGroupOffsets('copier', undefined, { requireStable: false });
  return committed?.offset ?? 0;
}

async function javaLines(
  bootstrap: string,
  count: number,
  isolation: string,
): Promise<readonly string[]> {
  const { stdout, stderr } = await runJava('org.apache.kafka.tools.consumer.ConsoleConsumer', [
    ...[
      '--bootstrap-server',
      bootstrap,
      '--topic',
      'output',
      '--partition',
      '0',
      '--offset',
      'earliest',
    ],
    ...['--isolation-level', isolation, '--max-messages', String(count), '--timeout-ms', '60000'],
    ...[
      '--formatter-property',
      'print.offset=true',
      '--formatter-property',
      'print.timestamp=true',
    ],
  ]);
  const lines = stdout.split('\n').filter((line) => line.includes('Offset:'));
  assert.equal(lines.length, count, stderr);
  return lines;
}

async function kafkaJsValues(bootstrap: string, count: number): Promise<readonly string[]> {
  const kafka = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING });
  const consumer = kafka.consumer({
    groupId: 'kafkajs',
    maxBytesPerPartition: 1,
    maxWaitTimeInMs: 100,
  });
  const read: string[] = [];
  await consumer.connect();
  try {
    await consumer.subscribe({ topic: 'output', fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => void read.push(String(message.value)),
    });
    await until('KafkaJS has read them', () => read.length >= count);
    return read;
  } finally {
    await consumer.disconnect();
  }
}

async function values(bootstrap: string): Promise<readonly string[]> {
  const args = [
    'consume',
    'output',
    '--from-beginning',
    '--until-end',
    '--bootstrap-server',
    bootstrap,
  ];
  return (await runOrThrow(join(scripts, 'odradek'), args)).stdout.trim().split('\n');
}

function numbers(from: number, to: number): readonly string[] {
  return Array.from({ length: to - from }, (_, index) => String(from + index));
}

function clientOf(bootstrapServers: string): Client {
  return new Client({ bootstrapServers, logLevel: 'error' });
}
