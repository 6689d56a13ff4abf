/** The assertions that stop a node before a mistake in a rule loses records. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { emptyAt, VIEW } from '../testing/driven-follower.ts';
import type { Discard } from './events.ts';
import { type MutableReconciliation, newReconciliation } from './state.ts';
import { Transition } from './transition.ts';
import type { ReplicaView } from './view.ts';

function transition(view: Partial<ReplicaView> = {}, state: Partial<MutableReconciliation> = {}) {
  return new Transition({ ...newReconciliation(), ...state }, { ...VIEW, ...view });
}

function discard(task: Discard, ...given: Parameters<typeof transition>): unknown {
  const next = transition(...given);
  next.enter({ type: 'discarding', next: 'check' }, task);
  return next.effects.at(-1)?.type;
}

test('a truncation never deletes records that may be acknowledged', () => {
  const truncate = { type: 'truncate', offset: 4 } as const;
  assert.equal(discard(truncate), 'run');
  assert.throws(() => discard(truncate, { highWatermark: 5 }), /are set aside/);
  assert.throws(() => discard(truncate, {}, { unconfirmedEndOffset: 5 }), /are set aside/);
  assert.throws(() => discard(truncate, {}, { uncutHighWatermark: 5 }), /are set aside/);
  assert.equal(discard(truncate, { endOffset: 4 }, { unconfirmedEndOffset: 5 }), 'run');
});

test('a restart drops no record that the leader still has', () => {
  const restart = { type: 'restart', offset: 9, leaderStart: 9 } as const;
  assert.throws(() => discard(restart), /only drops deleted records/);
  assert.equal(discard(restart, { endOffset: 9 }), 'run');
  assert.equal(discard(restart, emptyAt(10)), 'run');
});

test('a replica that may be electable is never refilled', () => {
  const refill = { type: 'refill', cause: 'overdue' } as const;
  assert.equal(discard(refill), 'run');
  for (const electable of ['yes', 'unknown'] as const) {
    assert.throws(() => discard(refill, { electable }), /keeps its log/);
  }
});

test('a follower neither waits for nothing, nor fetches into a log that it must compare', () => {
  assert.throws(() => transition().enter({ type: 'comparing' }), /has a task/);
  const unverified = transition({}, { isUnverified: true });
  assert.throws(() => unverified.enter({ type: 'fetching' }), /compared first/);
});

test('no effect follows a task', () => {
  const next = transition();
  next.pause({ type: 'comparing' });
  assert.throws(() => next.emit({ type: 'backOff' }), /last effect/);
});
