import assert from 'node:assert/strict';
import test from 'node:test';
import { type BrokerView, isControllerInDoubt, isReconnecting, silentAmong } from './suspects.ts';
import type { Symptom } from './symptoms.ts';

/** Three healthy brokers, with these changes. */
function brokers(changes: Record<number, Partial<BrokerView>>): BrokerView[] {
  return [1, 2, 3].map((id) => ({
    id,
    isActive: true,
    heardMs: 200,
    symptoms: [],
    ...changes[id],
  }));
}

function missing(...peerIds: number[]): { symptoms: Symptom[] } {
  return { symptoms: peerIds.map((peerId) => ({ cause: 'no-connection', peerId, level: 1 })) };
}

test('a controller doubts itself if it has trouble with both others, and one of them lives', () => {
  const isInDoubt = (changes: Record<number, Partial<BrokerView>>): boolean =>
    isControllerInDoubt(brokers(changes), 1);
  const expired = { isActive: false, hasExpired: true, heardMs: 4000 };
  assert.equal(isInDoubt({ 1: missing(3), 2: expired }), true);
  assert.equal(isInDoubt({ 2: missing(1), 3: missing(1) }), true);
  assert.equal(isInDoubt({ 1: missing(3), 2: missing(3), 3: missing(1, 2) }), false);
  assert.equal(isInDoubt({ 1: missing(2, 3), 2: expired, 3: { heardMs: 3000 } }), false);
});

test('a broker is silent if the controller and two brokers miss it', () => {
  const late = { heardMs: 3000 };
  assert.deepEqual(silentAmong(brokers({ 1: missing(3), 2: missing(3), 3: late })), [3]);
  assert.deepEqual(silentAmong(brokers({ 1: missing(3), 2: missing(3) })), []);
  assert.deepEqual(silentAmong(brokers({ 1: missing(3), 3: late })), []);
});

test('a returning broker waits for its connections to live brokers, but not for long', () => {
  const back = (backMs: number) => ({ isActive: false, backMs, ...missing(2) });
  assert.equal(isReconnecting(brokers({ 3: back(1000) }), 3), true);
  assert.equal(isReconnecting(brokers({ 3: back(7000) }), 3), false);
  assert.equal(isReconnecting(brokers({ 2: { heardMs: 5000 }, 3: back(1000) }), 3), false);
});
