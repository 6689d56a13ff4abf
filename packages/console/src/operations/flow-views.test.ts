import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { History } from '../history/history.ts';
import { Mover } from '../moves/mover.ts';
import { Session } from '../sessions/session.ts';
import { operations } from './operations.ts';

test('a view takes the place of its groups on the map, between its input and its topic', async (t) => {
  await using broker = await startBroker();
  const view = { name: 'a-totals', kind: 'table', state: 'failed', inputs: ['orders'] };
  let status = 200;
  await using service = createServer((_, response) =>
    response.writeHead(status, { connection: 'close' }).end(JSON.stringify([view])),
  );
  await once(service.listen(0, '127.0.0.1'), 'listening');
  let hasViews = true;
  const options = {
    client: { bootstrapServers: broker.bootstrapServers },
    sql: { url: `http://127.0.0.1:${(service.address() as AddressInfo).port}` },
    hasViews: async () => hasViews,
  };
  const session = new Session({ options, history: new History(), mover: new Mover() });
  t.after(() => session.close());
  const internal = '_sql-view-a-totals-01-stage-repartition';
  await session.admin.createTopics(
    ['orders', 'a-totals', internal].map((name) => ({ name, partitions: 1 })),
  );
  const offsets = ['orders', internal].map((topic) => ({ topic, partition: 0, offset: 0 }));
  for (const id of ['01', '02'])
    await session.admin.alterGroupOffsets(`_sql-view-a-totals-${id}`, offsets);

  const { topics, views, readers } = await operations.flow.run({}, session);
  assert.deepEqual(
    topics.map(({ name }) => name),
    ['orders', 'a-totals'],
  );
  assert.deepEqual(
    views.map(({ state, counts }) => [state, counts]),
    [['Failed', undefined]],
  );
  assert.deepEqual(readers, []);

  status = 503;
  const blind = await operations.flow.run({}, session);
  assert.ok(blind.viewsError !== undefined && blind.readers.length === 2);
  hasViews = false;
  assert.equal((await operations.flow.run({}, session)).viewsError, undefined);
});
