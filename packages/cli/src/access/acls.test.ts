/** Tests the ACL commands with a node that has an authorizer. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { startBroker } from '@odradek/broker';
import { run } from '../testing/stage.ts';

const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

type Row = Readonly<Record<string, string>>;

suite('ACL commands', () => {
  test('add, list and remove entries', async () => {
    await using broker = await startBroker({ settings });
    const at = `--bootstrap-server ${broker.bootstrapServers}`;
    const rows = async (line: string): Promise<string[]> => {
      const { status, out, error } = await run(`acls ${line} ${at} --json`);
      assert.equal(status, 0, error);
      const entries = JSON.parse(out) as Row[];
      return entries
        .map((entry) => `${entry['permission']} ${entry['operation']} ${entry['resourceName']}`)
        .toSorted();
    };
    await rows('add --allow-principal User:ann --consumer --topic orders --group readers');
    await rows('add --allow-principal User:ann --producer --idempotent --topic made');
    await rows(
      'add --deny-principal User:* --deny-host 10.0.0.1 --operation Delete --topic orders',
    );
    assert.deepEqual(await rows('list'), [
      'allow create made',
      'allow describe made',
      'allow describe orders',
      'allow idempotent_write kafka-cluster',
      'allow read orders',
      'allow read readers',
      'allow write made',
      'deny delete orders',
    ]);
    assert.deepEqual(await rows('list --principal User:* --topic orders'), ['deny delete orders']);
    const removed = 'remove --allow-principal User:ann --operation Read --topic orders';
    assert.deepEqual(await rows(removed), ['allow read orders']);
    assert.deepEqual(await rows('remove --topic made'), [
      'allow create made',
      'allow describe made',
      'allow write made',
    ]);
    assert.equal((await rows('list')).length, 4);
    const prefixed = '--topic or --resource-pattern-type prefixed';
    await rows(`add --allow-principal User:bob --operation Write ${prefixed}`);
    const matching = '--topic orders --resource-pattern-type match --principal User:bob';
    assert.deepEqual(await rows(`list ${matching}`), ['allow write or']);
  });

  test('report missing options', async () => {
    for (const line of [
      'acls add --topic orders',
      'acls add --allow-principal User:ann',
      'acls add --allow-principal User:ann --consumer --topic orders',
      'acls add --allow-principal User:ann --operation Fly --topic orders',
      'acls add --deny-principal User:ann --deny-host 10.0.0.* --operation Read --topic orders',
      'acls remove',
    ]) {
      const { status } = await run(`${line} --bootstrap-server 127.0.0.1:1`);
      assert.equal(status, 2, line);
    }
  });

  test('fail if the node has no authorizer', async () => {
    await using broker = await startBroker();
    const { status, error } = await run(`acls list --bootstrap-server ${broker.bootstrapServers}`);
    assert.equal(status, 1);
    assert.match(error, /SECURITY_DISABLED/);
  });
});
