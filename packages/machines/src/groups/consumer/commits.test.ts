/** Offsets of consumer groups: who may commit and fetch them, and when they go. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { Trial } from '../testing/trial.ts';
import { beat, TrialConsumer } from '../testing/trial-consumer.ts';

function trialOf(partitionCount: number): { readonly trial: Trial; readonly topicId: string } {
  const trial = new Trial({ initialRebalanceDelayMs: 0, subscribedTopics: () => ['t'] });
  return { trial, topicId: trial.topics.put('t', partitionCount) };
}

function typeOf(trial: Trial): string | undefined {
  return trial.groups.list({ states: [], types: [] })[0]?.groupType;
}

suite('offsets of consumer groups', () => {
  test('are committed in the epoch of the member, or in an earlier one in which it had them', () => {
    const { trial, topicId } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    a.settle();
    trial.topics.put('t', 4);
    trial.groups.topicsChanged(new Set(['t']), { hasNew: false });
    a.beat();
    assert.equal(a.epoch, 3);
    const commit = (generationId: number, partitionIndex: number, more: object = {}): number => {
      const partition = { committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' };
      const partitions = [{ partitionIndex, ...partition }];
      const topics = [{ topic: 't', topicId, partitions }];
      return trial.commit({ memberId: 'a', generationId, topics, ...more });
    };
    assert.equal(commit(3, 3), 0);
    assert.equal(commit(2, 0), 0);
    assert.equal(commit(2, 3), errorCode.STALE_MEMBER_EPOCH);
    assert.equal(commit(4, 0), errorCode.STALE_MEMBER_EPOCH);
    assert.equal(commit(3, 0, { memberId: 'x' }), errorCode.UNKNOWN_MEMBER_ID);
    assert.equal(commit(-1, 0, { memberId: '' }), errorCode.UNKNOWN_MEMBER_ID);
    assert.equal(commit(3, 0, { knowsMemberEpochs: false }), errorCode.UNSUPPORTED_VERSION);
    const inTransaction = { isTransactional: true };
    assert.equal(commit(4, 0, inTransaction), errorCode.STALE_MEMBER_EPOCH);
    const older = { ...inTransaction, knowsMemberEpochs: false };
    assert.equal(commit(4, 0, older), errorCode.ILLEGAL_GENERATION);
    assert.equal(commit(-1, 0, { ...inTransaction, memberId: '' }), 0);
  });

  test('of a deleted topic are not stored for the one that replaces it', () => {
    const { trial } = trialOf(1);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    a.settle();
    trial.topics.remove('t');
    const topicId = trial.topics.put('t', 1);
    trial.groups.topicsChanged(new Set(['t']), { hasNew: true });
    const stored = (committedOffset: number): number[] => {
      const offset = { committedOffset, committedLeaderEpoch: 4, committedMetadata: '' };
      const topics = [{ topic: 't', topicId, partitions: [{ partitionIndex: 0, ...offset }] }];
      assert.equal(trial.commit({ memberId: 'a', generationId: a.epoch, topics }), 0);
      return Array.from(trial.groups.offsets.committed(), ({ offset }) => offset);
    };
    assert.deepEqual(stored(900), []);
    a.beat();
    assert.deepEqual(stored(900), [], 'while it gives up the old partition');
    a.settle();
    assert.deepEqual(stored(1), [1]);
  });

  test('are told to members in their epoch, and to those who do not say who they are', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    const fetch = (memberId: string | null, memberEpoch: number): number => {
      const what = { groupId: 'g', topics: null, requireStable: false };
      const fetched = trial.groups.offsets.fetch({ ...what, memberId, memberEpoch });
      return typeof fetched === 'number' ? fetched : 0;
    };
    assert.equal(fetch(null, -1), 0);
    assert.equal(fetch('a', a.epoch), 0);
    assert.equal(fetch('a', a.epoch + 1), errorCode.STALE_MEMBER_EPOCH);
    assert.equal(fetch('x', a.epoch), errorCode.UNKNOWN_MEMBER_ID);
  });

  test('of topics that are read are neither deleted nor expired; the rest goes with the group', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    trial.commit({ memberId: 'a', generationId: a.epoch }, 1, 't');
    const topics = [{ topic: 't', partitions: [0] }];
    const { reply } = trial.groups.offsets.delete({ groupId: 'g', topics }, trial.now);
    const code = reply.topics[0]?.partitions[0]?.errorCode;
    assert.equal(code, errorCode.GROUP_SUBSCRIBED_TO_TOPIC);
    const tooOldMs = trial.options.offsetsRetentionMs + 1;
    for (let passed = 0; passed < 3; passed++) trial.run(trial.groups.cleanUp(trial.now));
    assert.equal(trial.offset('t'), 1);
    a.leave();
    trial.nowMs += tooOldMs;
    trial.run(trial.groups.cleanUp(trial.now));
    assert.equal(trial.offset('t'), -1);
    assert.equal(typeOf(trial), undefined);
    assert.deepEqual(trial.reload().list({ states: [], types: [] }), []);
  });

  test('that are old are kept for the retention time after the last member has left', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    trial.commit({ memberId: 'a', generationId: a.epoch }, 1, 't');
    const offsetAfter = (ms: number): number => {
      trial.nowMs += ms;
      trial.run(trial.groups.cleanUp(trial.now));
      return trial.offset('t');
    };
    const { offsetsRetentionMs } = trial.options;
    assert.equal(offsetAfter(2 * offsetsRetentionMs), 1);
    a.leave();
    assert.deepEqual([offsetAfter(offsetsRetentionMs - 1), offsetAfter(1)], [1, -1]);
  });

  test('a group that is deleted leaves nothing', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    const remove = (): number => {
      const { reply, effects } = trial.groups.deleteGroup('g', trial.now);
      trial.run(effects);
      return reply;
    };
    assert.equal(remove(), errorCode.NON_EMPTY_GROUP);
    a.leave();
    assert.equal(remove(), 0);
    assert.equal(remove(), errorCode.GROUP_ID_NOT_FOUND);
    assert.deepEqual(trial.reload().list({ states: [], types: [] }), []);
    assert.equal(
      beat(trial, { memberId: 'a', memberEpoch: 3 }).errorCode,
      errorCode.GROUP_ID_NOT_FOUND,
    );
  });
});
