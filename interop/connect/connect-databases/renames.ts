/** A capture under a new name has no offsets. These need a worker, which knows the topics. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { askWorker } from '@odradek/connect/remote';
import { startWorker } from '@odradek/connect/worker';
import { connectors } from '@odradek/connectors';
import { eventually } from '@odradek/world/testing';
import { runOrThrow } from '../../harness/programs/command.ts';
import { qualified } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';

const command = join(import.meta.dirname, '../../../bin/odradek');

/** Captures a new table with the rows 1 and 2, as the connector `first`. */
async function openScene(server: SqlServer, table: string) {
  await using stack = new AsyncDisposableStack();
  await server.sql(
    `CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (1), (2)`,
  );
  const { bootstrapServers } = stack.use(await startBroker());
  const client = stack.use(new Client({ bootstrapServers }));
  const properties = { 'bootstrap.servers': bootstrapServers, listeners: 'http://127.0.0.1:0' };
  const worker = stack.use(
    await startWorker({ properties, plugins: connectors, logLevel: 'error' }),
  );
  const { name: _name, ...config } = captureOf(server, table);
  const topic = `shop.${qualified(server, table)}`;
  const consumer = client.consumer({ topics: topic, autoOffsetReset: 'earliest' });
  const events: string[] = [];
  const expect = (...wanted: string[]) =>
    eventually(async () => {
      for (const block of await consumer.poll({ timeoutMs: 100 }))
        for (const { value } of block) {
          const json = JSON.parse(String(value));
          const { op, before, after } = json?.payload ?? json ?? {};
          if (op !== undefined) events.push(`${op} ${(after ?? before).id}`);
        }
      assert.deepEqual(events, wanted);
    });
  await worker.put('first', config);
  await expect('r 1', 'r 2');
  const traceOf = (name: string): string => worker.status(name)?.tasks[0]?.trace ?? '';
  return Object.assign(stack.move(), { worker, config, expect, traceOf });
}

export const renameChecks: Checks<SqlServer> = {
  async 'a connector under a new name gets the deletes in between, or says that it misses them'(
    server,
  ) {
    await using scene = await openScene(server, 'renamed_gap');
    assert.equal(scene.traceOf('first'), '');
    await scene.worker.delete('first');
    await server.sql('DELETE FROM renamed_gap WHERE id = 1');
    await scene.worker.put('second', scene.config);
    if (server.kind === 'postgresql') {
      await scene.expect('r 1', 'r 2', 'r 2', 'd 1');
      // It cannot tell this from a failover, after which the topic lacks deletes that the slot has passed.
      await eventually(() => assert.match(scene.traceOf('second'), /had records already/));
      return;
    }
    await eventually(() =>
      assert.match(scene.traceOf('second'), /had records already.*deletes in between/),
    );
    await scene.expect('r 1', 'r 2', 'r 2');
    const request = [
      'snapshot',
      'second',
      qualified(server, 'renamed_gap'),
      '--url',
      scene.worker.url,
    ];
    await runOrThrow(command, ['connect', ...request]);
    await scene.expect('r 1', 'r 2', 'r 2', 'r 2');
  },

  async 'a connector under a new name says what it misses, also if it restarts before its first event'(
    server,
  ) {
    await using scene = await openScene(server, 'renamed_idle');
    const ask = (line: string) => askWorker(scene.worker.url, line);
    await scene.worker.delete('first');
    const slot = server.kind === 'postgresql' && { 'slot.name': 'renamed_idle_2' };
    await scene.worker.put('second', { ...scene.config, ...slot, 'snapshot.mode': 'no_data' });
    await eventually(async () =>
      assert.match(JSON.stringify(await ask('GET /connectors/second/offsets')), /"origin":/),
    );
    await ask('PUT /connectors/second/stop');
    await eventually(() => assert.deepEqual(scene.worker.status('second')?.tasks, []));
    await ask('PUT /connectors/second/resume');
    await eventually(async () => {
      await server.sql('UPDATE renamed_idle SET id = id + 2');
      assert.match(scene.traceOf('second'), /had records already.*changes in between/);
    });
  },

  async "the manual's steps rename a connector without a gap or a repeat"(server) {
    await using scene = await openScene(server, 'moved_on');
    const ask = (line: string, body?: unknown) => askWorker(scene.worker.url, line, { body });
    await ask('PUT /connectors/first/stop');
    await eventually(() => assert.deepEqual(scene.worker.status('first')?.tasks, []));
    const offsets = await ask('GET /connectors/first/offsets');
    await scene.worker.delete('first');
    await server.sql('DELETE FROM moved_on WHERE id = 1');
    await ask('POST /connectors', {
      name: 'second',
      config: scene.config,
      initial_state: 'STOPPED',
    });
    await ask('PATCH /connectors/second/offsets', offsets);
    await ask('PUT /connectors/second/resume');
    await scene.expect('r 1', 'r 2', 'd 1');
    assert.equal(scene.traceOf('second'), '');
  },
};
