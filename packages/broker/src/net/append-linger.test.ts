/** A model of producers and one node, with lingering and without. Nothing is timed. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SimulatedRandom } from '@odradek/sim';
import { AppendLinger } from './append-linger.ts';

const LINGER_MS = 5;
const RUN_MS = 20_000;

interface Producer {
  /** The mean time before its next request. */
  readonly pauseMs: number;
  /** If set, the pause begins with the response, which comes this long after the write. */
  readonly responseMs?: number;
  readonly bytes?: number;
  readonly fromMs?: number;
  readonly untilMs?: number;
}

interface Outcome {
  requests: number;
  writes: number;
  longestWaitMs: number;
  lastWaitMs: number;
}

function run(producers: readonly Producer[], lingerMs: number): Outcome {
  const random = new SimulatedRandom(1);
  const linger = new AppendLinger(() => lingerMs);
  const nextAfter = ({ pauseMs, untilMs = RUN_MS }: Producer, ms: number): number =>
    ms < untilMs ? ms - pauseMs * Math.log(1 - random.fraction()) : Infinity;
  const dueMs = producers.map((producer) => nextAfter(producer, producer.fromMs ?? 0));
  const outcome = { requests: 0, writes: 0, longestWaitMs: 0, lastWaitMs: 0 };
  let waiting: number[] = [];
  let writeMs = Infinity;
  for (;;) {
    const nowMs = Math.min(writeMs, ...dueMs);
    if (nowMs === Infinity) return outcome;
    if (nowMs === writeMs) {
      linger.written(nowMs);
      outcome.writes++;
      for (const index of waiting) {
        const producer = producers[index]!;
        if (producer.responseMs !== undefined)
          dueMs[index] = nextAfter(producer, nowMs + producer.responseMs);
      }
      [waiting, writeMs] = [[], Infinity];
      continue;
    }
    const index = dueMs.indexOf(nowMs);
    const producer = producers[index]!;
    linger.requested(String(index));
    linger.appended(1, producer.bytes ?? 500);
    outcome.requests++;
    dueMs[index] = producer.responseMs === undefined ? nextAfter(producer, nowMs) : Infinity;
    if (waiting.push(index) > 1) continue;
    writeMs = nowMs + (linger.isLingering(nowMs) ? linger.delayMs(nowMs) : 0);
    outcome.lastWaitMs = writeMs - nowMs;
    outcome.longestWaitMs = Math.max(outcome.longestWaitMs, outcome.lastWaitMs);
  }
}

function several(count: number, producer: Producer): Producer[] {
  return Array.from({ length: count }, () => producer);
}

for (const [perSecond, shareMax] of [
  [500, 0.6],
  [2000, 0.25],
  [10_000, 0.15],
] as const) {
  test(`${perSecond} independent requests a second share their writes`, () => {
    const { requests, writes, longestWaitMs } = run(
      several(4, { pauseMs: 4000 / perSecond }),
      LINGER_MS,
    );
    assert.ok(writes <= shareMax * requests, `${writes} writes for ${requests} requests`);
    assert.ok(longestWaitMs <= LINGER_MS + 1e-6, `${longestWaitMs} ms`);
  });
}

const neverWaiting: Record<string, Producer[]> = {
  'a lone producer that awaits each response': [{ pauseMs: 0.05, responseMs: 0.3 }],
  'a few records a second': several(4, { pauseMs: 100 }),
  'large batches': several(4, { pauseMs: 4, bytes: 100_000 }),
};
for (const [name, producers] of Object.entries(neverWaiting)) {
  test(`nothing waits with ${name}`, () =>
    assert.equal(run(producers, LINGER_MS).longestWaitMs, 0));
}

test('nodes write at the same moments, whenever their records arrive', () => {
  const linger = new AppendLinger(() => LINGER_MS);
  const writesMs = [1000, 1001, 1004, 1005].map((ms) => ms + linger.delayMs(ms));
  assert.deepEqual(writesMs, [1005, 1005, 1005, 1010]);
});

test('a lone record after a load does not wait', () => {
  const load = several(4, { pauseMs: 2, untilMs: 1000 });
  const outcome = run([...load, { pauseMs: 1, fromMs: 1100, untilMs: 1100.001 }], LINGER_MS);
  assert.ok(outcome.longestWaitMs > 0);
  assert.equal(outcome.lastWaitMs, 0);
});

test('nothing waits with a linger of 0', () => {
  assert.equal(run(several(4, { pauseMs: 2 }), 0).longestWaitMs, 0);
});

test('producers that await each response keep their rate', () => {
  for (const count of [2, 8]) {
    for (const responseMs of [1, 4, 6, 20]) {
      for (const pauseMs of [0.05, 5]) {
        const producers = several(count, { pauseMs, responseMs, untilMs: 10_000 });
        const share = run(producers, LINGER_MS).requests / run(producers, 0).requests;
        assert.ok(share >= 0.88, `${share} with ${JSON.stringify({ count, responseMs, pauseMs })}`);
      }
    }
  }
});

test('a producer that awaits each response is noticed if it joins later', () => {
  const producers = [
    ...several(4, { pauseMs: 4 }),
    { pauseMs: 0.05, responseMs: 0.3, fromMs: 1000 },
  ];
  const share = run(producers, LINGER_MS).requests / run(producers, 0).requests;
  assert.ok(share >= 0.8, `${share}`);
});

test('bursts of producers that await each response keep their rate', () => {
  for (const pauseMs of [30, 150, 400, 1000]) {
    const bursts = [0, 1, 2, 3].flatMap((index) => {
      const fromMs = index * (550 + pauseMs);
      return several(8, { pauseMs: 0.05, responseMs: 1, fromMs, untilMs: fromMs + 550 });
    });
    const share = run(bursts, LINGER_MS).requests / run(bursts, 0).requests;
    assert.ok(share >= 0.88, `${share} with pauses of ${pauseMs} ms`);
  }
});

test('lingering resumes after producers that it slowed down have gone', () => {
  const slowed = several(4, { pauseMs: 0.05, responseMs: 0.5, untilMs: 8000 });
  const before = run(slowed, LINGER_MS);
  const all = run([...slowed, ...several(4, { pauseMs: 2, fromMs: 8000 })], LINGER_MS);
  const share = (all.writes - before.writes) / (all.requests - before.requests);
  assert.ok(share <= 0.65, `${share}`);
});
