/** One load on one system, in a process that adds jobs and runs them. It prints its figures as JSON. */
import { setTimeout as sleep } from 'node:timers/promises';
import { median, percentile } from '../measuring/measurements.ts';
import { cpuSecondsOfAll } from '../measuring/process-cost.ts';
import { payloadOf, type SystemName, systems } from './systems.ts';

export interface Load {
  readonly system: SystemName;
  readonly queue: string;
  readonly port: number;
  readonly serverPids: readonly number[];
  /** Of the warm-up, and of each round. */
  readonly roundMs: number;
  readonly rounds: number;
  /** So many callers add `bulk` jobs at a time. Without callers, it measures the latency. */
  readonly callers: number;
  readonly bulk: number;
}

export type Figures = Partial<Record<'rate' | 'cpuMicros' | 'p50' | 'p99', number>>;

const CONCURRENCY = 100;
/** Adding waits for the worker, so that the rate is that of jobs which are added and completed. */
const BACKLOG_MAX = 5000;
const IDLE_MS = 10;
const WARM_UP_JOBS = 2000;

const load = JSON.parse(process.argv[2] ?? '') as Load;
const system = await systems[load.system](load.port, load.queue);
console.log(JSON.stringify(load.callers === 0 ? await latency() : await throughput()));
process.exit(0);

async function throughput(): Promise<Figures> {
  let [added, completed] = [0, 0];
  await system.work(() => completed++, CONCURRENCY);
  const next = () => payloadOf(added++);
  const keepAdding = async (): Promise<never> => {
    for (;;) {
      if (added - completed > BACKLOG_MAX) await sleep(1);
      else if (load.bulk === 1) await system.add(next());
      else await system.addAll(Array.from({ length: load.bulk }, next));
    }
  };
  await system.add(next());
  while (completed === 0) await sleep(10);
  for (let caller = 0; caller < load.callers; caller++) void keepAdding();
  await sleep(load.roundMs);
  const cpuSeconds = () => cpuSecondsOfAll([process.pid, ...load.serverPids]);
  const [rates, costs]: [number[], number[]] = [[], []];
  for (let round = 0; round < load.rounds; round++) {
    const before = { ms: performance.now(), cpu: cpuSeconds(), completed };
    await sleep(load.roundMs);
    const count = completed - before.completed;
    rates.push((count / (performance.now() - before.ms)) * 1000);
    costs.push(((cpuSeconds() - before.cpu) / count) * 1e6);
  }
  return { rate: median(rates), cpuMicros: median(costs) };
}

async function latency(): Promise<Figures> {
  let started = Promise.withResolvers<number>();
  await system.work(() => started.resolve(performance.now()), CONCURRENCY);
  const once = async (n: number): Promise<number> => {
    started = Promise.withResolvers();
    const fromMs = performance.now();
    const [startMs] = await Promise.all([started.promise, system.add(payloadOf(n))]);
    return startMs - fromMs;
  };
  await once(0);
  const warmMs = performance.now() + load.roundMs;
  for (let n = 0; n < WARM_UP_JOBS && performance.now() < warmMs; n++) await once(n);
  const delays: number[] = [];
  const endMs = performance.now() + 2 * load.rounds * load.roundMs;
  while (performance.now() < endMs) {
    await sleep(IDLE_MS);
    delays.push(await once(delays.length));
  }
  return { p50: percentile(delays, 0.5), p99: percentile(delays, 0.99) };
}
