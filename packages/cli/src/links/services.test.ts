/** Connect, Streams and views across a link, as docs/operate/fail-over-a-link.md has it. */

import assert from 'node:assert/strict';
import { appendFileSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { serdes } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import { KafkaStreams, StreamsBuilder } from '@odradek/streams';
import { eventually } from '@odradek/world/testing';
import { isLongRun } from '@odradek/world/testing/run-length';
import { patience, Site } from '../testing/site.ts';

const texts = { key: serdes.string, value: serdes.string };
const order = (k: number): string => `{"k":${k}}`;

/** Runs until its output has this count. */
async function countUpTo(site: Site, stateDir: string, count: number): Promise<void> {
  const builder = new StreamsBuilder();
  builder
    .stream('orders', texts)
    .groupBy(() => 'all', texts)
    .count({ store: 'counts' })
    .toStream()
    .to('counted', { value: serdes.json() });
  const app = new KafkaStreams(builder.build(), {
    applicationId: 'counter',
    bootstrapServers: site.address,
    stateDir,
  });
  const running = app.run();
  try {
    await eventually(
      async () => assert.equal((await site.read('counted')).at(-1)?.split(':')[1], String(count)),
      patience,
    );
  } finally {
    await Promise.all([app.close(), running]);
  }
}

async function connect(
  { server }: Site,
  method: string,
  path: string,
  body?: object,
): Promise<unknown> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${server.connectUrl}/connectors${path}`, {
    method,
    headers,
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  assert.ok(response.ok, text);
  return text === '' ? undefined : JSON.parse(text);
}

for (const ending of isLongRun ? ['promote', 'fail-over'] : []) {
  test(`connectors, a Streams application and a view go on after links ${ending}`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-link-'));
    const path = (name: string): string => join(folder.path, name);
    await using east = await Site.start();
    await using west = await Site.start();
    const converters = { 'value.converter': 'StringConverter', 'key.converter': 'StringConverter' };
    const source = {
      'connector.class': 'FileStreamSource',
      topic: 'orders',
      file: path('in'),
      ...converters,
    };
    writeFileSync(path('in'), `${order(1)}\n${order(2)}\n`);
    writeFileSync(
      path('resources.yaml'),
      JSON.stringify({
        topics: ['orders', 'counted'].map((name) => ({ name, partitions: 1 })),
        views: [{ name: 'total', query: 'SELECT count(*) AS n FROM orders' }],
        connectors: [
          {
            name: 'out',
            config: {
              'connector.class': 'FileStreamSink',
              topics: 'orders',
              file: path('out'),
              ...converters,
            },
          },
        ],
      }),
    );
    const apply = (site: Site) =>
      site.succeed(
        `apply ${path('resources.yaml')} --sql ${site.server.sqlUrl} --url ${site.server.connectUrl} --wait 60`,
      );
    const untilTotal = ({ server }: Site, n: number) =>
      eventually(
        async () =>
          assert.equal(
            Number((await new SqlClient({ url: server.sqlUrl }).query('FROM total'))[0]?.['n']),
            n,
          ),
        patience,
      );
    await east.admin.createTopics([{ name: 'orders', partitions: 1 }]);
    await connect(east, 'POST', '', { name: 'in', config: source });
    await eventually(async () => assert.equal((await east.read('orders')).length, 2), patience);
    await apply(east);
    await Promise.all([countUpTo(east, path('east'), 2), untilTotal(east, 2)]);
    await west.linkTo(east, `schema.registry.url=${east.server.registryUrl}`);
    assert.deepEqual(await connect(west, 'GET', ''), []);

    for (const name of ['in', 'out']) await connect(east, 'PUT', `/${name}/stop`);
    await eventually(
      async () => assert.equal((await west.admin.listGroupOffsets('connect-out'))[0]?.offset, 2),
      patience,
    );
    await west.untilEqualTo(east, 'counted');
    await west.succeed(`links ${ending} l`);
    const isPlanned = ending === 'promote';
    const { offsets } = (await connect(east, 'GET', '/in/offsets')) as { offsets: object[] };
    appendFileSync(path('in'), `${order(3)}\n`);
    await connect(west, 'POST', '', {
      name: 'in',
      config: source,
      initial_state: 'STOPPED',
    });
    if (isPlanned) await connect(west, 'PATCH', '/in/offsets', { offsets });
    await connect(west, 'PUT', '/in/resume');
    await west.admin.deleteTopics(['total']);
    await apply(west);
    if (!isPlanned) await west.succeed('streams reset counter --execute');

    const expected = (isPlanned ? [1, 2, 3] : [1, 2, 1, 2, 3]).map(order);
    await eventually(
      () => assert.deepEqual(readFileSync(path('out'), 'utf8').trim().split('\n'), expected),
      patience,
    );
    await Promise.all([
      countUpTo(west, path('west'), expected.length),
      untilTotal(west, expected.length),
    ]);
  });
}

test('a failback waits for the connectors of the site that returns, and for a view that has read diverged records', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-link-'));
  const file = (name: string): string => join(folder.path, name);
  await using east = await Site.start();
  await using west = await Site.start();
  const sql = new SqlClient({ url: east.server.sqlUrl });
  const converters = { 'value.converter': 'StringConverter', 'key.converter': 'StringConverter' };
  const connectors = {
    in: { 'connector.class': 'FileStreamSource', topic: 'orders', file: file('in') },
    out: { 'connector.class': 'FileStreamSink', topics: 'orders', file: file('out') },
    other: { 'connector.class': 'FileStreamSource', topic: 'others', file: file('in') },
  };
  writeFileSync(file('in'), `${order(1)}\n`);
  await east.admin.createTopics([{ name: 'orders', partitions: 1 }]);
  for (const [name, config] of Object.entries(connectors))
    await connect(east, 'POST', '', { name, config: { ...config, ...converters } });
  await west.linkTo(east, 'topics.include=orders', 'subjects.include=');
  await west.untilLinkHas('orders', { copiedOffset: 1 });
  await west.succeed('links fail-over l');
  await east.write('orders', order(2));
  await sql.query('CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n FROM orders');
  await eventually(async () => {
    assert.equal(Number((await sql.query('FROM total'))[0]?.['n']), 2);
    assert.equal(readFileSync(file('out'), 'utf8').trim().split('\n').length, 2);
  }, patience);

  const failBack = `links fail-back back --from ${west.address}`;
  assert.match(await east.fail(failBack), /connectors of this cluster still use.*: in, out$/m);
  for (const name of ['in', 'out']) await connect(east, 'PUT', `/${name}/stop`);
  await eventually(async () => assert.match(await east.fail(failBack), /DIVERGED FROM/), patience);
  await eventually(
    async () =>
      assert.match(
        await east.fail('links recover back --discard'),
        /the view total has read diverged/,
      ),
    patience,
  );
  await sql.query('DROP MATERIALIZED VIEW total');
  await eventually(() => east.succeed('links recover back --discard'), patience);
  await east.untilEqualTo(west, 'orders');
});
