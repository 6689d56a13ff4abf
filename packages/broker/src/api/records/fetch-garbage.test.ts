/** A request that has waited must not outlive its response: that made collections a fifth of the CPU. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as wire from '@odradek/wire/definitions';
import { startBroker } from '../../main.ts';
import { TestClient } from '../../testing/test-client.ts';

const PARTITION_COUNT = 50;
const FETCH_COUNT = 100;

test('fetches that have waited are freed with the young generation', async () => {
  setFlagsFromString('--expose-gc');
  const collect: (options?: { type: 'minor' }) => void = runInNewContext('gc');
  await using broker = await startBroker();
  await using client = await TestClient.connect(broker.bootstrapServers);
  const topic = { name: 't', numPartitions: PARTITION_COUNT, replicationFactor: 1 };
  await client.ask(wire.createTopics, 7, { topics: [topic], timeoutMs: 5000, validateOnly: false });
  const partitions = Array.from({ length: PARTITION_COUNT }, (_, partition) => ({
    partition,
    fetchOffset: 0,
    partitionMaxBytes: 1000,
  }));
  const body = { maxWaitMs: 1, minBytes: 1, topics: [{ topic: 't', partitions }] };
  const usedBytes = (): number =>
    getHeapSpaceStatistics()
      .filter(({ space_name: name }) => name === 'new_space' || name === 'old_space')
      .reduce((sum, space) => sum + space.space_used_size, 0);
  const keptBytes = async (): Promise<number> => {
    collect();
    collect();
    const before = usedBytes();
    for (let count = 0; count < FETCH_COUNT; count++) await client.ask(wire.fetch, 12, body);
    collect({ type: 'minor' });
    return (usedBytes() - before) / FETCH_COUNT;
  };
  // Compiled code adds to the first rounds.
  const least = Math.min(await keptBytes(), await keptBytes(), await keptBytes());
  // About 7 KB remain with this client in the process, and 35 KB if requests are kept.
  assert.ok(least < 15_000, `${least} bytes are kept for each fetch`);
});
