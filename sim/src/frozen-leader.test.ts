/** Our clients and the controller when a leader stops responding without closing a connection. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '@odradek/client/any-world';
import { isLongRun } from '@odradek/world/testing/run-length';
import { Cluster } from './cluster/cluster.ts';
import { Probes } from './cluster/probes.ts';
import { Simulation } from './machine/simulation.ts';

const COUNT = 300;
const FROZEN_AT = 100;
const topic = 't';

/** Freezes the leader under a producer and two consumers. Returns the longest delay of a record. */
async function longestDelayMs(cluster: Cluster): Promise<number> {
  await cluster.start();
  const world = cluster.client('application');
  const { clock } = world;
  // The connection for metadata goes to the leader too.
  const [bootstrapServers = ''] = cluster.bootstrapServers.split(',');
  const open = (): Client => new Client(world, { bootstrapServers });
  const admin = open().admin();
  await admin.createTopics([{ name: topic, assignments: [[1, 2, 3]] }]);
  const changes = [
    { name: 'share.auto.offset.reset', value: 'earliest', operation: 'set' },
  ] as const;
  await admin.alterConfigs([{ type: 'group', name: 'sharing', changes }]);

  const sentMs: number[] = [];
  let longestMs = 0;
  const arrived = (number: number): void => {
    if (number >= FROZEN_AT) longestMs = Math.max(longestMs, clock.monotonicMs() - sentMs[number]!);
  };
  const read = async (records: AsyncIterable<{ readonly value: unknown }>): Promise<number[]> => {
    const numbers: number[] = [];
    for await (const { value } of records) {
      const number = Number(String(value));
      numbers.push(number);
      arrived(number);
      if (number === COUNT - 1) break;
    }
    return numbers;
  };
  const consumed = read(
    open().consumer({ topics: [topic], groupId: 'g', autoOffsetReset: 'earliest' }),
  );
  const shared = read(open().shareConsumer({ topics: [topic], groupId: 'sharing' }));
  const producer = open().producer();
  const sends: Promise<void>[] = [];
  for (let number = 0; number < COUNT; number++) {
    sentMs.push(clock.monotonicMs());
    sends.push(producer.send({ topic, value: String(number) }).then(() => arrived(number)));
    // At any point between the request and its response.
    if (number === FROZEN_AT)
      clock.after(world.random.integer(10), () => cluster.node(1).machine.pause());
    await clock.sleep(100);
  }
  await Promise.all([...sends, shared]);
  assert.deepEqual(await consumed, [...sentMs.keys()]);
  return longestMs;
}

function play(seed: number, settings: Readonly<Record<string, string>>): Promise<number> {
  const options = { nodeCount: 3, controllerCount: 1, settings, probes: new Probes() };
  const cluster = new Cluster(new Simulation({ seed }), options);
  return cluster.simulation.play(() => longestDelayMs(cluster), { untilMs: 600_000 });
}

for (const seed of isLongRun ? [1, 2, 3, 4] : [1]) {
  test(`clients continue with the new leader, once and in order (seed ${seed})`, async () => {
    const delayMs = await play(seed, {});
    assert.ok(delayMs > 1500 && delayMs < 5000, `${delayMs} ms`);
  });
}

test('a session timeout that was set holds', async () => {
  const delayMs = await play(1, { 'broker.session.timeout.ms': '15000' });
  assert.ok(delayMs > 14_000 && delayMs < 18_000, `${delayMs} ms`);
});
