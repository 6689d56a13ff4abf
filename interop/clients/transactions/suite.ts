/**
 * The suite "transactions": Apache Kafka's copier copies a topic in transactions that include its
 * offsets, while the broker is killed with SIGKILL. Finally, each record must be copied once.
 * Apache's tools also describe, dump and abort transactions.
 *
 * The size of the partition's files determines the time of the kill, so that it happens during
 * copying.
 */
import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { type CommandResult, run } from '../../harness/programs/command.ts';
import {
  apacheClassPath,
  compileJava,
  javaArguments,
  runJava,
} from '../../harness/programs/java.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Suite } from '../../harness/suite.ts';

const COUNT = 6000;
const TRANSACTION_SIZE = 50;
const BYTES_BEFORE_KILL = 60_000;
const POLL_MS = 2;
/** The copier is fenced after the kill, and needs some time to continue. */
const COPY_MS_MAX = 120_000;

export const transactions: Suite = {
  name: 'transactions',
  proves: 'Apache Kafka’s transactional copier copies each record once, even across SIGKILL',
  inputs: ['packages/broker'],
  ciParts: [],
  async run(score, options) {
    const found = await java();
    if (!found.ok) {
      score.skip('transactions', found.missing);
      return;
    }
    await using node = await startNode({ kind: options.target });
    await score.check('a copy across kill -9 has each record once', () => copyAcross(node, 'two'));
    await score.check('transactions are dumped as Apache dumps its own', () => dump(node));
    await score.check('a hanging transaction is found, described and aborted', () => hang(node));
    await score.check('a copy with transaction.version 0 has each record once', async () => {
      await tool('FeatureCommand', node, ['downgrade', '--feature', 'transaction.version=0']);
      await copyAcross(node, 'zero');
    });
  },
};

async function copyAcross(node: BrokerNode, name: string): Promise<void> {
  const [from, to] = [`from-${name}`, `to-${name}`];
  await createTopics(node.bootstrap, [from, to]);
  const lines = Array.from({ length: COUNT }, (_, number) => `${number}`);
  const file = join(temporaryFolder('copy'), 'lines');
  writeFileSync(file, `${lines.join('\n')}\n`);
  const producing = ['--bootstrap-server', node.bootstrap, '--topic', from];
  const producer = 'org.apache.kafka.tools.ConsoleProducer';
  expectSuccess(await runJava(producer, producing, { stdinFile: file }), 'producing');
  let done = false;
  const copying = copy(node, from, to).finally(() => {
    done = true;
  });
  while (!done && storedBytes(node, to) < BYTES_BEFORE_KILL) await delay(POLL_MS);
  if (done) throw new Error('the copy was done before anything was killed');
  await node.kill9();
  await node.restart();
  expectSuccess(await copying, 'copying');
  const read = (await committed(node, to)).sort((a, b) => Number(a) - Number(b));
  if (read.length === COUNT && read.every((line, number) => line === lines[number])) return;
  throw new Error(`${read.length} records, ${new Set(read).size} different, not ${COUNT}`);
}

async function copy(node: BrokerNode, from: string, to: string): Promise<CommandResult> {
  const args = ['--broker-list', node.bootstrap, '--input-topic', from, '--input-partition', '0'];
  args.push('--output-topic', to, '--consumer-group', `copy-${to}`, '--use-group-metadata');
  args.push('--transactional-id', `copy-${to}`, '--transaction-size', String(TRANSACTION_SIZE));
  args.push('--max-messages', String(COUNT), '--enable-random-aborts');
  const timeoutMs = COPY_MS_MAX;
  return runJava('org.apache.kafka.tools.TransactionalMessageCopier', args, { timeoutMs });
}

/** All committed records. */
async function committed(node: BrokerNode, topic: string): Promise<string[]> {
  const args = ['--bootstrap-server', node.bootstrap, '--topic', topic, '--from-beginning'];
  args.push('--isolation-level', 'read_committed', '--timeout-ms', '6000');
  const { stdout } = await runJava('org.apache.kafka.tools.consumer.ConsoleConsumer', args);
  return stdout.split('\n').filter((line) => line !== '');
}

async function dump(node: BrokerNode): Promise<void> {
  const found: string[] = [];
  for (const name of readdirSync(node.dataDirectory)) {
    if (!name.startsWith('__transaction_state-')) continue;
    const file = join(node.dataDirectory, name, '00000000000000000000.log');
    if (!existsSync(file) || statSync(file).size === 0) continue;
    const args = ['--transaction-log-decoder', '--files', file];
    const result = await runJava('org.apache.kafka.tools.DumpLogSegments', args);
    expectSuccess(result, 'dumping');
    found.push(...result.stdout.split('\n').filter((line) => line.startsWith('| offset')));
  }
  const last = found.findLast((line) => line.includes('"transactionalId":"copy-to-two"')) ?? '';
  // The producer's epoch has increased with each transaction.
  for (const part of [
    '"version":"1"',
    '"transactionStatus":"CompleteCommit"',
    '"transactionPartitions":[]',
  ]) {
    if (!last.includes(part)) throw new Error(`no ${part} in ${last}`);
  }
  const epoch = Number(/"producerEpoch":(\d+)/.exec(last)?.[1] ?? 0);
  if (epoch < COUNT / TRANSACTION_SIZE) throw new Error(`epoch ${epoch} in ${last}`);
}

/** Creates a transaction that its coordinator has forgotten, which can only happen by an error. */
async function hang(node: BrokerNode): Promise<void> {
  const [topic, partition] = ['hanging', '0'];
  await createTopics(node.bootstrap, [topic]);
  const source = join(import.meta.dirname, 'LeaveOpen.java');
  const classes = await compileJava('transactions', [source], await apacheClassPath());
  // Needs its own JVM, which it kills.
  const args = [node.bootstrap, topic, 'hanger'];
  const left = await run('java', await javaArguments('LeaveOpen', args, classes));
  expectSuccess(left, 'leaving a transaction open');
  const where = ['--topic', topic, '--partition', partition];
  const described = await transactionsTool(node, ['describe', '--transactional-id', 'hanger']);
  if (!/hanger\s+\d+\s+0\s+Ongoing/.test(described)) throw new Error(described);
  const listed = await transactionsTool(node, ['list', '--transactional-id-pattern', 'hang.*']);
  if (!/hanger\s+1\s+\d+\s+Ongoing/.test(listed)) throw new Error(listed);
  const open = await transactionsTool(node, ['describe-producers', ...where]);
  if (!/\s0\s+-1\s+0\s+\d+\s+0\s/.test(open)) throw new Error(open);
  await transactionsTool(node, ['abort', ...where, '--start-offset', '0']);
  const ended = await transactionsTool(node, ['describe-producers', ...where]);
  if (!/None/.test(ended)) throw new Error(ended);
}

async function transactionsTool(node: BrokerNode, args: readonly string[]): Promise<string> {
  return (await tool('TransactionsCommand', node, args)).stdout;
}

async function tool(
  name: string,
  node: BrokerNode,
  args: readonly string[],
): Promise<CommandResult> {
  const all = ['--bootstrap-server', node.bootstrap, ...args];
  const result = await runJava(`org.apache.kafka.tools.${name}`, all);
  expectSuccess(result, `${name} ${args[0] ?? ''}`);
  return result;
}

function expectSuccess({ status, stderr, stdout }: CommandResult, what: string): void {
  if (status === 0) return;
  throw new Error(`${what}: status ${status}: ${(stderr + stdout).trim().slice(-500)}`);
}

function storedBytes(node: BrokerNode, topic: string): number {
  const folder = join(node.dataDirectory, `${topic}-0`);
  try {
    const logs = readdirSync(folder).filter((name) => name.endsWith('.log'));
    return logs.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
  } catch {
    // It does not exist yet.
    return 0;
  }
}
