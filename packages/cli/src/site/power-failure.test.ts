// Runs in a process of its own, since it mostly waits.
/** A standby that has lost records of its recovery point when it takes over. */
import assert from 'node:assert/strict';
import { cpSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import type { Drill } from '@odradek/operations/sites';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { patience, Site } from '../testing/site.ts';

test('a failover lists what the standby has lost of its recovery point, and a rejoin sets it aside', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-site-'));
  const [eastPort = 0, westPort = 0] = await freePorts(2);
  const start = (name: string, port: number): Promise<Site> =>
    Site.start({}, { port, dataDirectory: join(folder.path, name) });
  // What a power failure leaves of west: its files without a clean stop, and an earlier state of one log.
  const keep = (isKept: (path: string) => boolean): void =>
    cpSync(join(folder.path, 'west'), join(folder.path, 'survived'), {
      recursive: true,
      filter: isKept,
    });
  {
    await using east = await start('east', eastPort);
    await using west = await start('west', westPort);
    await east.write('orders', 'first');
    await east.write('payments', 'paid');
    await west.succeed(`site pair --other ${east.address} --execute`);
    keep((path) => path.endsWith('west') || path.includes('orders-0'));
    await east.write('orders', 'second', 'third');
    await eventually(async () => {
      const { site } = JSON.parse(await west.succeed('site drill --json')) as Drill;
      assert.deepEqual(site.topics.find(({ name }) => name === 'orders')?.endOffsets, [3]);
    }, patience);
    keep((path) => !path.includes('orders-0'));
  }

  await using west = await start('survived', westPort);
  const out = await west.succeed('site fail-over --execute');
  assert.match(out, /from before its recovery point.*\nTOPIC .*\norders +0 +1 +2\nWhen the other/);
  await west.write('orders', 'fourth', 'fifth', 'sixth');

  await using east = await start('east', eastPort);
  assert.match(
    await east.succeed('site rejoin --execute'),
    /set aside.*\nTOPIC .*\norders +0 +1 +2\n/,
  );
  await east.succeed('site switch-over --execute');
  assert.deepEqual(await east.read('orders'), ['0:first', '1:fourth', '2:fifth', '3:sixth']);
});
