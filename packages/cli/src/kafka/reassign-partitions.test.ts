/** Moves partitions between three nodes in this process. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, before, suite } from 'node:test';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { startDevelopmentCluster } from '../commands/development-cluster.ts';
import type { StartedNodes } from '../starting/until-stopped.ts';
import { run } from '../testing/stage.ts';

let nodes: StartedNodes;
let client: Client;
let folder: string;
let controller: string;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'odradek-reassign-'));
  nodes = await startedSomewhere();
  client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  await client.admin().createTopics([
    {
      name: 'moved',
      assignments: [
        [1, 2],
        [2, 3],
      ],
    },
  ]);
});
after(async () => {
  await client.close();
  await nodes.stop();
  rmSync(folder, { recursive: true });
});

async function startedSomewhere(): Promise<StartedNodes> {
  const [port = 0] = await freePorts(1);
  controller = `localhost:${port + 1}`;
  const options = { nodeCount: 3, port, controllerPort: port + 1, dataDirectory: '/data' };
  const report = { level: 'error', format: 'text' } as const;
  return startDevelopmentCluster(options, new Map(), { inMemory: true, report });
}

const tool = (line: string): ReturnType<typeof run> =>
  run(`kafka ${line} --bootstrap-server ${nodes.bootstrapServers}`);

interface PlannedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly log_dirs?: readonly string[];
}

/** Writes a plan to a file, and returns the option for it. */
function plan(name: string, partitions: readonly PlannedPartition[]): string {
  const file = join(folder, `${name}.json`);
  writeFileSync(file, JSON.stringify({ version: 1, partitions }));
  return `--reassignment-json-file ${file}`;
}

async function verified(which: string): Promise<string> {
  for (;;) {
    const { out } = await tool(`reassign-partitions --verify ${which}`);
    if (!out.includes('is still in progress')) return out;
  }
}

async function throttles(topic = 'moved'): Promise<readonly string[]> {
  const brokers = [1, 2, 3].map((id) => ({ type: 'broker' as const, name: String(id) }));
  const described = await client
    .admin()
    .describeConfigs([...brokers, { type: 'topic', name: topic }]);
  return described.flatMap(({ name: of, entries }) =>
    entries
      .filter(({ name, source }) => name.includes('throttled') && source.startsWith('DYNAMIC'))
      .map(({ name, value }) => `${of} ${name}=${value}`),
  );
}

suite('kafka-reassign-partitions', () => {
  test('generates a plan for some brokers', async () => {
    const topics = join(folder, 'topics.json');
    writeFileSync(topics, JSON.stringify({ version: 1, topics: [{ topic: 'moved' }] }));
    const generate = `reassign-partitions --generate --topics-to-move-json-file ${topics}`;
    const { out } = await tool(`${generate} --broker-list 1,3`);
    const found =
      /^Current partition replica assignment\n(.*)\n\nProposed partition reassignment configuration\n(.*)\n$/;
    const [, current = '', proposed = ''] = found.exec(out) ?? [];
    assert.equal(
      current,
      '{"version":1,"partitions":[' +
        '{"topic":"moved","partition":0,"replicas":[1,2],"log_dirs":["/data/node-1","/data/node-2"]},' +
        '{"topic":"moved","partition":1,"replicas":[2,3],"log_dirs":["/data/node-2","/data/node-3"]}]}',
    );
    const { partitions } = JSON.parse(proposed) as { partitions: PlannedPartition[] };
    assert.deepEqual(
      partitions.map(({ replicas }) => replicas.toSorted()),
      [
        [1, 3],
        [1, 3],
      ],
    );
    const few = await tool(`${generate} --broker-list 1`);
    assert.equal(few.status, 1);
    assert.match(few.out, /^Error: The target replication factor of 2 cannot be reached/);
    assert.match(
      (await tool(`${generate} --broker-list 1,1`)).out,
      /^Error: Broker list contains duplicate entries: \[1\]$/m,
    );
  });

  test('moves partitions and their leaders', async () => {
    const which = plan('swap', [{ topic: 'moved', partition: 1, replicas: [3, 1] }]);
    const { out } = await tool(`reassign-partitions --execute ${which}`);
    assert.match(
      out,
      /\n\nSave this to use as the --reassignment-json-file option during rollback/,
    );
    assert.match(out, /^Successfully started partition reassignment for moved-1$/m);
    assert.equal(
      await verified(which),
      'Status of partition reassignment:\nReassignment of partition moved-1 is completed.\n\n' +
        'Clearing broker-level throttles on brokers 1,2,3\n' +
        'Clearing topic-level throttles on topic moved\n',
    );
    // The old leader is no longer a replica. Any of the others may have been elected.
    await tool('leader-election --election-type preferred --topic moved --partition 1');
    const [described] = await client.admin().describeTopics(['moved']);
    const moved = described?.partitions.find(({ partition }) => partition === 1);
    assert.deepEqual([moved?.leader, moved?.replicas], [3, [3, 1]]);
  });

  test('lists, throttles and cancels reassignments', async () => {
    const producer = client.producer();
    // More than one fetch, because the first one is not throttled.
    const value = Buffer.alloc(100_000);
    await Promise.all(
      Array.from({ length: 40 }, () => producer.send({ topic: 'moved', partition: 0, value })),
    );
    const which = plan('slow', [{ topic: 'moved', partition: 0, replicas: [3, 1] }]);
    const execute = `reassign-partitions --execute ${which}`;
    assert.match(
      (await tool(`${execute} --throttle 100`)).out,
      /^The inter-broker throttle limit was set to 100 B\/s$/m,
    );
    const list =
      'Current partition reassignments:\nmoved-0: replicas: 3,1,2. adding: 3. removing: 2.\n';
    assert.equal((await tool('reassign-partitions --list')).out, list);
    const byController = `kafka reassign-partitions --list --bootstrap-controller ${controller}`;
    assert.equal((await run(byController)).out, list);
    const settings = 'kafka configs --describe --entity-type brokers --entity-name 1';
    assert.match(
      (await run(`${settings} --bootstrap-controller ${controller}`)).out,
      /^ {2}leader\.replication\.throttled\.rate=100 /m,
    );
    const again = await tool(execute);
    assert.equal(again.status, 1);
    assert.match(again.out, /^Cannot execute because there is an existing partition assignment/);
    await tool(`${execute} --additional --throttle 200`);
    assert.deepEqual((await throttles()).toSorted(), [
      ...[1, 2, 3].flatMap((id) => [
        `${id} follower.replication.throttled.rate=200`,
        `${id} leader.replication.throttled.rate=200`,
      ]),
      'moved follower.replication.throttled.replicas=0:3',
      'moved leader.replication.throttled.replicas=0:1,0:2',
    ]);
    assert.equal(
      (await tool(`reassign-partitions --cancel ${which}`)).out,
      'Successfully cancelled partition reassignment for: moved-0\n' +
        'None of the specified partition moves are active.' +
        'Clearing broker-level throttles on brokers 1,2,3\n' +
        'Clearing topic-level throttles on topic moved\n',
    );
    assert.deepEqual(await throttles(), []);
    const nothing = await tool('reassign-partitions --list');
    assert.equal(nothing.out, 'No partition reassignments found.\n');
  });

  test('`odradek reassign --cancel` clears the throttles with the last reassignment', async () => {
    const ours = (line: string): ReturnType<typeof run> =>
      run(`${line} --bootstrap-server ${nodes.bootstrapServers}`);
    await client.admin().createTopics([{ name: 'slow', assignments: [[1, 2]] }]);
    const value = Buffer.alloc(100_000);
    await client.producer().sendAll(Array.from({ length: 40 }, () => ({ topic: 'slow', value })));
    const which = plan('left', [{ topic: 'slow', partition: 0, replicas: [3, 1] }]);
    await tool(`reassign-partitions --execute ${which} --throttle 100`);
    await eventually(async () => assert.equal((await throttles('slow')).length, 8));
    assert.doesNotMatch((await ours('doctor --watch 0')).out, /throttle is set/);
    assert.equal((await ours('reassign moved --cancel')).error, '0 taken back\n');
    assert.equal((await throttles('slow')).length, 8);
    assert.match((await ours('reassign --cancel')).error, /topic slow\n1 taken back\n$/);
    await eventually(async () => assert.deepEqual(await throttles('slow'), []));
    await client.admin().deleteTopics(['slow']);
  });

  test('shows log directories, and rejects unknown ones', async () => {
    const partition = { topic: 'moved', partition: 1, replicas: [3, 1] };
    const there = plan('there', [{ ...partition, log_dirs: ['/data/node-3', 'any'] }]);
    assert.match(
      await verified(there),
      /^Reassignment of replica moved-1-3 completed successfully/m,
    );
    const nowhere = plan('nowhere', [{ ...partition, log_dirs: ['/data/x', 'any'] }]);
    assert.match(
      await verified(nowhere),
      /^Partition moved-1 on broker 3 is not being moved from log dir \/data\/node-3 to \/data\/x\.$/m,
    );
    const { out } = await tool(
      `reassign-partitions --execute ${nowhere} --replica-alter-log-dirs-throttle 5000`,
    );
    assert.match(out, /^The replica-alter-dir throttle limit was set to 5000 B\/s$/m);
    assert.match(out, /^Error: Failed to alter dir for moved-1-3\n\/data\/x is not one of/m);
  });

  test('leaves identical replicas, according to kafka-replica-verification', async () => {
    const which = `--broker-list ${nodes.bootstrapServers} --topics-include moved --time -2`;
    const { status, out } = await run(
      `kafka replica-verification ${which} --report-interval-ms 10`,
      { until: /max lag is 0 for partition moved-\d at offset \d+ among 2 partitions\n$/ },
    );
    assert.equal(status, 130);
    assert.match(out, /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}: verification process is started\n/);
    assert.doesNotMatch(out, /match|checksum/);
    const none = await run(`kafka replica-verification ${which.replace('moved', 'nothing')}`);
    assert.equal(none.status, 1);
    assert.match(none.error, /^No topics found\./m);
    const wrong = await run('kafka replica-verification --broker-list nowhere');
    assert.match(wrong.error, /^Please provide valid host:port/);
  });

  test('rejects invalid plans', async () => {
    const partition = { topic: 'moved', partition: 0 };
    const refused = async (name: string, partitions: readonly PlannedPartition[]) => {
      const { status, out } = await tool(`reassign-partitions --execute ${plan(name, partitions)}`);
      assert.equal(status, 1);
      return out.split('\n')[0];
    };
    const one = { ...partition, replicas: [1] };
    assert.equal(await refused('empty', []), 'Error: Partition reassignment list cannot be empty');
    assert.equal(
      await refused('twice', [one, one]),
      'Error: Partition reassignment contains duplicate topic partitions: moved-0',
    );
    assert.equal(
      await refused('same', [{ ...partition, replicas: [1, 1] }]),
      'Error: Partition replica lists may not contain duplicate entries: ' +
        'moved-0 contains multiple entries for 1',
    );
    assert.equal(
      await refused('unknown', [{ ...partition, replicas: [9] }]),
      'Error: Unknown broker id 9',
    );
    assert.equal(
      await refused('absent', [{ topic: 'nowhere', partition: 0, replicas: [1] }]),
      'Error: org.apache.kafka.common.errors.UnknownTopicOrPartitionException: ' +
        'Topic nowhere not found.',
    );
    const fewer = `--execute ${plan('fewer', [one])} --disallow-replication-factor-change`;
    assert.match(
      (await tool(`reassign-partitions ${fewer}`)).out,
      /^Error reassigning partition\(s\):\nmoved-0: The replication factor is changed from 2 to 1$/m,
    );
  });

  test('explains which options go together', async () => {
    const wrong = await tool('reassign-partitions --list --throttle 5');
    assert.match(wrong.error, /^Option "\[throttle\]" can't be used with action "\[list\]"/);
    assert.match(
      (await tool('reassign-partitions --verify')).error,
      /^Missing required argument "\[reassignment-json-file\]"/,
    );
    assert.match(
      (await tool('reassign-partitions --verify --list')).error,
      /^Command must include exactly one action: --generate, --execute, --verify, --cancel, --list/,
    );
  });
});
