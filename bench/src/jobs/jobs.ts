/** The section "jobs": our queues beside BullMQ on Redis with `appendfsync everysec`. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  freePort,
  killGroup,
  run as runCommand,
  runOrThrow,
  startInBackground,
  startNode,
} from '@odradek/interop';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import type { Quantity } from '../measuring/measurements.ts';
import { familyOf } from '../measuring/process-cost.ts';
import type { Figures, Load } from './load.ts';
import { measureWaiting } from './waiting.ts';

const loads = {
  serial: { title: 'one caller adds singly', callers: 1, bulk: 1 },
  singly: { title: '100 callers add singly', callers: 100, bulk: 1 },
  bulk: { title: 'added in bulks of 1,000', callers: 2, bulk: 1000 },
  latency: { title: 'from adding to start when idle', callers: 0, bulk: 1 },
};
const quantities: Record<keyof Figures, Omit<Quantity, 'name'>> = {
  rate: { unit: 'jobs/s', better: 'higher' },
  cpuMicros: { unit: 'CPU µs/job', better: 'lower' },
  p50: { unit: 'p50 ms', better: 'lower' },
  p99: { unit: 'p99 ms', better: 'lower' },
};
const WAIT = { timeoutMs: 20_000, pauseMs: 50 };

export const jobs: Section = {
  name: 'jobs',
  measures: 'jobs beside BullMQ: rate, CPU of client and server, latency; a million waiting jobs',
  cases: [...Object.keys(loads), 'waiting'],
  async run(run) {
    const isChosen = (name: string) => run.cases.length === 0 || run.cases.includes(name);
    const chosen = Object.entries(loads).filter(([name]) => isChosen(name));
    if (chosen.length > 0) await compare(run, chosen);
    if (isChosen('waiting')) await wait(run);
  },
};

async function compare(
  run: BenchRun,
  chosen: readonly (readonly [string, typeof loads.serial])[],
): Promise<void> {
  if ((await runCommand('which', ['redis-server'])).status !== 0)
    return run.skip('jobs beside BullMQ', 'apt-get install redis-server');
  await using node = await startNode({ kind: 'odradek' });
  using redis = await startRedis(join(node.folder, 'redis'));
  const timing = { rounds: run.rounds, roundMs: run.rounds === 1 ? 1000 : 2000 };
  for (const [queue, { title, callers, bulk }] of chosen) {
    const measure = async (system: Load['system'], port: number, pid: number) => {
      const load: Load = {
        system,
        queue,
        port,
        serverPids: familyOf(pid),
        callers,
        bulk,
        ...timing,
      };
      const args = [join(import.meta.dirname, 'load.ts'), JSON.stringify(load)];
      return JSON.parse((await runOrThrow(process.execPath, args)).stdout) as Figures;
    };
    const theirs = await measure('bullmq', redis.port, redis.pid);
    const ours = await measure('odradek', node.port, node.pid);
    for (const [field, { unit, better }] of Object.entries(quantities)) {
      const [own, other] = [ours, theirs].map((each) => each[field as keyof Figures]);
      if (own === undefined || other === undefined) continue;
      run.measured.add('odradek', { name: `jobs, ${title}`, unit, better }, own);
      run.measured.add('odradek', { name: `jobs, ${title}: BullMQ`, unit, better }, other);
      const times = better === 'higher' ? own / other : other / own;
      run.say(
        `${title}, ${unit}: ${own.toFixed(2)}, BullMQ ${other.toFixed(2)}: ${times.toFixed(2)} times better`,
      );
    }
  }
}

/** On a new node, whose memory no other load has grown. */
async function wait(run: BenchRun): Promise<void> {
  await using node = await startNode({ kind: 'odradek' });
  const size = run.rounds === 1 ? { count: 100_000, spanMs: 2000 } : { count: 1e6, spanMs: 10_000 };
  const { moreMb, lateMs } = await measureWaiting(node.bootstrap, familyOf(node.pid), size);
  const name = `jobs, ${size.count.toLocaleString('en')} waiting`;
  run.measured.add('odradek', { name, unit: 'more broker MB', better: 'lower' }, moreMb);
  run.measured.add('odradek', { name, unit: 'p99 ms late', better: 'lower' }, lateMs);
}

async function startRedis(folder: string): Promise<Disposable & { port: number; pid: number }> {
  mkdirSync(folder);
  const port = await freePort();
  const flags = `--port ${port} --bind 127.0.0.1 --appendonly yes --appendfsync everysec`.split(
    ' ',
  );
  const child = startInBackground('redis-server', [...flags, '--save', '', '--dir', folder], {
    logFile: join(folder, 'server.log'),
  });
  using started = new DisposableStack();
  started.defer(() => killGroup(child, 'SIGKILL'));
  await eventually(() => runOrThrow('redis-cli', ['-e', '-p', `${port}`, 'PING']), WAIT);
  const kept = started.move();
  return { port, pid: child.pid ?? Number.NaN, [Symbol.dispose]: () => kept.dispose() };
}
