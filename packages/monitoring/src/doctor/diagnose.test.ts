import assert from 'node:assert/strict';
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { type Admin, Client, ClientError } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { diagnose } from './diagnose.ts';

const MINUTE_MS = 60_000;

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

test('delayed records are reported while they are refused, held up or paused, but not while they wait', async (t) => {
  await using broker = await startBroker();
  await using client = new Client({ bootstrapServers: broker.bootstrapServers, logLevel: 'error' });
  const [admin, producer, topic] = [client.admin(), client.producer(), '__delayed.notes'];
  let aheadMs = 0;
  const advance = (ms: number): void => {
    aheadMs += ms;
    broker.advanceTime(ms);
  };
  const set = (name: string, key: string, value: string) =>
    admin.alterConfigs([
      { type: 'topic', name, changes: [{ name: key, operation: 'set', value }] },
    ]);
  const told = async (): Promise<string> => {
    const nowMs = Date.now() + aheadMs;
    const { findings, remarks, checked } = await diagnose(admin, { nowMs });
    assert.ok(checked.includes('delayed delivery'));
    const lines = findings.map(({ problem, affected }) => `${problem} ${affected.join()}`);
    return [...lines, ...remarks].join('\n');
  };
  const until = (pattern: RegExp) => eventually(async () => assert.match(await told(), pattern));

  await admin.createTopics([{ name: 'notes' }]);
  const later = { 'deliver-after': String(MINUTE_MS) };
  await producer.send({ topic, key: 'large', value: 'x'.repeat(2000), headers: later });
  await producer.send({ topic, key: 'cancelled', headers: later });
  await producer.send({ topic, key: 'cancelled', headers: { 'deliver-cancel': '' } });
  await producer.send({ topic, key: 'schedule', headers: { 'deliver-cron': '@yearly' } });
  await until(/^$/);

  await set('notes', 'max.message.bytes', '1000');
  advance(MINUTE_MS);
  await until(/^DelayedRecordsRefused notes: MESSAGE_TOO_LARGE, in the log of broker 1$/);
  // From ten on, these would be told as the lost records of a producer.
  const gauges = (await admin.describeGauges(1)) ?? [];
  assert.ok(!gauges.some(({ name }) => name === 'odradek_recently_refused_batches'));
  await set('notes', 'max.message.bytes', '10000');
  advance(MINUTE_MS + 1000);
  await until(/^$/);

  const writer = client.producer({ transactionalId: 'writer', transactionTimeoutMs: 600_000 });
  await writer.initTransactions();
  writer.beginTransaction();
  await writer.send({ topic, headers: later });
  advance(2 * MINUTE_MS);
  // The broker measures this with its monotonic clock, which cannot be moved.
  const describe = admin.describeGauges.bind(admin);
  t.mock.method(admin, 'describeGauges', async (...asked: Parameters<Admin['describeGauges']>) =>
    (await describe(...asked))?.map((each) =>
      each.name.endsWith('behind_seconds') ? { ...each, value: each.value * 1000 } : each,
    ),
  );
  await until(/^DelayedRecordsLate notes on broker 1: .* open transaction writer, [^\n]*notes-0$/);

  await set(topic, 'delayed.delivery.enable', 'false');
  await until(/^The delivery of delayed records to notes is paused[^\n]*$/);
  await writer.abortTransaction();
});
