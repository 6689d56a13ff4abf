/** Compares a node in its first 20 seconds after a restart with the same node when it is warm. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '@odradek/interop';
import { clientCommand } from '../applications/clients.ts';
import { LoadProgram } from '../applications/load-program.ts';
import { eventsText } from '../applications/loads.ts';
import { cpuSeconds } from '../measuring/process-cost.ts';
import type { ClusterCase } from './cluster.ts';
import { noteOf } from './measured.ts';
import { restart, whenSettled } from './restarting.ts';

const TOPIC = 'warm-up';
const RATE = 2000;
const WARM_UP_SECONDS = 60;
const MEASURED_SECONDS = 20;
const RESTART_SECONDS = 4;
const RESTARTED = 3;

export const warmUp: ClusterCase = {
  name: 'warm-up',
  async run(run, kind) {
    const note = noteOf(run, kind);
    const command = await clientCommand(run, 'franz-go');
    if (command === undefined) return;
    await using nodes = await startCluster({ kind });
    await nodes.createTopic(TOPIC, { partitions: 100 });
    await whenSettled(nodes, [TOPIC]);
    const events = join(nodes.node(1).folder, 'events.json');
    writeFileSync(events, eventsText(20_000));
    const clients = { codec: 'none', lingerMs: 5, producers: 4, groups: 1, connections: 'kept' };
    const address = { bootstrap: nodes.bootstrap, authority: '' };
    await using load = new LoadProgram(
      command,
      { ...address, ...clients, topic: TOPIC, events },
      [],
    );
    const send = async (seconds: number, rate = RATE): Promise<number> => {
      const result = await load.step({ rate, seconds, graceSeconds: 120 });
      if (result === undefined) throw new Error(`${rate} records a second were not held`);
      return result.p99Ms;
    };
    const measure = async (): Promise<{ readonly cpuUs: number; readonly p99Ms: number }> => {
      const { pid } = nodes.node(RESTARTED);
      const before = cpuSeconds(pid);
      const p99Ms = await send(MEASURED_SECONDS);
      return { cpuUs: ((cpuSeconds(pid) - before) * 1e6) / (RATE * MEASURED_SECONDS), p99Ms };
    };

    await send(WARM_UP_SECONDS);
    const warm = await measure();
    await Promise.all([send(RESTART_SECONDS), restart(nodes, RESTARTED, [TOPIC])]);
    // The clients take seconds to find the new leaders. A few records do that without warming the node.
    await send(1, 100);
    const cold = await measure();
    note('a warm node: CPU for a record', 'µs', warm.cpuUs);
    note('a warm node: p99', 'ms', warm.p99Ms);
    note('the first 20 s after its restart: CPU', '× warm', cold.cpuUs / warm.cpuUs);
    note('the first 20 s after its restart: p99', '× warm', cold.p99Ms / warm.p99Ms);
  },
};
