/** Offsets of streams groups, and what operators see of them. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { Trial } from '../testing/trial.ts';
import { type Member, member, settle, trialWith } from './testing/application.ts';

suite('offsets', () => {
  const said = (one: Member, epoch = one.epoch): Parameters<Trial['commit']>[0] => ({
    memberId: one.memberId,
    generationId: epoch,
  });

  test('are taken from members in their epoch, and in earlier ones for tasks since then', () => {
    const trial = trialWith(2);
    const a = member(trial, 'a');
    const b = member(trial, 'b');
    a.join();
    assert.equal(trial.commit(said(a), 7, 'lines'), errorCode.NONE);
    b.join();
    settle(a, b);
    assert.equal(a.epoch, 3);
    assert.equal(trial.commit(said(a, 2), 8, 'lines'), errorCode.NONE, '0_0 is its own since 2');
    assert.equal(trial.commit(said(a, 1), 8, 'lines'), errorCode.STALE_MEMBER_EPOCH);
    assert.equal(trial.commit(said(a, 4), 8, 'lines'), errorCode.STALE_MEMBER_EPOCH);
    assert.equal(trial.commit(said(b, 2), 8, 'lines'), errorCode.STALE_MEMBER_EPOCH, 'not b’s');
    assert.equal(trial.commit(said(a, 2), 8, 'other'), errorCode.STALE_MEMBER_EPOCH);
    assert.equal(
      trial.commit({ ...said(a, 1), isTransactional: true, knowsMemberEpochs: false }, 8, 'lines'),
      errorCode.ILLEGAL_GENERATION,
    );
    assert.equal(trial.commit({ memberId: 'x', generationId: 3 }), errorCode.UNKNOWN_MEMBER_ID);
    assert.equal(
      trial.commit({ ...said(a), knowsMemberEpochs: false }),
      errorCode.UNSUPPORTED_VERSION,
    );
  });

  test('are taken from tools once nobody is in the group', () => {
    const trial = trialWith(2);
    const a = member(trial, 'a');
    a.join();
    assert.equal(trial.commit({}, 1, 'lines'), errorCode.UNKNOWN_MEMBER_ID);
    a.leave();
    assert.equal(trial.commit({}, 1, 'lines'), errorCode.NONE);
  });

  test('are told to members in their epoch, and to whoever does not say who it is', () => {
    const trial = trialWith(2);
    const a = member(trial, 'a');
    a.join();
    trial.commit(said(a), 7, 'lines');
    const fetch = (memberId: string | null, memberEpoch: number): unknown =>
      trial.groups.offsets.fetch({
        groupId: 'g',
        memberId,
        memberEpoch,
        topics: null,
        requireStable: false,
      });
    assert.ok(Array.isArray(fetch('a', 2)));
    assert.ok(Array.isArray(fetch(null, -1)));
    assert.equal(fetch('a', 1), errorCode.STALE_MEMBER_EPOCH);
    assert.equal(fetch('x', 2), errorCode.UNKNOWN_MEMBER_ID);
  });

  test('of topics that are read do not expire, others do', () => {
    const trial = trialWith(2);
    const a = member(trial, 'a');
    a.join();
    trial.commit(said(a), 7, 'lines');
    trial.commit(said(a), 7, 'log');
    for (let day = 0; day < 8; day++) {
      trial.pass(24 * 3_600_000);
      a.join();
      trial.run(trial.groups.cleanUp(trial.now));
    }
    assert.equal(trial.offset('lines'), 7);
    assert.equal(trial.offset('log'), -1);
    a.leave();
    trial.pass(trial.options.offsetsRetentionMs);
    trial.run(trial.groups.cleanUp(trial.now));
    assert.deepEqual(trial.groups.list({ states: [], types: [] }), [], 'nothing is left');
  });
});

suite('describing', () => {
  test('a group shows its topology, its members and their tasks', () => {
    const trial = trialWith(2);
    const a = member(trial, 'a');
    a.join({ clientTags: [{ key: 'zone', value: 'z' }] });
    a.ping();
    const described = trial.groups.streams.describe('g');
    assert.equal(described.groupEpoch, 2);
    assert.equal(described.assignmentEpoch, 2);
    assert.equal(described.topology?.subtopologies[0]?.stateChangelogTopics[0]?.partitions, 2);
    const tasks = {
      activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }],
      standbyTasks: [],
      warmupTasks: [],
    };
    assert.deepEqual(described.members, [
      {
        memberId: 'a',
        memberEpoch: 2,
        instanceId: null,
        rackId: null,
        clientId: 'client',
        clientHost: '/127.0.0.1',
        topologyEpoch: 0,
        processId: 'p-a',
        userEndpoint: null,
        clientTags: [{ key: 'zone', value: 'z' }],
        taskOffsets: [],
        taskEndOffsets: [],
        assignment: tasks,
        targetAssignment: tasks,
        isClassic: false,
      },
    ]);
    const states = trial.groups.list({ states: ['stable'], types: ['streams'] });
    assert.deepEqual(
      states.map(({ groupId }) => groupId),
      ['g'],
    );
  });

  test('other groups are none, or not of this kind', () => {
    const trial = trialWith(2);
    trial.commit();
    const { errorCode: code, errorMessage } = trial.groups.streams.describe('g');
    assert.equal(code, errorCode.GROUP_ID_NOT_FOUND);
    assert.equal(errorMessage, 'Group g is not a streams group.');
    assert.equal(trial.groups.streams.describe('h').errorMessage, 'Group h not found.');
  });

  test('a state is found by both of its names', () => {
    const trial = new Trial();
    member(trial, 'a').join();
    for (const name of ['NotReady', 'not_ready', 'NOTREADY']) {
      assert.equal(trial.groups.list({ states: [name], types: [] }).length, 1, name);
    }
  });
});
