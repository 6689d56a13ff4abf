/** Offsets that an operator has set remain, whenever their coordinator moves. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import { ALL, scenario } from './stage.ts';

const OPERATOR_COUNT = 8;
const START_OFFSET = 2;

scenario('a share group keeps its altered offsets when a broker is killed', 1, async (stage) => {
  await stage.create('t', ALL);
  await stage.write();
  const { bootstrapServers } = stage.cluster;
  const connect = (name: string) => new Client(stage.cluster.client(name), { bootstrapServers });
  const offsets = [{ topic: 't', partition: 0, startOffset: START_OFFSET }];
  await using reader = connect('reader');
  await reader.admin().alterShareGroupOffsets('first', offsets);
  const acknowledged: string[] = [];
  for (const id of ALL) {
    const endMs = stage.site.nowMs + 200;
    const operators = Array.from({ length: OPERATOR_COUNT }, async (_, index) => {
      await using client = connect(`operator-${id}-${index}`);
      for (let count = 0; stage.site.nowMs < endMs; count++) {
        const groupId = `group-${id}-${index}-${count}`;
        await client.admin().alterShareGroupOffsets(groupId, offsets);
        acknowledged.push(groupId);
      }
    });
    await stage.site.sleep(100);
    await stage.stop([id], 'kill');
    await Promise.all([...operators, stage.start([id])]);
  }
  assert.ok(acknowledged.length > 3 * OPERATOR_COUNT);
  for (const groupId of acknowledged) {
    const listed = await reader.admin().listShareGroupOffsets(groupId);
    assert.deepEqual([groupId, listed[0]?.startOffset], [groupId, START_OFFSET]);
  }
});
