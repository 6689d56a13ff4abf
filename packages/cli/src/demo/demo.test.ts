import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { run } from '../testing/stage.ts';
import { choosePorts } from './ports.ts';
import { Shop } from './shop.ts';

const main = fileURLToPath(new URL('../main.mjs', import.meta.url));

test('the demo keeps all its groups busy, is healthy, and leaves nothing behind', async (t) => {
  const demo = startDemo(t);
  await eventually(() => assert.match(demo.output(), /Ctrl-C stops/));
  const welcome = demo.output();
  const addressOf = (name: string): string =>
    new RegExp(`  ${name} +(\\S+)`).exec(welcome)?.[1] ?? '';
  const [bootstrapServers, registry] = [addressOf('broker'), addressOf('registry')];
  {
    await using client = new Client({ bootstrapServers });
    for (const group of ['analytics', 'sales-report', 'connect-sales-to-sqlite']) {
      await eventually(async () => {
        const commits = await client.admin().listGroupOffsets(group);
        assert.ok(
          commits.some(({ offset }) => offset > 0),
          `${group} has not committed`,
        );
      });
    }
  }
  const cluster = `--bootstrap-server ${bootstrapServers}`;
  await eventually(async () =>
    assert.match((await run(`groups describe packing ${cluster}`)).out, /^orders +\d +[1-9]/m),
  );
  const [consume = '', describe = ''] = welcome.match(/(?<=odradek )(consume|groups) .*/g) ?? [];
  assert.match((await run(`${consume} --max-messages 1`)).out, /"productId":"product-\d+"/);
  assert.match((await run(describe)).out, /clicks/);
  const [, sql = '', query = ''] = /odradek (sql .*) '(.*)'/.exec(welcome) ?? [];
  assert.match(
    (await run(sql, { words: [query] })).out,
    /^country +orders +revenue\n.*\n\w+ +[1-9]/,
  );
  const doctor = await run(`doctor ${cluster} --registry ${registry}`);
  assert.equal(doctor.status, 0, doctor.out);
  await eventually(async () => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
    const response = await fetch(`${addressOf('console')}/api/throughput`, request);
    const { busiest } = (await response.json()) as { busiest: { name: string; rate: number }[] };
    assert.ok(busiest.some(({ name, rate }) => name === 'clicks' && rate > 0));
  });
  assert.ok(existsSync(join(demo.folder, demo.leftOver()[0] ?? '', 'shop.sqlite')));

  demo.child.kill('SIGINT');
  assert.deepEqual(await demo.ended, [0, null]);
  assert.equal(demo.output(), welcome);
  assert.deepEqual(demo.leftOver(), []);
});

test('the demo also cleans up when its terminal is closed while it starts', async (t) => {
  const demo = startDemo(t);
  await eventually(() => assert.equal(demo.leftOver().length, 1));
  demo.child.kill('SIGHUP');
  assert.deepEqual(await demo.ended, [0, null]);
  assert.deepEqual(demo.leftOver(), []);
});

test('a usual port that is in use is replaced by a free one', async (t) => {
  const port = await takePort(t);
  assert.deepEqual(await choosePorts({ console: port, broker: 0 }), {
    ports: { console: 0, broker: 0 },
    taken: [port],
  });
});

test('the shop is the same in each run, and sells at the prices that it has announced', () => {
  const eventsOf = (shop: Shop) => Array.from({ length: 500 }, () => shop.step(new Date(0))).flat();
  const events = eventsOf(new Shop());
  assert.deepEqual(eventsOf(new Shop()), events);
  assert.deepEqual(
    new Set(events.map(({ topic }) => topic)),
    new Set(['products', 'clicks', 'orders']),
  );
  const prices = new Map<string, number>();
  for (const { topic, key, value } of events) {
    if (topic === 'products') prices.set(key, value.priceCents);
    if (topic === 'orders')
      assert.equal(value.totalCents / value.quantity, prices.get(value.productId));
  }
});

function startDemo(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'odradek-test-'));
  const child = spawn(process.execPath, [main, 'demo', '--port', '0'], {
    env: { ...process.env, TMPDIR: folder },
  });
  const ended = once(child, 'close');
  t.after(async () => {
    child.kill();
    await ended;
    rmSync(folder, { recursive: true });
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (output += chunk));
  // Node keeps its compile cache there too.
  const leftOver = (): string[] => readdirSync(folder).filter((name) => name.startsWith('odradek'));
  return { child, ended, folder, leftOver, output: () => output };
}

async function takePort(t: TestContext): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}
