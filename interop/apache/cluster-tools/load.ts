/** Sends numbered records during an operation on the cluster, and checks them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startSteady, steadyCommand } from '../../harness/brokers/steady.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import type { QuorumCluster } from './quorum-cluster.ts';

const PARTITIONS = 3;
const RECORDS_MIN = 300;

export interface LoadReport {
  readonly records: number;
  readonly longestGapMs: number;
}

/** Sends while `task` runs. All acknowledged records must exist, once and in order. */
export async function underLoad(
  cluster: QuorumCluster,
  topic: string,
  task: () => Promise<void>,
): Promise<LoadReport> {
  await cluster.admin.createTopics([{ name: topic, partitions: PARTITIONS, replicationFactor: 3 }]);
  const acked = join(temporaryFolder('load'), 'acked');
  const command = await steadyCommand('odradek');
  if (!command.ok) throw new Error(command.missing);
  const { bootstrap } = cluster;
  const sender = await startSteady(command.value, {
    bootstrap,
    topic,
    partitions: PARTITIONS,
    everyMs: 2,
    acked,
  });
  let report: Awaited<ReturnType<typeof sender.stop>>;
  try {
    await task();
  } finally {
    report = await sender.stop();
  }
  assert.deepEqual([report.failed, report.failures], [0, []]);
  assert.ok(report.acknowledged >= RECORDS_MIN, `only ${report.acknowledged} records were sent`);
  const printed = await cluster.odradek(`consume ${topic} --from-beginning --until-end --json`);
  checkAll(readFileSync(acked, 'utf8'), printed);
  return { records: report.acknowledged, longestGapMs: Math.round(report.longestGapMs) };
}

function checkAll(acked: string, printed: string): void {
  const found = Array.from({ length: PARTITIONS }, (): number[] => []);
  for (const line of printed.trim().split('\n')) {
    const { partition, value } = JSON.parse(line) as { partition: number; value: string };
    found[partition]?.push(Number(value.split(' ')[1]));
  }
  for (const numbers of found) {
    assert.ok(
      numbers.every((number, index) => index === 0 || number > (numbers[index - 1] ?? 0)),
      'records are out of order, or there twice',
    );
  }
  const there = found.map((numbers) => new Set(numbers));
  const lost = acked
    .trim()
    .split('\n')
    .filter((line) => {
      const [, partition, number] = line.split(' ').map(Number);
      return there[partition ?? -1]?.has(number ?? -1) !== true;
    });
  assert.deepEqual(lost, [], 'acknowledged records are lost');
}
