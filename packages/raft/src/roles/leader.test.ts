/** What a leader commits, to whom it answers what and when, and when it gives up. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { FetchAnswer, FetchRequest } from '../index.ts';
import { Bench } from '../testing/bench.ts';
import { endpointsOf, votersOf } from '../testing/voters.ts';

const voters = votersOf(1, 2, 3);

function fetch(id: number, fetchOffset: number, more: Partial<FetchRequest> = {}): FetchRequest {
  return {
    type: 'fetch',
    replica: { id, directoryId: `directory-${id}` },
    fetchOffset,
    lastFetchedEpoch: fetchOffset === 0 ? 0 : 1,
    currentLeaderEpoch: 1,
    highWatermark: -1,
    waitMsMax: 500,
    bytesMax: 1000,
    ...more,
  };
}

function committed(bench: Bench): number[] {
  return bench.effectsOf('commit').map(({ offset }) => offset);
}

function now(answer: FetchAnswer | undefined): FetchAnswer {
  assert(answer !== undefined, 'the answer waits');
  return answer;
}

suite('a leader', () => {
  test('commits what a majority has, once a record of its epoch is among it', () => {
    const bench = Bench.leader({
      voters,
      log: [0, 0],
      election: { epoch: 0, leaderId: -1, vote: undefined },
    });
    // Two records from before, and its own.
    assert.equal(bench.log.endOffset, 3);
    bench.ask(fetch(2, 2, { lastFetchedEpoch: 0 }));
    assert.deepEqual(committed(bench), []);
    const answer = now(bench.ask(fetch(2, 3)));
    assert.deepEqual(committed(bench), [3]);
    assert.equal(answer.highWatermark, 3);
    bench.propose(2);
    bench.ask(fetch(3, 4));
    assert.deepEqual(committed(bench), [3, 4]);
    // What another lags behind takes nothing back.
    bench.ask(fetch(2, 3));
    bench.ask(fetch(9, 5));
    assert.deepEqual(committed(bench), [3, 4]);
    assert.equal(bench.node.committedOffset, 4);
  });

  test('counts itself only as far as its own disk is', () => {
    const bench = Bench.leader({ voters, syncs: false });
    bench.propose(3);
    bench.ask(fetch(2, 4));
    assert.deepEqual(committed(bench), []);
    bench.durable(2);
    assert.deepEqual(committed(bench), [2]);
    // Two others that have it are enough without it.
    bench.ask(fetch(3, 4));
    assert.deepEqual(committed(bench), [2, 4]);
  });

  test('answers a fetch as soon as there is something to say', () => {
    const bench = Bench.leader({ voters });
    const first = now(bench.ask(fetch(2, 0)));
    assert.deepEqual(first.records, { fetchOffset: 0, bytes: 1000 });
    assert.deepEqual(
      { epoch: first.epoch, leaderId: first.leaderId, endpoints: first.leaderEndpoints },
      { epoch: 1, leaderId: 1, endpoints: endpointsOf(1) },
    );
    assert.equal(now(bench.ask(fetch(2, 1))).highWatermark, 1, 'a new high watermark');
    assert.equal(bench.ask(fetch(2, 1, { highWatermark: 1 })), undefined);
    const waiting = bench.lastToken;
    bench.propose(1);
    const woken = bench.answerTo(waiting);
    assert(woken?.type === 'fetch');
    assert.deepEqual(woken.records, { fetchOffset: 1, bytes: 1000 });
    assert.equal(bench.ask(fetch(9, 2, { highWatermark: 1 })), undefined);
    const third = bench.lastToken;
    bench.ask(fetch(2, 2, { highWatermark: 1 }));
    const commit = bench.answerTo(third);
    assert(commit?.type === 'fetch' && commit.records === undefined);
    assert.equal(commit.highWatermark, 2);
  });

  test('answers with nothing when the time is over, or none was given', () => {
    const bench = Bench.leader({ voters });
    bench.ask(fetch(2, 1));
    assert.equal(bench.ask(fetch(2, 1, { highWatermark: 1, waitMsMax: 100 })), undefined);
    const token = bench.lastToken;
    bench.wait(99);
    assert.equal(bench.answerTo(token), undefined);
    bench.wait(1);
    const answer = bench.answerTo(token);
    assert(answer?.type === 'fetch' && answer.records === undefined && answer.error === 'none');
    const atOnce = bench.ask(fetch(2, 1, { highWatermark: 1, waitMsMax: 0 }));
    assert.equal(now(atOnce).records, undefined);
  });

  test('lets a replica wait for one answer only', () => {
    const bench = Bench.leader({ voters });
    bench.ask(fetch(2, 1));
    bench.ask(fetch(2, 1, { highWatermark: 1 }));
    const before = bench.lastToken;
    assert.equal(bench.ask(fetch(2, 1, { highWatermark: 1 })), undefined);
    assert(bench.answerTo(before) !== undefined);
  });

  test('tells where logs part, and does not count what may be cut off', () => {
    const bench = Bench.leader({
      voters,
      log: [1, 1, 2],
      election: { epoch: 4, leaderId: -1, vote: undefined },
    });
    const answer = now(bench.ask(fetch(2, 5, { lastFetchedEpoch: 3, currentLeaderEpoch: 5 })));
    assert.deepEqual(answer.divergingEpoch, { epoch: 2, offset: 3 });
    assert.equal(answer.records, undefined);
    assert.deepEqual(committed(bench), []);
    assert.equal(bench.node.describe(0)?.voters.find(({ key }) => key.id === 2)?.endOffset, -1);
  });

  test('refuses what is not for it', () => {
    const bench = Bench.leader({ voters });
    const errorOf = (more: Partial<FetchRequest>) => now(bench.ask(fetch(2, 0, more))).error;
    assert.equal(errorOf({ currentLeaderEpoch: 0 }), 'fenced-leader-epoch');
    assert.equal(errorOf({ currentLeaderEpoch: 2 }), 'unknown-leader-epoch');
    assert.equal(errorOf({ fetchOffset: -1 }), 'invalid-request');
    assert.equal(errorOf({ lastFetchedEpoch: -1 }), 'invalid-request');
    assert.equal(errorOf({ lastFetchedEpoch: 2 }), 'invalid-request');
    assert.equal(errorOf({ waitMsMax: -1 }), 'invalid-request');
    assert.equal(errorOf({ replica: { id: 1, directoryId: 'directory-1' } }), 'invalid-request');
    const follower = Bench.follower({ voters });
    const refused = now(follower.ask(fetch(3, 0)));
    assert.equal(refused.error, 'not-leader-or-follower');
    assert.deepEqual([refused.leaderId, refused.leaderEndpoints], [2, endpointsOf(2)]);
  });

  test('makes itself known until it is asked for records', () => {
    const bench = new Bench({ voters });
    bench.wait(1001);
    bench.grantAll();
    bench.grantAll();
    const told = bench.sent('begin-quorum-epoch');
    assert.equal(told.length, 2);
    const hint = { epoch: 1, leaderId: 1, leaderEndpoints: [] };
    for (const send of told)
      bench.answer(send, { type: 'begin-quorum-epoch', error: 'none', ...hint });
    bench.clear();
    bench.wait(500);
    bench.ask(fetch(2, 0));
    bench.wait(500);
    assert.deepEqual(
      bench.sent('begin-quorum-epoch').map((send) => send.to.id),
      [3],
    );
    const { request } = bench.last('begin-quorum-epoch');
    assert.deepEqual(request, {
      type: 'begin-quorum-epoch',
      voter: { id: 3, directoryId: 'directory-3' },
      leaderId: 1,
      epoch: 1,
      leaderEndpoints: endpointsOf(1),
    });
  });

  test('resigns when it hears no majority for one and a half fetch timeouts', () => {
    const bench = Bench.leader({ voters });
    bench.wait(2000);
    bench.ask(fetch(3, 1));
    bench.wait(2999);
    assert.equal(bench.node.role, 'leader');
    bench.ask(fetch(9, 1));
    bench.wait(1);
    assert.equal(bench.node.role, 'resigned');
    assert.deepEqual(bench.effectsOf('leadership-ended'), [{ type: 'leadership-ended', epoch: 1 }]);
  });

  test('hears all of a majority before it feels safe', () => {
    const bench = Bench.leader({ voters: votersOf(1, 2, 3, 4, 5) });
    bench.wait(2900);
    bench.ask(fetch(2, 1));
    bench.wait(100);
    assert.equal(bench.node.role, 'resigned');
  });

  test('forgives a pause of its own process, but not for long', () => {
    const bench = Bench.leader({ voters });
    bench.nowMs += 60_000;
    bench.step({ type: 'time-passed' });
    assert.equal(bench.node.role, 'leader');
    bench.wait(250);
    assert.equal(bench.node.role, 'resigned');
  });

  test('ends with a newer epoch, and lets nobody wait for it any longer', () => {
    const bench = Bench.leader({ voters });
    bench.ask(fetch(2, 1));
    bench.ask(fetch(2, 1, { highWatermark: 1 }));
    const waiting = bench.lastToken;
    const leaderEndpoints = endpointsOf(3);
    const type = 'begin-quorum-epoch';
    bench.ask({ type, voter: undefined, leaderId: 3, epoch: 2, leaderEndpoints });
    const types = bench.effects.map((effect) => effect.type);
    assert(types.indexOf('leadership-ended') < types.lastIndexOf('leader-changed'));
    const answer = bench.answerTo(waiting);
    assert(answer?.type === 'fetch');
    assert.equal(answer.error, 'not-leader-or-follower');
    assert.deepEqual([answer.epoch, answer.leaderId], [2, 3]);
  });

  test('believes nobody who claims its own epoch', () => {
    const bench = Bench.leader({ voters });
    const type = 'begin-quorum-epoch';
    const claim = { type, voter: undefined, leaderId: 3, epoch: 1, leaderEndpoints: [] } as const;
    assert.equal(bench.ask(claim)?.error, 'invalid-request');
    assert.equal(bench.node.role, 'leader');
  });

  test('describes its replicas', () => {
    const bench = Bench.leader({ voters: votersOf(1, 2) });
    bench.ask(fetch(2, 1));
    bench.ask(fetch(7, 0));
    const shown = bench.node.describe(bench.nowMs + 5);
    assert.equal(shown?.highWatermark, 1);
    assert.deepEqual(
      shown.voters.map(({ key, endOffset, lastFetchMs }) => [key.id, endOffset, lastFetchMs]),
      [
        [1, 1, bench.nowMs + 5],
        [2, 1, bench.nowMs],
      ],
    );
    assert.deepEqual(
      shown.observers.map(({ key, endOffset, lastCaughtUpMs }) => [
        key.id,
        endOffset,
        lastCaughtUpMs,
      ]),
      [[7, 0, -1]],
    );
    assert.equal(Bench.follower({ voters }).node.describe(0), undefined);
  });
});

suite('a leader that goes', () => {
  test('tells the others, whom it prefers in the order of their logs', () => {
    const bench = Bench.leader({ voters });
    bench.propose(3);
    bench.ask(fetch(3, 3));
    bench.ask(fetch(2, 1));
    bench.clear();
    bench.step({ type: 'stopping', timeoutMs: 1000 });
    assert.equal(bench.node.role, 'resigned');
    const told = bench.sent('end-quorum-epoch');
    assert.deepEqual(told[0]?.request, {
      type: 'end-quorum-epoch',
      leaderId: 1,
      epoch: 1,
      preferredSuccessors: [
        { id: 3, directoryId: 'directory-3' },
        { id: 2, directoryId: 'directory-2' },
      ],
      leaderEndpoints: endpointsOf(1),
    });
    assert.deepEqual(bench.effectsOf('stopped'), []);
    const leaderEndpoints = endpointsOf(3);
    const type = 'begin-quorum-epoch';
    bench.ask({ type, voter: undefined, leaderId: 3, epoch: 2, leaderEndpoints });
    assert.deepEqual(bench.effectsOf('stopped'), [{ type: 'stopped', isGraceful: true }]);
    assert.equal(bench.ask(fetch(2, 1))?.error, 'broker-not-available');
  });

  test('stops in the end though nobody follows it', () => {
    const bench = Bench.leader({ voters });
    bench.step({ type: 'stopping', timeoutMs: 1000 });
    bench.wait(999);
    assert.deepEqual(bench.effectsOf('stopped'), []);
    bench.wait(1);
    assert.deepEqual(bench.effectsOf('stopped'), [{ type: 'stopped', isGraceful: false }]);
  });

  test('tells those again that did not answer, and stands for election only after them', () => {
    const bench = Bench.leader({ voters });
    bench.step({ type: 'resigning', epoch: 0 });
    assert.equal(bench.node.role, 'leader', 'another epoch was meant');
    bench.clear();
    bench.step({ type: 'resigning', epoch: 1 });
    const [first, second] = bench.sent('end-quorum-epoch');
    assert(first !== undefined && second !== undefined);
    const hint = { epoch: 1, leaderId: 1, leaderEndpoints: [] };
    bench.answer(first, { type: 'end-quorum-epoch', error: 'none', ...hint });
    bench.fail(second);
    bench.clear();
    bench.wait(20);
    assert.deepEqual(
      bench.sent('end-quorum-epoch').map((send) => send.to.id),
      [second.to.id],
    );
    bench.wait(4000);
    assert.equal(bench.node.role, 'resigned');
    bench.wait(2000);
    assert(bench.node.epoch >= 2);
    assert.notEqual(bench.node.role, 'resigned');
  });
});
