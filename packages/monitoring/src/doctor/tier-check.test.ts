import assert from 'node:assert/strict';
import test from 'node:test';
import type { Patient } from './check.ts';
import { findingsOf } from './findings.ts';
import { checkTier } from './tier-check.ts';

test('a failing store is named with the time that the fullest disk has left', async () => {
  const directories = [7_200_000, 18_000_000].map((usableBytes) => ({ broker: 1, usableBytes }));
  const patient = {
    admin: { describeLogDirectories: async () => directories },
  } as unknown as Patient;
  const outlooks = [
    [1000, 'its disk lasts about 2 hours at the current rate'],
    [0, 'its tiered topics do not grow now'],
    [Number.NaN, 'it is unknown how long its disk lasts'],
  ] as const;
  for (const [value, outlook] of outlooks) {
    const symptoms = await checkTier(patient, [
      { broker: 1, name: 'odradek_remote_storage_failing', subject: 'refused', value: 1 },
      { broker: 1, name: 'odradek_remote_storage_input_bytes_per_second', subject: '', value },
    ]);
    assert.deepEqual(symptoms?.RemoteStorageFails, [`broker 1: refused (${outlook})`]);
  }
});

test('the advice deletes up to the last unreadable offset, and nothing if none is named', async () => {
  for (const [subject, argument] of [
    ['eu-1.pay-2, offsets 10 to 19: a/b is missing in file:///tier', 'eu-1.pay:2:20'],
    ['pay-0: a/ of file:///tier lacks offsets 0 to 99', 'pay:0:100'],
    ['pay-0: a/ of file:///tier lacks offset 7', 'pay:0:8'],
    ['pay-0 starts at offset 50, but no deletion after 0 is known', 'TOPIC:PARTITION:OFFSET'],
  ] as const) {
    const gauge = { broker: 1, name: 'odradek_remote_storage_unreadable', subject, value: 1 };
    const [finding] = findingsOf((await checkTier({} as Patient, [gauge]))!);
    assert.equal(/`odradek delete-records (.+?)`/.exec(finding!.steps.join())?.[1], argument);
  }
});

test('a store that is not shared comes before the records that seem lost because of it', () => {
  const [first] = findingsOf({ RemoteRecordsUnreadable: ['a'], RemoteStoreNotShared: ['b'] });
  assert.equal(first?.problem, 'RemoteStoreNotShared');
});

test('records are not given up while brokers have different stores', async () => {
  const gauges = [
    ['unreadable', 'pay-0: a/ of file:///typo lacks offsets 0 to 99'],
    ['unshared', 'file:///typo has nothing from broker 2'],
  ].map(([kind, subject = '']) => ({
    broker: 1,
    name: `odradek_remote_storage_${kind}`,
    subject,
    value: 1,
  }));
  const findings = findingsOf((await checkTier({} as Patient, gauges))!);
  assert.deepEqual(
    findings.map(({ problem, affectedCount }) => [problem, affectedCount]),
    [['RemoteStoreNotShared', 2]],
  );
});
