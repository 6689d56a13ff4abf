/** What a leader concludes from what its followers ask for. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { PartitionLeader } from './leader.ts';
import { TestLeader } from './testing/test-leader.ts';

suite('the high watermark', () => {
  test('is what all in-sync replicas have, and never goes back', () => {
    const tested = new TestLeader();
    tested.endOffset = 10;
    assert.equal(tested.advance(), 0, 'nobody has said what it has');
    tested.fetch(2, 10);
    assert.equal(tested.advance(), 0);
    tested.fetch(3, 4);
    assert.equal(tested.advance(), 4);
    tested.fetch(3, 2);
    assert.equal(tested.advance(), 4);
    tested.fetch(3, 10);
    assert.equal(tested.advance(), 10);
  });

  test('waits below min.insync.replicas, which cannot be more than there are', () => {
    const tested = new TestLeader([1]);
    tested.rules.minInSyncReplicas = 2;
    tested.endOffset = 5;
    assert.equal(tested.advance(), 0);
    assert.equal(tested.leader.lacksInSync, true);
    tested.rules.minInSyncReplicas = 9;
    assert.equal(tested.leader.minInSync, 3);
    tested.rules.minInSyncReplicas = 1;
    assert.equal(tested.advance(), 5);
  });

  test('waits for one that is about to join, and not for one that may not', () => {
    const tested = new TestLeader([1, 3]);
    tested.fetch(2, 0);
    tested.fetch(3, 0);
    tested.endOffset = 5;
    tested.fetch(3, 5);
    assert.equal(tested.advance(), 0, 'broker 2 had everything a moment ago');
    tested.shuttingDown.add(2);
    assert.equal(tested.advance(), 5);
    tested.endOffset = 8;
    tested.fetch(3, 8);
    tested.shuttingDown.clear();
    assert.equal(tested.advance(), 5);
    tested.nowMs += 101;
    tested.fetch(3, 8);
    assert.equal(tested.advance(), 8, 'broker 2 is late by now');
  });

  test('does not wait for one that comes back with nothing, until it has everything', () => {
    const tested = new TestLeader([1, 3]);
    tested.endOffset = 5;
    tested.fetch(2, 5);
    tested.fetch(3, 5);
    assert.equal(tested.advance(), 5);
    tested.epochs.set(2, 21);
    tested.fetch(2, 0);
    tested.endOffset = 8;
    tested.fetch(3, 8);
    assert.equal(tested.advance(), 8, 'the process before had everything a moment ago');
    tested.fetch(2, 8);
    tested.endOffset = 9;
    tested.fetch(3, 9);
    assert.equal(tested.advance(), 8, 'it is about to join');
  });

  test('counts who joins before the controller has agreed, and who leaves until it has', () => {
    const tested = new TestLeader([1, 2]);
    tested.fetch(2, 0);
    tested.fetch(3, 0);
    const join = tested.leader.proposeExpansion(3);
    assert.ok(join !== undefined);
    tested.nowMs += 1000;
    tested.endOffset = 5;
    tested.fetch(2, 5);
    assert.equal(tested.advance(), 0);
    assert.ok(tested.leader.accepted(join, { isr: [1, 2, 3], leaderEpoch: 0, partitionEpoch: 1 }));
    const leave = tested.leader.proposeShrink(tested.endOffset, tested.nowMs);
    assert.deepEqual(leave?.changed, [3]);
    assert.equal(tested.advance(), 0, 'the controller may elect it still');
    tested.leader.accepted(leave, { isr: [1, 2], leaderEpoch: 0, partitionEpoch: 2 });
    assert.equal(tested.advance(), 5);
  });

  test('says whether it has moved', () => {
    const { leader, rules } = new TestLeader([1]);
    assert.equal(leader.advance(5, 0), true);
    assert.equal(leader.advance(5, 0), false);
    rules.minInSyncReplicas = 2;
    assert.equal(leader.advance(6, 0), false);
  });

  test('does not wait for one that the controller has removed, or has refused to add', () => {
    const tested = new TestLeader();
    tested.fetch(2, 0);
    tested.fetch(3, 0);
    tested.endOffset = 5;
    tested.fetch(2, 5);
    tested.update([1, 2], 0, 1);
    assert.equal(tested.advance(), 5);
    tested.fetch(3, 1);
    tested.endOffset = 6;
    tested.fetch(2, 6);
    assert.equal(tested.advance(), 6, 'it has not caught up since');

    tested.fetch(3, 6);
    const join = tested.leader.proposeExpansion(3)!;
    tested.nowMs += 101;
    tested.endOffset = 8;
    tested.fetch(2, 8);
    assert.equal(tested.advance(), 6);
    tested.leader.refused(join, errorCode.INELIGIBLE_REPLICA);
    assert.equal(tested.advance(), 8);
  });

  test('fails an assertion rather than pass a replica that may become the leader', () => {
    for (const isr of [[1, 2], [1]]) {
      const tested = new TestLeader(isr);
      tested.fetch(2, 0);
      tested.leader.proposeExpansion(2);
      tested.leader.follower(2)!.isCounted = false;
      assert.throws(() => tested.leader.advance(5, tested.nowMs + 101), /≥ high watermark/);
    }
  });
});

suite('new metadata', () => {
  const endOffsets = ({ leader }: TestLeader) => leader.followers.map(({ endOffset }) => endOffset);

  test('of the same leader epoch keeps what is known of the followers', () => {
    const tested = new TestLeader([1, 2]);
    tested.endOffset = 5;
    tested.fetch(2, 5);
    tested.fetch(3, 4);
    assert.equal(tested.update([1, 2], 0, 1), true);
    assert.deepEqual(endOffsets(tested), [5, 4]);
    assert.equal(tested.leader.epochStart, 0);
  });

  test('of a new leader epoch forgets it, and gives those in sync the usual time to fetch', () => {
    const tested = new TestLeader();
    const { leader } = tested;
    tested.endOffset = 5;
    tested.fetch(2, 5);
    tested.nowMs = 2000;
    assert.equal(tested.update([1, 2, 3], 4, 7), true);
    assert.deepEqual([leader.leaderEpoch, leader.partitionEpoch, leader.epochStart], [4, 7, 5]);
    assert.deepEqual(endOffsets(tested), [-1, -1]);
    assert.equal(leader.proposeShrink(5, 2100), undefined);
    assert.deepEqual(leader.proposeShrink(5, 2101)?.changed, [2, 3]);
  });

  test('counts with a new leader epoch, unless its partition epoch is older', () => {
    const tested = new TestLeader();
    tested.update([1, 2, 3], 0, 5);
    assert.equal(tested.update([1], 1, 4), false);
    assert.deepEqual(tested.leader.inSync, [1, 2, 3]);
    assert.equal(tested.update([1], 1, 5), true);
    assert.deepEqual(tested.leader.inSync, [1]);
  });

  test('is needed before anything is committed', () => {
    const leader = new PartitionLeader(
      { id: 1, brokerEpoch: () => 10, highWatermark: 0 },
      { epochOf: () => 0, isShuttingDown: () => false },
      { lagTimeMaxMs: 100, minInSyncReplicas: 1 },
    );
    assert.deepEqual([leader.inSync, leader.followers], [[], []]);
    assert.equal(leader.advance(5, 0), false);
  });

  test('is what a leader starts from: epoch 0 begins at the end of its log', () => {
    assert.equal(new TestLeader([1], 10).leader.epochStart, 10);
  });
});

suite('too few replicas in sync', () => {
  test('make a partition under-replicated, and below the minimum refuse acks=all', () => {
    const states = [[1], [1, 2], [1, 2, 3]].map((isr) => {
      const { leader, rules } = new TestLeader(isr);
      rules.minInSyncReplicas = 2;
      return [leader.isUnderReplicated, leader.lacksInSync, leader.lacksInSyncAfterAppend];
    });
    assert.deepEqual(states, [
      [true, true, true],
      [true, false, false],
      [false, false, false],
    ]);
  });

  test('do not fail an appended write if the high watermark has waited for one that joins', () => {
    const tested = new TestLeader([1]);
    tested.rules.minInSyncReplicas = 2;
    tested.fetch(2, 0);
    tested.leader.proposeExpansion(2);
    assert.equal(tested.leader.lacksInSync, true);
    assert.equal(tested.leader.lacksInSyncAfterAppend, false);
  });

  test('are not made up for by one that leaves', () => {
    const { leader, rules } = new TestLeader([1, 2]);
    rules.minInSyncReplicas = 3;
    assert.deepEqual(leader.proposeShrink(5, 2000)?.changed, [2]);
    assert.equal(leader.lacksInSyncAfterAppend, true);
  });
});

suite('who is in sync', () => {
  test('may be a broker that sends no epoch, if it is registered and not fenced', () => {
    const tested = new TestLeader([1]);
    assert.equal(tested.fetch(2, 0, -1), errorCode.NONE);
    tested.epochs.delete(2);
    assert.equal(tested.leader.proposeExpansion(2), undefined);
    tested.epochs.set(2, 0);
    const member = tested.leader.proposeExpansion(2)?.newIsr.at(-1);
    assert.deepEqual(member, { brokerId: 2, brokerEpoch: -1 });
  });

  test('is nobody who has not fetched, or is no replica', () => {
    const tested = new TestLeader([1]);
    assert.equal(tested.leader.proposeExpansion(2), undefined);
    assert.equal(tested.leader.proposeExpansion(4), undefined);
    tested.update([1, 4], 0, 1);
    assert.deepEqual(tested.leader.proposeShrink(0, tested.nowMs)?.changed, [4]);
  });

  test('is who has what is committed, and what this term began with', () => {
    const tested = new TestLeader([1], 10);
    tested.fetch(2, 9);
    assert.equal(tested.leader.proposeExpansion(2), undefined);
    tested.fetch(2, 10);
    const proposal = tested.leader.proposeExpansion(2);
    assert.deepEqual(proposal?.newIsr, [
      { brokerId: 1, brokerEpoch: 10 },
      { brokerId: 2, brokerEpoch: 20 },
    ]);
    assert.equal(tested.leader.proposeExpansion(3), undefined, 'one at a time');
  });

  test('needs the records before this term, though they are not known to be committed', () => {
    const tested = new TestLeader([1]);
    tested.endOffset = 10;
    tested.rules.minInSyncReplicas = 2;
    tested.update([1], 1, 1);
    tested.fetch(2, 5);
    assert.equal(tested.leader.proposeExpansion(2), undefined);
    tested.fetch(2, 10);
    assert.deepEqual(tested.leader.proposeExpansion(2)?.changed, [2]);
  });

  test('is nobody who is fenced, leaves, or is another process than the one that fetched', () => {
    const tested = new TestLeader([1]);
    tested.fetch(2, 0);
    tested.epochs.set(2, 21);
    assert.equal(tested.leader.proposeExpansion(2), undefined);
    assert.equal(tested.fetch(2, 0, 20), errorCode.NOT_LEADER_OR_FOLLOWER);
    assert.equal(tested.fetch(2, 0, 21), 0);
    tested.epochs.delete(2);
    assert.equal(tested.leader.proposeExpansion(2), undefined);
    tested.epochs.set(2, 21);
    tested.shuttingDown.add(2);
    assert.equal(tested.leader.proposeExpansion(2), undefined);
    tested.shuttingDown.clear();
    assert.notEqual(tested.leader.proposeExpansion(2), undefined);
    assert.equal(tested.fetch(4, 0), errorCode.UNKNOWN_LEADER_EPOCH, 'it is no replica');
  });

  test('is nobody who has not had everything for too long', () => {
    const tested = new TestLeader();
    tested.fetch(2, 0);
    tested.fetch(3, 0);
    tested.endOffset = 5;
    tested.nowMs += 100;
    tested.fetch(2, 5);
    assert.equal(tested.leader.proposeShrink(5, tested.nowMs), undefined);
    tested.nowMs += 1;
    assert.deepEqual(tested.leader.proposeShrink(5, tested.nowMs)?.changed, [3]);
  });

  test('stays who always reaches the end of the fetch before', () => {
    const tested = new TestLeader();
    for (let round = 1; round <= 10; round++) {
      const before = tested.endOffset;
      tested.endOffset += 10;
      tested.nowMs += 50;
      tested.fetch(2, before);
      tested.fetch(3, before);
    }
    assert.equal(tested.leader.proposeShrink(tested.endOffset, tested.nowMs), undefined);
  });
});

suite('a proposal', () => {
  function proposed() {
    const tested = new TestLeader([1]);
    tested.fetch(2, 0);
    const proposal = tested.leader.proposeExpansion(2);
    assert.ok(proposal !== undefined);
    return { tested, proposal };
  }

  test('names those who stay, with the broker epochs that they have fetched with', () => {
    const shrinking = new TestLeader();
    shrinking.fetch(2, 0);
    assert.deepEqual(shrinking.leader.proposeShrink(0, 2000)?.newIsr, [
      { brokerId: 1, brokerEpoch: 10 },
      { brokerId: 2, brokerEpoch: 20 },
    ]);
    const growing = new TestLeader([1, 3, 4]);
    growing.fetch(2, 0);
    const epochs = growing.leader.proposeExpansion(2)?.newIsr.map((each) => each.brokerEpoch);
    assert.deepEqual(epochs, [10, -1, -1, 20]);
  });

  test('is accepted with the present partition epoch, but not with an older one', () => {
    const tested = new TestLeader([1]);
    tested.update([1], 0, 5);
    tested.fetch(2, 0);
    const proposal = tested.leader.proposeExpansion(2)!;
    const change = { isr: [1, 2], leaderEpoch: 0 };
    assert.equal(tested.leader.accepted(proposal, { ...change, partitionEpoch: 4 }), false);
    assert.equal(tested.leader.accepted(proposal, { ...change, partitionEpoch: 5 }), true);
  });

  test('is not ended by the response to an earlier one', () => {
    const { tested, proposal: earlier } = proposed();
    const { leader } = tested;
    tested.update([1], 0, 1);
    const proposal = leader.proposeExpansion(2)!;
    assert.equal(
      leader.accepted(earlier, { isr: [1, 2], leaderEpoch: 0, partitionEpoch: 1 }),
      false,
    );
    assert.equal(leader.refused(earlier, errorCode.INELIGIBLE_REPLICA), false);
    assert.equal(leader.refused(earlier, errorCode.NOT_CONTROLLER), false);
    assert.equal(leader.awaits(proposal), true);
  });

  test('that was not made is forgotten when the controller says so, and only then', () => {
    for (const code of [errorCode.INELIGIBLE_REPLICA, errorCode.OPERATION_NOT_ATTEMPTED]) {
      const { tested, proposal } = proposed();
      assert.equal(tested.leader.refused(proposal, code), false);
      assert.equal(tested.leader.awaits(proposal), false);
      assert.notEqual(tested.leader.proposeExpansion(2), undefined);
    }
    for (const code of [
      errorCode.INVALID_UPDATE_VERSION,
      errorCode.FENCED_LEADER_EPOCH,
      errorCode.NEW_LEADER_ELECTED,
      errorCode.UNKNOWN_TOPIC_ID,
    ]) {
      const { tested, proposal } = proposed();
      assert.equal(tested.leader.refused(proposal, code), false);
      assert.equal(tested.leader.awaits(proposal), true, 'it may have been made');
      assert.equal(tested.leader.proposeExpansion(2), undefined);
      assert.equal(tested.update([1, 2], 0, 1), true);
      assert.deepEqual(tested.leader.inSync, [1, 2]);
    }
  });

  test('is sent again after other errors, such as NOT_CONTROLLER', () => {
    const { tested, proposal } = proposed();
    assert.equal(tested.leader.refused(proposal, errorCode.NOT_CONTROLLER), true);
    assert.equal(tested.leader.awaits(proposal), true);
  });

  test('is not answered by what is old, nor forgotten by metadata that says the same', () => {
    const { tested, proposal } = proposed();
    assert.equal(tested.update([1], 0, 0), false);
    assert.equal(tested.leader.awaits(proposal), true);
    const old = { isr: [1, 2], leaderEpoch: 1, partitionEpoch: 1 };
    assert.equal(tested.leader.accepted(proposal, old), false);
    tested.update([1, 3], 0, 2);
    const late = { isr: [1, 2], leaderEpoch: 0, partitionEpoch: 1 };
    assert.equal(tested.leader.accepted(proposal, late), false);
    assert.deepEqual(tested.leader.inSync, [1, 3]);
  });
});

test('the low watermark is that of the replicas whose brokers are there', () => {
  const tested = new TestLeader();
  assert.equal(tested.leader.lowWatermark(5), -1, 'nobody has said where its log begins');
  tested.fetch(2, 0);
  tested.epochs.delete(3);
  assert.equal(tested.leader.lowWatermark(5), 0);
  tested.epochs.delete(2);
  assert.equal(tested.leader.lowWatermark(5), 5);
});

test('the low watermark counts a broker of epoch 0, and is never above the leader’s start', () => {
  const tested = new TestLeader();
  tested.epochs.delete(3);
  tested.epochs.set(2, 0);
  const fetch = { fetchOffset: 9, logStartOffset: 7, brokerEpoch: 0, leaderEndOffset: 9, nowMs: 0 };
  tested.leader.fetched(2, fetch);
  assert.equal(tested.leader.lowWatermark(9), 7);
  assert.equal(tested.leader.lowWatermark(5), 5);
});

test('a new replica counts for min.insync.replicas once it may lead', () => {
  const { leader, rules } = new TestLeader([1]);
  rules.minInSyncReplicas = 3;
  const steps = [
    { isr: [1], eligibleLeaderReplicas: [], minimum: 1 },
    { isr: [1, 2], eligibleLeaderReplicas: [], minimum: 2 },
    { isr: [1], eligibleLeaderReplicas: [2], minimum: 2 },
  ];
  for (const [at, { minimum, ...step }] of steps.entries()) {
    const growing = { replicas: [1, 2, 3], addingReplicas: [2, 3], leaderEpoch: 0 };
    leader.update({ ...growing, ...step, partitionEpoch: at + 1 }, { endOffset: 0, nowMs: 0 });
    assert.equal(leader.minInSync, minimum);
  }
});

suite('a replica on a sick broker', () => {
  function caughtUp(isr: readonly number[], minimum: number, sick: readonly number[]): TestLeader {
    const tested = new TestLeader(isr);
    tested.rules.minInSyncReplicas = minimum;
    for (const id of sick) tested.sick.add(id);
    tested.fetch(2, 0);
    tested.fetch(3, 0);
    return tested;
  }

  test('leaves the in-sync replicas, unless it leads or min.insync.replicas needs it', () => {
    const cases = [
      { minimum: 1, sick: [3], leaving: [3] },
      { minimum: 1, sick: [1], leaving: undefined },
      { minimum: 1, sick: [1, 2, 3], leaving: [2, 3] },
      { minimum: 2, sick: [2, 3], leaving: [2] },
      { minimum: 3, sick: [2, 3], leaving: undefined },
    ];
    for (const { minimum, sick, leaving } of cases) {
      const { leader, nowMs } = caughtUp([1, 2, 3], minimum, sick);
      assert.deepEqual(leader.proposeShrink(0, nowMs)?.changed, leaving, `${minimum}, ${sick}`);
    }
  });

  test('stays while a late replica leaves', () => {
    const tested = caughtUp([1, 2, 3], 2, [3]);
    tested.nowMs += 101;
    tested.endOffset = 5;
    tested.fetch(3, 5);
    assert.deepEqual(tested.leader.proposeShrink(5, tested.nowMs)?.changed, [2]);
  });

  test('joins only while the partition has too few in-sync replicas', () => {
    assert.equal(caughtUp([1, 2], 2, [3]).leader.proposeExpansion(3), undefined);
    assert.deepEqual(caughtUp([1], 2, [3]).leader.proposeExpansion(3)?.changed, [3]);
  });

  test('holds back the low watermark only while it is in sync', () => {
    assert.equal(caughtUp([1], 1, [2, 3]).leader.lowWatermark(5), 5);
    assert.equal(caughtUp([1, 3], 1, [2, 3]).leader.lowWatermark(5), 0);
    assert.equal(caughtUp([1], 1, [2]).leader.lowWatermark(5), 0, 'broker 3 is not sick');
  });

  test('counts like any other if the caller does not say which brokers are sick', () => {
    const leader = new PartitionLeader(
      { id: 1, brokerEpoch: () => 10, highWatermark: 0 },
      { epochOf: () => 20, isShuttingDown: () => false },
      { lagTimeMaxMs: 100, minInSyncReplicas: 1 },
    );
    const partition = { replicas: [1, 2], isr: [1], leaderEpoch: 0, partitionEpoch: 0 };
    leader.update(partition, { endOffset: 5, nowMs: 0 });
    assert.equal(leader.lowWatermark(5), -1);
  });
});
