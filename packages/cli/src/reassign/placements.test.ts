import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { TopicDescription } from '@odradek/client';
import * as fc from 'fast-check';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { brokerIds, namesDirectory, readPlan, spread } from './placements.ts';

function topicOf(placements: readonly (readonly number[])[]): TopicDescription {
  const partitions = placements.map((replicas, partition) => ({
    partition,
    leader: replicas[0] ?? -1,
    leaderEpoch: 0,
    replicas,
    inSyncReplicas: replicas,
    offlineReplicas: [],
  }));
  return { name: 't', id: 'AAAAAAAAAAAAAAAAAAAAAQ', isInternal: false, partitions };
}

suite('spreading topics over brokers', () => {
  test('is even, and keeps the replication factor', async () => {
    const replicas = fc.uniqueArray(fc.integer({ min: 1, max: 6 }), { minLength: 1, maxLength: 3 });
    const brokers = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { minLength: 3, maxLength: 6 });
    const topics = fc.array(replicas, { minLength: 1, maxLength: 20, size: 'max' });
    await fc.assert(
      fc.property(topics, brokers, (before, ids) => {
        const after = spread([topicOf(before)], ids);
        const total = before.flat().length;
        for (const [index, { replicas: placed }] of after.entries()) {
          assert.equal(placed.length, before[index]?.length);
          assert.equal(new Set(placed).size, placed.length);
          assert.ok(placed.every((id) => ids.includes(id)));
        }
        for (const id of ids) {
          const count = after.filter(({ replicas: placed }) => placed.includes(id)).length;
          assert.ok(count <= Math.ceil(total / ids.length) + 2, `${count} of ${total} on ${id}`);
        }
      }),
    );
  });

  test('changes nothing if it is even already', () => {
    const before = [
      [1, 2, 3],
      [2, 3, 1],
      [3, 1, 2],
    ];
    assert.deepEqual(
      spread([topicOf(before)], [1, 2, 3]).map(({ replicas }) => replicas),
      before,
    );
  });

  test('only empties brokers that are not listed', () => {
    const before = [
      [1, 2],
      [2, 3],
      [3, 1],
    ];
    const after = spread([topicOf(before)], [1, 2, 4]).map(({ replicas }) => replicas);
    for (const [index, replicas] of after.entries()) {
      for (const id of before[index] ?? []) if (id !== 3) assert.ok(replicas.includes(id));
    }
    assert.equal(after.flat().filter((id) => id === 4).length, 2);
    assert.deepEqual(
      after.map(([leader]) => leader).toSorted(),
      [1, 2, 4],
      'each of the brokers leads',
    );
  });

  test('needs as many brokers as replicas', () => {
    assert.throws(() => spread([topicOf([[1, 2, 3]])], [1, 2]), CommandFailure);
  });
});

suite('plans', () => {
  test('have the format of Kafka’s tools', () => {
    const text = '{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[2,1]}]}';
    const [first] = readPlan(text, 'plan.json');
    assert.deepEqual(first, { topic: 't', partition: 0, replicas: [2, 1] });
    for (const bad of ['', '[]', '{"partitions":[{"topic":1}]}']) {
      assert.throws(() => readPlan(bad, 'plan.json'), CommandFailure);
    }
  });

  test('may name log directories, which is noticed', () => {
    const plan = (directory: string) =>
      `{"partitions":[{"topic":"t","partition":0,"replicas":[1],"log_dirs":["${directory}"]}]}`;
    assert.deepEqual(readPlan(plan('any'), 'plan.json').map(namesDirectory), [false]);
    assert.deepEqual(readPlan(plan('/d2'), 'plan.json').map(namesDirectory), [true]);
  });

  test('list each broker once, by id', () => {
    assert.deepEqual(brokerIds('brokers', '3,1'), [3, 1]);
    for (const bad of ['', '1,', '1,1', 'a', '-1']) {
      assert.throws(() => brokerIds('brokers', bad), UsageMistake);
    }
  });
});
