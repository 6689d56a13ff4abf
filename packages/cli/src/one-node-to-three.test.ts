/** Grows and shrinks clusters of real processes, with the commands of the manual. */
// Runs in a process of its own, since it waits for real nodes for minutes.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { Client } from '@odradek/client';
import { askWorker } from '@odradek/connect/remote';
import { isLongRun } from '@odradek/world/testing/run-length';
import { ManualPage } from './testing/manual-page.ts';

const PAGE = 'one-node-to-three.md';
const slow = { timeout: 400_000 };

// For each change, `recovery-pages.test.ts` follows this page to three nodes, and stops the first.
if (isLongRun)
  test(
    'all services survive the way to three nodes, the loss of the first, and the way back',
    slow,
    async () => {
      await using page = await ManualPage.open(PAGE);
      await page.runThrough('The node that you have');
      await createConnector(page);
      await useServices(page, 1);
      await page.runThrough('Add two nodes');
      await page.run('bin/odradek topics alter lines --replication-factor 3');
      await page.runThrough('Replicate the topics');
      assert.deepEqual(await replicaCounts(page), [3]);
      await page.runThrough('Stop node 1');
      await useServices(page, 2, 'localhost:9094', 'localhost:8181');
      await page.runThrough('Start node 1 with its file');
      for (const [line, words] of [
        ['orders --replication-factor 4', /there are brokers for 3/],
        ['orders --replication-factor 1', /has min.insync.replicas=2/],
        ['missing --replication-factor 1', /missing/],
        ['my-offsets --replication-factor 2', /would grow to 3 replicas again/],
      ] as const) {
        assert.match(await refused(page, `topics alter ${line}`), words);
      }
      assert.match(
        await refused(page, 'cluster drain --broker 2,3'),
        /topics alter (lines orders|orders lines) --replication-factor 1/,
      );
      assert.deepEqual(await replicaCounts(page), [3]);
      await page.run(`bin/odradek configs alter topic lines --set min.insync.replicas=1
    bin/odradek topics alter lines --replication-factor 1`);
      await page.runThrough();
      assert.deepEqual(await replicaCounts(page), [1]);
      await useServices(page, 3);
    },
  );

if (isLongRun)
  test(
    'a first node with an empty disk stops, and status and doctor name what is lost',
    slow,
    async () => {
      await using page = await ManualPage.open(PAGE);
      await page.runThrough('The node that you have');
      await page.run('bin/odradek topics create single');
      await page.runThrough('Stop node 1');
      assert.doesNotMatch(await page.run('cat 2.log'), /Connect worker starts/);
      for (const before of ['rm -r data', 'rm -r data; export CLUSTER_ID=$id', 'true']) {
        await page.run(before);
        assert.match(await refused(page, 'start'), /founded a new cluster, but node [23] knows it/);
      }
      const at = '--bootstrap-server localhost:9094';
      assert.match(
        await refused(page, `cluster status ${at}`),
        /voter 1 has not fetched[^]*with offline replicas[^]*not running: 1\.\n`odradek cluster recover`/,
      );
      assert.match(
        await refused(page, `doctor --watch 0 ${at}`),
        /single-0 \(brokers not running: 1\)[^]*voter 1 has not fetched/,
      );
      await page.run(`bin/odradek topics delete single ${at}
    bin/odradek topics alter orders --replication-factor 2 ${at}
    bin/odradek cluster drain --broker 1 ${at}
    rm -r data
    bin/odradek storage format -t "$id" -c 1.properties --no-initial-controllers
    bin/odradek start 1.properties > 1.log 2>&1 &
    until bin/odradek cluster status ${at} | grep 'voter 1 is back with another disk'; do sleep 1; done
    kill -KILL $node3
    until bin/odradek cluster status ${at} | grep 'majority of the voters is down'; do sleep 1; done`);
      const diagnosis = await refused(page, `doctor --watch 0 ${at}`);
      assert.match(diagnosis, /majority of the voters is down[^]*Could not check brokers/);
      assert.doesNotMatch(diagnosis, /Nothing is wrong/);
    },
  );

if (isLongRun)
  test('a node goes back to one process after all services were used', slow, async () => {
    await using page = await ManualPage.open(PAGE);
    const start = (count: number) =>
      page.run(`
    bin/odradek start --processes ${count} --override metrics.http.listener= > ${count}.log 2>&1 & node=$!
    until grep -qs 'Server started' ${count}.log; do kill -0 $node; sleep 1; done`);
    await start(2);
    await createConnector(page);
    await useServices(page, 1);
    await page.run('bin/odradek cluster drain --broker 1001; kill $node; wait $node');
    await start(1);
    await useServices(page, 2);
    assert.match(await page.run('bin/odradek cluster status'), /brokers: 1 of 1 running/);
  });

/** The output of a command that must fail. */
function refused(page: ManualPage, line: string): Promise<string> {
  return page.run(`if bin/odradek ${line} 2>&1; then false; fi`);
}

async function createConnector(page: ManualPage): Promise<void> {
  await page.run(`touch lines; echo '"string"' > line.avsc
    bin/odradek topics create lines
    bin/odradek configs alter group sharing --set share.auto.offset.reset=earliest`);
  const body = {
    'connector.class': 'FileStreamSource',
    file: join(page.folder, 'lines'),
    topic: 'lines',
    'offsets.storage.topic': 'my-offsets',
    'value.converter': 'StringConverter',
  };
  await askWorker(page.withPorts('http://localhost:8083'), 'PUT /connectors/lines/config', {
    body,
  });
}

/** Registers a schema, and has a share group read from a transaction and from the connector. */
async function useServices(
  page: ManualPage,
  round: number,
  broker = 'localhost:9092',
  registry = 'localhost:8081',
): Promise<void> {
  await page.run(`echo line-${round} >> lines
    bin/odradek schemas register subject-${round} line.avsc --registry http://${registry}`);
  assert.match(
    await page.run(`bin/odradek schemas list --registry http://${registry}`),
    /subject-1/,
  );
  await using client = new Client({ bootstrapServers: page.withPorts(broker), logLevel: 'error' });
  const producer = client.producer({ transactionalId: 'writer' });
  await producer.transaction(() => producer.send({ topic: 'lines', value: `sent-${round}` }));
  const missing = new Set([`line-${round}`, `sent-${round}`]);
  const consumer = client.shareConsumer({ topics: 'lines', groupId: 'sharing' });
  for await (const { value } of consumer) {
    missing.delete(String(value));
    if (missing.size === 0) break;
  }
  // Otherwise the last record waits, and after 90 s `cluster status` warns of it.
  await consumer.commit();
}

/** The numbers of replicas that occur in any topic. */
async function replicaCounts(page: ManualPage): Promise<number[]> {
  await using client = new Client({ bootstrapServers: page.withPorts('localhost:9092') });
  const topics = await client.admin().describeTopics();
  assert.equal(topics.filter(({ name }) => name.startsWith('_')).length, 7);
  return [
    ...new Set(
      topics.flatMap(({ partitions }) => partitions.map(({ replicas }) => replicas.length)),
    ),
  ];
}
