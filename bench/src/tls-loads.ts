/**
 * The section "tls": the loads of the section "raw" with the most data, over TLS. Both brokers have
 * the same keys, and use their default protocols and ciphers.
 */
import { join } from 'node:path';
import {
  type BrokerNode,
  createTopics,
  freePort,
  goProgram,
  runOrThrow,
  startNode,
} from '@odradek/interop';
import { type BenchRun, inTurns, type Section, survivesPauses } from './measuring/bench-run.ts';
import { writtenBytes } from './measuring/load-generator.ts';
import { cpuSeconds } from './measuring/process-cost.ts';
import { steadyMachine } from './measuring/steady-machine.ts';
import { keyFiles, securedProperties } from './measuring/tls-listener.ts';

interface Load {
  readonly name: string;
  readonly args: readonly string[];
  readonly requests: number;
}

const loads: readonly Load[] = [
  {
    name: 'TLS, produce 100 × 1 KB a batch, 1 connection',
    args: ['-records', '100', '-size', '1000', '-inflight', '5'],
    requests: 10_000,
  },
  {
    name: 'TLS, fetch 1 MB, 1 connection',
    args: ['-mode', 'fetch', '-maxbytes', '1048576'],
    requests: 1_500,
  },
];

export const tlsLoads: Section = {
  name: 'tls',
  measures: 'throughput and CPU of produce and fetch over TLS',
  run: runTlsLoads,
};

async function runTlsLoads(run: BenchRun): Promise<void> {
  const program = await goProgram(join(import.meta.dirname, '../rawload'));
  if (!program.ok) return run.skip('TLS loads', program.missing);
  const { store } = await keyFiles();
  await using nodes = new AsyncDisposableStack();
  const ports = new Map<BrokerNode, number>();
  for (const kind of run.kinds) {
    const port = await freePort();
    const plain = { port: await freePort(), controllerPort: await freePort() };
    const properties = { ...securedProperties(plain, port, store), ...survivesPauses(kind) };
    const node = nodes.use(await startNode({ kind, ports: plain, properties }));
    await createTopics(node.bootstrap, ['tls']);
    ports.set(node, port);
  }
  const started = [...ports.keys()];
  for (const load of loads) {
    const turn = async (node: BrokerNode, part: BenchRun, isNoted: boolean): Promise<void> => {
      await steadyMachine(writtenBytes(load.args, load.requests / run.divisor));
      const requests = String(Math.max(40, Math.floor(load.requests / part.divisor)));
      const address = `127.0.0.1:${ports.get(node)}`;
      const args = ['-tls', '-addr', address, '-topic', 'tls', '-requests', requests, ...load.args];
      const cpuBefore = cpuSeconds(node.pid);
      const { stdout } = await runOrThrow(program.value, args, { timeoutMs: 300_000 });
      if (isNoted) note(run, node, load, JSON.parse(stdout), cpuSeconds(node.pid) - cpuBefore);
    };
    const warmUp = { ...run, rounds: 1, divisor: run.divisor * 4 };
    await inTurns(warmUp, started, (node) => turn(node, warmUp, false));
    await inTurns(run, started, (node) => turn(node, run, true));
  }
}

function note(
  run: BenchRun,
  node: BrokerNode,
  { name }: Load,
  result: { readonly seconds: number; readonly bytes: number; readonly errors: number },
  cpu: number,
): void {
  if (result.errors > 0) throw new Error(`${node.kind}, ${name}: ${result.errors} errors`);
  const speed = result.bytes / 1e6 / result.seconds;
  const cost = cpu / (result.bytes / 1e9);
  run.measured.add(node.kind, { name, unit: 'MB/s', better: 'higher' }, speed);
  run.measured.add(node.kind, { name, unit: 'CPU s/GB', better: 'lower' }, cost);
  run.say(`${node.kind.padEnd(8)} ${name}: ${speed.toFixed(0)} MB/s, ${cost.toFixed(1)} CPU s/GB`);
}
