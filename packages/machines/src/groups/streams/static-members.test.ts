import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { streamsStatus } from './status.ts';
import { member, settle, trialWith } from './testing/application.ts';

const one = { instanceId: 'one' };

/** The static member `a` and the dynamic member `b`, with two tasks each. */
function groupOfTwo() {
  const trial = trialWith(4);
  const [a, b] = [member(trial, 'a', 'p'), member(trial, 'b')];
  a.join({ ...one, userEndpoint: { host: 'old', port: 1 } });
  b.join();
  settle(a, b);
  return { trial, a, b };
}

suite('a static member of a streams group', () => {
  test('gets its tasks back after a restart, and no other member notices', () => {
    const { trial, a, b } = groupOfTwo();
    const before = [a.active, b.active, b.epoch];
    assert.equal(a.leave({ ...one, memberEpoch: -2 }).errorCode, errorCode.NONE);
    settle(b);
    const next = member(trial, 'next', 'p');
    const userEndpoint = { host: 'new', port: 1 };
    const joined = next.join({ ...one, userEndpoint, clientHost: '/10.0.0.2' });
    settle(next, b);
    assert.deepEqual([next.active, b.active, b.epoch], before);
    assert.deepEqual(
      joined.partitionsByUserEndpoint?.map((each) => each.userEndpoint),
      [userEndpoint],
    );
    assert.equal(a.beat({ ...one, memberEpoch: b.epoch }).errorCode, errorCode.FENCED_INSTANCE_ID);
  });

  test('is not replaced while it runs, and gives up its tasks when it leaves', () => {
    const { trial, a, b } = groupOfTwo();
    assert.equal(member(trial, 'next').join(one).errorCode, errorCode.UNRELEASED_INSTANCE_ID);
    assert.equal(a.leave(one).errorCode, errorCode.NONE);
    settle(b);
    assert.equal(b.active, '0_0 0_1 0_2 0_3');
  });

  test('comes back to a full group', () => {
    const { trial, a } = groupOfTwo();
    trial.streams.sizeMax = 2;
    a.leave({ ...one, memberEpoch: -2 });
    assert.equal(member(trial, 'c').join().errorCode, errorCode.GROUP_MAX_SIZE_REACHED);
    assert.equal(member(trial, 'next', 'p').join(one).errorCode, errorCode.NONE);
  });
});

suite('what a member of a streams group reports', () => {
  test('of the state on its disk decides which tasks it gets', () => {
    for (const partitions of [
      [0, 3],
      [1, 2],
    ]) {
      const trial = trialWith(4);
      const [first, a, b] = [member(trial, 'first'), member(trial, 'a'), member(trial, 'b')];
      first.join();
      // So that one target is computed for both of the others.
      const times = trial.streams.timesOf('g');
      trial.streams.timesOf = () => ({ ...times, assignmentIntervalMs: 60_000 });
      const taskOffsets = partitions.map((partition) => ({
        subtopologyId: '0',
        partition,
        offset: 9,
      }));
      a.join({ taskOffsets });
      b.join();
      first.leave();
      trial.streams.timesOf = () => times;
      settle(a, b);
      assert.equal(a.active, partitions.map((partition) => `0_${partition}`).join(' '));
      assert.deepEqual(trial.groups.streams.describe('g').members[0]?.taskOffsets, taskOffsets);
    }
  });

  test('of its tags is compared with those that the group requires', () => {
    const trial = trialWith(1);
    trial.streams.requiredTagsOf = () => ['zone', 'rack'];
    const a = member(trial, 'a');
    const [status] = a.join({ clientTags: [{ key: 'rack', value: '1' }] }).status;
    assert.equal(status?.statusCode, streamsStatus.MISSING_CLIENT_TAGS);
    assert.match(status.statusDetail, /: \[zone\]\./);
    assert.equal(a.active, '0_0');
  });
});
