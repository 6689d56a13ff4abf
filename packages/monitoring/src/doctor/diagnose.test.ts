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

test('a paused connector gets a remark, since nothing else would recall it', async (t) => {
  await using broker = await startBroker();
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  const admin = client.admin();
  await client.producer().send({
    topic: 'workers-status',
    key: 'status-connector-archive',
    value: JSON.stringify({ state: 'PAUSED', worker_id: 'a:8083', generation: 1 }),
  });
  const workers = { id: 'workers', type: 'classic', protocolType: 'connect', state: 'Stable' };
  t.mock.method(admin, 'listGroups', () => Promise.resolve([workers]));
  const { remarks } = await diagnose(admin);
  assert.match(remarks.join(), /paused or stopped, and their lag is not checked: archive/);
});
