/** The suite "mirror": `odradek mirror` and Java's MirrorMaker take turns on the same two clusters. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client, SpecialTime } from '@odradek/client';
import { example } from '@odradek/connectors/testing';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, startInBackground } from '../../harness/programs/command.ts';
import { javaArguments, runJava } from '../../harness/programs/java.ts';
import { jarsOf } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';

const odradek = [join(import.meta.dirname, '../../../packages/cli/src/main.mjs'), 'mirror'];
const secured = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};
const WAIT = { timeoutMs: 180_000 };
/** So that offsets differ between the clusters. */
const DELETED = 7;
const orders = { topic: 'orders', partition: 1 };
const acl = {
  resourceType: 'topic',
  patternType: 'literal',
  principal: 'User:ann',
  host: '*',
  permission: 'allow',
} as const;

export const mirror: Suite = {
  name: 'mirror',
  proves:
    "mirroring works both ways, and Java's MirrorMaker and ours each go on where the other stopped",
  inputs: ['packages/connectors', 'packages/cli/src/commands'],
  run: examine,
};

async function examine(score: Score, { target }: SuiteOptions): Promise<void> {
  const jars = await jarsOf(join(import.meta.dirname, 'pom.xml'), 'mirror');
  if (!jars.ok) return score.skip('mirror', jars.missing);
  await using eastNode = await startNode({ kind: target, properties: secured });
  await using westNode = await startNode({ kind: 'odradek', properties: secured });
  await using east = new Client({ bootstrapServers: eastNode.bootstrap });
  await using west = new Client({ bootstrapServers: westNode.bootstrap });
  const file = settingsFile(eastNode.bootstrap, westNode.bootstrap);
  const ours = (...args: string[]) =>
    startInBackground(process.execPath, [...odradek, ...args], { logFile: `${file}.log` });
  const java = await javaArguments(
    'org.apache.kafka.connect.mirror.MirrorMaker',
    [file, '--clusters', 'west'],
    jars.value,
  );
  await fill(east, west);

  let copied = 0;
  /** The group stands where the last program stopped, so only that one's notes translate it. */
  const takeTurn = async (child: ChildProcess, more?: () => Promise<void>): Promise<void> => {
    using _child = child;
    const group = `at-${copied}`;
    const offset = copied;
    await east.admin().alterGroupOffsets(group, [{ ...orders, offset: DELETED + offset }]);
    await eventually(
      async () =>
        assert.ok(
          offset === 0 ||
            (await west.admin().listGroupOffsets(group)).some(
              (each) => each.offset <= offset && each.offset >= offset - 101,
            ),
        ),
      WAIT,
    );
    await send(east, 300);
    copied += 300;
    await eventually(
      async () => assert.deepEqual(await read(west, 'east.orders'), await read(east, 'orders')),
      WAIT,
    );
    await more?.();
    killGroup(child, 'SIGTERM');
    await ended(child);
  };
  await score.check('records, settings, ACLs and groups follow, and no copy goes back', () =>
    takeTurn(ours(file), () => checkBothWays(east, west)),
  );
  await score.check('Java reads our checkpoints and heartbeats', () =>
    checkFormats(westNode.bootstrap, jars.value),
  );
  await score.check('Java goes on after us', () =>
    takeTurn(startInBackground('java', java, { logFile: `${file}.java.log` })),
  );
  await score.check('we go on after Java', () => takeTurn(ours(file)));
  const sameNames = (from: string, to: string) =>
    ours('--from', from, '--to', to, '--same-names', '--topics', 'ord.*');
  await score.check('without a file, with the same names', async () => {
    using _child = sameNames(eastNode.bootstrap, westNode.bootstrap);
    await eventually(async () =>
      assert.deepEqual(await read(west, 'orders'), await read(east, 'orders')),
    );
  });
  await score.check('the way back does not append the history, and ends with an error', () =>
    checkRefusal(sameNames(`back=${westNode.bootstrap}`, eastNode.bootstrap), east, `${file}.log`),
  );
}

async function checkRefusal(child: ChildProcess, target: Client, logFile: string): Promise<void> {
  using _child = child;
  await eventually(() => assert.equal(child.exitCode, 1), WAIT);
  assert.match(readFileSync(logFile, 'utf8'), /odradek: .* nothing is mirrored/);
  const ends = await target.admin().listOffsets([{ ...orders, timestamp: SpecialTime.latest }]);
  assert.equal(ends[0]?.offset, DELETED + 900);
}

async function fill(east: Client, west: Client): Promise<void> {
  await east
    .admin()
    .createTopics([{ name: 'orders', partitions: 2, configs: { 'retention.ms': '-1' } }]);
  await east.admin().createAcls(
    (['all', 'write'] as const).map((operation) => ({
      ...acl,
      resourceName: 'orders',
      operation,
    })),
  );
  await send(east, DELETED);
  await east.admin().deleteRecords([{ ...orders, beforeOffset: DELETED }]);
  await send(west, 1, { topic: 'returns', partition: 0 });
}

async function checkFormats(bootstrap: string, jars: string): Promise<void> {
  for (const [topic, kind, expected] of [
    ['east.checkpoints.internal', 'Checkpoint', /at-0.*east.orders-1.*=7.*=0/],
    ['east.heartbeats', 'Heartbeat', /=west.*=east/],
  ] as const) {
    const args = `--bootstrap-server ${bootstrap} --topic ${topic} --partition 0 --offset earliest --max-messages 1 --formatter org.apache.kafka.connect.mirror.formatters.${kind}Formatter`;
    assert.match(
      (
        await runJava('org.apache.kafka.tools.consumer.ConsoleConsumer', args.split(' '), {
          classes: [jars],
        })
      ).stdout,
      expected,
    );
  }
}

async function checkBothWays(east: Client, west: Client): Promise<void> {
  await eventually(async () =>
    assert.equal((await west.admin().listGroupOffsets('at-0')).length, 1),
  );
  await east.admin().alterGroupOffsets('done', [{ ...orders, offset: DELETED + 300 }]);
  await east.admin().createPartitions([{ name: 'orders', count: 3 }]);
  await east.admin().alterConfigs([
    {
      type: 'topic',
      name: 'orders',
      changes: [{ name: 'segment.ms', operation: 'set', value: '1234567' }],
    },
  ]);
  await eventually(async () => {
    const admin = west.admin();
    assert.partialDeepStrictEqual(await admin.listGroupOffsets('done'), [
      { topic: 'east.orders', offset: 300 },
    ]);
    assert.equal((await admin.describeTopics(['east.orders']))[0]?.partitions.length, 3);
    assert.partialDeepStrictEqual(
      await admin.describeConfigs([{ type: 'topic', name: 'east.orders' }]),
      [{ entries: [{ name: 'segment.ms', value: '1234567' }] }],
    );
    assert.deepEqual(await admin.describeAcls(), [
      { ...acl, resourceName: 'east.orders', operation: 'read' },
    ]);
    assert.ok((await read(west, 'east.heartbeats', 0)).length > 0);
    const names = (await east.admin().listTopics())
      .map(({ name }) => name)
      .filter((name) => name.startsWith('west.'));
    assert.deepEqual(names.toSorted(), [
      'west.checkpoints.internal',
      'west.heartbeats',
      'west.returns',
    ]);
  });
}

function settingsFile(east: string, west: string): string {
  const file = join(temporaryFolder('mirror'), 'mm2.properties');
  writeFileSync(`${file}.secrets`, `east=${east}`);
  const lines = [
    ...Object.entries({
      ...example('mirror'),
      'config.providers': 'file',
      'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
      'east.bootstrap.servers': `\${file:${file}.secrets:east}`,
      'west.bootstrap.servers': west,
      'offset.flush.interval.ms': 500,
      'replication.factor': 1,
    }).map((pair) => pair.join('=')),
    ...[
      'refresh.topics',
      'refresh.groups',
      'sync.topic.configs',
      'emit.checkpoints',
      'sync.group.offsets',
    ].map((job) => `${job}.interval.seconds=1`),
    ...[
      'config.storage',
      'offset.storage',
      'status.storage',
      'checkpoints.topic',
      'heartbeats.topic',
      'offset-syncs.topic',
    ].map((topic) => `${topic}.replication.factor=1`),
  ];
  writeFileSync(file, lines.join('\n'));
  return file;
}

async function send(client: Client, count: number, place = orders): Promise<void> {
  await using producer = client.producer();
  await Promise.all(
    Array.from({ length: count }, (_, n) =>
      producer.send({
        ...place,
        key: crypto.randomUUID(),
        value: n === 5 ? null : Buffer.of(255, n),
        timestamp: 1e12 + n,
        headers: { a: Buffer.of(254), b: null },
      }),
    ),
  );
}

async function read(
  client: Client,
  topic: string,
  partition = orders.partition,
): Promise<unknown[]> {
  await client.admin().describeTopics([topic]);
  await using consumer = client.consumer({ autoOffsetReset: 'earliest' });
  await consumer.assign([{ topic, partition }]);
  const blocks = await consumer.poll({ timeoutMs: 2000 });
  return blocks.flatMap((block) =>
    Array.from(block, ({ key, value, timestamp, headers }) =>
      JSON.stringify({ key, value, timestamp, headers }),
    ),
  );
}
