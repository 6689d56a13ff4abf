import assert from 'node:assert/strict';
import test from 'node:test';
import { findingsOf } from './findings.ts';
import { checkRecords } from './record-checks.ts';

test('a difference that two brokers have found is named once, and no broker is chosen', () => {
  const name = 'odradek_log_first_differing_offset';
  const [finding] = findingsOf(
    checkRecords([
      { broker: 1, name, subject: 'orders,0,differs,3,1,2', value: 7 },
      { broker: 2, name, subject: 'orders,0,differs,3,2,1', value: 7 },
      { broker: 2, name, subject: 'orders,1,lacks-records,2,1', value: 0 },
    ]),
  );
  assert.deepEqual(finding?.affected, [
    'orders-0: broker 3 has other records than brokers 1, 2, first at offset 7',
    'orders-1: broker 2 lacks records of broker 1, first at offset 0',
  ]);
  assert.match(finding.steps.join(), /cluster verify orders.*can-stop --broker ID/);
});

test('refused writes are named with their topic, broker and reason', () => {
  const name = 'odradek_recently_refused_batches';
  const [finding] = findingsOf(
    checkRecords([
      { broker: 2, name, subject: 'orders,timestamp', value: 10 },
      { broker: 2, name, subject: 'users,invalid', value: 9 },
    ]),
  );
  assert.deepEqual(finding?.affected, ['orders on broker 2: 10 batches (timestamp)']);
});
