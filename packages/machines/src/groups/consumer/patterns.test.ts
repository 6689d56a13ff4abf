/** Subscriptions to patterns: when topics are looked up, and who gets what is found. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { Trial } from '../testing/trial.ts';
import { beat, settleAll, TrialConsumer } from '../testing/trial-consumer.ts';

suite('subscriptions to patterns', () => {
  const byPattern = { subscribedTopicRegex: 'or*' };

  test('the topics that match are given once they have been looked up', () => {
    const trial = new Trial();
    trial.topics.put('orders', 1);
    trial.topics.put('other', 1);
    trial.holdsLookups = true;
    const a = new TrialConsumer(trial, 'a', byPattern);
    assert.deepEqual(a.join().assignment, []);
    for (const lookUp of trial.heldLookups) lookUp();
    const { assignment } = a.beat();
    assert.deepEqual(assignment, [{ topicId: trial.topics.byName('orders')?.id, partitions: [0] }]);
  });

  test('a pattern that cannot be read is refused, with the reason', () => {
    const trial = new Trial();
    const reply = new TrialConsumer(trial, 'a', { subscribedTopicRegex: 'a[' }).join();
    assert.equal(reply.errorCode, errorCode.INVALID_REGULAR_EXPRESSION);
    assert.match(reply.errorMessage ?? '', /`a\[` is not a valid .*missing closing \]/);
    assert.equal(trial.log.length, 0);
  });

  test('topics that the client may not see do not match', () => {
    const trial = new Trial();
    trial.topics.put('orders', 1);
    beat(trial, {
      memberId: 'a',
      rebalanceTimeoutMs: 1_000,
      topicPartitions: [],
      subscribedTopicRegex: 'or*',
      mayDescribe: (name) => name !== 'orders',
    });
    const described = trial.groups.consumers.describe('g');
    assert.deepEqual(described.members[0]?.targetAssignment.topicPartitions, []);
  });

  test('new topics that match are found, but not more often than every ten seconds', () => {
    const trial = new Trial();
    trial.topics.put('orders', 1);
    const a = new TrialConsumer(trial, 'a', byPattern);
    a.join();
    a.beat();
    trial.topics.put('orbits', 1);
    trial.groups.topicsChanged(new Set(['orbits']), { hasNew: true });
    a.beat();
    a.settle();
    assert.equal(a.owned.length, 1);
    trial.pass(10_001);
    a.beat();
    a.beat();
    a.settle();
    assert.equal(a.owned.length, 2);
  });

  test('a member that changes to a pattern without topics hands over its partitions', () => {
    const trial = new Trial();
    trial.topics.put('orders', 2);
    const [a, b] = ['a', 'b'].map((name) => new TrialConsumer(trial, name, byPattern));
    assert.ok(a !== undefined && b !== undefined);
    a.join();
    b.join();
    settleAll(trial, [a, b]);
    assert.equal(a.owned[0]?.partitions.length, 1);
    b.subscribe({ subscribedTopicRegex: 'none*' });
    trial.pass(10_001);
    settleAll(trial, [a, b]);
    assert.deepEqual([a.owned[0]?.partitions.length, b.owned], [2, []]);
  });

  test('the first lookup makes an epoch even if nothing matches, as in Kafka after 4.4.0', () => {
    const trial = new Trial();
    trial.holdsLookups = true;
    const a = new TrialConsumer(trial, 'a', byPattern);
    assert.equal(a.join().memberEpoch, 1);
    for (const lookUp of trial.heldLookups) lookUp();
    trial.holdsLookups = false;
    assert.equal(a.beat().memberEpoch, 2);
    trial.topics.put('orders', 3);
    trial.groups.topicsChanged(new Set(['orders']), { hasNew: true });
    trial.pass(10_001);
    a.beat();
    a.beat();
    a.settle();
    assert.deepEqual([a.epoch, a.owned[0]?.partitions], [3, [0, 1, 2]]);
  });

  test('the last member with a pattern takes it along', () => {
    const trial = new Trial();
    trial.topics.put('orders', 1);
    const a = new TrialConsumer(trial, 'a', byPattern);
    const b = new TrialConsumer(trial, 'b', { subscribedTopicNames: ['orders'] });
    a.join();
    b.join();
    a.leave();
    settleAll(trial, [b]);
    assert.equal(b.owned.length, 1);
    const patterns = trial.log.flatMap(({ entry }) =>
      entry.type === 'consumer-pattern' ? [entry.value === null] : [],
    );
    assert.deepEqual(patterns, [false, true]);
  });
});
