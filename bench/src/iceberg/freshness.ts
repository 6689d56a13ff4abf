/** The longest time from the acknowledgement of a record until a reader can find it in the table. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@odradek/interop';
import { orderOf, PARTITION_COUNT, type Stage, startSink, tableOf } from './stage.ts';
import { offsetsIn } from './tables.ts';

const TOPIC = 'steady';
const INTERVAL_MS = 2000;
const PER_SECOND = 10_000;
const STEP_MS = 10;

export async function measureFreshness(stage: Stage): Promise<void> {
  const { run, client } = stage;
  const table = tableOf(stage, TOPIC);
  await client.admin().createTopics([{ name: TOPIC, partitions: PARTITION_COUNT }]);
  await using producer = client.producer({ compression: 'lz4' });
  await producer.send({ topic: TOPIC, value: orderOf(0) });
  await using _ = await startSink(stage, {
    kind: 'odradek',
    topic: TOPIC,
    intervalMs: INTERVAL_MS,
  });
  await eventually(() => assert.ok(offsetsIn(table).includes(1), `${table} is empty`));

  const count = PER_SECOND * Math.max(5, 40 / run.divisor);
  let waiting: { partition: number; offset: number; acknowledgedMs: number }[] = [];
  const send = async (id: number): Promise<void> => {
    const { partition, offset } = await producer.send({ topic: TOPIC, value: orderOf(id) });
    waiting.push({ partition, offset, acknowledgedMs: performance.now() });
  };
  const sent: Promise<void>[] = [];
  const startMs = performance.now();
  let [longestMs, seenCount] = [0, 0];
  while (seenCount < count) {
    await sleep(STEP_MS);
    const offsets = offsetsIn(table);
    const nowMs = performance.now();
    longestMs = Math.max(longestMs, nowMs - (waiting[0]?.acknowledgedMs ?? nowMs));
    assert.ok(longestMs < 60_000, `a record has not reached ${table} in a minute`);
    const unseen = waiting.filter(({ partition, offset }) => offset >= (offsets[partition] ?? 0));
    seenCount += waiting.length - unseen.length;
    waiting = unseen;
    const dueCount = Math.min(count, ((nowMs - startMs) * PER_SECOND) / 1000);
    while (sent.length < dueCount) sent.push(send(sent.length + 1));
  }
  await Promise.all(sent);
  const name = `Iceberg, longest wait at 10,000 records/s, commits every ${INTERVAL_MS} ms`;
  run.measured.add('odradek', { name, unit: 'ms', better: 'lower' }, longestMs);
  run.say(
    `the longest wait for a snapshot: the interval and ${Math.round(longestMs - INTERVAL_MS)} ms`,
  );
}
