/** How long a record takes from its producer through a view to a subscriber. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@odradek/client';
import { eventually } from '@odradek/interop';
import type { SqlClient } from '@odradek/sql';

const PER_SECOND = 10_000;
const KEY_COUNT = 1000;
const WARM_UP_COUNT = 5 * PER_SECOND;

/** The sorted milliseconds of all records after the first seconds. */
export async function latencies(
  client: Client,
  sql: SqlClient,
  { seconds, round }: { readonly seconds: number; readonly round: number },
): Promise<Float64Array> {
  const [topic, view] = [`ticks_${round}`, `tick_counts_${round}`];
  await client.admin().createTopics([{ name: topic, partitions: 2 }]);
  await sql.query(`CREATE TABLE ${topic} (k INTEGER)`);
  await sql.query(
    `CREATE MATERIALIZED VIEW ${view} AS SELECT k, count(*) AS n FROM ${topic} GROUP BY k`,
  );
  await eventually(async () =>
    assert.equal((await sql.views()).find(({ name }) => name === view)?.state, 'running'),
  );
  const total = WARM_UP_COUNT + seconds * PER_SECOND;
  const sentMs = new Float64Array(total);
  const takenMs = new Float64Array(total);
  const counts = new Float64Array(KEY_COUNT);
  let sending: Promise<void> | undefined;
  let seenCount = 0;
  for await (const changes of sql.subscribe(`SUBSCRIBE ${view}`)) {
    sending ??= send(client, topic, sentMs);
    const nowMs = performance.now();
    for (const { diff, row } of changes) {
      const [k, n] = [Number(row['k']), Number(row['n'])];
      const known = counts[k] ?? 0;
      assert.ok(diff < 0 ? n === known : n > known, 'each change comes once');
      // A key is always in one partition, so its count says which of its records are in.
      for (
        let index = known * KEY_COUNT + k;
        index < n * KEY_COUNT;
        index += KEY_COUNT, seenCount++
      )
        takenMs[index] = nowMs - (sentMs[index] ?? Number.NaN);
      counts[k] = n;
    }
    if (seenCount >= total) break;
  }
  await sending;
  assert.deepEqual(new Set(counts), new Set([total / KEY_COUNT]));
  await sql.query(`DROP MATERIALIZED VIEW ${view}`);
  return takenMs.subarray(WARM_UP_COUNT).sort();
}

/** A record counts from when it is due, so a producer that falls behind hides nothing. */
async function send(client: Client, topic: string, sentMs: Float64Array): Promise<void> {
  await using producer = client.producer();
  const startMs = performance.now();
  for (let index = 0; index < sentMs.length; index++) {
    const dueMs = startMs + (1000 * index) / PER_SECOND;
    while (performance.now() < dueMs) await sleep(1);
    sentMs[index] = dueMs;
    const k = index % KEY_COUNT;
    await producer.enqueue({ topic, key: `${k}`, value: `{"k":${k}}` });
  }
}
