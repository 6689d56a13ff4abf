/**
 * The suite "cluster-transactions": transactions with three nodes, where the coordinator and the
 * leaders are usually different nodes, and with clients that pipeline their batches.
 *
 * With one node, the leader would not have to wait for the coordinator.
 */
import { join } from 'node:path';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { type CommandResult, run } from '../../harness/programs/command.ts';
import { runJava } from '../../harness/programs/java.ts';
import { java, python } from '../../harness/programs/toolchains.ts';
import type { Suite } from '../../harness/suite.ts';

const PARTITIONS = 3;
const PERF_RECORDS = 20_000;
/** Usually, each has another coordinator. */
const PRODUCERS_OF_EACH = 3;
const program = join(import.meta.dirname, '../../peers/confluent-kafka/transactions.py');

export const clusterTransactions: Suite = {
  name: 'cluster-transactions',
  proves: 'transactions with many batches in flight commit while their coordinator changes',
  inputs: ['packages/broker'],
  ciParts: [],
  async run(score, options) {
    await using cluster = await startCluster({ kind: options.target });
    for (const client of [javaProducer, librdkafka]) {
      const found = await client.prepare();
      if (!found.ok) {
        score.skip(client.name, found.missing);
        continue;
      }
      await score.check(client.name, () => commitAll(cluster, client));
    }
  },
};

interface TransactionalClient {
  readonly name: string;
  readonly topic: string;
  readonly prepare: typeof java;
  /** Returns the number of committed records. */
  readonly send: (cluster: NodeCluster, topic: string, id: string) => Promise<number>;
}

const javaProducer: TransactionalClient = {
  name: 'Java’s producer with its defaults',
  topic: 'from-java',
  prepare: java,
  async send({ bootstrap }, topic, id) {
    const args = ['--bootstrap-server', bootstrap, '--topic', topic, '--throughput', '-1'];
    args.push('--num-records', String(PERF_RECORDS), '--record-size', '1000');
    args.push('--transactional-id', id, '--transaction-duration-ms', '100');
    const result = await runJava('org.apache.kafka.tools.ProducerPerformance', args);
    expectSuccess(result);
    return PERF_RECORDS;
  },
};

const librdkafka: TransactionalClient = {
  name: 'librdkafka with small batches',
  topic: 'from-librdkafka',
  prepare: python,
  async send({ bootstrap }, topic, id) {
    const found = await python();
    if (!found.ok) throw new Error(found.missing);
    const result = await run(found.value, [program, bootstrap, topic, id]);
    expectSuccess(result);
    return Number(result.stdout);
  },
};

async function commitAll(cluster: NodeCluster, client: TransactionalClient): Promise<void> {
  const { topic } = client;
  await cluster.createTopic(topic, { partitions: PARTITIONS });
  const ids = Array.from({ length: PRODUCERS_OF_EACH }, (_, index) => `${topic}-${index}`);
  const counts = await Promise.all(ids.map((id) => client.send(cluster, topic, id)));
  const expected = counts.reduce((sum, count) => sum + count, 0);
  let found = 0;
  await cluster.readCommitted(topic, () => {
    found += 1;
  });
  if (found !== expected) throw new Error(`${found} records were committed, not ${expected}`);
}

function expectSuccess({ status, stdout, stderr }: CommandResult): void {
  const failed = status !== 0 || /exception/i.test(stdout + stderr);
  if (failed) throw new Error(`${status}: ${`${stdout}${stderr}`.slice(0, 1000)}`);
}
