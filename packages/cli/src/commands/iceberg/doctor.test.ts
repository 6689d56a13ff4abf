/** No worker runs here: the reports and statuses are those that one has left. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '@odradek/client';
import { diagnose } from '@odradek/monitoring';
import { tableReportText } from '@odradek/operations/iceberg';
import { Stage } from '../../testing/stage.ts';

const HOUR = 3_600_000;

test('the doctor judges the group of a table only as a table, until its connector is deleted', async () => {
  await using stage = await Stage.start();
  await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
  const admin = client.admin();
  const producer = client.producer();
  await admin.createTopics([
    { name: 'orders', partitions: 1, configs: { 'retention.ms': String(10 * HOUR) } },
    { name: '_connect-status', partitions: 1, configs: { 'cleanup.policy': 'compact' } },
  ]);
  const nowMs = Date.now();
  await producer.sendAll(
    [1, 2, 3].map(() => ({ topic: 'orders', value: '{}', timestamp: nowMs - HOUR / 2 })),
  );
  const setStatus = (value: string | null) =>
    producer.send({ topic: '_connect-status', key: 'status-connector-lake', value });
  const problemsAfter = async (ageMs: number, intervalMs = 60_000) => {
    const times = { completeMs: nowMs - ageMs, progressMs: nowMs - ageMs, intervalMs };
    const metadata = tableReportText({ table: 'topics.orders', uuid: 'u', ...times });
    await admin.alterGroupOffsets('connect-lake', [
      { topic: 'orders', partition: 0, offset: 1, metadata },
    ]);
    const { findings, notChecked } = await diagnose(admin, { watchMs: 1 });
    assert.deepEqual(notChecked, []);
    return findings.map(({ problem }) => problem);
  };

  await setStatus('{"state":"STOPPED","worker_id":"w","generation":1}');
  assert.deepEqual(await problemsAfter(HOUR, HOUR), []);
  assert.deepEqual(await problemsAfter(HOUR), ['TableStalled']);
  assert.deepEqual(await problemsAfter(6 * HOUR), ['TableRetentionNear', 'TableStalled']);
  const { out } = await stage.run('doctor');
  assert.match(out, /topics.orders lacks 2 records of orders[^]*iceberg status orders --bootstrap/);
  const status = await stage.run('iceberg status');
  assert.match(status.out, /stalled +2 +216\d\d s +lake[^]*connector is unknown[^]*retention will/);
  assert.equal(status.status, 1);

  await setStatus(null);
  assert.deepEqual(await problemsAfter(6 * HOUR), []);
  assert.match((await stage.run('doctor')).out, /have no connector for them: connect-lake/);
  assert.deepEqual(await problemsAfter(HOUR, HOUR), []);
});
