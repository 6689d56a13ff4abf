import assert from 'node:assert/strict';
import test from 'node:test';
import { playApplication, texts, topologyOf } from '../testing/application.ts';
import { RecordOutput } from './record-output.ts';

test('a backlog gets most of the time although commits are slow', (t) =>
  playApplication(async (application) => {
    const { clock } = application.world;
    const commit = Reflect.get(RecordOutput.prototype, 'commit');
    async function slowCommit(this: RecordOutput, ...all: Parameters<typeof commit>) {
      await clock.sleep(1000);
      await commit.apply(this, all);
    }
    const commits = t.mock.method(RecordOutput.prototype, 'commit', slowCommit);
    const topology = topologyOf((builder) =>
      builder
        .stream('in', texts)
        .filterAsync(() => clock.sleep(20).then(() => true), { concurrency: 1 })
        .to('out', texts),
    );
    // Ten seconds of work.
    const words = Array.from({ length: 500 }, (_, index) => `k=${index}`).join(' ');
    await application.write('in', words);
    await using streams = await application.start(topology, {
      processingGuarantee: 'exactly_once_v2',
    });
    const startMs = clock.monotonicMs();
    await application.caughtUp(streams);
    await streams.close();
    const tookMs = clock.monotonicMs() - startMs;
    t.diagnostic(`${tookMs} simulated ms`);
    assert.ok(tookMs < 20_000);
    assert.ok(commits.mock.callCount() >= 4);
    assert.equal(await application.read('out'), words);
  }));
