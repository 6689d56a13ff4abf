/** Share groups: who comes and goes, what is shared, and which state has to be there first. */

import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import type { TopicPartitions } from '../modern/partitions.ts';
import { type PartitionsReply } from '../modern/replies.ts';
import { Trial } from '../testing/trial.ts';
import { TrialConsumer } from '../testing/trial-consumer.ts';
import { checkShareHeartbeat, type ShareHeartbeat } from './requests.ts';

class Sharer {
  readonly memberId: string;
  epoch = 0;
  assigned: readonly TopicPartitions[] = [];
  readonly #trial: Trial;

  constructor(trial: Trial, memberId: string) {
    this.#trial = trial;
    this.memberId = memberId;
  }

  join(...topics: string[]): PartitionsReply {
    this.epoch = 0;
    return this.beat({ memberEpoch: 0, subscribedTopicNames: topics });
  }

  beat(said: Partial<ShareHeartbeat> = {}): PartitionsReply {
    const request: ShareHeartbeat = {
      groupId: 's',
      memberId: this.memberId,
      memberEpoch: this.epoch,
      rackId: null,
      subscribedTopicNames: null,
      clientId: 'client',
      clientHost: '/127.0.0.1',
      ...said,
    };
    const { reply, effects } = this.#trial.groups.shares.heartbeat(request, this.#trial.now);
    this.#trial.run(effects);
    if (reply.errorCode !== 0) return reply;
    this.epoch = reply.memberEpoch;
    if (reply.assignment !== null) this.assigned = reply.assignment;
    return reply;
  }

  get partitions(): string {
    return this.assigned.map(({ partitions }) => partitions.join(',')).join(' ');
  }
}

function trialOf(partitionCount: number): { readonly trial: Trial; readonly topicId: string } {
  const trial = new Trial();
  return { trial, topicId: trial.topics.put('t', partitionCount) };
}

/** Everything that was asked for has its state now; answers what that was. */
function initializeAll(trial: Trial): readonly TopicPartitions[] {
  const topics: TopicPartitions[] = [];
  for (const asked of trial.initializations.splice(0)) {
    topics.push(...asked.topics);
    trial.run(trial.groups.shareStates.initialized(asked.groupId, asked.topics, trial.now));
  }
  return topics;
}

suite('share groups', () => {
  test('give partitions once their state has been made', () => {
    const { trial, topicId } = trialOf(2);
    const a = new Sharer(trial, 'a');
    assert.deepEqual(a.join('t').assignment, []);
    assert.deepEqual(initializeAll(trial), [{ topicId, partitions: [0, 1] }]);
    assert.deepEqual(a.beat().assignment, [{ topicId, partitions: [0, 1] }]);
    assert.equal(a.epoch, 3);
    assert.equal(trial.groups.shares.describe('s').groupState, 'Stable');
  });

  test('share partitions among more members than there are partitions', () => {
    const { trial } = trialOf(1);
    const members = ['a', 'b', 'c'].map((memberId) => new Sharer(trial, memberId));
    for (const member of members) member.join('t');
    initializeAll(trial);
    for (const member of members) member.beat();
    assert.deepEqual(
      members.map((member) => member.partitions),
      ['0', '0', '0'],
    );
  });

  test('ask for the state of new partitions only, from their first record on', () => {
    const { trial, topicId } = trialOf(1);
    const a = new Sharer(trial, 'a');
    a.join('t');
    assert.deepEqual(trial.initializations[0]?.grown, new Set());
    initializeAll(trial);
    a.beat();
    trial.topics.put('t', 3);
    trial.groups.topicsChanged(new Set(['t']), { hasNew: false });
    a.beat();
    assert.deepEqual(trial.initializations[0]?.grown, new Set([topicId]));
    assert.deepEqual(initializeAll(trial), [{ topicId, partitions: [1, 2] }]);
    a.beat();
    assert.equal(a.partitions, '0,1,2');
  });

  test('do not ask twice while the first answer is awaited, and again when it takes too long', () => {
    const { trial } = trialOf(1);
    const a = new Sharer(trial, 'a');
    a.join('t');
    a.beat();
    assert.equal(trial.initializations.length, 1);
    trial.pass(30_000);
    a.beat();
    assert.equal(trial.initializations.length, 2);
  });

  test('ask again when the state could not be made', () => {
    const { trial, topicId } = trialOf(1);
    const a = new Sharer(trial, 'a');
    a.join('t');
    const failed = [{ topicId, partitions: [0] }];
    trial.run(trial.groups.shareStates.notInitialized('s', failed, trial.now));
    a.beat();
    assert.equal(trial.initializations.length, 2);
    assert.equal(a.partitions, '');
  });

  test('name the epoch in which state is made', () => {
    const { trial } = trialOf(1);
    new Sharer(trial, 'a').join('t');
    assert.deepEqual(
      trial.initializations.map(({ stateEpoch }) => stateEpoch),
      [2],
    );
  });

  test('fence members that are ahead, and take the epoch before', () => {
    const { trial } = trialOf(1);
    const a = new Sharer(trial, 'a');
    a.join('t');
    initializeAll(trial);
    a.beat();
    assert.equal(a.epoch, 3);
    assert.equal(a.beat({ memberEpoch: 2 }).errorCode, 0);
    assert.equal(a.beat({ memberEpoch: 1 }).errorCode, errorCode.FENCED_MEMBER_EPOCH);
    assert.equal(a.beat({ memberEpoch: 9 }).errorCode, errorCode.FENCED_MEMBER_EPOCH);
  });

  test('have room for as many as configured', () => {
    const { trial } = trialOf(1);
    trial.share.sizeMax = 1;
    const a = new Sharer(trial, 'a');
    a.join('t');
    const refused = new Sharer(trial, 'b').join('t');
    assert.equal(refused.errorCode, errorCode.GROUP_MAX_SIZE_REACHED);
    assert.equal(a.beat().errorCode, 0);
  });

  test('go on without those who leave, or are silent', () => {
    const { trial } = trialOf(2);
    const a = new Sharer(trial, 'a');
    const b = new Sharer(trial, 'b');
    const c = new Sharer(trial, 'c');
    for (const member of [a, b, c]) member.join('t');
    initializeAll(trial);
    for (const member of [a, b, c]) member.beat();
    assert.equal(a.beat({ memberEpoch: -1 }).memberEpoch, -1);
    trial.pass(44_000);
    b.beat();
    trial.pass(2_000);
    b.beat();
    assert.equal(b.partitions, '0,1');
    assert.equal(c.beat().errorCode, errorCode.UNKNOWN_MEMBER_ID);
  });

  test('take topics from members that no longer want them', () => {
    const { trial } = trialOf(1);
    trial.topics.put('u', 1);
    const a = new Sharer(trial, 'a');
    a.join('t', 'u');
    initializeAll(trial);
    a.beat();
    assert.equal(a.assigned.length, 2);
    a.beat({ subscribedTopicNames: ['t'] });
    assert.equal(a.assigned.length, 1);
  });

  test('are no consumer groups, and consumer groups are no share groups', () => {
    const { trial } = trialOf(1);
    const a = new Sharer(trial, 'a');
    a.join('t');
    const wishes = { subscribedTopicNames: ['t'], groupId: 's' };
    const refused = new TrialConsumer(trial, 'x', wishes).beat({ memberEpoch: 0 });
    assert.equal(refused.errorCode, errorCode.GROUP_ID_NOT_FOUND);
    const joined = trial.join({ groupId: 's' });
    assert.equal(joined.reply?.errorCode, errorCode.INCONSISTENT_GROUP_PROTOCOL);
    new TrialConsumer(trial, 'c').join();
    const other = a.beat({ groupId: 'g', memberEpoch: 0, subscribedTopicNames: ['t'] });
    assert.match(other.errorMessage ?? '', /Group g is not a share group/);
    const missing = a.beat({ groupId: 'nothing' });
    assert.match(missing.errorMessage ?? '', /Share group nothing not found/);
  });

  test('commit no offsets', () => {
    const { trial } = trialOf(1);
    new Sharer(trial, 'a').join('t');
    assert.equal(trial.commit({ groupId: 's' }, 1, 't'), errorCode.GROUP_ID_NOT_FOUND);
  });

  test('a heartbeat that says nothing new writes nothing', () => {
    const { trial } = trialOf(2);
    const a = new Sharer(trial, 'a');
    a.join('t');
    initializeAll(trial);
    a.beat();
    a.beat();
    const before = trial.log.length;
    a.beat();
    a.beat({ subscribedTopicNames: ['t'] });
    assert.equal(trial.log.length, before);
  });
});

suite('the state of what share groups read', () => {
  const sharedBy = (trial: Trial, groups = trial.groups): object => {
    const shared = groups.shares.get('s')?.details.shared;
    return {
      initializing: [...(shared?.initializing.keys() ?? [])],
      initialized: [...(shared?.initialized.keys() ?? [])],
      deleting: [...(shared?.deleting.keys() ?? [])],
    };
  };

  test('is written down before it is made, and afterwards', () => {
    const { trial, topicId } = trialOf(1);
    const a = new Sharer(trial, 'a');
    a.join('t');
    const making = { initializing: [topicId], initialized: [], deleting: [] };
    assert.deepEqual(sharedBy(trial), making);
    assert.deepEqual(sharedBy(trial, trial.reload()), making);
    initializeAll(trial);
    const made = { initializing: [], initialized: [topicId], deleting: [] };
    assert.deepEqual(sharedBy(trial), made);
    assert.deepEqual(sharedBy(trial, trial.reload()), made);
  });

  test('goes with the topic', () => {
    const { trial, topicId } = trialOf(1);
    const a = new Sharer(trial, 'a');
    a.join('t');
    initializeAll(trial);
    trial.topics.remove('t');
    trial.run(trial.groups.topicsDeleted([{ name: 't', id: topicId }], trial.now));
    assert.deepEqual(sharedBy(trial), { initializing: [], initialized: [], deleting: [] });
  });

  test('is named before a group is deleted, and the group leaves nothing', () => {
    const { trial, topicId } = trialOf(2);
    const a = new Sharer(trial, 'a');
    a.join('t');
    initializeAll(trial);
    a.beat({ memberEpoch: -1 });
    const begun = trial.groups.shareStates.beginDeleting('s', trial.now);
    trial.run(begun.effects);
    assert.deepEqual(begun.reply, [{ topicId, partitions: [0, 1] }]);
    assert.deepEqual(sharedBy(trial), { initializing: [], initialized: [], deleting: [topicId] });
    // What an earlier attempt has left is named again.
    assert.deepEqual(trial.groups.shareStates.beginDeleting('s', trial.now).reply, begun.reply);
    const { reply, effects } = trial.groups.deleteGroup('s', trial.now);
    trial.run(effects);
    assert.equal(reply, 0);
    assert.deepEqual(trial.reload().list({ states: [], types: [] }), []);
  });

  test('can be made anew while nobody is in the group, also before anybody was', () => {
    const { trial, topicId } = trialOf(1);
    const topics = new Map([[topicId, { name: 't', partitions: new Set([0]) }]]);
    const begun = trial.groups.shareStates.beginAltering('s', topics, trial.now);
    trial.run(begun.effects);
    assert.deepEqual(begun.reply, { errorCode: 0, stateEpoch: 1 });
    assert.deepEqual(sharedBy(trial), { initializing: [topicId], initialized: [], deleting: [] });
    new Sharer(trial, 'a').join('t');
    const { reply } = trial.groups.shareStates.beginAltering('s', topics, trial.now);
    assert.equal(reply.errorCode, errorCode.NON_EMPTY_GROUP);
  });
});

suite('heartbeats of share groups that make no sense', () => {
  const request: ShareHeartbeat = {
    groupId: 's',
    memberId: 'm',
    memberEpoch: 0,
    rackId: null,
    subscribedTopicNames: ['t'],
    clientId: 'c',
    clientHost: 'h',
  };
  const cases: readonly (readonly [Partial<ShareHeartbeat>, string | undefined])[] = [
    [{}, undefined],
    [{ memberId: '' }, "MemberId can't be empty."],
    [{ groupId: '' }, "GroupId can't be empty."],
    [{ rackId: ' ' }, "RackId can't be empty."],
    [{ subscribedTopicNames: null }, 'SubscribedTopicNames must be set in first request.'],
    [{ subscribedTopicNames: [] }, 'SubscribedTopicNames must be set in first request.'],
    [{ memberEpoch: 1, subscribedTopicNames: null }, undefined],
    [{ memberEpoch: -1, subscribedTopicNames: null }, undefined],
    [{ memberEpoch: -2 }, 'MemberEpoch is invalid.'],
  ];
  for (const [change, message] of cases) {
    test(`${JSON.stringify(change)}: ${message ?? 'fine'}`, () => {
      const refused = checkShareHeartbeat({ ...request, ...change });
      assert.equal(refused?.errorMessage, message);
      if (message !== undefined) assert.equal(refused?.errorCode, errorCode.INVALID_REQUEST);
    });
  }
});
