import assert from 'node:assert/strict';
import test from 'node:test';
import type { Patient } from './check.ts';
import { tierSymptoms } from './tier-check.ts';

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
    const { RemoteStorageFails } = await tierSymptoms(patient, [
      { broker: 1, name: 'odradek_remote_storage_failing', subject: 'refused', value: 1 },
      { broker: 1, name: 'odradek_remote_storage_input_bytes_per_second', subject: '', value },
    ]);
    assert.deepEqual(RemoteStorageFails, [`broker 1: refused (${outlook})`]);
  }
});
