import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client, SpecialTime } from '@odradek/client/any-world';
import * as wire from '@odradek/wire/definitions';
import { HOST, PORT, play } from '../../../client/src/testing/scripted-broker.ts';
import { findBounds, nameOf } from './log-bounds.ts';

const LAG_MS = 10_000;

/** The client first connects to node 1. */
function boundsOf(topics: readonly string[], unknownTo: readonly number[]): Promise<string[]> {
  return play(
    async ({ broker, world }) => {
      broker.addTopic('old', 1);
      const created = Object.assign(broker.addTopic('new', 1), { unknownTo });
      world.clock.after(LAG_MS, () => {
        created.unknownTo = [];
      });
      broker.on(wire.listOffsets.request, wire.listOffsets.response, (request) => ({
        topics: request.topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex, timestamp }) => ({
            partitionIndex,
            offset: timestamp === SpecialTime.latest ? 5 : 2,
          })),
        })),
      }));
      await using client = new Client(world, { bootstrapServers: `${HOST}:${PORT}` });
      const logs = await findBounds(client.admin(), topics, () => true, {});
      return logs.map((log) => `${nameOf(log)} ${log.startOffset} to ${log.endOffset}`);
    },
    { nodeCount: 3 },
  );
}

test('a new topic is found as soon as one broker knows it', async () => {
  for (const unknownTo of [[1], [1, 2], [1, 3], [2, 3]]) {
    assert.deepEqual(await boundsOf(['new'], unknownTo), ['new-0 2 to 5']);
    assert.deepEqual(await boundsOf(['old', 'new'], unknownTo), ['old-0 2 to 5', 'new-0 2 to 5']);
  }
});

test('a topic that no broker knows is missing', () =>
  assert.rejects(boundsOf(['new'], [1, 2, 3]), { error: 'UNKNOWN_TOPIC_OR_PARTITION' }));
