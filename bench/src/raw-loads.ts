/**
 * The section "raw": prebuilt requests from a Go program that uses little CPU, so that the broker
 * is measured. Both brokers run, and are measured alternately for each load.
 */
import { join } from 'node:path';
import { createTopics, goProgram } from '@odradek/interop';
import { type BenchRun, inTurns, type Section, startNodes } from './measuring/bench-run.ts';
import { startFloor } from './measuring/floor.ts';
import {
  type Load,
  type LoadResult,
  type LoadTarget,
  measureLoad,
  writtenBytes,
} from './measuring/load-generator.ts';
import type { Subject } from './measuring/measurements.ts';
import { residentMb } from './measuring/process-cost.ts';
import { steadyMachine } from './measuring/steady-machine.ts';

const one = ['-topic', 'perf1'];
const six = ['-topic', 'perf6', '-partitions', '6'];

/** The order matters, because the fetches read the records of the produce loads. */
export const loads: readonly Load[] = [
  {
    name: 'produce 100 × 1 KB a batch, 1 connection',
    args: [...one, '-records', '100', '-size', '1000', '-inflight', '5'],
    requests: 20_000,
    shows: ['MB/s', 'CPU s/GB'],
  },
  {
    name: 'produce 1 MB batches',
    args: [...one, '-records', '1000', '-size', '1000', '-inflight', '5'],
    requests: 2_000,
    shows: ['MB/s', 'CPU s/GB'],
  },
  {
    name: 'produce 150 × 100 B a batch, 4 connections',
    args: [...six, '-conns', '4', '-records', '150', '-size', '100', '-inflight', '5'],
    requests: 80_000,
    shows: ['MB/s', 'k rec/s', 'CPU s/GB'],
  },
  {
    name: 'produce 1 record a request, 8 connections',
    args: [...six, '-conns', '8', '-records', '1', '-size', '100', '-inflight', '5'],
    requests: 200_000,
    shows: ['k req/s', 'CPU µs/req'],
  },
  {
    name: 'produce 1 record, 1 in flight',
    args: [...six, '-conns', '1', '-records', '1', '-size', '100', '-inflight', '1'],
    requests: 20_000,
    shows: ['latency'],
  },
  {
    name: 'fetch 1 MB, 1 connection',
    args: [...one, '-mode', 'fetch', '-maxbytes', '1048576'],
    requests: 3_000,
    shows: ['MB/s', 'CPU s/GB'],
  },
  {
    name: 'fetch 1 MB, 4 connections',
    args: [...six, '-conns', '4', '-mode', 'fetch', '-maxbytes', '1048576'],
    requests: 4_000,
    shows: ['MB/s', 'CPU s/GB'],
  },
];

/** Java gets faster in its first rounds, by up to half with large batches. */
const WARM_UP_ROUNDS = 2;

export const rawLoads: Section = {
  name: 'raw',
  measures: 'throughput, latency and CPU of produce and fetch; memory after them',
  run: runRawLoads,
};

async function runRawLoads(run: BenchRun): Promise<void> {
  const program = await goProgram(join(import.meta.dirname, '../rawload'));
  if (!program.ok) return run.skip('raw loads', program.missing);
  await using started = await startNodes(run);
  for (const node of started.nodes) {
    await createTopics(node.bootstrap, ['perf1']);
    await createTopics(node.bootstrap, ['perf6'], { partitions: 6 });
  }
  using floor = await startFloor();
  for (const load of loads) {
    const rounds = WARM_UP_ROUNDS + run.rounds;
    const measure = async (subject: Subject, target: LoadTarget, round: number): Promise<void> => {
      await steadyMachine(writtenBytes(load.args, load.requests / run.divisor));
      const result = await measureLoad(program.value, target, load, run.divisor);
      if (round >= WARM_UP_ROUNDS) note(run, subject, load, result);
    };
    await inTurns({ ...run, rounds }, started.nodes, async (node, round) => {
      await measure(node.kind, node, round);
      // Apache Kafka is held still now, and our node does nothing when it is idle.
      if (node.kind === 'odradek') await measure('floor', floor, round);
    });
  }
  for (const node of started.nodes) {
    const memory = { name: 'memory after the raw loads', unit: 'MB', better: 'lower' } as const;
    run.measured.add(node.kind, memory, residentMb(node.pid));
  }
}

function note(run: BenchRun, subject: Subject, load: Load, result: LoadResult): void {
  const { name } = load;
  const { seconds } = result;
  const higher = (unit: string, value: number): void =>
    run.measured.add(subject, { name, unit, better: 'higher' }, value);
  const lower = (unit: string, value: number): void =>
    run.measured.add(subject, { name, unit, better: 'lower' }, value);
  for (const shown of load.shows) {
    if (shown === 'MB/s') higher(shown, result.bytes / 1e6 / seconds);
    else if (shown === 'k rec/s') higher(shown, result.records / 1e3 / seconds);
    else if (shown === 'k req/s') higher(shown, result.requests / 1e3 / seconds);
    else if (shown === 'CPU s/GB') lower(shown, result.cpuSeconds / (result.bytes / 1e9));
    else if (shown === 'CPU µs/req') lower(shown, (result.cpuSeconds * 1e6) / result.requests);
    else {
      lower('p50 ms', result.p50Ms);
      lower('p99 ms', result.p99Ms);
      lower('p99.9 ms', result.p999Ms);
    }
  }
  const speed = (result.bytes / 1e6 / seconds).toFixed(0);
  const rate = (result.requests / seconds).toFixed(0);
  run.say(`${subject.padEnd(8)} ${name}: ${speed} MB/s, ${rate} req/s, p99 ${result.p99Ms} ms`);
}
