import assert from 'node:assert/strict';
import test from 'node:test';
import type { LinkedPartitionStatus } from '@odradek/client/any-world';
import { troublesOf } from './health.ts';

function troublesWith(...given: Partial<LinkedPartitionStatus>[]) {
  const partitions = given.map(
    (each, partition) =>
      ({ topic: 't', partition, state: 'WAITING', ...each }) as LinkedPartitionStatus,
  );
  const topic = {
    name: 't',
    topicId: '',
    sourceTopicId: '',
    state: 'mirroring',
    partitions,
  } as const;
  return troublesOf({ name: 'old', settings: {}, topics: [topic], sync: undefined });
}

test('partitions share a trouble if they have the same code, whatever their messages say', () => {
  const troubles = troublesWith(
    { problemCode: 'link.copy-interrupted', problem: 'no response' },
    { problemCode: 'link.copy-interrupted', problem: 'other words' },
    { problemCode: 'link.access-denied', problem: 'no response' },
  );
  assert.deepEqual(
    troubles.map(({ code, message }) => [code, message]),
    [
      ['link.copy-interrupted', 'the copy of t may be behind by any time: in t-0, no response'],
      ['link.access-denied', 'the copy of t may be behind by any time: no response'],
    ],
  );
});

test('a message keeps words that look like a partition', () => {
  const problem = 'invalid credentials with SASL mechanism SCRAM-SHA-512';
  const [trouble] = troublesWith({ problemCode: 'link.access-denied', problem });
  assert.ok(trouble?.message.endsWith(problem));
});

test('the advice follows the code', () => {
  const adviceFor = (problemCode: string) =>
    troublesWith({ state: 'FAILED', problemCode, problem: 'the same words' })[0]!.advice;
  assert.match(adviceFor('link.source-topic-deleted'), /links fail-over old /);
  assert.match(adviceFor('link.settings-unusable'), /links alter old\./);
});

test('a problem without a known code is a trouble, and its text is not interpreted', () => {
  const problem = 'the topic was deleted at the source';
  for (const problemCode of [undefined, 'link.later', 'constructor']) {
    const troubles = troublesWith(
      { state: 'FAILED', problem, problemCode },
      { state: 'FAILED', problem, problemCode, divergedOffset: 3 },
      { state: 'WAITING', problem, problemCode },
    );
    assert.deepEqual(
      troubles.map(({ kind, code }) => `${kind} ${code}`),
      ['failed link.unclassified', 'failed link.unclassified', 'lagging link.unclassified'],
    );
    assert.ok(troubles.every(({ message }) => message.endsWith(problem)));
    assert.match(troubles[1]!.advice, /links recover old /);
  }
});
