/** Reads what a connector or an application is expected to write. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';

/** The first committed records of a topic. */
export async function readTopic(bootstrap: string, topic: string, count: number) {
  await using client = new Client({ bootstrapServers: bootstrap });
  await eventually(async () =>
    assert.ok(
      JSON.stringify(await client.admin().listTopics()).includes(`"${topic}"`),
      `there is no topic ${topic}`,
    ),
  );
  const consumer = client.consumer({
    groupId: crypto.randomUUID(),
    topics: topic,
    autoOffsetReset: 'earliest',
    isolation: 'read_committed',
  });
  using _deadline = setTimeout(() => void consumer.close(), 90_000);
  const records = [];
  for await (const record of consumer) if (records.push(record) === count) break;
  assert.equal(records.length, count, `${topic} has ${records.length} of ${count} records`);
  return records;
}
