/**
 * The section "controller": what a large cluster costs its controllers, and how long they take to
 * handle failures. It runs in the simulation, and reports processor time and simulated time.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { LargeCluster } from './large-cluster.ts';
import { createTopics, type Size, startCluster, steps } from './steps.ts';

const full: Size = { brokers: 100, topics: 10_000, partitionsPerTopic: 20 };
const quick: Size = { brokers: 10, topics: 1000, partitionsPerTopic: 20 };
const QUICK_DIVISOR = 10;
const MB = 1_000_000;
/** Sessions adapt to the rhythm of heartbeats again. */
const SETTLING_MS = 5000;
/** Each controller has the committed metadata, and the active one a second copy. */
const COPIES = 4;

export const controller: Section = {
  name: 'controller',
  measures: `${full.brokers} brokers and ${full.topics * full.partitionsPerTopic} partitions, simulated: cost and failover`,
  cases: Object.keys(steps),
  run: async (run) => {
    if (!run.kinds.includes('odradek')) return run.skip('controller', 'only Odradek is simulated');
    for (let round = 1; round <= run.rounds; round++)
      await runRound(run, round, run.divisor < QUICK_DIVISOR ? full : quick);
  },
};

async function runRound(run: BenchRun, seed: number, size: Size): Promise<void> {
  const cluster = new LargeCluster(seed);
  const add = (name: string, figures: Readonly<Record<string, number>>): void => {
    const title = `${size.brokers} brokers, ${name}`;
    const entries = Object.entries(figures);
    for (const [unit, value] of entries)
      run.measured.add('odradek', { name: title, unit, better: 'lower' }, value);
    const texts = entries.map(([unit, value]) => `${Number(value.toPrecision(3))} ${unit}`);
    run.say(`${title}: ${texts.join('; ')}`);
  };
  await startCluster(cluster, size);
  const emptyMb = heapMb();
  add('creating the topics', await costOf(cluster, () => createTopics(cluster, size)));
  add('a copy of the metadata', { 'MB of heap': (heapMb() - emptyMb) / COPIES });
  cluster.assignReplicas();
  const createdOffset = cluster.metadata.appliedOffset;
  const chosen = Object.entries(steps).filter(
    ([name]) => run.cases.length === 0 || run.cases.includes(name),
  );
  for (const { name, act } of chosen.flatMap(([, each]) => each))
    add(name, await costOf(cluster, () => act(cluster)));
  // One from the time of the creation would lack topics.
  const snapshot = cluster.metadata.quorum.stored.snapshots.latest;
  if (snapshot !== undefined && snapshot.offset >= createdOffset)
    add('a snapshot', { MB: snapshot.size / MB });
}

/** A fencing of a running broker, or an election without a failure, counts as a false alarm. */
async function costOf(
  cluster: LargeCluster,
  act: () => Promise<void>,
): Promise<Record<string, number>> {
  await cluster.pass(SETTLING_MS);
  cluster.takeUsage();
  const { nowMs, active, metadata, wrongFencings } = cluster;
  const { epoch } = metadata.quorum;
  const logs = cluster.controllers.flatMap(
    ({ insides }) => insides?.metadata.quorum.stored.log ?? [],
  );
  const sizes = logs.map(({ size }) => size);
  const lives = cluster.controllers.map(({ lifeCount }) => lifeCount).join();
  await act();
  const { totalMs, longestMs } = cluster.takeUsage();
  const isUndisturbed =
    active?.state === 'up' &&
    lives === cluster.controllers.map(({ lifeCount }) => lifeCount).join();
  return {
    'simulated s': (cluster.nowMs - nowMs) / 1000,
    'CPU s': totalMs / 1000,
    'ms of the longest step': longestMs,
    'MB of log': Math.max(...logs.map((log, at) => log.size - (sizes[at] ?? 0))) / MB,
    'false alarms':
      cluster.wrongFencings -
      wrongFencings +
      (isUndisturbed ? cluster.metadata.quorum.epoch - epoch : 0),
  };
}

function heapMb(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return process.memoryUsage().heapUsed / MB;
}
