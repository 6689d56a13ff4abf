import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, before, suite } from 'node:test';
import { Client } from '@odradek/client';
import { run, Stage } from '../testing/stage.ts';

let stage: Stage;
let client: Client;
before(async () => {
  stage = await Stage.start();
  client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
});
after(async () => {
  await client[Symbol.asyncDispose]();
  await stage[Symbol.asyncDispose]();
});

const tool = (line: string): ReturnType<typeof run> => stage.run(`kafka ${line}`);

/** Creates a topic with records, and a group that starts at the beginning. */
async function prepare(topic: string, groupId: string, count: number): Promise<void> {
  const admin = client.admin();
  await admin.createTopics([{ name: topic }]);
  const name = 'share.auto.offset.reset';
  const changes = [{ name, operation: 'set', value: 'earliest' } as const];
  await admin.alterConfigs([{ type: 'group', name: groupId, changes }]);
  const producer = client.producer();
  const values = Array.from({ length: count }, (_, place) => `${place}`);
  await Promise.all(values.map((value) => producer.send({ topic, partition: 0, value })));
  await producer.close();
}

/** Accepts this many records, and leaves the group. */
async function work(topic: string, groupId: string, count: number): Promise<void> {
  await using consumer = client.shareConsumer({ groupId, topics: topic });
  let left = count;
  for await (const _ of consumer) {
    left -= 1;
    if (left === 0) break;
  }
  await consumer.commit();
}

suite('Kafka’s tools for share groups', () => {
  test('kafka-share-groups describes groups', async () => {
    await prepare('jobs', 'workers', 3);
    await work('jobs', 'workers', 3);
    assert.equal((await tool('share-groups --list')).out, 'workers\n');
    const listed = (await tool('share-groups --list --state empty')).out;
    assert.equal(listed, 'GROUP           STATE\nworkers         Empty\n');
    const none = await tool('share-groups --list --state Stable');
    assert.equal(none.out, 'GROUP           STATE\n');
    const describe = 'share-groups --describe --group workers';
    assert.match((await tool(describe)).out, /^workers +jobs +0 +\d +0$/m);
    assert.match((await tool(`${describe} --verbose`)).out, /^workers +jobs +0 +0 +\d +0$/m);
    const state = await tool(`${describe} --state`);
    assert.match(state.out, /^workers +127\.0\.0\.1:\d+ {2}\(1\) +Empty +0$/m);
    assert.equal(state.error, "\nShare group 'workers' has no active members.\n");
    await using consumer = client.shareConsumer({ groupId: 'workers', topics: 'jobs' });
    await consumer.poll({ timeoutMs: 0 });
    const members = /^workers +\S+ +\/127\.0\.0\.1 +odradek +1 +\d+ +jobs:0$/m;
    while (!members.test((await tool(`${describe} --members --verbose`)).out));
    const missing = await tool('share-groups --describe --group nobody');
    assert.match(missing.out, /GroupIdNotFoundException: Group nobody not found\.$/m);
    assert.equal(missing.status, 0);
  });

  test('kafka-share-groups resets and deletes offsets', async () => {
    await prepare('tasks', 'crew', 4);
    await work('tasks', 'crew', 4);
    const reset = 'share-groups --reset-offsets --group crew';
    const planned = await tool(`${reset} --topic tasks --to-earliest --dry-run`);
    assert.match(planned.out, /^crew +tasks +0 +0$/m);
    assert.match((await tool(`${reset} --all-topics --to-latest --execute`)).out, / 4$/m);
    const describe = 'share-groups --describe --group crew';
    assert.match((await tool(describe)).out, /^crew +tasks +0 +4 +0$/m);
    const beyond = await tool(`${reset} --topic tasks:7 --to-latest --execute`);
    assert.match(beyond.out, /failed due to The partitions "tasks-7" do not exist$/m);
    const noTime = await tool(`${reset} --topic tasks --to-datetime noon --execute`);
    assert.match(noTime.out, /java\.text\.ParseException: Error parsing timestamp/);
    const forget = 'share-groups --delete-offsets --group crew --topic tasks';
    assert.equal(
      (await tool(forget)).out,
      '\nTOPIC           STATUS\ntasks           Successful\n',
    );
    assert.match((await tool(forget)).out, /^tasks +Error: There is no offset information/m);
    assert.equal((await tool(describe)).out, "\nShare group 'crew' has no offset information.\n");
  });

  test('kafka-share-groups starts a group at the offsets of a consumer group', async (t) => {
    await prepare('moved', 'heirs', 4);
    await client.admin().alterGroupOffsets('elders', [{ topic: 'moved', partition: 0, offset: 3 }]);
    const folder = mkdtempSync(join(tmpdir(), 'odradek-share-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'offsets.csv');
    const current = '--all-topics --to-current --dry-run --export';
    const exported = await tool(`consumer-groups --reset-offsets --group elders ${current}`);
    writeFileSync(file, exported.out);
    const reset = async (line: string) =>
      (await tool(`share-groups --reset-offsets --group heirs ${line}`)).out;
    assert.match(await reset(`--from-file ${file} --execute`), /^heirs +moved +0 +3$/m);
    assert.equal(await reset(current), 'moved,0,3\n\n');
    assert.equal(await reset('--topic moved --to-offset 9 --execute --export'), 'moved,0,4\n\n');
    writeFileSync(file, 'others,moved,0,1\n');
    assert.match(await reset(`--from-file ${file} --execute`), /No reset plan for group heirs/);
    assert.equal(await reset(current), 'moved,0,4\n\n');
  });

  test('kafka-share-groups deletes groups without members', async () => {
    await prepare('chores', 'idle', 1);
    await work('chores', 'idle', 1);
    await using consumer = client.shareConsumer({ groupId: 'busy', topics: 'chores' });
    await consumer.poll({ timeoutMs: 0 });
    const isBusy = async (): Promise<boolean> =>
      /^busy +Stable$/m.test((await tool('share-groups --list --state')).out);
    while (!(await isBusy()));
    const reset = 'share-groups --reset-offsets --group busy --topic chores --to-latest --execute';
    const refused = await tool(reset);
    assert.deepEqual([refused.status, refused.out], [1, '']);
    assert.equal(refused.error, "Share group 'busy' is not empty.\n");
    assert.equal(
      (await tool('share-groups --delete --group busy --group idle --group nobody')).out,
      '\nError: Deletion of some share groups failed:\n' +
        "* Group 'busy' could not be deleted due to: org.apache.kafka.common.errors." +
        "GroupNotEmptyException: Share group 'busy' is not EMPTY.\n" +
        "* Group 'nobody' could not be deleted due to: org.apache.kafka.common.errors." +
        "GroupIdNotFoundException: Group 'nobody' is not a share group.\n" +
        "\nThese share groups were deleted successfully: 'idle'\n",
    );
  });

  test('kafka-share-groups rejects invalid combinations of options', async () => {
    const refusals = [
      ['--describe', 'Option [describe] takes one of these options: [all-groups], [group]'],
      ['--describe --group a --state Empty', 'Option [describe] does not take a value for [state]'],
      ['--list --members', 'Option(s) [members] are unavailable given other options on the'],
      ['--list --state Odd', "Invalid state list 'Odd'. Valid states are: Empty, Stable, Dead"],
      ['--delete --group a --topic b', 'Option [delete] does not take the options [topic] or'],
      ['--reset-offsets --group a --dry-run --topic b --from-file c', 'Option "[topic]" can\'t be'],
      ['--reset-offsets --group a', 'Option [reset-offsets] takes the option: [execute] or [dry'],
      ['--group a', 'Command must include exactly one action: --list, --describe, --delete, --re'],
    ] as const;
    for (const [line, words] of refusals) {
      const { status, out, error } = await tool(`share-groups ${line}`);
      assert.deepEqual([status, out], [1, ''], line);
      assert.ok(error.startsWith(words), `${line}: ${error}`);
    }
  });

  test('kafka-console-share-consumer prints and acknowledges records', async () => {
    await prepare('lines', 'printers', 3);
    const read = 'console-share-consumer --topic lines --group printers';
    const shown = '--formatter-property print.offset=true --formatter-property print.delivery=true';
    const released = await tool(`${read} --max-messages 3 --release ${shown}`);
    assert.equal(released.out, [0, 1, 2].map((n) => `Offset:${n}\tDelivery:1\t${n}\n`).join(''));
    assert.equal(released.error, 'Processed a total of 3 messages\n');
    const again = await tool(`${read} --max-messages 2 --enable-systest-events ${shown}`);
    const twice = [0, 1].map((n) => `Offset:${n}\tDelivery:2\t${n}\n`).join('');
    assert.equal(again.out, `${twice}shutdown_complete\n`);
    const long = '--value-deserializer org.apache.kafka.common.serialization.LongDeserializer';
    const unreadable = await tool(`${read} --max-messages 1 ${long} --reject-message-on-error`);
    assert.deepEqual([unreadable.status, unreadable.out], [0, '']);
    assert.match(unreadable.error, /rejecting this message/);
    const nothing = await tool(`${read} --timeout-ms 500`);
    assert.deepEqual([nothing.status, nothing.out], [0, '']);
    const both = await tool(`${read} --reject --release`);
    assert.match(both.error, /^At most one of --reject and --release may be specified\./);
    const groups = await tool(`${read} --command-property group.id=others`);
    assert.match(groups.error, /do not match\. Detected group ids: 'printers', 'others'/);
  });

  test('kafka-share-consumer-perf-test runs several consumers', async () => {
    await prepare('load', 'measured', 100);
    const measure = 'share-consumer-perf-test --topic load --group measured --num-records';
    const { out } = await tool(
      `${measure} 100 --threads 2 --show-consumer-stats --print-metrics --date-format HH`,
    );
    const [titles = '', ...lines] = out.split('\n');
    assert.match(titles, /^start\.time, end\.time, .*, data\.consumed\.in\.nMsg, fetch\.time\.ms$/);
    const consumer = /^Share consumer (\d) having client id perf-share-consumer-client-\1 consump/;
    assert.equal(lines.filter((line) => consumer.test(line)).length, 2);
    assert.ok(lines.some((line) => /^\d\d, \d\d, [\d.]+, [\d.]+, [\d.]+, 100, \d+$/.test(line)));
    const totals = [...out.matchAll(/:records-consumed-total:\S+ +: (\d+)\.000$/gm)];
    assert.equal(
      totals.reduce((sum, [, total]) => sum + Number(total), 0),
      100,
    );
    const late = await tool(`${measure} 1 --timeout 100 --hide-header`);
    const [warning, summary = ''] = late.out.split('\n');
    assert.equal(
      warning,
      'WARNING: Exiting before consuming the expected number of records: timeout (100 ms) exceeded.' +
        ' You can use the --timeout option to increase the timeout.',
    );
    assert.match(summary, /, 0\.0000, 0\.0000, 0\.0000, 0, \d+$/);
    assert.equal(late.status, 0);
  });

  test('kafka-verifiable-share-consumer prints events as JSON', async () => {
    await prepare('proofs', 'witnesses', 2);
    for (const mode of ['auto', 'async', 'sync']) {
      const { status, out } = await tool(
        `verifiable-share-consumer --topic proofs --group-id ${mode} --max-messages 2 --verbose ` +
          `--offset-reset-strategy earliest --acknowledgement-mode ${mode}`,
      );
      assert.equal(status, 0);
      const events = out
        .trim()
        .split('\n')
        .map((line) => line.replace(/^\{"timestamp":\d{13},/, '{'));
      const where = '"topic":"proofs","partition":0';
      const partitions = `"count":2,"partitions":[{${where},"count":2,"offsets":[0,1]}]`;
      assert.deepEqual(events, [
        '{"name":"startup_complete"}',
        '{"name":"offset_reset_strategy_set","offsetResetStrategy":"earliest"}',
        `{"name":"record_data","key":null,"value":"0",${where},"offset":0}`,
        `{"name":"record_data","key":null,"value":"1",${where},"offset":1}`,
        `{"name":"records_consumed",${partitions}}`,
        `{"name":"offsets_acknowledged",${partitions},"success":true}`,
        '{"name":"shutdown_complete"}',
        '{"name":"shutdown_requested"}',
      ]);
    }
    assert.equal((await run('kafka verifiable-share-consumer')).status, 0);
    assert.equal((await tool('verifiable-share-consumer --topic proofs')).status, 1);
  });

  test('kafka-verifiable-share-consumer acknowledges by a pattern', async () => {
    await prepare('patterns', 'judges', 3);
    const read = 'verifiable-share-consumer --topic patterns --group-id judges --max-messages 4';
    const { out } = await tool(
      `${read} --acknowledgement-mode sync --ack-pattern accept,renew,reject`,
    );
    const counts: Record<string, number> = {};
    for (const [, type = '', count] of out.matchAll(/"([A-Z]+)":(\d+)/g))
      counts[type] = (counts[type] ?? 0) + Number(count);
    assert.deepEqual(counts, { ACCEPT: 1, RENEW: 1, REJECT: 2 });
    assert.match(out, /"records_consumed","count":1,.*"offsets":\[1\]/);
    for (const [line, words] of [
      ['--ack-pattern accept', /requires --acknowledgement-mode/],
      ['--ack-pattern renew --acknowledgement-mode sync', /at least one non-RENEW type/],
      ['--ack-pattern drop --acknowledgement-mode sync', /drop: it must be one of/],
    ] as const)
      assert.match((await tool(`${read} ${line}`)).error, words);
  });
});
