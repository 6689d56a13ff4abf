/** Counts of work that cost the brokers time to take, so that they need a measurement of their own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { freePort, type Properties, run, temporaryFolder } from '@odradek/interop';

const COUNTED = [
  'produces',
  'consumerFetches',
  'replicationRequests',
  'systemCalls',
  'allocatedBytes',
] as const;

/** A count is absent if a server cannot tell it. */
export type Totals = { [Name in (typeof COUNTED)[number]]?: number };

/** What one of our nodes needs in order to be asked for its totals. */
export interface NodeCounters {
  readonly properties: Properties;
  readonly environment: Readonly<Record<string, string>>;
  totals(): Promise<Totals>;
}

const REQUESTS = /^kafka_network_requestmetrics_requests_total\{.*request="(\w+)".*\} (\S+)$/gm;
const PERF_STAT = ['stat', '-x', ',', '-e', 'raw_syscalls:sys_enter'];

export async function nodeCounters(): Promise<NodeCounters> {
  const url = `http://127.0.0.1:${await freePort()}`;
  const socket = join(temporaryFolder('probe'), 'socket');
  const probe = pathToFileURL(join(import.meta.dirname, 'allocation-probe.mjs'));
  const allocated = async (): Promise<number> => Number(await text(connect(socket)));
  let ofScrapes = 0;
  return {
    properties: { 'metrics.http.listener': url },
    environment: {
      NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${probe}`,
      ALLOCATION_PROBE_SOCKET: socket,
    },
    async totals() {
      const before = await allocated();
      const requests = requestsIn(await (await fetch(`${url}/metrics`)).text());
      const allocatedBytes = before - ofScrapes;
      ofScrapes += (await allocated()) - before;
      return { ...requests, allocatedBytes };
    },
  };
}

/** From the text of a node's Prometheus metrics. */
export function requestsIn(metrics: string): Totals {
  const samples = [...metrics.matchAll(REQUESTS)];
  const of = (request: string): number =>
    samples.reduce((sum, [, name, value]) => sum + (name === request ? Number(value) : 0), 0);
  return {
    produces: of('Produce'),
    consumerFetches: of('FetchConsumer'),
    replicationRequests: of('FetchFollower'),
  };
}

export function sumOf(all: readonly Totals[]): Totals {
  const sum: Totals = {};
  for (const name of COUNTED) {
    const values = all.flatMap((totals) => totals[name] ?? []);
    if (values.length > 0) sum[name] = values.reduce((a, b) => a + b);
  }
  return sum;
}

export function perRecord(before: Totals, after: Totals, records: number): Totals {
  const counts: Totals = {};
  for (const name of COUNTED) {
    const total = after[name];
    if (total !== undefined) counts[name] = (total - (before[name] ?? 0)) / records;
  }
  return counts;
}

/** Undefined if system calls can be counted on this machine. */
export async function whyNoSystemCalls(): Promise<string | undefined> {
  const { status } = await run('perf', [...PERF_STAT, 'true']);
  return status === 0 ? undefined : 'perf is not installed, or may not read tracepoints';
}

/** Counts the system calls of all threads of these processes while `work` runs. */
export async function withSystemCalls<Result>(
  pids: readonly number[],
  work: () => Promise<Result>,
): Promise<[Result, Totals]> {
  // perf counts while its command runs, which prints a line and then waits for the end of its input.
  const perf = spawn('perf', [...PERF_STAT, '-p', pids.join(), '--', 'sh', '-c', 'echo; cat']);
  const report = text(perf.stderr);
  await Promise.race([once(perf.stdout, 'data'), report]);
  const result = await work().finally(() => perf.stdin.end());
  const count = /^(\d+),/m.exec(await report)?.[1];
  if (count === undefined) throw new Error(`perf has counted no system calls: ${await report}`);
  return [result, { systemCalls: Number(count) }];
}
