/** The checkpoint connector from west to east, with the topics that a flow from east to west leaves. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { testSource } from '@odradek/connect/testing';
import { eventually } from '@odradek/world/testing';
import { mirrorCheckpoint } from './checkpoint.ts';
import { encodeCheckpoint, encodeOffsetSync } from './records.ts';

const stack = new AsyncDisposableStack();
after(() => stack.disposeAsync());
const brokers = { east: stack.use(await startBroker()), west: stack.use(await startBroker()) };
const east = stack.use(new Client({ bootstrapServers: brokers.east.bootstrapServers }));
const west = stack.use(new Client({ bootstrapServers: brokers.west.bootstrapServers }));

function startFlow(from: 'east' | 'west', to: 'east' | 'west', groups: string) {
  return testSource(mirrorCheckpoint, {
    'source.cluster.alias': from,
    'target.cluster.alias': to,
    'source.cluster.bootstrap.servers': brokers[from].bootstrapServers,
    'target.cluster.bootstrap.servers': brokers[to].bootstrapServers,
    'sync.group.offsets.enabled': 'true',
    'sync.group.offsets.interval.seconds': '0',
    groups,
  });
}

/** Each record of the copy has an offset sync, where Java puts it by default. */
async function mirrored(topic: string, original: string, copy: string): Promise<void> {
  const recordsOf = (name: string, values: string) =>
    [...values].map((value) => ({ topic: name, value, timestamp: 9 }));
  await east.producer().sendAll(recordsOf(topic, original));
  await west.producer().sendAll(recordsOf(`east.${topic}`, copy));
  await east.producer().sendAll(
    [...copy].map((value, downstream) => ({
      topic: 'mm2-offset-syncs.west.internal',
      ...encodeOffsetSync(
        { topic, partition: 0 },
        { upstream: original.indexOf(value), downstream },
      ),
    })),
  );
}

/** A group that reads the topic of its name. */
function groupIn(client: Client, group: string, topic: string) {
  const offset = async () =>
    (await client.admin().listGroupOffsets(group)).find((each) => each.topic === topic)?.offset;
  return {
    offset,
    moveTo: (to: number) =>
      client.admin().alterGroupOffsets(group, [{ topic, partition: 0, offset: to }]),
    reaches: (to: number) => eventually(async () => assert.equal(await offset(), to)),
  };
}

const groupOf = (name: string, topic: string) => ({
  inEast: groupIn(east, name, topic),
  inWest: groupIn(west, name, `east.${topic}`),
});

/** Another group makes two moves, so each group has had a turn since the call. */
async function afterRound(name: string, from: 'inEast' | 'inWest'): Promise<void> {
  await mirrored(name, 'abc', 'abc');
  const group = groupOf(name, name);
  await group.inEast.moveTo(0);
  for (const offset of [1, 2, 3]) {
    await group[from].moveTo(offset);
    await group[from === 'inEast' ? 'inWest' : 'inEast'].reaches(offset);
  }
}

/** The connector runs only while its records are taken. */
function keepRunning(source: Awaited<ReturnType<typeof startFlow>>): AsyncDisposable {
  let isRunning = true;
  const running = (async () => {
    for (; isRunning;) await source.takeUpTo(1000, { timeoutMs: 20 });
  })();
  return {
    [Symbol.asyncDispose]() {
      isRunning = false;
      return running;
    },
  };
}

test('progress in a copy is carried over once, so a reset on either side stays', async () => {
  await mirrored('once', 'abcd', 'abbcd');
  const { inEast, inWest } = groupOf('once', 'once');
  await inEast.moveTo(1);
  await inWest.moveTo(5);
  await using back = await startFlow('west', 'east', 'once.*');
  {
    await using _back = keepRunning(back);
    await inEast.reaches(4);
    await inWest.moveTo(0);
    await using forward = await startFlow('east', 'west', 'once.*');
    await using _forward = keepRunning(forward);
    await afterRound('once-1', 'inEast');
    assert.deepEqual([await inEast.offset(), await inWest.offset()], [4, 0]);
    await inWest.moveTo(5);
    await afterRound('once-2', 'inWest');
  }
  back.commit();
  await inEast.moveTo(0);
  await back.restart();
  await using _back = keepRunning(back);
  await afterRound('once-3', 'inWest');
  assert.equal(await inEast.offset(), 0);
});

test('a group stays before a record that the copy lacks, and where the mirror or a member has it', async () => {
  await mirrored('gap', 'abcd', 'abd');
  await mirrored('whole', 'ab', 'ab');
  const [gap, placed, busy, stranger] = [
    groupOf('stays-gap', 'gap'),
    groupOf('stays-placed', 'whole'),
    groupOf('stays-busy', 'whole'),
    groupOf('stays-stranger', 'whole'),
  ];
  for (const { inEast } of [gap, placed, busy]) await inEast.moveTo(0);
  await gap.inWest.moveTo(3);
  for (const { inWest } of [placed, busy, stranger]) await inWest.moveTo(2);
  const copy = { topic: 'east.whole', partition: 0 };
  await west.producer().send({
    topic: 'east.checkpoints.internal',
    ...encodeCheckpoint('stays-placed', copy, { upstream: 2, downstream: 2 }, ''),
  });
  await using member = east.consumer({
    groupId: 'stays-busy',
    topics: ['whole'],
    autoCommit: false,
  });
  await eventually(async () => assert.ok((await member.poll({ timeoutMs: 100 })).length > 0));
  await using back = await startFlow('west', 'east', 'stays.*');
  await using _back = keepRunning(back);
  await afterRound('stays', 'inWest');
  assert.deepEqual(
    await Promise.all([gap, placed, busy, stranger].map(({ inEast }) => inEast.offset())),
    [2, 0, 0, undefined],
  );
  assert.deepEqual([...back.problems.keys()], ['mirror.group-not-moved stays-gap']);
  await member.close();
  await busy.inEast.reaches(2);
});
