/** A node at one end of a link, as Java's programs and our command line see it. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { batchBaseOffset, batchRecordCount } from '@odradek/wire/records';
import { batchesIn } from '@odradek/wire/stored-batches';
import { Tool } from '../../apache/apache-tools/tool.ts';
import { type BrokerNode, scripts } from '../../harness/brokers/nodes.ts';
import { run } from '../../harness/programs/command.ts';
import { runJava } from '../../harness/programs/java.ts';

/** In a batch's header. No checksum covers it. */
const LEADER_EPOCH_BYTES = [12, 16] as const;

export async function odradek(node: BrokerNode, line: string, status = 0): Promise<string> {
  const args = [...line.split(' '), '--bootstrap-server', node.bootstrap];
  const result = await run(join(scripts, 'odradek'), args, { timeoutMs: 180_000 });
  assert.equal(result.status, status, `${line}: ${result.stdout}${result.stderr}`);
  return result.stdout;
}

export async function produce(
  node: BrokerNode,
  topic: string,
  lines: readonly string[],
  ...flags: string[]
): Promise<void> {
  const stdinFile = join(node.folder, 'lines');
  writeFileSync(stdinFile, lines.map((line) => `${line}\n`).join(''));
  const args = ['--bootstrap-server', node.bootstrap, '--topic', topic, ...flags];
  const { status, stderr } = await runJava('org.apache.kafka.tools.ConsoleProducer', args, {
    stdinFile,
  });
  assert.equal(status, 0, stderr);
}

/** What Java's consumer gets with `read_committed`, as `Offset:N<tab>VALUE`. */
export async function consume(node: BrokerNode, topic: string): Promise<string[]> {
  const args = [
    ...['--bootstrap-server', node.bootstrap, '--topic', topic, '--partition', '0'],
    ...['--offset', 'earliest', '--isolation-level', 'read_committed', '--timeout-ms', '3000'],
    ...['--formatter-property', 'print.offset=true'],
  ];
  const { stdout } = await runJava('org.apache.kafka.tools.consumer.ConsoleConsumer', args, {
    logs: 'nothing',
  });
  return stdout.split('\n').filter((line) => line.startsWith('Offset:'));
}

/** Copies the topic `in` to `out` in transactions, and aborts some. It goes on at its group's offset. */
export function startCopier(node: BrokerNode, ...flags: string[]): Promise<Tool> {
  return Tool.start('TransactionalMessageCopier', [
    ...['--broker-list', node.bootstrap, '--transactional-id', 'copier'],
    ...['--input-topic', 'in', '--input-partition', '0', '--output-topic', 'out'],
    ...['--consumer-group', 'copiers', '--transaction-size', '50', '--enable-random-aborts'],
    ...flags,
  ]);
}

/** The batches with records in the files of partition 0, by offset, with 0 as their leader epoch. */
export function batchesOf(node: BrokerNode, topic: string): Map<number, string> {
  const folder = join(node.dataDirectory, `${topic}-0`);
  const segments = readdirSync(folder).filter((name) => name.endsWith('.log'));
  const batches = segments.flatMap((name) => [...batchesIn(readFileSync(join(folder, name)))]);
  return new Map(
    batches
      .filter((batch) => batchRecordCount(batch, 0) > 0)
      .map((batch) => [
        batchBaseOffset(batch, 0),
        batch.fill(0, ...LEADER_EPOCH_BYTES).toString('hex'),
      ]),
  );
}
