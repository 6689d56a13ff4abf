/**
 * Measures how fast a replica that lost its data catches up while a producer sends, and how that
 * affects the producer.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  goProgram,
  type NodeCluster,
  runOrThrow,
  type SteadyReport,
  startCluster,
  startSteady,
  steadyCommand,
} from '@odradek/interop';
import { steadyMachine } from '../measuring/steady-machine.ts';
import type { ClusterCase } from './cluster.ts';
import { noteOf } from './measured.ts';

const TOPIC = 'caught-up';
const REQUESTS_FULL = 20_000;
const REQUEST_BYTES = 100_000;
const REST_MS = 5000;
const TIMEOUT_MS = 180_000;
/** It is never a leader or the active controller in the measured cases. */
const EMPTIED_NODE = 3;

export const catchUp: ClusterCase = {
  name: 'catch-up',
  async run(run, kind) {
    const program = await goProgram(join(import.meta.dirname, '../../rawload'));
    if (!program.ok) return run.skip('cluster catch-up', program.missing);
    const note = noteOf(run, kind);
    await using nodes = await startCluster({ kind });
    await nodes.createTopic(TOPIC, { assignments: [[1, 2, EMPTIED_NODE]] });
    await nodes.whenInSync(TOPIC);
    const requests = Math.max(1000, Math.floor(REQUESTS_FULL / run.divisor));
    const load = ['-records', '100', '-size', '1000', '-inflight', '5'];
    const to = ['-addr', nodes.node(1).bootstrap, '-topic', TOPIC, '-requests', String(requests)];
    await runOrThrow(program.value, [...to, ...load], { timeoutMs: 300_000 });
    await steadyMachine(2e9 / run.divisor);
    const rest = await producing(nodes, () => delay(REST_MS));
    await nodes.node(EMPTIED_NODE).stop();
    rmSync(join(nodes.node(EMPTIED_NODE).dataDirectory, `${TOPIC}-0`), { recursive: true });
    let ms = 0;
    const meanwhile = await producing(nodes, async () => {
      const startMs = performance.now();
      await nodes.node(EMPTIED_NODE).start();
      const startedMs = performance.now();
      await caughtUp(nodes);
      ms = performance.now() - startedMs;
      note('catch-up, with the start of the node', 's', (performance.now() - startMs) / 1000);
    });
    note('catch-up', 'MB/s', (requests * REQUEST_BYTES) / 1e6 / (ms / 1000), 'higher');
    note('catch-up: producer p99 at rest', 'ms', rest.p99Ms);
    note('catch-up: producer p99 meanwhile', 'ms', meanwhile.p99Ms);
  },
};

async function producing(nodes: NodeCluster, action: () => Promise<void>): Promise<SteadyReport> {
  const command = await steadyCommand('franz-go');
  if (!command.ok) throw new Error(command.missing);
  // Only the leader's address, because a client that tries a stopped node first loses time.
  const options = { bootstrap: nodes.node(1).bootstrap, topic: TOPIC, everyMs: 2 };
  const sender = await startSteady(command.value, options);
  await action();
  return sender.stop();
}

async function caughtUp(nodes: NodeCluster): Promise<void> {
  const giveUpMs = performance.now() + TIMEOUT_MS;
  while (performance.now() < giveUpMs) {
    if ((await nodes.partition(TOPIC)).inSync.includes(EMPTIED_NODE)) return;
    await delay(10);
  }
  throw new Error(`not in sync again within ${TIMEOUT_MS} ms`);
}
