/** Histories share a database server, a broker and a worker, and take their steps together while all of those crash. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Properties } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { startNode } from '../../harness/brokers/nodes.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { SqlServer } from './sql-servers.ts';
import { type DatabaseWorker, startDatabaseWorker } from './workers.ts';

export const STEPS = 40;
const workerProperties = {
  'group.id': 'histories',
  'offset.flush.interval.ms': '1000',
  'session.timeout.ms': '6000',
  'consumer.session.timeout.ms': '6000',
  // With the default of 3 s, a short crash of the broker could outlast a sink's session.
  'consumer.heartbeat.interval.ms': '1000',
  'scheduled.rebalance.max.delay.ms': '0',
  'task.restart.backoff.max.ms': '3000',
};

export interface Parts {
  readonly server: SqlServer;
  readonly worker: DatabaseWorker;
  readonly registryUrl: string;
}

export interface History {
  start(): Promise<void>;
  take(count: number): Promise<void>;
  end(): Promise<void>;
  compare(): Promise<void>;
}

export async function followTogether(
  server: SqlServer,
  seeds: readonly number[],
  historyOf: (parts: Parts, seed: number) => History,
  { crashesOfEach }: { readonly crashesOfEach: number },
): Promise<void> {
  const registryUrl = `http://127.0.0.1:${await freePort()}`;
  await using node = await startNode({
    kind: 'odradek',
    properties: {
      'schema.registry.listener': registryUrl,
      'group.initial.rebalance.delay.ms': 0,
      'group.consumer.min.session.timeout.ms': 6000,
      'group.consumer.session.timeout.ms': 6000,
      'group.consumer.min.heartbeat.interval.ms': 1000,
      'group.consumer.heartbeat.interval.ms': 1000,
    },
  });
  await using worker = await startDatabaseWorker('odradek', node.bootstrap, workerProperties);
  const histories = seeds.map((seed) => historyOf({ server, worker, registryUrl }, seed));
  for (const history of histories) await history.start();
  const crashes = [worker.crash, server.crash, () => node.kill9().then(() => node.start())];
  const moments = await fc.sample(fc.nat(STEPS - 1), {
    seed: seeds[0] ?? 0,
    numRuns: crashesOfEach * crashes.length,
  });
  for (let count = 0; count < STEPS; count++) {
    await Promise.all(histories.map((history) => history.take(count)));
    await delay(300);
    for (const [index, moment] of moments.entries())
      if (moment === count) await crashes[index % crashes.length]?.();
  }
  await Promise.all(histories.map((history) => history.end()));
  const results = await Promise.allSettled(histories.map((history) => history.compare()));
  const failures = results.flatMap((each) =>
    each.status === 'rejected' ? String(each.reason) : [],
  );
  assert.ok(failures.length === 0, failures.join('\n'));
}

/** A worker that has just lost its broker refuses changes for a moment. */
export function putConnector({ worker }: Parts, name: string, config: Properties): Promise<void> {
  return eventually(() => worker.put(name, config), { pauseMs: 500 });
}
