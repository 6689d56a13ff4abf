/** The steps of docs/connect/from-debezium.md, and then `odradek connect snapshot`. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Properties } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import { readTopic } from '../../harness/brokers/read-topic.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { qualified } from './capture-scenes.ts';
import { captureOf } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';
import type { DatabaseWorker } from './workers.ts';

const odradek = join(import.meta.dirname, '../../../packages/cli/src/main.mjs');

interface Scene {
  readonly java: DatabaseWorker;
  readonly ours: DatabaseWorker;
  readonly bootstrap: string;
}

/** With `changes` of 0, Debezium has sent only its snapshot. */
export async function handOver(
  { java, ours, bootstrap }: Scene,
  server: SqlServer,
  { changes, more }: { readonly changes: number; readonly more: Properties },
): Promise<void> {
  const table = `handed_${changes}`;
  const name = `${server.kind}_${table}`;
  const topic = `${name}.${qualified(server, table)}`;
  const insert = (id: number) => server.sql(`INSERT INTO ${table} VALUES (${id})`);
  const config = {
    ...captureOf(server, table),
    ...more,
    'plugin.name': 'pgoutput',
    'topic.prefix': name,
    'database.server.id': `70${changes}`,
  };
  await server.sql(`CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (0)`);
  await java.put(name, config);
  await readTopic(bootstrap, topic, 1);
  for (let id = 1; id <= changes; id++) await insert(id);
  await readTopic(bootstrap, topic, 1 + changes);

  await call(java, `PUT /connectors/${name}/stop`);
  const offsets = await eventually(async () => {
    assert.deepEqual((await call(java, `GET /connectors/${name}/status`)).tasks, []);
    const stored = await call(java, `GET /connectors/${name}/offsets`);
    assert.equal(stored.offsets.length, 1);
    return stored;
  });
  await insert(10);
  await call(ours, 'POST /connectors', { name, config, initial_state: 'STOPPED' });
  await call(ours, `PATCH /connectors/${name}/offsets`, offsets);
  await call(ours, `PUT /connectors/${name}/resume`);

  const events = async (count: number) =>
    (await readTopic(bootstrap, topic, count)).map(({ value }) => {
      const { op, after } = JSON.parse(String(value)).payload;
      return `${op} ${after.id}`;
    });
  const sent = ['r 0', ...Array.from({ length: changes }, (_, index) => `c ${index + 1}`)];
  const repeated = changes > 0 && (await events(sent.length + 1)).at(-1) !== 'c 10';
  const expected = [...sent, ...(repeated ? sent.slice(-1) : []), 'c 10'];
  assert.deepEqual(await events(expected.length), expected);

  const request = ['connect', 'snapshot', name, qualified(server, table), '--url', ours.url];
  await runOrThrow(process.execPath, [odradek, ...request]);
  const rows = [...sent, 'c 10'].map((event) => event.replace('c', 'r'));
  assert.deepEqual(await events(expected.length + rows.length), [...expected, ...rows]);
}

async function call({ url }: DatabaseWorker, line: string, body?: object) {
  const [method = '', path] = line.split(' ');
  const response = await fetch(url + path, {
    method,
    headers: { 'content-type': 'application/json' },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  assert.ok(response.ok, `${line}: ${text}`);
  return JSON.parse(text || '{}');
}
