import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, before, suite } from 'node:test';
import { type Admin, Client } from '@odradek/client';
import { type run, Stage } from '../testing/stage.ts';
import { StreamsMember } from '../testing/streams-member.ts';

let stage: Stage;
let client: Client;
let admin: Admin;
before(async () => {
  stage = await Stage.start();
  client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
  admin = client.admin();
  await admin.createTopics([{ name: 'text', partitions: 2 }, { name: 'other' }]);
  const producer = client.producer();
  const values = ['a', 'b', 'c', 'd'];
  await Promise.all(values.map((value) => producer.send({ topic: 'text', partition: 1, value })));
  await producer.close();
});
after(async () => {
  await client[Symbol.asyncDispose]();
  await stage[Symbol.asyncDispose]();
});

const tool = (line: string): ReturnType<typeof run> => stage.run(`kafka streams-groups ${line}`);

/** A member of an application that has processed three records. */
async function count(groupId: string): Promise<StreamsMember> {
  // Looking up the coordinator creates it.
  await admin.listGroupOffsets(groupId);
  const member = await StreamsMember.join(stage.broker.bootstrapServers, groupId, 'text');
  await member.leave();
  const offsets = [0, 1].map((partition) => ({ topic: 'text', partition, offset: 3 * partition }));
  await admin.alterGroupOffsets(groupId, offsets);
  return StreamsMember.join(stage.broker.bootstrapServers, groupId, 'text');
}

suite('kafka-streams-groups', () => {
  test('describes groups, members and offsets', async () => {
    const member = await count('app');
    assert.equal((await tool('--list')).out, 'app\n');
    assert.match((await tool('--list --state')).out, /^GROUP +STATE\napp +\w+\n$/);
    const describe = '--describe --group app';
    assert.equal(
      (await tool(describe)).out,
      'GROUP           TOPIC           PARTITION  OFFSET-LAG\n' +
        'app             text            0          0\n' +
        'app             text            1          1\n',
    );
    assert.match((await tool(`${describe} --verbose`)).out, /^app +text +1 +3 +- +4 +1 *$/m);
    const members = (await tool(`${describe} --members --verbose`)).out;
    assert.match(members, /TOPOLOGY-EPOCH MEMBER +MEMBER-PROTOCOL/);
    const tasks = /^app +\d+ +1 +member +streams +\d+ +process +app +ACTIVE: 0:\[0,1\]; TARGET-/m;
    assert.match(members, tasks);
    const refused = await tool(
      '--reset-offsets --group app --input-topic text --to-latest --execute',
    );
    assert.match(refused.out, /only be reset if the group 'app' is inactive/);
    await member.leave();
    const state = (await tool(`${describe} --state`)).out;
    assert.match(state, /^\nError: Streams group 'app' has no active members\.\nGROUP/);
    assert.match(state, /^app +127\.0\.0\.1:\d+ \(1\) +sticky +Empty +0$/m);
    const topology = await tool(`${describe} --topology`);
    assert.equal(topology.status, 1);
    assert.match(
      topology.out,
      /^Error: No topology description is stored for streams group 'app'/m,
    );
    const missing = await tool('--describe --group nobody');
    assert.equal(missing.status, 1);
    assert.match(missing.out, /GroupIdNotFoundException: Group nobody not found\.$/m);
  });

  test('resets offsets, and deletes internal topics', async () => {
    await (await count('again')).leave();
    const reset = '--reset-offsets --group again';
    const planned = (await tool(`${reset} --all-input-topics --shift-by -1 --dry-run`)).out;
    assert.match(planned, /^again {26}text {27}1 {10}2 {14}$/m);
    const other = (await tool(`${reset} --input-topic other --to-latest --dry-run`)).out;
    assert.match(other, /^Error: One or more topics are not part of the group 'again'\.$/m);
    const folder = mkdtempSync(join(tmpdir(), 'odradek-streams-'));
    writeFileSync(join(folder, 'plan.csv'), 'text,1,2\n');
    const byFile = await tool(`${reset} --from-file ${folder}/plan.csv --execute --export`);
    rmSync(folder, { recursive: true });
    assert.equal(byFile.out, 'text,1,2\n\n');
    const changelog = 'again-counts-changelog';
    assert.ok((await admin.listTopics()).some(({ name }) => name === changelog));
    const whole = `${reset} --input-topic text --to-earliest --execute`;
    assert.match((await tool(`${whole} --delete-all-internal-topics`)).out, /^again .* 1 +0 +$/m);
    assert.ok(!(await admin.listTopics()).some(({ name }) => name === changelog));
    const gone = (await tool(`${whole} --delete-internal-topic ${changelog}`)).out;
    assert.match(gone, /topics for group 'again' failed because the topics do not exist\.$/m);
    const forgotten = (await tool('--delete-offsets --group again --all-input-topics')).out;
    assert.match(forgotten, /^Request succeeded for deleting offsets from group again\.\n/);
    assert.deepEqual(await admin.listGroupOffsets('again'), []);
  });

  test('deletes groups, and their topics if requested', async () => {
    await (await count('done')).leave();
    const { out } = await tool('--delete --group done --group nobody --delete-all-internal-topics');
    assert.match(
      out,
      /^\* Group 'nobody' could not .*does not exist or is not a streams group\.$/m,
    );
    assert.match(out, /^These streams groups were deleted successfully: 'done'\.$/m);
    assert.match(out, /internal topics of the streams groups \('done'\) was successful\.$/m);
    const names = (await admin.listTopics()).map(({ name }) => name);
    assert.ok(!names.includes('done-counts-changelog'));
  });

  test('rejects invalid combinations of options', async () => {
    const refusals = [
      [
        '--delete --group a --input-topic b',
        'Kafka Streams does not support topic-specific offset',
      ],
      ['--delete-offsets --group a', 'Option [delete-offsets] takes the [group] and one of these'],
      [
        '--reset-offsets --execute',
        'Option [reset-offsets] takes one of these options: [all-groups',
      ],
      [
        '--delete --group a --execute',
        'Only Option [reset-offsets] accepts [execute] or [dry-run]',
      ],
      ['--list --delete-internal-topic a', 'Option [delete-internal-topic] takes [reset-offsets]'],
      ['--list --topology', 'Option(s) [topology] are unavailable'],
      ['--describe --group a --state --topology', 'Option [describe] takes at most one of these'],
      ['--list --state Odd', "Invalid state list 'Odd'. Valid states are: Empty, NotReady, Stable"],
    ] as const;
    for (const [line, words] of refusals) {
      const { status, out, error } = await tool(line);
      assert.deepEqual([status, out], [1, ''], line);
      assert.ok(error.startsWith(words), `${line}: ${error}`);
    }
  });
});
