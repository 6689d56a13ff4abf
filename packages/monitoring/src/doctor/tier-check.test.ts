import assert from 'node:assert/strict';
import test from 'node:test';
import { type BrokerGauge, type Patient, textOf } from './check.ts';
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
    assert.deepEqual(symptoms?.RemoteStorageFails?.map(textOf), [`broker 1: refused (${outlook})`]);
  }
});

const records = { topic: 'eu-1.pay', partition: 2, fromOffset: 10, toOffset: 20 };

async function findingFor(problem: Pick<BrokerGauge, 'subject' | 'code' | 'records'>) {
  const gauge = { broker: 1, name: 'odradek_remote_storage_unreadable', value: 1, ...problem };
  const [finding] = findingsOf((await checkTier({} as Patient, [gauge]))!);
  const deleted = /`odradek delete-records (.+?)`/.exec(finding!.steps.join())?.[1];
  return { ...finding!, deleted };
}

test('the advice deletes up to the last unreadable offset, whatever the wording of the message', async () => {
  for (const code of ['tier.records-missing', 'tier.segment-unreadable']) {
    const first = await findingFor({
      code,
      records,
      subject: 'eu-1.pay-2, offsets 10 to 19: a/b is missing',
    });
    assert.equal(first.deleted, 'eu-1.pay:2:20');
    assert.deepEqual(first.codes, [code]);
    for (const subject of ['ten records are gone', 'other-0: a/ lacks offsets 0 to 99']) {
      const { steps, affected } = await findingFor({ code, records, subject });
      assert.deepEqual(steps, first.steps);
      assert.deepEqual(affected, [`broker 1: ${subject} [${code}]`]);
    }
  }
});

test('a problem without a code, or with another one, is a finding that names no records to delete', async () => {
  const subject = 'pay-0: a/ of file:///tier lacks offsets 0 to 99';
  for (const rest of [{}, { code: 'tier.start-unexplained' }, { code: 'tier.later', records }]) {
    const { problem, deleted } = await findingFor({ subject, ...rest });
    assert.deepEqual([problem, deleted], ['RemoteRecordsUnreadable', 'TOPIC:PARTITION:OFFSET']);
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
