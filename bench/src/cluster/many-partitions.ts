/**
 * Three nodes with 2,000 and with 20,000 partitions of three replicas (a tenth of that in a quick run, and
 * fewer if the limit of open files requires it): what they cost when idle, a restart of each node in turn, and the failover of a node.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { Client, type Producer } from '@odradek/client';
import { type NodeCluster, type NodeKind, startCluster } from '@odradek/interop';
import { openFiles } from '@odradek/world/node';
import type { BenchRun } from '../measuring/bench-run.ts';
import { cpuSecondsOfAll, residentMb } from '../measuring/process-cost.ts';
import type { ClusterCase } from './cluster.ts';
import { noteOf } from './measured.ts';
import { restart, whenSettled } from './restarting.ts';

const PARTITION_COUNT = 20_000;
const GROWTH = 10;
/** Each replica has an open file. The rest of the limit is for connections, and for a node's reserve. */
const OPEN_FILES_SHARE = 0.9;
const QUICK_DIVISOR = 10;
const PER_TOPIC = 200;
const VICTIM = 3;
const TIMEOUT_MS = 600_000;
const SETTLE_MS = 15_000;
const IDLE_MS = 15_000;
/** The harness gives Apache Kafka a heap that is too small for this many partitions. */
const javaFlags = ['-Xmx2G'];

const orders = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
];
const assignments = Array.from({ length: PER_TOPIC }, (_, index) => orders[index % 3] ?? []);

export const manyPartitions: readonly ClusterCase[] = [caseOf('wide', GROWTH), caseOf('widest', 1)];

/** Its cluster has the largest number of partitions, divided by `smaller`. */
function caseOf(name: string, smaller: number): ClusterCase {
  return {
    name,
    async run(run, kind) {
      const divisor = run.divisor < QUICK_DIVISOR ? 1 : QUICK_DIVISOR;
      const step = PER_TOPIC * GROWTH;
      const fitting = ((openFiles()?.max ?? Infinity) * OPEN_FILES_SHARE) / step;
      const largest = Math.min(PARTITION_COUNT / divisor, Math.floor(fitting) * step);
      if (largest === 0) return run.skip('many partitions', 'raise the limit of open files');
      await measure(run, kind, largest / smaller);
    },
  };
}

async function measure(run: BenchRun, kind: NodeKind, count: number): Promise<void> {
  const note = (name: string, unit: string, value: number): void =>
    noteOf(run, kind)(`${count} partitions: ${name}`, unit, value);
  const time = async (name: string, task: () => Promise<void>): Promise<void> => {
    const startMs = performance.now();
    await task();
    note(name, 's', (performance.now() - startMs) / 1000);
  };
  await using nodes = await startCluster({ kind, javaFlags });
  const topics = Array.from({ length: count / PER_TOPIC }, (_, number) => `wide-${number}`);
  await using client = new Client({ bootstrapServers: nodes.bootstrap, logLevel: 'error' });
  await using producer = client.producer({ deliveryTimeoutMs: TIMEOUT_MS, blockMsMax: TIMEOUT_MS });
  await time('creation, until each has a record', async () => {
    for (const topic of topics) await nodes.createTopic(topic, { assignments });
    await sendToLed(producer, topics, [1, 2, 3]);
    await whenSettled(nodes, topics);
  });
  await delay(SETTLE_MS);
  note('idle, each node', '% of a core', await idlePercent(nodes));
  note('idle, the largest node', 'MB', Math.max(...nodes.nodes.map(({ pid }) => residentMb(pid))));
  await time('restart of each node in turn', async () => {
    for (const nodeId of [1, 2, 3]) await restart(nodes, nodeId, topics);
  });
  await sendToLed(producer, topics, [VICTIM]);
  await nodes.node(VICTIM).kill9();
  await time('failover of a third of the leaders', () => sendToLed(producer, topics, [VICTIM]));
}

/** Sends a record to each partition whose preferred leader is one of the nodes. */
async function sendToLed(
  producer: Producer,
  topics: readonly string[],
  nodeIds: readonly number[],
): Promise<void> {
  const partitions = [...assignments.keys()].filter((partition) =>
    nodeIds.includes(assignments[partition]?.[0] ?? 0),
  );
  await producer.sendAll(
    topics.flatMap((topic) => partitions.map((partition) => ({ topic, partition, value: 'x' }))),
  );
}

async function idlePercent({ nodes }: NodeCluster): Promise<number> {
  const pids = nodes.map(({ pid }) => pid);
  const before = cpuSecondsOfAll(pids);
  await delay(IDLE_MS);
  return ((cpuSecondsOfAll(pids) - before) / (IDLE_MS / 1000) / pids.length) * 100;
}
