/** A worker is killed before the first regular commit of a new source, which must still go on where it began. */
import assert from 'node:assert/strict';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import type { Properties } from '@odradek/connect';
import { askWorker } from '@odradek/connect/remote';
import { eventually } from '@odradek/world/testing';
import { next, qualified, restart } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, openSource } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';
import { startDatabaseWorker } from './workers.ts';

interface EarlyCrash {
  readonly config: Properties;
  readonly topic: string;
  /** Adds data. It is called until the topic has a record, since a source may begin at any moment. */
  add(): Promise<unknown>;
  whileDown(): Promise<unknown>;
  /** Matches the value of a record that `whileDown` causes. */
  readonly expected: RegExp;
}

export async function survivesEarlyCrash(scene: EarlyCrash): Promise<void> {
  await using broker = await startBroker();
  const { bootstrapServers } = broker;
  await using client = new Client({ bootstrapServers });
  await using worker = await startDatabaseWorker('odradek', bootstrapServers, {
    'offset.flush.interval.ms': '3600000',
    'value.converter.schemas.enable': 'false',
  });
  const consumer = client.consumer({ topics: scene.topic, autoOffsetReset: 'earliest' });
  const values: string[] = [];
  const readAll = async (): Promise<string> => {
    for (const block of await consumer.poll({ timeoutMs: 200 }))
      for (const { value } of block) values.push(String(value));
    return values.join('\n');
  };
  const { name: _name, ...config } = scene.config;
  await worker.put('new', config);
  await eventually(async () => {
    await scene.add();
    assert.notEqual(await readAll(), '');
  });
  await worker.crash(scene.whileDown);
  // A standalone worker does not keep its connectors.
  await worker.put('new', config);
  await eventually(async () => assert.match(await readAll(), scene.expected));
  const { tasks } = await askWorker<{ tasks: { trace?: string }[] }>(
    worker.url,
    'GET /connectors/new/status',
  );
  assert.deepEqual(
    tasks.map(({ trace = '' }) => trace),
    [''],
  );
}

async function checkCapture(server: SqlServer, mode: string): Promise<void> {
  const table = `early_${mode}`;
  await server.sql(`CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (0)`);
  let id = 0;
  await survivesEarlyCrash({
    config: { ...captureOf(server, table), 'snapshot.mode': mode },
    topic: `shop.${qualified(server, table)}`,
    add: () => server.sql(`INSERT INTO ${table} VALUES (${++id})`),
    whileDown: () => server.sql(`DELETE FROM ${table} WHERE id = 0`),
    expected: /"op":"d"/,
  });
}

export const earlyCrashChecks: Checks<SqlServer> = {
  'a crash just after the first snapshot loses no delete': (server) =>
    checkCapture(server, 'initial'),
  'a crash just after a start without a snapshot loses no change': (server) =>
    checkCapture(server, 'no_data'),

  async 'a crash after the first row of the first snapshot loses no delete'(server) {
    await server.sql('CREATE TABLE early_row (id int PRIMARY KEY)');
    await server.sql('INSERT INTO early_row VALUES (1), (2)');
    await using source = await openSource(captureOf(server, 'early_row'));
    assert.deepEqual(await next(source, 1), ['r 1']);
    await server.sql('DELETE FROM early_row WHERE id = 1');
    await restart(server, source);
    assert.deepEqual(await next(source, 2), ['r 2', 'd 1']);
  },
};
