/** How the set of voters changes: KIP-853. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { AddVoterAnswer, Answer, FetchRequest } from './index.ts';
import { Bench, type BenchOptions } from './testing/bench.ts';
import { endpointsOf, voterOf, votersOf } from './testing/voters.ts';
import { NO_DIRECTORY, VoterSet } from './voters.ts';

const voters = votersOf(1, 2, 3);
const known = { lowest: 0, highest: 1 };

function fetch(id: number, fetchOffset: number): FetchRequest {
  return {
    type: 'fetch',
    replica: { id, directoryId: `directory-${id}` },
    fetchOffset,
    lastFetchedEpoch: fetchOffset === 0 ? 0 : 1,
    currentLeaderEpoch: 1,
    highWatermark: -1,
    waitMsMax: 0,
    bytesMax: 1000,
  };
}

/** A leader whose first record is committed, and an observer with the id 4 that has it. */
function established(options: Partial<BenchOptions> = {}): Bench {
  const bench = Bench.leader({ voters, ...options });
  bench.ask(fetch(2, bench.log.endOffset));
  bench.ask(fetch(4, bench.log.endOffset));
  bench.clear();
  return bench;
}

/** The leader answers whatever is fetched, with nothing. */
function serve(bench: Bench, durationMs: number): void {
  const answered = new Set<number>();
  const hint = { epoch: 1, leaderId: 2, leaderEndpoints: endpointsOf(2) };
  const nothing = { divergingEpoch: undefined, snapshotId: undefined, records: undefined };
  const counts = { highWatermark: 0, logStartOffset: 0 };
  for (let passedMs = 0; passedMs < durationMs; passedMs += 10) {
    const open = bench.sent('fetch').filter((send) => !answered.has(send.requestId));
    for (const send of open) {
      answered.add(send.requestId);
      bench.answer(send, { type: 'fetch', error: 'none', ...hint, ...nothing, ...counts });
    }
    bench.wait(10);
  }
}

function add(id: number, more: { directoryId?: string; ackWhenCommitted?: boolean } = {}) {
  const { directoryId = `directory-${id}`, ackWhenCommitted = true } = more;
  const voter = { id, directoryId };
  const endpoints = endpointsOf(id);
  return { type: 'add-voter', voter, endpoints, ackWhenCommitted, timeoutMs: 1000 } as const;
}

const versions: Answer = { type: 'kraft-versions', error: 'none', kraftVersions: known };

function errorAt(bench: Bench, token: number): AddVoterAnswer['error'] | undefined {
  const answer = bench.answerTo(token);
  return answer !== undefined && 'error' in answer ? answer.error : undefined;
}

suite('a new voter', () => {
  test('is asked what it knows, is written into the log, and counts at once', () => {
    const bench = established();
    assert.equal(bench.ask(add(4)), undefined);
    const token = bench.lastToken;
    const question = bench.last('kraft-versions');
    assert.deepEqual(question.to, { id: 4, host: 'node-4', port: 9093 });
    bench.answer(question, versions);
    const records = bench.effectsOf('append')[0]?.records;
    assert.deepEqual(records, [{ type: 'voters', voters: votersOf(1, 2, 3, 4) }]);
    assert.equal(bench.node.voters.size, 4);
    assert.equal(bench.answerTo(token), undefined);
    // Two of four are no majority any more.
    bench.ask(fetch(2, 2));
    assert.equal(bench.answerTo(token), undefined);
    bench.ask(fetch(4, 2));
    assert.equal(errorAt(bench, token), 'none');
  });

  test('may be answered as soon as it is written', () => {
    const bench = established();
    bench.ask(add(4, { ackWhenCommitted: false }));
    const token = bench.lastToken;
    bench.answer(bench.last('kraft-versions'), versions);
    assert.equal(errorAt(bench, token), 'none');
    bench.ask(fetch(2, 2));
    bench.ask(fetch(4, 2));
    const answers = bench.effectsOf('respond').filter((effect) => effect.token === token);
    assert.equal(answers.length, 1);
  });

  test('must have caught up, know the level, and be there', () => {
    const refused = (id: number, answer: Answer) => {
      const bench = established();
      bench.ask(add(id));
      const token = bench.lastToken;
      bench.answer(bench.last('kraft-versions'), answer);
      assert.equal(bench.node.voters.size, 3);
      return errorAt(bench, token);
    };
    assert.equal(refused(5, versions), 'request-timed-out');
    const only = (kraftVersions: { lowest: number; highest: number } | undefined): Answer => {
      return { type: 'kraft-versions', error: 'none', kraftVersions };
    };
    assert.equal(refused(4, only({ lowest: 0, highest: 0 })), 'invalid-request');
    assert.equal(refused(4, only(undefined)), 'invalid-request');
    assert.equal(
      refused(4, { type: 'failed', error: 'broker-not-available' }),
      'request-timed-out',
    );
  });

  test('is refused where it cannot be', () => {
    const errorOf = (bench: Bench, request: Parameters<Bench['ask']>[0]) => {
      bench.ask(request);
      return errorAt(bench, bench.lastToken);
    };
    assert.equal(errorOf(established(), add(2)), 'duplicate-voter');
    assert.equal(errorOf(established(), add(2, { directoryId: 'x' })), 'duplicate-voter');
    assert.equal(errorOf(established(), add(-1)), 'invalid-request');
    assert.equal(errorOf(established(), add(4, { directoryId: NO_DIRECTORY })), 'invalid-request');
    const elsewhere = { ...add(4), endpoints: [{ name: 'OTHER', host: 'x', port: 1 }] };
    assert.equal(errorOf(established(), elsewhere), 'invalid-request');
    assert.equal(errorOf(Bench.follower({ voters }), add(4)), 'not-leader-or-follower');
    assert.equal(errorOf(Bench.leader({ voters }), add(4)), 'request-timed-out');
    assert.equal(errorOf(established({ isDynamic: false }), add(4)), 'unsupported-version');
    const busy = established();
    busy.ask(add(4));
    assert.equal(errorOf(busy, add(5)), 'request-timed-out');
    assert.equal(errorOf(busy, { type: 'remove-voter', voter: voterOf(2) }), 'request-timed-out');
  });

  test('waits no longer than a request may take, nor than its leader leads', () => {
    const late = established();
    late.ask(add(4));
    const token = late.lastToken;
    late.wait(1999);
    assert.equal(late.answerTo(token), undefined);
    late.wait(1);
    assert.equal(errorAt(late, token), 'request-timed-out');
    const gone = established();
    gone.ask(add(4));
    gone.step({ type: 'resigning', epoch: 1 });
    assert.equal(errorAt(gone, gone.lastToken), 'not-leader-or-follower');
  });
});

suite('the second voter', () => {
  test('is given the time to be heard, however long the first was alone', () => {
    const bench = new Bench({ voters: votersOf(1) });
    assert.equal(bench.node.nextDeadlineMs, Number.POSITIVE_INFINITY);
    bench.wait(60_000);
    bench.ask(fetch(4, bench.log.endOffset));
    bench.ask(add(4));
    bench.answer(bench.last('kraft-versions'), versions);
    assert.equal(bench.node.voters.size, 2);
    bench.wait(2999);
    assert.equal(bench.node.role, 'leader');
    bench.wait(1);
    assert.equal(bench.node.role, 'resigned');
  });
});

suite('a voter that goes', () => {
  test('is answered when that is committed by those who stay', () => {
    const bench = established();
    assert.equal(bench.ask({ type: 'remove-voter', voter: voterOf(3) }), undefined);
    const token = bench.lastToken;
    assert.equal(bench.node.voters.withId(3), undefined);
    bench.ask(fetch(3, 2));
    assert.equal(bench.answerTo(token), undefined);
    bench.ask(fetch(2, 2));
    assert.equal(errorAt(bench, token), 'none');
    assert.equal(bench.node.role, 'leader');
  });

  test('must be meant exactly', () => {
    const errorOf = (voter: { id: number; directoryId: string }) => {
      const bench = established();
      bench.ask({ type: 'remove-voter', voter });
      return errorAt(bench, bench.lastToken);
    };
    assert.equal(errorOf({ id: 3, directoryId: 'other disk' }), 'voter-not-found');
    assert.equal(errorOf({ id: 7, directoryId: 'directory-7' }), 'voter-not-found');
    assert.equal(errorOf({ id: 3, directoryId: NO_DIRECTORY }), 'invalid-request');
  });

  test('leads until it is gone, and does not count itself', () => {
    const bench = established();
    bench.ask({ type: 'remove-voter', voter: voterOf(1) });
    const token = bench.lastToken;
    bench.ask(fetch(2, 2));
    assert.equal(bench.node.role, 'leader');
    bench.ask(fetch(3, 2));
    assert.equal(errorAt(bench, token), 'none');
    assert.equal(bench.node.role, 'resigned');
    assert.deepEqual(
      bench.sent('end-quorum-epoch').map((send) => send.to.id),
      [2, 3],
    );
  });

  test('looks for the next leader as soon as the others know that it resigned', () => {
    const bench = established();
    bench.ask({ type: 'remove-voter', voter: voterOf(1) });
    bench.ask(fetch(2, 2));
    bench.ask(fetch(3, 2));
    for (const send of bench.sent('end-quorum-epoch')) {
      assert.equal(bench.node.role, 'resigned');
      const hint = { epoch: 1, leaderId: 1, leaderEndpoints: [] };
      bench.answer(send, { type: 'end-quorum-epoch', error: 'none', ...hint });
    }
    assert.equal(bench.node.role, 'unattached');
    assert.notDeepEqual(bench.sent('fetch'), []);
  });

  test('does not go on to lead where those who stay have another leader', () => {
    const bench = established({ voters: votersOf(1, 2) });
    bench.ask({ type: 'remove-voter', voter: voterOf(1) });
    bench.ask(fetch(4, 2));
    bench.wait(3000);
    assert.equal(bench.node.role, 'resigned');
  });

  test('still stands while only it may know that it goes', () => {
    const bench = established({ voters: votersOf(1, 2) });
    bench.ask({ type: 'remove-voter', voter: voterOf(1) });
    bench.step({ type: 'resigning', epoch: 1 });
    bench.clear();
    bench.wait(7100);
    assert.equal(bench.node.isVoter, false);
    const asked = bench.sent('vote');
    assert(asked.length > 0 && asked.every((send) => send.to.id === 2));
  });
});

suite('a voter that moved', () => {
  const moved = { ...voterOf(2), endpoints: endpointsOf(2, 19093) };
  const update = {
    type: 'update-voter',
    currentLeaderEpoch: 1,
    voter: { id: 2, directoryId: 'directory-2' },
    endpoints: moved.endpoints,
    kraftVersions: known,
  } as const;

  test('is written into the log at once', () => {
    const bench = established();
    assert.equal(bench.ask(update)?.error, 'none');
    assert.deepEqual(bench.node.voters.withId(2), moved);
    assert.equal(bench.ask(update)?.error, 'request-timed-out', 'not before that is committed');
  });

  test('is refused where it makes no sense', () => {
    const errorOf = (more: object) => established().ask({ ...update, ...more })?.error;
    assert.equal(errorOf({ voter: voterOf(7) }), 'voter-not-found');
    assert.equal(errorOf({ voter: voterOf(2, 'other disk') }), 'voter-not-found');
    assert.equal(errorOf({ endpoints: [] }), 'invalid-request');
    assert.equal(errorOf({ kraftVersions: { lowest: 1, highest: 0 } }), 'invalid-request');
    assert.equal(errorOf({ kraftVersions: { lowest: 0, highest: 0 } }), 'invalid-request');
    assert.equal(errorOf({ currentLeaderEpoch: 0 }), 'fenced-leader-epoch');
    assert.equal(Bench.leader({ voters }).ask(update)?.error, 'request-timed-out');
  });

  test('tells the leader by itself', () => {
    const bench = Bench.follower({ voters, endpoints: endpointsOf(1, 19093) });
    serve(bench, 50);
    assert.deepEqual(bench.sent('update-voter'), []);
    serve(bench, 100);
    assert.deepEqual(bench.last('update-voter').request.endpoints, endpointsOf(1, 19093));
  });

  test('as the leader puts that into the first batch of its epoch', () => {
    const bench = new Bench({ voters, endpoints: endpointsOf(1, 19093) });
    bench.wait(1001);
    bench.grantAll();
    bench.grantAll();
    const types = bench.effectsOf('append')[0]?.records.map(({ type }) => type);
    assert.deepEqual(types, ['leader-change', 'kraft-version', 'voters']);
    assert.deepEqual(bench.node.voters.withId(1)?.endpoints, endpointsOf(1, 19093));
  });
});

suite('what formatting left beside the log', () => {
  test('gets into it with the first leader, and only once', () => {
    const bench = new Bench({ voters, isNew: true });
    bench.wait(1001);
    bench.grantAll();
    bench.grantAll();
    const records = bench.effectsOf('append')[0]?.records.slice(1);
    assert.deepEqual(records, [
      { type: 'kraft-version', level: 1 },
      { type: 'voters', voters },
    ]);
    assert.deepEqual(bench.node.quorumBefore(3), { voters, kraftVersion: 1 });
  });
});

suite('an upgrade of kraft.version', () => {
  const anyDisk = new VoterSet([1, 2].map((id) => ({ ...voterOf(id, NO_DIRECTORY) })));
  const upgrade = {
    type: 'upgrade-kraft-version',
    epoch: 1,
    level: 1,
    validateOnly: false,
  } as const;

  function fixed(): Bench {
    const bench = Bench.leader({ voters: anyDisk, isDynamic: false });
    bench.ask(fetch(2, 1));
    bench.clear();
    return bench;
  }

  function tell(bench: Bench, kraftVersions: { lowest: number; highest: number }): void {
    const voter = { id: 2, directoryId: 'directory-2' };
    const endpoints = endpointsOf(2);
    const type = 'update-voter';
    const answer = bench.ask({ type, currentLeaderEpoch: 1, voter, endpoints, kraftVersions });
    assert.equal(answer?.error, 'none');
  }

  test('writes the voters with what they told of themselves', () => {
    const bench = fixed();
    tell(bench, known);
    assert.deepEqual(bench.effectsOf('append'), []);
    const tried = bench.ask({ ...upgrade, validateOnly: true });
    assert.deepEqual([tried?.error, tried?.changed], ['none', true]);
    assert.equal(bench.node.kraftVersion, 0);
    assert.equal(bench.ask(upgrade)?.error, 'none');
    assert.deepEqual(bench.effectsOf('append')[0]?.records, [
      { type: 'kraft-version', level: 1 },
      { type: 'voters', voters: votersOf(1, 2) },
    ]);
    assert.equal(bench.node.kraftVersion, 1);
    assert.equal(bench.ask(upgrade)?.changed, false);
  });

  test('needs all voters, their directories, and a leader', () => {
    assert.equal(fixed().ask(upgrade)?.error, 'invalid-update-version');
    const old = fixed();
    tell(old, { lowest: 0, highest: 0 });
    assert.equal(old.ask(upgrade)?.error, 'invalid-update-version');
    assert.equal(established().ask({ ...upgrade, level: 0 })?.error, 'invalid-update-version');
    assert.equal(fixed().ask({ ...upgrade, epoch: 0 })?.error, 'not-leader-or-follower');
    assert.equal(Bench.follower({ voters }).ask(upgrade)?.error, 'not-leader-or-follower');
  });
});

suite('a controller that joins by itself', () => {
  const leader = { leaderId: 2 };

  function joining(options: Partial<BenchOptions> = {}): Bench {
    const bench = Bench.follower({
      voters: votersOf(2, 3),
      id: 4,
      joinsByItself: true,
      ...leader,
      ...options,
    });
    serve(bench, 2100);
    return bench;
  }

  test('asks to be added', () => {
    const { request } = joining().last('add-voter');
    assert.deepEqual(request, {
      type: 'add-voter',
      voter: { id: 4, directoryId: 'directory-4' },
      endpoints: endpointsOf(4),
      ackWhenCommitted: false,
      timeoutMs: 2000,
    });
  });

  test('with a new disk asks that its old one be removed first', () => {
    const old = new VoterSet([voterOf(2), voterOf(4, 'old disk')]);
    const self = { id: 4, directoryId: 'directory-4' };
    const { request } = joining({ voters: old, self }).last('remove-voter');
    assert.deepEqual(request.voter, { id: 4, directoryId: 'old disk' });
  });

  test('asks only where it is told to, and may', () => {
    for (const options of [{ joinsByItself: false }, { canBecomeVoter: false }]) {
      assert.deepEqual(joining(options).sent('add-voter'), []);
    }
  });
});
