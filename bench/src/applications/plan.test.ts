import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planOf } from './plan.ts';

function planned(words: string): string[][] {
  return planOf(words.split(' ')).map((cases) =>
    cases.map(({ load, client, measurements }) => `${load.name} ${client} ${measurements}`),
  );
}

test('counts never share brokers with timed steps', () => {
  assert.deepEqual(planned('keyed one-node'), [
    ['keyed franz-go fixed,sustained', 'keyed java fixed', 'keyed librdkafka fixed'],
    ['keyed franz-go counts'],
  ]);
});

test('a measurement that is named is made for every selected case', () => {
  assert.deepEqual(planned('10-groups three-nodes counts'), [
    ['10-groups franz-go counts', '10-groups java counts'],
  ]);
});

test('a load runs only with its clients and sizes', () => {
  assert.deepEqual(planned('new-connections'), [['new-connections librdkafka fixed']]);
  assert.deepEqual(planned('batched-lz4 librdkafka'), []);
});
