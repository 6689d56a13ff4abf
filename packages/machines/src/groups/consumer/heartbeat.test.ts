/** What members of consumer groups are told: coming, going, epochs, and what they get to read. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { Trial } from '../testing/trial.ts';
import { beat, settleAll, TrialConsumer } from '../testing/trial-consumer.ts';

function trialOf(partitionCount: number): { readonly trial: Trial; readonly topicId: string } {
  const trial = new Trial();
  return { trial, topicId: trial.topics.put('t', partitionCount) };
}

function stateOf(trial: Trial): string {
  return trial.groups.consumers.describe('g').groupState;
}

suite('joining a consumer group', () => {
  test('the first member gets all partitions, in the epoch after the first', () => {
    const { trial, topicId } = trialOf(3);
    const reply = new TrialConsumer(trial, 'a').join();
    assert.deepEqual(reply, {
      errorCode: 0,
      errorMessage: null,
      memberId: 'a',
      memberEpoch: 2,
      heartbeatIntervalMs: 5_000,
      assignment: [{ topicId, partitions: [0, 1, 2] }],
    });
    assert.equal(stateOf(trial), 'Stable');
  });

  test('a second member gets its share once the first has given it up', () => {
    const { trial, topicId } = trialOf(4);
    const a = new TrialConsumer(trial, 'a');
    const b = new TrialConsumer(trial, 'b');
    a.join();
    a.settle();
    assert.deepEqual(b.join().assignment, []);
    assert.equal(stateOf(trial), 'Reconciling');
    // The first is told, in its own epoch, and goes on to the next once it has given up.
    assert.deepEqual(a.beat().assignment, [{ topicId, partitions: [0, 1] }]);
    assert.equal(a.epoch, 2);
    assert.equal(b.beat().assignment, null);
    a.settle();
    assert.equal(a.epoch, 3);
    assert.deepEqual(b.beat().assignment, [{ topicId, partitions: [2, 3] }]);
    settleAll(trial, [a, b]);
    assert.equal(stateOf(trial), 'Stable');
  });

  test('a topic that does not exist yet is given as soon as it does', () => {
    const trial = new Trial();
    const a = new TrialConsumer(trial, 'a');
    assert.deepEqual(a.join().assignment, []);
    a.beat();
    const topicId = trial.topics.put('t', 1);
    assert.equal(a.beat().assignment, null);
    trial.groups.topicsChanged(new Set(['t']), { hasNew: true });
    assert.deepEqual(a.beat().assignment, [{ topicId, partitions: [0] }]);
  });

  test('more partitions of a topic are given to those who read it', () => {
    const { trial, topicId } = trialOf(1);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    trial.topics.put('t', 2);
    trial.groups.topicsChanged(new Set(['t']), { hasNew: false });
    assert.deepEqual(a.beat().assignment, [{ topicId, partitions: [0, 1] }]);
    assert.equal(a.epoch, 3);
  });

  test('there is no room beyond group.consumer.max.size, except for members', () => {
    const { trial } = trialOf(1);
    trial.consumer.sizeMax = 1;
    const a = new TrialConsumer(trial, 'a');
    a.join();
    const refused = new TrialConsumer(trial, 'b').join();
    assert.equal(refused.errorCode, errorCode.GROUP_MAX_SIZE_REACHED);
    assert.equal(a.beat().errorCode, 0);
  });

  test('the assignor that most members ask for is used, else the first configured one', () => {
    const { trial } = trialOf(2);
    const assignorOf = (): string => trial.groups.consumers.describe('g').assignorName;
    new TrialConsumer(trial, 'a').join();
    assert.equal(assignorOf(), 'uniform');
    const wishes = { subscribedTopicNames: ['t'], serverAssignor: 'range' };
    new TrialConsumer(trial, 'b', wishes).join();
    assert.equal(assignorOf(), 'range');
  });

  test('another assignor leads to another target', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    const { memberEpoch } = a.join();
    assert.equal(a.beat({ serverAssignor: 'uniform' }).memberEpoch, memberEpoch);
    assert.equal(a.beat({ serverAssignor: 'range' }).memberEpoch, memberEpoch + 1);
  });

  test('the first member of an emptied group does not wait for the interval', () => {
    const { trial } = trialOf(2);
    const times = trial.consumer.timesOf('g');
    trial.consumer.timesOf = () => ({ ...times, assignmentIntervalMs: 1_000 });
    const a = new TrialConsumer(trial, 'a');
    a.join();
    a.beat({ memberEpoch: -1 });
    assert.equal(new TrialConsumer(trial, 'b').join().assignment?.[0]?.partitions.length, 2);
  });

  test('targets are not computed more often than the interval allows', () => {
    const { trial, topicId } = trialOf(2);
    const times = trial.consumer.timesOf('g');
    trial.consumer.timesOf = () => ({ ...times, assignmentIntervalMs: 1_000 });
    const a = new TrialConsumer(trial, 'a');
    const b = new TrialConsumer(trial, 'b');
    a.join();
    a.settle();
    trial.pass(10);
    b.join();
    assert.equal(stateOf(trial), 'Assigning');
    assert.equal(a.beat().assignment, null);
    trial.pass(1_000);
    assert.deepEqual(a.beat().assignment, [{ topicId, partitions: [0] }]);
  });
});

suite('epochs of members', () => {
  test('a member that is ahead, or too far behind, is fenced', () => {
    const { trial, topicId } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    trial.topics.put('t', 3);
    trial.groups.topicsChanged(new Set(['t']), { hasNew: false });
    a.beat();
    assert.equal(a.epoch, 3);
    const owned = [{ topicId, partitions: [0, 1] }];
    const codeOf = (memberEpoch: number, topicPartitions: typeof owned | null): number =>
      beat(trial, { memberId: 'a', memberEpoch, topicPartitions }).errorCode;
    assert.equal(codeOf(4, owned), errorCode.FENCED_MEMBER_EPOCH);
    // An answer may have been lost: the epoch before is fine with a part of what it has now.
    assert.equal(codeOf(2, owned), errorCode.NONE);
    assert.equal(codeOf(2, null), errorCode.FENCED_MEMBER_EPOCH);
    assert.equal(codeOf(2, [{ topicId, partitions: [9] }]), errorCode.FENCED_MEMBER_EPOCH);
    assert.equal(codeOf(1, owned), errorCode.FENCED_MEMBER_EPOCH);
  });

  test('a member that comes again gets again what it had', () => {
    const { trial, topicId } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    const { assignment, memberEpoch } = a.join();
    assert.deepEqual(assignment, [{ topicId, partitions: [0, 1] }]);
    assert.equal(memberEpoch, 2);
  });

  test('who is not a member must join; a group that is not there has none', () => {
    const { trial } = trialOf(1);
    const unknown = beat(trial, { memberId: 'x', memberEpoch: 1 });
    assert.equal(unknown.errorCode, errorCode.GROUP_ID_NOT_FOUND);
    new TrialConsumer(trial, 'a').join();
    const stranger = beat(trial, { memberId: 'x', memberEpoch: 1 });
    assert.equal(stranger.errorCode, errorCode.UNKNOWN_MEMBER_ID);
  });

  test('a full request is answered in full', () => {
    const { trial, topicId } = trialOf(1);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    const owned = [{ topicId, partitions: [0] }];
    assert.equal(a.beat({ topicPartitions: owned }).assignment, null);
    const full = {
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['t'],
      topicPartitions: owned,
    };
    assert.deepEqual(a.beat(full).assignment, owned);
  });

  test('a heartbeat that says nothing new writes nothing', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    a.join();
    a.settle();
    a.beat();
    const before = trial.log.length;
    a.beat();
    a.beat({ subscribedTopicNames: ['t'] });
    assert.equal(trial.log.length, before);
  });
});

suite('leaving a consumer group', () => {
  test('what a member had goes to the others', () => {
    const { trial, topicId } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    const b = new TrialConsumer(trial, 'b');
    a.join();
    b.join();
    settleAll(trial, [a, b]);
    assert.equal(a.leave().memberEpoch, -1);
    assert.deepEqual(b.beat().assignment, [{ topicId, partitions: [0, 1] }]);
    b.leave();
    assert.equal(stateOf(trial), 'Empty');
  });

  test('a silent member is taken out after its session', () => {
    const { trial, topicId } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    const b = new TrialConsumer(trial, 'b');
    a.join();
    b.join();
    settleAll(trial, [a, b]);
    trial.pass(44_000);
    b.beat();
    trial.pass(2_000);
    assert.deepEqual(b.beat().assignment, [{ topicId, partitions: [0, 1] }]);
    assert.equal(a.beat().errorCode, errorCode.UNKNOWN_MEMBER_ID);
  });

  test('one that does not give up in time is taken out, however lively', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    const b = new TrialConsumer(trial, 'b');
    a.join();
    a.settle();
    b.join();
    a.beat();
    for (let seconds = 0; seconds < 60; seconds += 10) {
      trial.pass(10_000);
      b.beat();
      if (seconds < 50) assert.equal(a.beat().errorCode, 0);
    }
    assert.equal(a.beat().errorCode, errorCode.UNKNOWN_MEMBER_ID);
    b.beat();
    b.settle();
    assert.equal(stateOf(trial), 'Stable');
  });

  test('one that gives up in time stays', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    const b = new TrialConsumer(trial, 'b');
    a.join();
    a.settle();
    b.join();
    a.beat();
    trial.pass(30_000);
    a.settle();
    b.beat();
    trial.pass(40_000);
    assert.equal(a.beat().errorCode, 0);
  });

  test('a group that is loaded gives its members a session', () => {
    const { trial } = trialOf(1);
    new TrialConsumer(trial, 'a').join();
    trial.pass(40_000);
    trial.groups = trial.reload();
    trial.pass(44_000);
    assert.equal(trial.groups.consumers.describe('g').members.length, 1);
    trial.pass(1_001);
    assert.equal(trial.groups.consumers.describe('g').members.length, 0);
  });
});

suite('static members of a consumer group', () => {
  const wishes = { subscribedTopicNames: ['t'], instanceId: 'i' };

  test('one that leaves for a while gets back what it had, under another id', () => {
    const { trial, topicId } = trialOf(2);
    const other = new TrialConsumer(trial, 'other');
    const a = new TrialConsumer(trial, 'a', wishes);
    a.join();
    other.join();
    settleAll(trial, [a, other]);
    const had = a.partitionsOf(topicId);
    assert.equal(a.leave(-2).memberEpoch, -2);
    assert.equal(other.beat().assignment, null);
    const again = new TrialConsumer(trial, 'a2', wishes).join();
    assert.deepEqual(again.assignment, [{ topicId, partitions: had }]);
    assert.equal(a.beat().errorCode, errorCode.FENCED_INSTANCE_ID);
    assert.equal(trial.groups.consumers.describe('g').members.length, 2);
  });

  test('an instance that is in use is not given away', () => {
    const { trial } = trialOf(2);
    new TrialConsumer(trial, 'a', wishes).join();
    const refused = new TrialConsumer(trial, 'b', wishes).join();
    assert.equal(refused.errorCode, errorCode.UNRELEASED_INSTANCE_ID);
  });

  test('one that joins again, since it heard no answer, hears the same once more', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a', wishes);
    const first = a.join();
    assert.equal(first.errorCode, errorCode.NONE);
    assert.deepEqual(a.join(), first);
    assert.equal(trial.groups.consumers.describe('g').members.length, 1);
  });

  test('one that does not come back is taken out after its session', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a', wishes);
    a.join();
    a.leave(-2);
    trial.pass(45_001);
    assert.equal(stateOf(trial), 'Empty');
  });

  test('one that comes back under the same id has a session of its own', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a', wishes);
    a.join();
    a.leave(-2);
    trial.pass(40_000);
    a.join();
    trial.pass(40_000);
    assert.equal(stateOf(trial), 'Stable');
    trial.pass(5_001);
    assert.equal(stateOf(trial), 'Empty');
  });

  test('an unknown instance is told so', () => {
    const { trial } = trialOf(2);
    new TrialConsumer(trial, 'x').join();
    const reply = beat(trial, { memberId: 'a', memberEpoch: 3, instanceId: 'nobody' });
    assert.equal(reply.errorCode, errorCode.UNKNOWN_MEMBER_ID);
  });
});

suite('pauses between heartbeats', () => {
  test('are short while a group changes, and as configured when it is calm', () => {
    const { trial } = trialOf(2);
    const a = new TrialConsumer(trial, 'a');
    const b = new TrialConsumer(trial, 'b');
    assert.equal(a.join().heartbeatIntervalMs, 5_000);
    a.settle();
    assert.equal(b.join().heartbeatIntervalMs, 500);
    assert.equal(a.beat().heartbeatIntervalMs, 500);
    settleAll(trial, [a, b]);
    trial.pass(5_000);
    assert.equal(a.beat().heartbeatIntervalMs, 5_000);
    assert.equal(b.beat().heartbeatIntervalMs, 5_000);
  });
});
