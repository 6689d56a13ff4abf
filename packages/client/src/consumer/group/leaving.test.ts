import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { isLongRun } from '@odradek/world/testing/run-length';
import { LEAVE_MS } from '../../cluster/coordinators.ts';
import { inOrder, PARTITIONS, prepared, produce, Reader } from '../../testing/group-readers.ts';
import { playWithBroker } from '../../testing/simulated-broker.ts';
import type { ConsumerOptions } from '../options.ts';

const kinds: Readonly<Record<string, ConsumerOptions>> = {
  'an eager member': { assignors: ['range'] },
  'a cooperative member': { assignors: ['cooperative-sticky'] },
  'a member with the consumer protocol': { groupProtocol: 'consumer' },
};

/** From the first requests of a new member until all others wait for the busy one. */
const MOMENTS_MS = isLongRun ? [0, 1, 2, 3, 4, 6, 8, 12, 20, 1000, 2000, 6000] : [1, 6000];
/** Enough for two rounds of heartbeats, and much shorter than a session. */
const REBALANCE_MS = 15_000;

interface Case {
  readonly options: ConsumerOptions;
  readonly leaver: 'old' | 'new';
  /** Whether a third member keeps the rebalance from ending. */
  readonly isHeldUp: boolean;
  readonly afterMs: number;
}

function closeDuringRebalance({ options, leaver, isHeldUp, afterMs }: Case): Promise<void> {
  const about = `the ${leaver} member closes after ${afterMs} ms, held up: ${isHeldUp}`;
  return playWithBroker(async (context) => {
    const { clock } = context.world;
    await using client = await prepared(context);
    // With this interval, only a rebalance or closing commits offsets.
    const start = () => new Reader(client, { ...options, autoCommitIntervalMs: 600_000 }).start();
    const [old, busy] = [start(), start()];
    await clock.sleep(REBALANCE_MS);
    const before = await produce(client, 0, 8);
    await clock.sleep(2000);
    if (isHeldUp) await busy.interrupt();
    const added = start();
    await clock.sleep(afterMs);

    const [leaving, staying] = leaver === 'old' ? [old, added] : [added, old];
    const startMs = clock.monotonicMs();
    await leaving.close();
    assert.ok(clock.monotonicMs() - startMs < LEAVE_MS + 1000, `closing is quick: ${about}`);

    if (isHeldUp) busy.start();
    await clock.sleep(REBALANCE_MS);
    const sizes = [busy, staying].map(({ consumer }) => consumer.assignment.length);
    assert.deepEqual(sizes, [PARTITIONS / 2, PARTITIONS / 2], `the others take over: ${about}`);
    const after = await produce(client, 8, 16);
    await clock.sleep(2000);
    const all = [old, busy, added];
    const values = inOrder(all.flatMap((reader) => reader.values));
    assert.deepEqual(values, [...before, ...after], `each record is read once: ${about}`);
    const failures = all.flatMap(({ events }) => events.filter((each) => each.includes('failed')));
    assert.deepEqual(failures, [], about);
    await Promise.all([busy.close(), staying.close()]);
  });
}

suite('closing at any moment of a rebalance commits, and keeps nobody waiting, for', () => {
  for (const [name, options] of Object.entries(kinds)) {
    test(name, async () => {
      for (const afterMs of MOMENTS_MS) {
        for (const leaver of ['old', 'new'] as const) {
          await closeDuringRebalance({ options, leaver, afterMs, isHeldUp: true });
          await closeDuringRebalance({ options, leaver, afterMs, isHeldUp: false });
        }
      }
    });
  }
});
