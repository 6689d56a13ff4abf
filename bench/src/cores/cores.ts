/**
 * The section "cores": how much faster the broker is with more cores. To measure up to 8 of them on a small machine,
 * each is simulated by a part of a real one (`cpu-quota.ts`).
 *
 * Our node runs one process per core, which cannot use more than its core. Apache Kafka is one process, whose threads
 * share all cores. The load generators are not slowed down, and both brokers are warmed up at full speed. Each
 * connection sends to the leader of its partitions, as clients do.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { type BrokerNode, goProgram, type NodeKind, runOrThrow, startNode } from '@odradek/interop';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { type LoadResult, writtenBytes } from '../measuring/load-generator.ts';
import { produceToEach } from '../measuring/probe.ts';
import { cpuSeconds } from '../measuring/process-cost.ts';
import { steadyMachine } from '../measuring/steady-machine.ts';
import { CpuQuota, quotasMissing } from './cpu-quota.ts';

const coreCounts = [1, 2, 4, 8];
/** The part of this machine's CPU time for the broker; the rest is for the load generators. */
const BROKERS_PART = 0.6;
/** Four for each of eight brokers: with fewer, a broker would wait for the load generator. */
const CONNECTIONS = 32;
const ATTEMPTS_MAX = 300;
const RETRY_MS = 100;

interface CoresLoad {
  readonly name: string;
  readonly args: readonly string[];
  /** For each core. */
  readonly requests: number;
  readonly unit: 'MB/s' | 'k req/s';
}

const loads: readonly CoresLoad[] = [
  {
    name: 'produce 16 KB batches',
    args: ['-records', '16', '-size', '1000', '-inflight', '5'],
    requests: 16_000,
    unit: 'MB/s',
  },
  {
    name: 'produce 1 record a request',
    args: ['-records', '1', '-size', '100', '-inflight', '5'],
    requests: 32_000,
    unit: 'k req/s',
  },
  {
    name: 'fetch 1 MB',
    args: ['-mode', 'fetch', '-maxbytes', '1048576'],
    requests: 800,
    unit: 'MB/s',
  },
];

export const cores: Section = {
  name: 'cores',
  measures: 'throughput with 1, 2, 4 and 8 simulated cores',
  cases: coreCounts.map(String),
  run: runCores,
};

async function runCores(run: BenchRun): Promise<void> {
  const missing = quotasMissing();
  if (missing !== undefined) return run.skip('cores', missing);
  const program = await goProgram(join(import.meta.dirname, '../../rawload'));
  if (!program.ok) return run.skip('cores', program.missing);
  const speed = (BROKERS_PART * availableParallelism()) / Math.max(...coreCounts);
  run.say(`each core has ${(100 * speed).toFixed(0)} % of the time of a real one`);
  const chosen = coreCounts.filter((n) => run.cases.length === 0 || run.cases.includes(String(n)));
  for (const count of chosen) {
    for (const kind of run.kinds) {
      await using machine = await SlowMachine.start(kind, count, program.value);
      // To warm up. Twice, since each load makes compilers revise their work for the others.
      for (const load of [...loads, ...loads]) await machine.measure(load, { ...run, divisor: 1 });
      using _slow = machine.slowDown(speed);
      for (let round = 0; round < run.rounds; round++) {
        for (const load of loads) note(run, kind, count, load, await machine.measure(load, run));
      }
    }
  }
}

interface Measured {
  readonly bytes: number;
  readonly requests: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
}

class SlowMachine implements AsyncDisposable {
  readonly #node: BrokerNode;
  readonly #cores: number;
  readonly #program: string;
  readonly #brokers: readonly { readonly id: number; readonly address: string }[];

  private constructor(
    node: BrokerNode,
    count: number,
    program: string,
    brokers: readonly { readonly id: number; readonly host: string; readonly port: number }[],
  ) {
    this.#node = node;
    this.#cores = count;
    this.#program = program;
    this.#brokers = brokers.map(({ id, host, port }) => ({ id, address: `${host}:${port}` }));
  }

  static async start(kind: NodeKind, count: number, program: string): Promise<SlowMachine> {
    const properties = kind === 'odradek' ? { 'num.processes': String(count) } : {};
    const node = await startNode({ kind, properties });
    await using client = new Client({ bootstrapServers: node.bootstrap, logLevel: 'error' });
    const admin = client.admin();
    const wanted = kind === 'odradek' ? count : 1;
    let { brokers } = await admin.describeCluster();
    while (brokers.length < wanted) ({ brokers } = await admin.describeCluster());
    const partitions = CONNECTIONS / brokers.length;
    await admin.createTopics(
      brokers.map(({ id }) => ({
        name: `cores-${id}`,
        assignments: Array.from({ length: partitions }, () => [id]),
      })),
    );
    for (const { id, port } of brokers) await untilTaken(port, `cores-${id}`, partitions);
    return new SlowMachine(node, count, program, brokers);
  }

  /** Ends when the result is disposed of. */
  slowDown(speed: number): Disposable {
    const quotas = new DisposableStack();
    const [parent = 0, ...children] = this.#processes();
    const brokers = children.length > 0 ? children : [parent];
    for (const pid of brokers) {
      const share = (speed * this.#cores) / brokers.length;
      const quota = quotas.use(new CpuQuota(`odradek-bench-${pid}`, share));
      quota.add(pid);
      // The process that started the brokers shares the core of the first one.
      if (pid === children[0]) quota.add(parent);
    }
    return quotas;
  }

  /** Loads all brokers at the same time, each with its part of the connections. */
  async measure(load: CoresLoad, { divisor }: Pick<BenchRun, 'divisor'>): Promise<Measured> {
    await steadyMachine(writtenBytes(load.args, (load.requests * this.#cores) / divisor));
    const pids = this.#processes();
    const used = (): number => pids.reduce((sum, pid) => sum + cpuSeconds(pid), 0);
    const before = used();
    const each = CONNECTIONS / this.#brokers.length;
    const requests = (load.requests * this.#cores) / this.#brokers.length / divisor;
    const results = await Promise.all(
      this.#brokers.map(async ({ id, address }): Promise<LoadResult> => {
        const connections = ['-conns', String(each), '-partitions', String(each)];
        const { stdout } = await runOrThrow(
          this.#program,
          [
            ...['-addr', address, '-topic', `cores-${id}`, ...connections],
            ...['-requests', String(Math.ceil(requests)), ...load.args],
          ],
          { timeoutMs: 600_000 },
        );
        return JSON.parse(stdout);
      }),
    );
    if (results.some(({ errors }) => errors > 0)) throw new Error(this.#node.logTail());
    const sum = (of: 'bytes' | 'requests'): number =>
      results.reduce((all, one) => all + one[of], 0);
    return {
      bytes: sum('bytes'),
      requests: sum('requests'),
      seconds: Math.max(...results.map(({ seconds }) => seconds)),
      cpuSeconds: used() - before,
    };
  }

  /** The process that was started, and its children. */
  #processes(): readonly number[] {
    const { pid } = this.#node;
    const children = readdirSync('/proc').filter((name) => {
      if (!/^\d+$/.test(name)) return false;
      return new RegExp(`^PPid:\\s+${pid}$`, 'm').test(statusOf(name));
    });
    return [pid, ...children.map(Number)];
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#node[Symbol.asyncDispose]();
  }
}

/** A broker learns of its new partitions shortly after they were created. */
async function untilTaken(port: number, topic: string, partitions: number): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await produceToEach(port, topic, partitions);
    } catch (error) {
      if (attempt === ATTEMPTS_MAX) throw error;
      await delay(RETRY_MS);
    }
  }
}

/** Empty for a process that has just ended. */
function statusOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/status`, 'utf8');
  } catch {
    return '';
  }
}

function note(run: BenchRun, kind: NodeKind, count: number, load: CoresLoad, of: Measured): void {
  const name = `${load.name}, ${count} ${count === 1 ? 'core' : 'cores'}`;
  const megabytes = of.bytes / 1e6 / of.seconds;
  const value = load.unit === 'MB/s' ? megabytes : of.requests / 1e3 / of.seconds;
  const micros = (of.cpuSeconds * 1e6) / of.requests;
  run.measured.add(kind, { name, unit: load.unit, better: 'higher' }, value);
  run.measured.add(kind, { name, unit: 'CPU µs/req', better: 'lower' }, micros);
  run.say(
    `${kind.padEnd(8)} ${name}: ${value.toFixed(1)} ${load.unit}, ${micros.toFixed(0)} µs of CPU a request`,
  );
}
