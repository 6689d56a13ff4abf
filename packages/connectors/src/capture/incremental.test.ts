import assert from 'node:assert/strict';
import test from 'node:test';
import { problemRecorder } from '@odradek/connect/testing';
import { IncrementalSnapshots } from './incremental.ts';

const table = 'db.a';

/** The database never has a chunk, as with a transaction that stays open. */
function blockedSnapshots() {
  const problems = new Map<string, string>();
  const task = problemRecorder(problems);
  const log = { markEnd: async () => () => true, chunk: async () => undefined };
  const parts = {
    scope: { tables: [{ name: table }] },
    setAside: { retryAt: () => 0, has: () => false },
  };
  const snapshots = new IncrementalSnapshots(task as never, log as never, parts as never, {});
  const problemsAfterStep = async () => {
    await Array.fromAsync(snapshots.step());
    return [...problems.keys()];
  };
  return { snapshots, problemsAfterStep };
}

const interruptions = {
  cancelled: {
    stop: (snapshots: IncrementalSnapshots) => snapshots.cancel(() => true),
    start: (snapshots: IncrementalSnapshots) => snapshots.add({ table }),
  },
  paused: {
    stop(snapshots: IncrementalSnapshots) {
      snapshots.isPaused = true;
    },
    start(snapshots: IncrementalSnapshots) {
      snapshots.isPaused = false;
    },
  },
};

for (const [name, { stop, start }] of Object.entries(interruptions)) {
  test(`the time in which a snapshot was ${name} does not count as waiting for the database`, async (t) => {
    t.mock.timers.enable({ apis: ['Date'] });
    const { snapshots, problemsAfterStep } = blockedSnapshots();
    snapshots.add({ table });
    assert.deepEqual(await problemsAfterStep(), []);
    stop(snapshots);
    t.mock.timers.tick(3_600_000);
    start(snapshots);
    assert.deepEqual(await problemsAfterStep(), []);
    t.mock.timers.tick(31_000);
    assert.deepEqual(await problemsAfterStep(), ['capture.snapshot-waits db.a']);
  });
}
