import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { type ElectionState, noElection, RaftNode, type Voter, VoterSet } from '../index.ts';
import { MemoryLog } from '../testing/memory-log.ts';
import { endpointsOf, optionsOf } from '../testing/voters.ts';

const self = { id: 1, directoryId: 'kqlc-pMPSpS1eRJfzVHpsg' };
const voter: Voter = {
  ...self,
  endpoints: endpointsOf(1),
  kraftVersions: { lowest: 0, highest: 1 },
};
const options = optionsOf(voter, { staticVoters: new VoterSet([voter]) });

function logOf(epochs: readonly number[]): MemoryLog {
  const log = new MemoryLog();
  log.append(epochs.map((epoch) => ({ epoch, value: 'x' })));
  return log;
}

const started = { type: 'started', nowMs: 0, facts: [], durableEndOffset: 0 } as const;

suite('the only voter', () => {
  test('votes for itself and leads the next epoch as soon as it has read its log', () => {
    const node = new RaftNode(options, new MemoryLog(), noElection);
    assert.equal(node.role, 'unattached');
    const leader = { endpoints: voter.endpoints, epoch: 1 };
    const records = [
      { type: 'leader-change', leaderId: 1, voters: [voter], grantingVoters: [voter] },
    ];
    assert.deepEqual(node.step(started), [
      { type: 'leader-changed', epoch: 0, leaderId: -1, endpoints: [] },
      { type: 'persist', state: { epoch: 1, leaderId: -1, vote: self } },
      { type: 'leader-changed', epoch: 1, leaderId: -1, endpoints: [] },
      { type: 'persist', state: { epoch: 1, leaderId: 1, vote: undefined } },
      { type: 'leader-changed', leaderId: 1, ...leader },
      { type: 'lead', epoch: 1, startOffset: 0 },
      { type: 'append', epoch: 1, records },
    ]);
    assert.equal(node.role, 'leader');
  });

  test('commits what is durable, but nothing before a record of its own epoch', () => {
    const log = logOf(Array.from({ length: 10 }, () => 4));
    const node = new RaftNode(options, log, { epoch: 4, leaderId: 1, vote: undefined });
    node.step(started);
    assert.equal(node.epoch, 5);
    assert.deepEqual(node.step({ type: 'durable', nowMs: 1, endOffset: 10 }), []);
    log.append([{ epoch: 5, value: 'leader change' }]);
    node.step({ type: 'appended', nowMs: 1, facts: [] });
    assert.deepEqual(node.step({ type: 'durable', nowMs: 2, endOffset: 11 }), [
      { type: 'commit', offset: 11 },
    ]);
    assert.deepEqual(node.step({ type: 'durable', nowMs: 3, endOffset: 11 }), []);
    assert.deepEqual(node.step({ type: 'durable', nowMs: 4, endOffset: 9 }), []);
  });

  test('commits nothing any more once it stops, which nobody has to wait for', () => {
    const log = new MemoryLog();
    const node = new RaftNode(options, log, noElection);
    node.step(started);
    log.append([{ epoch: 1, value: 'leader change' }]);
    assert.deepEqual(node.step({ type: 'stopping', nowMs: 1, timeoutMs: 0 }), [
      { type: 'leadership-ended', epoch: 1 },
      { type: 'stopped', isGraceful: true },
    ]);
    assert.equal(node.role, 'resigned');
    assert.deepEqual(node.step({ type: 'durable', nowMs: 2, endOffset: 1 }), []);
  });

  test('never leads an epoch twice, and never goes back, over any number of starts', async () => {
    const start = fc.record({ appended: fc.nat(5), fileLost: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(start, { maxLength: 12 }), (starts) => {
        let election: ElectionState = noElection;
        let committed = 0;
        const log = new MemoryLog();
        for (const { appended, fileLost } of starts) {
          const node = new RaftNode(options, log, fileLost ? noElection : election);
          for (const effect of node.step(started)) {
            if (effect.type === 'persist') election = effect.state;
            if (effect.type !== 'append') continue;
            assert(effect.epoch > log.lastEpoch);
            log.append(effect.records.map((value) => ({ epoch: effect.epoch, value })));
          }
          const { epoch } = node;
          log.append(Array.from({ length: appended }, () => ({ epoch, value: 'x' })));
          const { endOffset } = log;
          for (const effect of node.step({ type: 'durable', nowMs: 1, endOffset })) {
            assert(effect.type === 'commit' && effect.offset > committed);
            committed = effect.offset;
          }
          assert.equal(committed, endOffset);
        }
      }),
    );
  });

  test('takes office only where nobody else votes, on this disk', () => {
    const other: Voter = { ...voter, id: 2, endpoints: endpointsOf(2) };
    for (const voters of [[voter, other], [other], [{ ...voter, directoryId: 'x' }], []]) {
      const set = { ...options, staticVoters: new VoterSet(voters) };
      const node = new RaftNode(set, new MemoryLog(), noElection);
      node.step(started);
      assert.equal(node.role, 'unattached');
    }
    assert.throws(() => new VoterSet([voter, voter]), RangeError);
  });
});
