/** Offsets that an operator has set remain, whenever their coordinator moves. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import { ALL, scenario } from './stage.ts';

const OPERATOR_COUNT = 8;
const CHANGES_BEFORE_KILL = 100;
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
    const wanted = acknowledged.length + CHANGES_BEFORE_KILL;
    const enough = Promise.withResolvers<void>();
    const operators = Array.from({ length: OPERATOR_COUNT }, async (_, index) => {
      await using client = connect(`operator-${id}-${index}`);
      for (let count = 0; acknowledged.length < wanted; count++) {
        const groupId = `group-${id}-${index}-${count}`;
        await client.admin().alterShareGroupOffsets(groupId, offsets);
        if (acknowledged.push(groupId) === wanted) enough.resolve();
      }
    });
    // The other operators are then in the middle of their changes.
    await enough.promise;
    await stage.stop([id], 'kill');
    await Promise.all([...operators, stage.start([id])]);
  }
  for (const groupId of acknowledged) {
    const listed = await reader.admin().listShareGroupOffsets(groupId);
    assert.deepEqual([groupId, listed[0]?.startOffset], [groupId, START_OFFSET]);
  }
});
