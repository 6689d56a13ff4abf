import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import {
  type BrokerControlState,
  BrokerSessions,
  type Heartbeat,
  type KnownBroker,
} from './broker-sessions.ts';

const timeoutMs = 9000;
const own = 0;
const sessions = (): BrokerSessions => new BrokerSessions(own, { ms: timeoutMs, isSet: false });
const known = (id: number, fenced: boolean): KnownBroker => ({ id, epoch: 10 * id, fenced });

function beat(brokerId: number, wishes: Partial<Heartbeat> = {}): Heartbeat {
  const plain = { currentMetadataOffset: 1000, wantFence: false, wantShutDown: false };
  return { brokerId, brokerEpoch: 10 * brokerId, ...plain, ...wishes };
}

const no = (): boolean => false;
const yes = (): boolean => true;

suite('a broker that sends heartbeats', () => {
  test('stays fenced until it has read its own registration', () => {
    const heard = sessions();
    heard.registered(1, 10, 0);
    const next = (wishes: Partial<Heartbeat>): BrokerControlState =>
      heard.nextState(beat(1, wishes), known(1, true), no);
    assert.equal(next({ currentMetadataOffset: 9 }), 'fenced');
    assert.equal(next({ currentMetadataOffset: 10 }), 'unfenced');
    assert.equal(next({ wantFence: true }), 'fenced');
    assert.equal(next({ wantShutDown: true }), 'stopped');
  });

  test('may stop at once if it leads nothing, otherwise when the others have the new leaders', () => {
    const heard = sessions();
    heard.start([known(1, false), known(2, false)], 0);
    const next = (leads: () => boolean): BrokerControlState =>
      heard.nextState(beat(1, { wantShutDown: true }), known(1, false), leads);
    assert.equal(next(no), 'stopped');
    assert.equal(next(yes), 'shutting down');
    heard.leadersMoved(1, 50);
    heard.update(1, 60, 'shutting down');
    assert.equal(next(yes), 'shutting down');
    heard.update(2, 49, 'unfenced');
    assert.equal(next(no), 'shutting down');
    heard.update(2, 50, 'unfenced');
    assert.equal(next(no), 'stopped');
  });

  test('does not wait for fenced brokers or those that stop as well', () => {
    const heard = sessions();
    heard.start([known(1, false), known(2, false), known(3, true)], 0);
    heard.leadersMoved(1, 50);
    heard.leadersMoved(2, 50);
    const next = heard.nextState(beat(1, { wantShutDown: true }), known(1, false), no);
    assert.equal(next, 'stopped');
  });

  test('does not wait for the controller’s own broker, whose last heartbeat may be old', () => {
    const heard = sessions();
    heard.start([known(own, false), known(1, false)], 0);
    heard.leadersMoved(1, 50);
    const next = (): BrokerControlState =>
      heard.nextState(beat(1, { wantShutDown: true }), known(1, false), no);
    heard.update(own, 49, 'unfenced');
    assert.equal(next(), 'stopped');
  });

  test('keeps the id of the controller’s own broker, however old its last heartbeat is', () => {
    const heard = sessions();
    for (const id of [own, 1]) heard.heartbeat(id, 10, 0);
    assert.deepEqual(
      [own, 1].map((id) => heard.isProtected(id, 10, 3_600_000)),
      [true, false],
    );
  });

  test('is fenced if it asks to be', () => {
    const heard = sessions();
    heard.start([known(1, false)], 0);
    assert.equal(heard.nextState(beat(1, { wantFence: true }), known(1, false), yes), 'fenced');
    const both = { wantFence: true, wantShutDown: true };
    assert.equal(heard.nextState(beat(1, both), known(1, false), yes), 'stopped');
  });
});

suite('a broker’s session', () => {
  test('expires after the configured time before two heartbeats were received', () => {
    const heard = sessions();
    heard.start([known(own, false), known(1, false), known(2, true)], 0);
    assert.deepEqual(heard.expired(timeoutMs), []);
    assert.deepEqual(heard.expired(timeoutMs + 1), [{ brokerId: 1, brokerEpoch: 10 }]);
    assert.equal(heard.nextEndMs(), timeoutMs);
    heard.fenced(1, 10);
    assert.deepEqual(heard.expired(timeoutMs + 1), []);
    assert.equal(heard.nextEndMs(), Number.POSITIVE_INFINITY);
  });

  test('expires after several missed heartbeats', () => {
    const heard = sessions();
    heard.start([known(1, false)], 0);
    for (let nowMs = 0; nowMs <= 5000; nowMs += 500) heard.heartbeat(1, 10, nowMs);
    assert.equal(heard.nextEndMs(), 5000 + 2500);
    // One long interval counts for a while, because the broker may be slow again.
    heard.heartbeat(1, 10, 6500);
    assert.equal(heard.nextEndMs(), 6500 + 7500);
  });

  test('has a shortest timeout, and none longer than configured', () => {
    const heard = sessions();
    heard.start([known(1, false), known(2, false)], 0);
    for (const nowMs of [0, 10, 20, 30]) heard.heartbeat(1, 10, nowMs);
    for (const nowMs of [0, 4000, 8000]) heard.heartbeat(2, 20, nowMs);
    assert.deepEqual(
      heard.expired(2031).map(({ brokerId }) => brokerId),
      [1],
    );
    assert.deepEqual(
      heard.expired(17_001).map(({ brokerId }) => brokerId),
      [1, 2],
    );
  });

  test('is extended by the time in which this process was suspended', () => {
    const heard = sessions();
    heard.start([known(1, false)], 0);
    heard.extendAll(3000);
    assert.deepEqual(heard.expired(timeoutMs + 3000), []);
    assert.equal(heard.expired(timeoutMs + 3001).length, 1);
  });

  test('prevents other registrations only while its connection is open', () => {
    const heard = sessions();
    heard.registered(1, 10, 0);
    assert.equal(heard.isProtected(1, 10, 1), false);
    heard.heartbeat(1, 10, 1);
    assert.equal(heard.isProtected(1, 10, 2), true);
    assert.equal(heard.isProtected(1, 11, 2), false);
    assert.equal(heard.isProtected(1, 10, timeoutMs + 2), false);
    heard.disconnected(1, 10);
    assert.equal(heard.isProtected(1, 10, 2), false);
  });

  test('expires soon after a probe without an answer, unless a heartbeat arrives', () => {
    const heard = sessions();
    heard.start([known(1, false)], 0);
    heard.probeTimedOut(1, 10);
    assert.equal(heard.nextEndMs(), 2000);
    heard.heartbeat(1, 10, 1000);
    assert.equal(heard.nextEndMs(), 1000 + timeoutMs);
  });

  test('never expires while heartbeats arrive regularly', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 50, max: 4000 }),
        fc.array(fc.double({ min: 0.5, max: 2, noNaN: true }), { minLength: 1, maxLength: 50 }),
        (intervalMs, delays) => {
          const heard = sessions();
          heard.start([known(1, false)], 0);
          let nowMs = 0;
          for (const delay of delays) {
            nowMs += intervalMs * delay;
            assert.deepEqual(heard.expired(nowMs), []);
            heard.heartbeat(1, 10, nowMs);
          }
        },
      ),
    );
  });
});

suite('the session of a silent broker', () => {
  function silentFrom1000(all: BrokerSessions): BrokerSessions {
    all.start([known(1, false)], 0);
    for (const nowMs of [0, 500, 1000]) all.heartbeat(1, 10, nowMs);
    return all;
  }

  test('ends after five heartbeats by default', () => {
    const all = silentFrom1000(sessions());
    assert.equal(all.nextEndMs(), 3500);
    assert.equal(all.expiryReason(1), 'the broker missed five heartbeats');
  });

  test('lasts as long as was set, even after a probe has timed out', () => {
    const all = silentFrom1000(new BrokerSessions(own, { ms: 60_000, isSet: true }));
    assert.equal(all.nextEndMs(), 61_000);
    all.disconnected(1, 10);
    all.probeTimedOut(1, 10);
    assert.equal(all.nextEndMs(), 61_000);
    assert.match(all.expiryReason(1), /no heartbeat for 60000 ms/);
  });
});

test('a controller waits for the whole timeout if it hears no other broker either', () => {
  const heard = sessions();
  heard.start(
    [own, 1, 2].map((id) => known(id, false)),
    0,
  );
  for (const nowMs of [0, 500, 1000]) for (const id of [1, 2]) heard.heartbeat(id, 10 * id, nowMs);
  assert.deepEqual(heard.expired(5000), []);
  for (const nowMs of [1500, 2000, 2500]) heard.heartbeat(2, 20, nowMs);
  assert.equal(heard.nextEndMs(), 3500);
  heard.fenced(1, 10);
  assert.equal(heard.nextEndMs(), 2500 + timeoutMs);
});
