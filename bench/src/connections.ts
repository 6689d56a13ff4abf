/** The section "connections": 5,000 idle clients. */
import { connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { type BrokerNode, createTopics, startNode } from '@odradek/interop';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { median } from './measuring/measurements.ts';
import { apiVersionsRequest, exchange, produceOne } from './measuring/probe.ts';
import { cpuSeconds, residentMb } from './measuring/process-cost.ts';

const COUNT = 5_000;
/**
 * Below the default listen backlog (socket.listen.backlog.size), so that no connection is retried.
 */
const OPENED_AT_ONCE = 40;
const QUIET_MS = 5_000;
const PROBES = 200;

export const connections: Section = {
  name: 'connections',
  measures: `memory, CPU and delay with ${COUNT} idle connections`,
  run: async (run) => {
    for (const kind of run.kinds) {
      await using node = await startNode({ kind });
      await measure(run, node);
    }
  },
};

async function measure(run: BenchRun, node: BrokerNode): Promise<void> {
  await createTopics(node.bootstrap, ['beside']);
  await produceMedianMs(node);
  const memoryBefore = residentMb(node.pid);
  const sockets: Socket[] = [];
  try {
    const startMs = performance.now();
    await openMore(node, sockets);
    const seconds = (performance.now() - startMs) / 1000;
    const cpuBefore = cpuSeconds(node.pid);
    await delay(QUIET_MS);
    const share = ((cpuSeconds(node.pid) - cpuBefore) / (QUIET_MS / 1000)) * 100;
    const memoryKb = ((residentMb(node.pid) - memoryBefore) * 1000) / COUNT;
    const name = `${COUNT} idle connections`;
    const add = (unit: string, value: number): void =>
      run.measured.add(node.kind, { name, unit, better: 'lower' }, value);
    add('s to open', seconds);
    add('KB each', memoryKb);
    add('% of a core', share);
    add('p50 ms of produce on a new one', await produceMedianMs(node));
    // The first ones also make the runtime enlarge its space for young objects, once.
    const memoryBetween = residentMb(node.pid);
    await openMore(node, sockets);
    await delay(QUIET_MS);
    add(`KB each of ${COUNT} more`, ((residentMb(node.pid) - memoryBetween) * 1000) / COUNT);
    run.say(
      `${node.kind.padEnd(8)} ${name}: ${seconds.toFixed(2)} s, ${memoryKb.toFixed(1)} KB each`,
    );
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

async function openMore(node: BrokerNode, sockets: Socket[]): Promise<void> {
  for (let count = 0; count < COUNT; count += OPENED_AT_ONCE)
    sockets.push(...(await Promise.all(Array.from({ length: OPENED_AT_ONCE }, () => open(node)))));
}

async function open(node: BrokerNode): Promise<Socket> {
  const socket = connect({ host: '127.0.0.1', port: node.port });
  await exchange(socket, apiVersionsRequest);
  return socket;
}

async function produceMedianMs(node: BrokerNode): Promise<number> {
  const delays: number[] = [];
  for (let probe = 0; probe < PROBES; probe++) {
    const startMs = performance.now();
    const code = await produceOne(node.port, 'beside');
    if (code !== 0) throw new Error(`${node.kind} answered a record with error ${code}`);
    delays.push(performance.now() - startMs);
  }
  return median(delays);
}
