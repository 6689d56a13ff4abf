/**
 * Runs TransactionalMessageCopier as in Apache Kafka's system tests: two copiers copy a topic each
 * to the same partition in transactions, some of which they abort, while the broker is killed
 * several times. Finally, each record must exist once, in the order of its topic.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { killAtSizes } from '../../harness/brokers/kills.ts';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import { runJava } from '../../harness/programs/java.ts';
import { Tool } from './tool.ts';
import type { Load } from './verifiable.ts';

const sources = ['copied-a', 'copied-b'] as const;
const TARGET = 'copies';
const TRANSACTION_SIZE = 100;

export async function copied(node: BrokerNode, load: Load): Promise<void> {
  await createTopics(node.bootstrap, [...sources, TARGET]);
  for (const source of sources) await fill(node, source, load.records);
  await using one = await startCopier(node, sources[0]);
  await using two = await startCopier(node, sources[1]);
  const isDone = (): boolean => one.isDone || two.isDone;
  await killAtSizes(node, TARGET, { sizes: load.killsAtBytes, isDone });
  await Promise.all([one.finished(), two.finished()]);

  const values = await committedValues(node, load.records * sources.length);
  for (const source of sources) {
    const ofSource = values.filter((value) => value.startsWith(`${source} `));
    const expected = Array.from({ length: load.records }, (_, index) => `${source} ${index}`);
    assert.deepEqual(ofSource.slice(0, 3), expected.slice(0, 3));
    assert.equal(ofSource.join('\n') === expected.join('\n'), true, `${source} is copied exactly`);
  }
}

async function fill(node: BrokerNode, topic: string, records: number): Promise<void> {
  const file = join(node.folder, `${topic}.txt`);
  writeFileSync(file, Array.from({ length: records }, (_, at) => `${topic} ${at}\n`).join(''));
  const args = ['--bootstrap-server', node.bootstrap, '--topic', topic];
  const { status, stderr } = await runJava('org.apache.kafka.tools.ConsoleProducer', args, {
    stdinFile: file,
  });
  if (status !== 0) throw new Error(`filling ${topic}: ${stderr.slice(-300)}`);
}

function startCopier(node: BrokerNode, source: string): Promise<Tool> {
  return Tool.start('TransactionalMessageCopier', [
    ...['--broker-list', node.bootstrap, '--transactional-id', `copier-${source}`],
    ...['--input-topic', source, '--input-partition', '0', '--output-topic', TARGET],
    ...['--consumer-group', `copiers-of-${source}`, '--transaction-size', String(TRANSACTION_SIZE)],
    ...['--enable-random-aborts', '--use-group-metadata', '--transaction-timeout', '20000'],
  ]);
}

/** The committed records. It requests one more, which must not exist. */
async function committedValues(node: BrokerNode, count: number): Promise<readonly string[]> {
  const args = ['--bootstrap-server', node.bootstrap, '--topic', TARGET, '--from-beginning'];
  args.push('--isolation-level', 'read_committed', '--timeout-ms', '3000');
  args.push('--max-messages', String(count + 1));
  const { stdout } = await runJava('org.apache.kafka.tools.consumer.ConsoleConsumer', args);
  const values = stdout.split('\n').filter((line) => line !== '');
  assert.equal(values.length, count, 'committed records');
  return values;
}
