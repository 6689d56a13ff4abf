import assert from 'node:assert/strict';
import test from 'node:test';
import { type Admin, isRetriableError } from '@odradek/client';
import { topicAtAnyBroker } from './topics.ts';

/** Each broker knows the topic by one of these ids, or is silent. */
function ask(...ids: (string | undefined)[]) {
  const admin = {
    describeCluster: async () => ({ brokers: ids.map((_, id) => ({ id })) }),
    describeTopics: async (_: unknown, { broker }: { broker: number }) => [
      { id: ids[broker] ?? assert.fail('no answer') },
    ],
  };
  return topicAtAnyBroker(admin as unknown as Admin, { name: 'orders', id: 'new' });
}

test('a topic is only gone if most brokers answer, and none knows it', async () => {
  assert.deepEqual(await ask('old', 'new', undefined), { id: 'new' });
  assert.equal(await ask('old', 'old', undefined), undefined);
  await assert.rejects(ask('old', undefined, undefined), isRetriableError);
});
