/** How long a failover takes with 1,000 topics and 20 services: 8 connectors, 8 views and 4 Streams applications. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import type { Score } from '../../harness/suite.ts';
import { addConnector, odradek, startPair, takeOver, WAIT } from './pair.ts';
import { EVENTS, startTotals } from './platform.ts';

const BACK_MS_MAX = 30_000;
const namesOf = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, index) => `${prefix}${index}`);
const [topics, sinks, views, applications] = [
  namesOf('topic', 1000),
  namesOf('sink', 8),
  namesOf('view', 8),
  namesOf('totals', 4),
];

export async function measureFailover(score: Score): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const { east, west, bootstrap } = await startPair(stack);
  const folder = temporaryFolder('sinks');
  const client = stack.use(new Client({ bootstrapServers: bootstrap, logLevel: 'error' }));
  await client
    .admin()
    .createTopics([...topics, ...applications, EVENTS].map((name) => ({ name, partitions: 1 })));
  const producer = client.producer({ createTopics: false });
  const write = (amount: number) => {
    const value = JSON.stringify({ id: amount, account: `account-${amount}`, amount });
    return producer.sendAll([...topics, EVENTS].map((topic) => ({ topic, key: 'key', value })));
  };
  const untilSeen = (amount: number): Promise<void> =>
    eventually(async () => {
      for (const name of sinks)
        assert.ok(
          existsSync(join(folder, name)) &&
            readFileSync(join(folder, name), 'utf8').includes(String(amount)),
          name,
        );
      for (const name of [...applications, ...views]) {
        const records = await Array.fromAsync(client.replay({ topics: [name] }), ({ key }) =>
          String(key),
        );
        assert.ok(
          records.some((key) => key.includes(`account-${amount}`)),
          name,
        );
      }
    }, WAIT);
  await write(111);
  for (const name of applications) startTotals(stack, name, bootstrap);
  const converters = { 'key.converter': 'StringConverter', 'value.converter': 'StringConverter' };
  for (const name of sinks)
    await addConnector(east, name, {
      'connector.class': 'FileStreamSink',
      topics: EVENTS,
      file: join(folder, name),
      ...converters,
    });
  for (const name of views)
    await new SqlClient({ url: east.urls.sql }).query(
      `CREATE MATERIALIZED VIEW ${name} AS SELECT account, sum(amount) AS total FROM ${EVENTS} GROUP BY account`,
    );
  await untilSeen(111);
  await delay(3000);
  await odradek(`site drill --bootstrap-server ${west.node.bootstrap}`);

  await east.node.kill9();
  const beganMs = Date.now();
  await takeOver(west, 'fail-over');
  const commandMs = Date.now() - beganMs;
  await write(222);
  await untilSeen(222);
  const tookMs = Date.now() - beganMs;
  score.say(
    `the command takes ${(commandMs / 1000).toFixed(1)} s, and all works ${(tookMs / 1000).toFixed(1)} s after its start`,
  );
  await score.check('with 1,000 topics and 20 services, all works again within 30 s', async () =>
    assert.ok(tookMs <= BACK_MS_MAX, `${tookMs} ms`),
  );
}
