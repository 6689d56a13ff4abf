/** A plan that points outside of the log would make a group skip or repeat records unasked. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { partitionsOf, planReset, type ResetTarget } from './reset.ts';

const broker = await startBroker();
const client = new Client({ bootstrapServers: broker.bootstrapServers });
const admin = client.admin();
after(async () => {
  await client.close();
  await broker.stop();
});

// Partition 0 has the offsets 2 to 4, and the group is at 3. Partition 1 is empty.
await admin.createTopics([{ name: 't', partitions: 2 }]);
await client
  .producer()
  .sendAll([1, 2, 3, 4, 5].map((n) => ({ topic: 't', partition: 0, value: `${n}` })));
await admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 2 }]);
await admin.alterGroupOffsets('g', [{ topic: 't', partition: 0, offset: 3 }]);

async function plan(scope: string, target: ResetTarget) {
  const { offsets, warnings } = await planReset(
    admin,
    'g',
    await partitionsOf(admin, [scope]),
    target,
  );
  return { offsets: offsets.map(({ offset }) => offset), warnings: warnings.join() };
}

test('an offset outside of the log becomes its nearest end, with a warning', async () => {
  for (const [target, offset, warning] of [
    [{ type: 'offset', offset: 5 }, 5, /^$/],
    [{ type: 'offset', offset: 6 }, 5, /higher than latest/],
    [{ type: 'shift', by: -2 }, 2, /lower than earliest/],
    [{ type: 'plan', offsets: new Map([['t-0', 0]]) }, 2, /lower than earliest/],
    [{ type: 'time', timestamp: 2 ** 50 }, 5, /Falling back to latest/],
  ] as const) {
    const { offsets, warnings } = await plan('t:0', target);
    assert.deepEqual(offsets, [offset]);
    assert.match(warnings, warning);
  }
});

test('a partition without a committed offset cannot be shifted, and else starts at its end', async () => {
  await assert.rejects(
    plan('t', { type: 'shift', by: 1 }),
    /Cannot shift offset for partition t-1/,
  );
  assert.deepEqual((await plan('t', { type: 'current' })).offsets, [3, 0]);
});

test('a malformed list of partitions is refused', async () => {
  for (const scope of ['t:', 't:0,x', 't:-1', 't:0:1'])
    await assert.rejects(partitionsOf(admin, [scope]), { name: 'ResetProblem' });
});
