/** The cursor of an SQL subscription goes on at the other site, unless the failover has lost records that it had read. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import type { Score } from '../../harness/suite.ts';
import { type Site, startPair, takeOver, untilCopied, WAIT } from './pair.ts';

export async function failOverSubscriptions(score: Score): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const { east, west, bootstrap } = await startPair(stack);
  const client = stack.use(new Client({ bootstrapServers: bootstrap, logLevel: 'error' }));
  await client.admin().createTopics([{ name: 'numbers', partitions: 1 }]);
  const producer = client.producer();
  const send = (...all: number[]) =>
    producer.sendAll(all.map((n) => ({ topic: 'numbers', value: JSON.stringify({ n }) })));

  await send(1);
  const kept = await nextBatch(east);
  await untilCopied(west);
  east.relay.cut();
  await send(2);
  const lost = await nextBatch(east, kept.cursor);
  await east.node.kill9();
  await takeOver(west, 'fail-over');
  await send(3, 4);
  await eventually(() => new SqlClient({ url: west.urls.sql }).tables(), WAIT);
  await score.check('a subscription goes on from a cursor before the recovery point', async () =>
    assert.deepEqual((await nextBatch(west, kept.cursor)).numbers, [3, 4]),
  );
  await score.check('a cursor after the recovery point is refused', () =>
    assert.rejects(nextBatch(west, lost.cursor), /a failover has lost records of numbers-0/),
  );
}

async function nextBatch({ urls }: Site, cursor?: string) {
  const options = { resumable: true, cursor };
  const sql = new SqlClient({ url: urls.sql });
  for await (const changes of sql.subscribe('SELECT n FROM numbers', [], options))
    if (changes.length > 0)
      return { numbers: changes.map(({ row }) => Number(row['n'])), cursor: changes.cursor };
  assert.fail('a subscription has no end');
}
