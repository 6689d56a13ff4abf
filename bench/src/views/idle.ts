/** What views cost while their topics get no records. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@odradek/client';
import { type BrokerNode, eventually } from '@odradek/interop';
import type { SqlClient } from '@odradek/sql';
import { cpuSeconds, descendantsOf, residentMb } from '../measuring/process-cost.ts';

export const IDLE_VIEW_COUNT = 100;
const TOPIC_COUNT = 10;
/** Until the inputs count as quiet, and the worker has given back the memory of its start. */
const SETTLE_MS = 90_000;

const statements: readonly ((name: string, topic: string) => string)[] = [
  (name, topic) => `CREATE STREAM ${name} AS SELECT k, n FROM ${topic} WHERE n > 5`,
  (name, topic) =>
    `CREATE MATERIALIZED VIEW ${name} AS SELECT k, sum(n) AS total FROM ${topic} GROUP BY k`,
  (name, topic) =>
    `CREATE MATERIALIZED VIEW ${name} WITH (grace = '10 seconds') AS SELECT window_start, count(*) AS count
      FROM tumble(${topic}, _timestamp, INTERVAL 1 MINUTE) GROUP BY ALL`,
  (name, topic) =>
    `CREATE MATERIALIZED VIEW ${name} AS SELECT a.k, b.n FROM ${topic} a JOIN idle0 b ON a.n = b.n`,
];

/** The share of a core is that of the node with its SQL service and worker. */
export async function idleCost(
  { node, client, sql }: { node: BrokerNode; client: Client; sql: SqlClient },
  seconds: number,
): Promise<{ coreShare: number; workerMb: number }> {
  const topics = Array.from({ length: TOPIC_COUNT }, (_, index) => `idle${index}`);
  await client.admin().createTopics(topics.map((name) => ({ name, partitions: 2 })));
  await using producer = client.producer();
  for (const topic of topics) {
    await sql.query(`CREATE TABLE ${topic} (k INTEGER, n INTEGER)`);
    for (let n = 0; n < 100; n++)
      await producer.enqueue({ topic, key: `${n}`, value: JSON.stringify({ k: n % 10, n }) });
  }
  await producer.flush();
  for (let index = 0; index < IDLE_VIEW_COUNT; index++) {
    const statement = statements[index % statements.length];
    assert.ok(statement);
    const text = statement(`idle_view${index}`, `idle${index % TOPIC_COUNT}`);
    await sql.query(text, [], { onWarning: () => undefined });
  }
  const areCaughtUp = async (): Promise<void> => {
    for (const { name, state, counts } of await sql.views())
      assert.deepEqual([name, state, counts?.lag], [name, 'running', 0]);
  };
  await eventually(areCaughtUp, { timeoutMs: 120_000, pauseMs: 2000 });
  await sleep(SETTLE_MS);

  const processes = (): number[] => [0, 1, 2].flatMap((depth) => descendantsOf(node.pid, depth));
  const before = new Map(processes().map((pid) => [pid, cpuSeconds(pid)]));
  await sleep(seconds * 1000);
  // An idle engine may have ended meanwhile.
  const used = processes().map((pid) => cpuSeconds(pid) - (before.get(pid) ?? 0));
  const coreShare = used.reduce((sum, each) => sum + each) / seconds;
  const workerMb = Math.max(...descendantsOf(node.pid, 2).map(residentMb));
  await areCaughtUp();
  return { coreShare, workerMb };
}
