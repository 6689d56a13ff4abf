/** Java's, librdkafka's, franz-go's and our clients run through a switchover, a failover and a switchover, with their defaults. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { Kafka, logLevel } from 'kafkajs';
import { startCluster } from '../../harness/brokers/cluster.ts';
import { needed } from '../../harness/programs/servers.ts';
import { goProgram } from '../../harness/programs/toolchains.ts';
import type { Score } from '../../harness/suite.ts';
import { ASSIGNMENTS } from '../checked-load.ts';
import { Application, applicationCommands } from '../sick-brokers/applications.ts';
import { latencyOf } from '../sick-brokers/service.ts';
import { odradek, type Site, startPair, takeOver, WAIT } from './pair.ts';

type AnyApplication = Application<string>;

/** From the end of the command. */
const LEAVING_MS_MAX = 25_000;

/** A client must notice that none of the brokers it knows will serve it, which is harder with several. */
export async function leaveSeveralBrokers(score: Score): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const east = stack.use(await startCluster({ kind: 'odradek' }));
  const west = stack.use(await startCluster({ kind: 'odradek' }));
  await odradek(
    `site pair --other ${east.bootstrap} --bootstrap-server ${west.bootstrap} --execute`,
  );
  const { applications } = await startApplications(stack, `${east.bootstrap},${west.bootstrap}`);
  for (const [direction, { bootstrap }] of Object.entries({ there: west, back: east })) {
    await odradek(`site switch-over --execute --bootstrap-server ${bootstrap}`);
    const checks = applications.map((application) =>
      score.check(
        `${application.name} leaves three brokers soon, on the way ${direction}`,
        async () => {
          const tookMs = await untilServed(application);
          score.say(`${application.name} is served after ${(tookMs / 1000).toFixed(1)} s`);
          assert.ok(tookMs < LEAVING_MS_MAX);
        },
      ),
    );
    await Promise.all(checks);
  }
}

async function startApplications(
  stack: AsyncDisposableStack,
  bootstrap: string,
): Promise<{ client: Client; applications: AnyApplication[] }> {
  const franzGo = needed(
    await goProgram(join(import.meta.dirname, '../../peers/franz-go'), './application'),
  );
  const commands = Object.entries({
    ...(await applicationCommands()),
    'franz-go': [franzGo] as const,
  });
  const client = stack.use(new Client({ bootstrapServers: bootstrap, logLevel: 'error' }));
  await client
    .admin()
    .createTopics(commands.map(([name]) => ({ name, partitions: ASSIGNMENTS.length })));
  const applications = commands.map(([name, command]) =>
    stack.use(new Application(name, command, { bootstrap, group: name })),
  );
  await Promise.all(applications.map(untilServed));
  return { client, applications };
}

export async function followWithClients(score: Score): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const { east, west, bootstrap } = await startPair(stack);
  const { client, applications } = await startApplications(stack, bootstrap);
  await score.check(
    'KafkaJS finds the active site if the standby is first in its list',
    async () => {
      const brokers = [west.node.bootstrap, east.node.bootstrap];
      const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
      await admin.connect();
      stack.defer(() => admin.disconnect());
      assert.ok((await admin.listTopics()).includes('franz-go'));
    },
  );

  const move = async (
    what: string,
    site: Site,
    how: 'fail-over' | 'switch-over',
    before?: () => Promise<void>,
  ) => {
    const fromMs = Date.now();
    await delay(1000);
    await before?.();
    await takeOver(site, how);
    const checks = applications.map((application) =>
      score.check(`${application.name} goes on after ${what}`, async () => {
        const tookMs = await untilServed(application);
        score.say(`${application.name} is served ${(tookMs / 1000).toFixed(1)} s after ${what}`);
        await checkRecords(client, application, { fromMs, isPlanned: how === 'switch-over' });
        await untilCommitted(client, application);
      }),
    );
    await Promise.all(checks);
  };
  await move('a switchover', west, 'switch-over');
  await move('a failover', east, 'fail-over', async () => {
    // So that west has records which east lacks, and which the consumers have read.
    west.relay.cut();
    await delay(2000);
    await west.node.kill9();
  });
  west.relay.heal();
  await west.node.start();
  await move('a switchover to the site that was lost', west, 'switch-over');
}

/** Returns how long it took until each partition had a new record that was acknowledged and read. */
async function untilServed(application: AnyApplication): Promise<number> {
  const sinceMs = Date.now();
  await eventually(() => {
    application.assertRunning();
    const isServed = application.partitions.every((all) =>
      all.some((journey) => journey.dueMs > sinceMs && latencyOf(journey) < Infinity),
    );
    assert.ok(isServed, `${application.name} is not served`);
  }, WAIT);
  return Date.now() - sinceMs;
}

/**
 * A consumer may fetch for seconds before it learns that a failover has ended its session. It then reads
 * again from its committed offsets, which must not count against the next move.
 */
async function untilCommitted(client: Client, { name }: AnyApplication): Promise<void> {
  const committed = async (): Promise<number> =>
    (await client.admin().listGroupOffsets(name)).reduce((sum, { offset }) => sum + offset, 0);
  const before = await committed();
  await eventually(
    async () => assert.ok((await committed()) > before, `${name} does not commit`),
    WAIT,
  );
}

async function checkRecords(
  client: Client,
  { name, journeys }: AnyApplication,
  { fromMs, isPlanned }: { readonly fromMs: number; readonly isPlanned: boolean },
): Promise<void> {
  const sent = [...journeys].filter(
    ([, { dueMs, acknowledgedMs, failure }]) =>
      dueMs >= fromMs && (acknowledgedMs ?? failure) !== undefined,
  );
  const stored = Map.groupBy(
    await Array.fromAsync(client.replay({ topics: [name] }), ({ value }) => String(value)),
    (value) => value,
  );
  const where = (
    isWrong: (journey: (typeof sent)[number][1], count: number) => boolean,
  ): string[] =>
    sent.flatMap(([value, journey]) =>
      isWrong(journey, stored.get(value)?.length ?? 0) ? `${value} ${journey.failure ?? ''}` : [],
    );
  assert.deepEqual(
    where(({ failure }) => failure !== undefined),
    [],
    'these writes have failed',
  );
  // By default librdkafka's producer is not idempotent, so a retry may write a record again.
  if (name !== 'librdkafka')
    assert.deepEqual(
      where((_, count) => count > 1),
      [],
      'these are stored twice',
    );
  await eventually(
    () =>
      assert.deepEqual(
        where(({ readMs }, count) => count > 0 && readMs === undefined),
        [],
        'these were skipped',
      ),
    { ...WAIT, timeoutMs: 10_000 },
  );
  if (!isPlanned)
    return assert.ok(
      where((_, count) => count === 0).length > 0,
      'the failover has lost nothing, so it proves little',
    );
  assert.deepEqual(
    where((_, count) => count === 0),
    [],
    'these are lost',
  );
  assert.deepEqual(
    where(({ readAgainMs }, count) => count === 1 && readAgainMs !== undefined),
    [],
    'these were read twice',
  );
}
