import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import type { ShareStateEntry } from './entries.ts';
import { ShareStateMachine } from './machine.ts';
import type { ShareStateCommand, ShareStateReply } from './requests.ts';
import { redundantBelow, ShareStates } from './state.ts';

const key = { groupId: 'g', topicId: 'T', partition: 0 };
const batch = { firstOffset: 10, lastOffset: 14, deliveryState: 2, deliveryCount: 1 };

class Trial {
  readonly state = new ShareStates();
  readonly entries: ShareStateEntry[] = [];
  readonly topics = new Map([['T', 2]]);
  updatesPerSnapshot = 500;
  nowMs = 1_000;
  readonly #machine = new ShareStateMachine({
    partitionCount: (topicId) => this.topics.get(topicId),
    updatesPerSnapshot: () => this.updatesPerSnapshot,
    coldSnapshotMs: () => 300_000,
  });

  run(command: ShareStateCommand): ShareStateReply {
    const { entries, reply } = this.#machine.decide(this.state, command, this.nowMs);
    for (const entry of entries) {
      this.#machine.apply(this.state, entry, this.entries.length);
      this.entries.push(entry);
    }
    return reply;
  }

  error(command: ShareStateCommand): number {
    return this.run(command).errorCode;
  }

  initialize(stateEpoch = 0, startOffset = 10): number {
    return this.error({ type: 'initialize', ...key, stateEpoch, startOffset });
  }

  write(options: { leaderEpoch?: number; stateEpoch?: number; startOffset?: number } = {}): number {
    return this.error({
      type: 'write',
      ...key,
      stateEpoch: options.stateEpoch ?? 0,
      leaderEpoch: options.leaderEpoch ?? 0,
      startOffset: options.startOffset ?? 10,
      deliveryCompleteCount: 5,
      stateBatches: [batch],
    });
  }
}

suite('the coordinator of share state', () => {
  test('nothing is read or written before it is initialised', () => {
    const trial = new Trial();
    assert.equal(trial.write(), errorCode.INVALID_REQUEST);
    const reply = trial.run({ type: 'read', ...key, leaderEpoch: 0 });
    assert.deepEqual(reply, {
      errorCode: errorCode.INVALID_REQUEST,
      errorMessage: 'Read operation on uninitialized share partition not allowed.',
      stateEpoch: 0,
      startOffset: 0,
      stateBatches: [],
    });
    assert.deepEqual(trial.entries, []);
  });

  test('a write that was overtaken does not move the start offset back', () => {
    const trial = new Trial();
    trial.initialize();
    assert.deepEqual([trial.write({ startOffset: 12 }), trial.write({ startOffset: 10 })], [0, 0]);
    assert.partialDeepStrictEqual(trial.run({ type: 'read', ...key, leaderEpoch: 0 }), {
      startOffset: 12,
      stateBatches: [{ ...batch, firstOffset: 12 }],
    });
  });

  test('what was written is read, and summed up', () => {
    const trial = new Trial();
    assert.equal(trial.initialize(3), errorCode.NONE);
    assert.equal(trial.write({ stateEpoch: 3 }), errorCode.NONE);
    const read = { ...key, leaderEpoch: -1 };
    assert.deepEqual(trial.run({ type: 'read', ...read }), {
      errorCode: 0,
      errorMessage: null,
      stateEpoch: 3,
      startOffset: 10,
      stateBatches: [batch],
    });
    assert.deepEqual(trial.run({ type: 'read-summary', ...key }), {
      errorCode: 0,
      errorMessage: null,
      stateEpoch: 3,
      leaderEpoch: 0,
      startOffset: batch.lastOffset + 1,
      deliveryCompleteCount: 0,
    });
  });

  test('a new leader shuts out its predecessor', () => {
    const trial = new Trial();
    trial.initialize();
    assert.equal(trial.error({ type: 'read', ...key, leaderEpoch: 4 }), errorCode.NONE);
    assert.equal(trial.entries.length, 2);
    assert.equal(trial.error({ type: 'read', ...key, leaderEpoch: 4 }), errorCode.NONE);
    assert.equal(trial.entries.length, 2, 'the same leader reads without writing');
    assert.equal(trial.write({ leaderEpoch: 3 }), errorCode.FENCED_LEADER_EPOCH);
    assert.equal(
      trial.error({ type: 'read', ...key, leaderEpoch: 3 }),
      errorCode.FENCED_LEADER_EPOCH,
    );
    assert.equal(trial.write({ leaderEpoch: 4 }), errorCode.NONE);
  });

  test('a state that was made anew shuts out who knows the old one', () => {
    const trial = new Trial();
    trial.initialize(1);
    trial.initialize(2, 50);
    assert.equal(trial.write({ stateEpoch: 1 }), errorCode.FENCED_STATE_EPOCH);
    assert.equal(trial.initialize(1), errorCode.FENCED_STATE_EPOCH);
    assert.equal(trial.write({ stateEpoch: 2, startOffset: 50 }), errorCode.NONE);
    const [, second] = trial.entries;
    assert.equal(second?.type === 'snapshot' && second.value?.snapshotEpoch, 1);
  });

  test('unknown topics and partitions are refused', () => {
    const trial = new Trial();
    const unknown = errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const start = { stateEpoch: 0, startOffset: -1 };
    const other = { ...key, topicId: 'other' };
    assert.equal(trial.error({ type: 'initialize', ...other, ...start }), unknown);
    assert.equal(trial.error({ type: 'initialize', ...key, partition: 2, ...start }), unknown);
    assert.equal(
      trial.error({ type: 'initialize', ...key, partition: -1, ...start }),
      errorCode.INVALID_REQUEST,
    );
    assert.equal(trial.error({ type: 'read-summary', ...other }), unknown);
    assert.equal(trial.error({ type: 'delete', ...other }), unknown);
  });

  test('now and then all is written at once', () => {
    const trial = new Trial();
    trial.updatesPerSnapshot = 2;
    trial.initialize();
    for (let i = 0; i < 6; i++) trial.write();
    assert.deepEqual(
      trial.entries.map(({ type }) => type),
      ['snapshot', 'update', 'update', 'snapshot', 'update', 'update', 'snapshot'],
    );
    const last = trial.entries.at(-1);
    assert.deepEqual(last?.value, {
      snapshotEpoch: 2,
      stateEpoch: 0,
      leaderEpoch: 0,
      startOffset: 10,
      deliveryCompleteCount: 5,
      createTimestampMs: 1_000,
      writeTimestampMs: 1_000,
      stateBatches: [batch],
    });
    assert.equal(redundantBelow(trial.state), 6);
  });

  test('what was quiet for long writes a snapshot, once for all', () => {
    const trial = new Trial();
    trial.initialize();
    trial.nowMs += 299_999;
    trial.run({ type: 'snapshot-cold' });
    assert.equal(trial.entries.length, 1);
    trial.nowMs += 1;
    trial.run({ type: 'snapshot-cold' });
    assert.equal(trial.entries.length, 2);
    trial.nowMs += 300_000;
    trial.run({ type: 'snapshot-cold' });
    assert.equal(trial.entries.length, 2);
  });

  test('what is deleted, or belongs to a topic that is gone, is forgotten', () => {
    const trial = new Trial();
    trial.initialize();
    assert.equal(trial.error({ type: 'delete', ...key }), errorCode.NONE);
    assert.equal(trial.error({ type: 'delete', ...key }), errorCode.NONE);
    assert.equal(trial.entries.length, 2);
    assert.equal(redundantBelow(trial.state), 1);
    trial.initialize();
    trial.run({ type: 'forget-topics', topicIds: new Set(['T']) });
    assert.equal(trial.entries.length, 4);
    assert.equal(trial.state.shares.size, 0);
  });
});
