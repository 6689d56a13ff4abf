/**
 * The suite "soak": runs our client in one process for an hour, while group members change every
 * ten seconds and the broker is killed every minute. It only runs in the proofs; `--only MINUTES` sets
 * the duration, and `--on apache` tests Apache Kafka.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { startNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import type { SoakReport } from './soak.ts';

const MINUTES_USUAL = 60;
const KILL_EVERY_MS = 60_000;
const PARTITIONS = 4;
/** Allows for the memory allocator's overhead. A leak would grow more in an hour. */
const GROWTH_MAX = 1.25;
/**
 * A member that closes while the broker is down stays in its group for one session, which begins
 * again with each restart. So sessions must be much shorter than the time between two kills.
 */
const SESSION_MS = 15_000;
/** Three minutes of reports, which is three kills. */
const IDLE_REPORTS_MAX = 18;

export const soak: Suite = {
  name: 'soak',
  proves:
    'in an hour of rebalances and kills, nothing is lost or duplicated, and memory does not grow',
  inputs: ['packages/broker'],
  ciParts: [],
  run: runSoak,
};

async function runSoak(score: Score, options: SuiteOptions): Promise<void> {
  const minutes = options.only.number() ?? MINUTES_USUAL;
  const properties = {
    'group.consumer.min.session.timeout.ms': SESSION_MS,
    'group.consumer.session.timeout.ms': SESSION_MS,
  };
  await using node = await startNode({ kind: options.target, properties });
  await createTopics(node.bootstrap, ['numbers', 'copies'], { partitions: PARTITIONS });
  const program = join(import.meta.dirname, 'soak.ts');
  const args = [program, node.bootstrap, String(PARTITIONS), String(SESSION_MS)];
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const reports: SoakReport[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => {
    reports.push(JSON.parse(line) as SoakReport);
  });
  const ended = once(child, 'close');
  let kills = 0;
  for (; kills < minutes && child.exitCode === null; kills++) {
    await Promise.race([delay(KILL_EVERY_MS), ended]);
    await node.kill9();
    await node.start();
    score.say(`${kills + 1} min: ${summary(reports.at(-1))}`);
  }
  child.stdin.end();
  await ended;
  const last = reports.at(-1);
  score.say(`${kills} kills; at the end ${summary(last)}`);
  await score.check('each record is written once, copied once, and read by all', async () => {
    if (last?.isLast !== true) throw new Error(`the client ended with ${child.exitCode}`);
    for (const [reader, { count, lost, repeated }] of Object.entries(last.readers)) {
      // A member that leaves while the broker is down cannot commit, so groups may read records
      // again.
      const isRepeated = repeated > 0 && !reader.startsWith('group');
      if (count === last.sent && lost === 0 && !isRepeated) continue;
      throw new Error(`${reader}: ${count} of ${last.sent}, ${lost} lost, ${repeated} repeated`);
    }
  });
  await score.check('no reader stalls for three minutes', async () => {
    for (const [index, { readers, sent }] of reports.entries()) {
      const later = reports[index + IDLE_REPORTS_MAX];
      for (const [reader, { count }] of Object.entries(readers)) {
        if (later?.readers[reader]?.count === count)
          throw new Error(`${reader} stayed at ${count} of ${sent} records`);
      }
    }
  });
  await score.check('memory does not grow', async () => {
    const { early, late } = residentMb(reports);
    score.say(`resident ${early} MB in the second tenth, ${late} MB in the last`);
    if (late > early * GROWTH_MAX) throw new Error(`from ${early} to ${late} MB`);
  });
}

function summary(report: SoakReport | undefined): string {
  if (report === undefined) return 'no report';
  const { sent, readers, copierLives, memberChanges, residentMb: resident, heapMb } = report;
  const read = Object.entries(readers).map(
    ([name, { count, lost, repeated }]) => `${name} ${count} (−${lost} +${repeated})`,
  );
  const lives = `${memberChanges} members and ${copierLives} copiers so far`;
  return `${sent} sent; ${read.join(', ')}; ${lives}; ${resident} MB, heap ${heapMb} MB`;
}

/** The median memory in the second and in the last tenth of a run. */
function residentMb(reports: readonly SoakReport[]): { early: number; late: number } {
  const tenth = Math.max(1, Math.floor(reports.length / 10));
  const median = (some: readonly SoakReport[]): number => {
    const sorted = some.map((report) => report.residentMb).toSorted((a, b) => a - b);
    return sorted[Math.floor(sorted.length / 2)] ?? 0;
  };
  return { early: median(reports.slice(tenth, 2 * tenth)), late: median(reports.slice(-tenth)) };
}
