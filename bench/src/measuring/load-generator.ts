/** Runs the load generator `rawload`, and measures the broker's CPU time. */
import { type BrokerNode, runOrThrow } from '@odradek/interop';
import { cpuSeconds } from './process-cost.ts';

export interface Load {
  readonly name: string;
  readonly args: readonly string[];
  readonly requests: number;
  readonly shows: readonly Shown[];
}

type Shown = 'MB/s' | 'k rec/s' | 'k req/s' | 'latency' | 'CPU s/GB' | 'CPU µs/req';

export interface LoadResult {
  readonly seconds: number;
  readonly bytes: number;
  readonly records: number;
  readonly requests: number;
  readonly errors: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly cpuSeconds: number;
}

export type LoadTarget = Pick<BrokerNode, 'bootstrap' | 'pid' | 'logTail'>;

/** About how many bytes so many requests with these arguments write. */
export function writtenBytes(args: readonly string[], requests: number): number {
  const valueOf = (flag: string): number =>
    args.includes(flag) ? Number(args[args.indexOf(flag) + 1]) : 0;
  return requests * valueOf('-records') * valueOf('-size');
}

export async function measureLoad(
  program: string,
  node: LoadTarget,
  load: Load,
  divisor: number,
): Promise<LoadResult> {
  const requests = String(Math.max(40, Math.floor(load.requests / divisor)));
  const args = ['-addr', node.bootstrap, '-requests', requests, ...load.args];
  const cpuBefore = cpuSeconds(node.pid);
  const { stdout } = await runOrThrow(program, args, { timeoutMs: 300_000 });
  const result: LoadResult = JSON.parse(stdout);
  if (result.errors > 0 || result.requests === 0) {
    throw new Error(`${load.name}: ${result.errors} errors: ${node.logTail()}`);
  }
  return { ...result, cpuSeconds: cpuSeconds(node.pid) - cpuBefore };
}
