import assert from 'node:assert/strict';
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client, ClientError } from '@odradek/client';
import { diagnose } from './diagnose.ts';

test('a check whose request fails is named as not checked, and a bug is not hidden', async (t) => {
  await using broker = await startBroker();
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  const admin = client.admin();
  const listGroups = t.mock.method(admin, 'listGroups', () =>
    Promise.reject(new ClientError('refused')),
  );
  const { checked, notChecked } = await diagnose(admin);
  assert.deepEqual(
    notChecked.find(({ check }) => check === 'groups'),
    { check: 'groups', reason: 'refused' },
  );
  assert.ok(!checked.includes('groups') && checked.includes('brokers'));
  assert.ok(checked.includes('nodes') && !checked.includes('tiered storage'));

  listGroups.mock.mockImplementation(() => Promise.reject(new TypeError('a bug')));
  await assert.rejects(diagnose(admin), /a bug/);
});
