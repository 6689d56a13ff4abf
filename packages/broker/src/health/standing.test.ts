import assert from 'node:assert/strict';
import test from 'node:test';
import { StandingWatch } from './standing.ts';

const cutOff = { nowMs: 5000, metadataOffset: 7, contactMs: 0, peerCount: 2, silentCount: 2 };

test('a heartbeat that gets through ends the isolation of a broker, unless it is avoided', () => {
  for (const isAvoided of [false, true]) {
    const watch = new StandingWatch();
    assert.equal(watch.standing({ ...cutOff, isAvoided }), 'isolated');
    const heard = { ...cutOff, isAvoided, contactMs: 4900 };
    assert.equal(watch.standing(heard), isAvoided ? 'isolated' : 'member');
    assert.equal(watch.standing({ ...heard, silentCount: 1 }), 'member');
  }
});
