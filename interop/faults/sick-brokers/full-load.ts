/** Producers send as fast as they can, on the cores of the nodes. Nothing may move or be raised. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ended, killGroup, startInBackground } from '../../harness/programs/command.ts';
import { javaArguments } from '../../harness/programs/java.ts';
import { ASSIGNMENTS } from '../checked-load.ts';
import { CLIENT_NAMES } from './applications.ts';
import { check, note } from './messages.ts';
import type { Network } from './network.ts';
import { assertNone, checkRecords } from './sick-node.ts';
import { doctorFindings, falseAlarms, readiness, shrinkCount } from './signs.ts';
import { type Stage, type StageOptions, startStage } from './stage.ts';

const TOPIC = 'flooded';
const PRODUCER_COUNT = 3;
const LOOK_EVERY_MS = 2000;
/** Each for half of the time. Small batches use up the processors, and large ones the disk. */
const floods = [
  { recordBytes: 100, batchBytes: 1024 },
  { recordBytes: 10_000, batchBytes: 1_000_000 },
] as const;
/** With the defaults, five minutes of records could fill the disk. */
const properties = { 'log.retention.check.interval.ms': 1000, 'log.initial.task.delay.ms': 1000 };
const configs = {
  'retention.bytes': `${128 * 2 ** 20}`,
  'segment.bytes': `${128 * 2 ** 20}`,
  'file.delete.delay.ms': '1000',
};

export async function runFullLoad(
  network: Network,
  options: StageOptions,
  minutes: number,
): Promise<void> {
  const isOurs = options.kind === 'odradek';
  await using stage = await startStage(network, { ...options, properties });
  const { nodes } = stage;
  await nodes.createTopic(TOPIC, { assignments: ASSIGNMENTS, configs });
  const applications = await stage.startApplications(1);
  const before = await placements(stage);
  const moved = new Set<string>();
  const raised = new Set<string>();
  for (const flood of floods) {
    await using _producers = await startProducers(stage, flood);
    const endMs = performance.now() + (minutes * 60_000) / floods.length;
    for (; performance.now() < endMs; await delay(LOOK_EVERY_MS)) {
      for (const line of await placements(stage)) if (!before.includes(line)) moved.add(line);
      for (const { status, text } of await Promise.all(isOurs ? nodes.nodes.map(readiness) : []))
        if (status !== 200) raised.add(`/readyz: ${text}`);
    }
    for (const { problem, affected } of isOurs ? await doctorFindings(nodes) : []) {
      const text = `the doctor finds ${problem}: ${affected.join('; ')}`;
      // It is right to report what the load itself does, such as slow requests.
      if (problem.startsWith('Broker')) raised.add(text);
      else note(text);
    }
  }
  for (const application of applications) await checkRecords(nodes, application);
  if (!isOurs) return note(`changes of leaders and in-sync replicas: ${moved.size}`);
  await check('no leader and no in-sync replica changes', async () => {
    assertNone([...moved]);
    // A follower may have left and come back between two looks.
    for (const node of nodes.nodes) assert.equal(await shrinkCount(node), 0);
  });
  await check('no node is named', () => assertNone([...raised, ...falseAlarms(nodes)]));
}

async function placements({ nodes, admin }: Stage): Promise<string[]> {
  const topics = await admin.describeTopics([TOPIC, '__consumer_offsets', ...CLIENT_NAMES]);
  const partitions = topics.flatMap(({ name, partitions }) =>
    partitions.map(
      ({ partition, leader, leaderEpoch, inSyncReplicas }) =>
        `${name}-${partition}: leader ${leader} in epoch ${leaderEpoch}, in sync ${inSyncReplicas.toSorted()}`,
    ),
  );
  return [`controller ${await nodes.activeController()}`, ...partitions];
}

async function startProducers(
  { nodes }: Stage,
  { recordBytes, batchBytes }: (typeof floods)[number],
): Promise<AsyncDisposable> {
  const args = await javaArguments('org.apache.kafka.tools.ProducerPerformance', [
    ...['--bootstrap-server', nodes.bootstrap, '--topic', TOPIC, '--throughput', '-1'],
    ...['--num-records', '2000000000', '--record-size', `${recordBytes}`],
    ...['--command-property', `batch.size=${batchBytes}`],
  ]);
  const producers = Array.from({ length: PRODUCER_COUNT }, (_, index) => {
    const logFile = join(nodes.node(1).folder, `producer-${recordBytes}-${index}.log`);
    return { logFile, child: startInBackground('java', args, { logFile }) };
  });
  return {
    async [Symbol.asyncDispose]() {
      for (const { child } of producers) killGroup(child, 'SIGKILL');
      await check(`producers send records of ${recordBytes} bytes all the time`, async () => {
        let count = 0;
        for (const { child, logFile } of producers) {
          await ended(child);
          const log = readFileSync(logFile, 'utf8');
          const reports = Array.from(log.matchAll(/^(\d+) records sent/gm), ([, n]) => Number(n));
          assert.ok(child.exitCode === null && reports.length > 0, log.slice(-2000));
          count += reports.reduce((sum, each) => sum + each, 0);
        }
        note(`${count} records, ${((count * recordBytes) / 1e6).toFixed(0)} MB`);
      });
    },
  };
}
