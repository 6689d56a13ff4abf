import assert from 'node:assert/strict';
import test from 'node:test';
import { join, prepared, produce, remainingRecords, setGroup } from '../testing/share-group.ts';
import { playWithBroker } from '../testing/simulated-broker.ts';

// The seeds vary how long the answers take. The second must be quicker than the first to end a lock early.
for (let seed = 1; seed <= 16; seed++) {
  test(`a late release does not affect the next delivery to the same member, seed ${seed}`, () =>
    playWithBroker(
      async (context) => {
        await using client = await prepared(context);
        await setGroup(client, 'share.record.lock.duration.ms', '15000');
        await produce(client, 1);
        const results: string[] = [];
        const consumer = join(client, {
          acknowledgement: 'explicit',
          acknowledgeWaitMsMax: 0,
          onAcknowledged({ ranges, error }) {
            for (const { type, deliveryCount } of ranges)
              results.push(
                `${type} ×${deliveryCount}: ${error === undefined ? 'done' : 'refused'}`,
              );
          },
        });
        const polled = async () => {
          const [batch = []] = await consumer.poll({ timeoutMs: 60_000 });
          return [...batch][0] ?? assert.fail('no record');
        };
        const first = await polled();
        const second = await polled();
        first.release();
        second.accept();
        await consumer.close();
        assert.deepEqual(results, ['release ×1: refused', 'accept ×2: done']);
        assert.deepEqual(await remainingRecords(client), []);
      },
      { seed },
    ));
}
