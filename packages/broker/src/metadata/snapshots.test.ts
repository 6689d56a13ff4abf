import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { ClusterEntry } from '@odradek/machines/cluster';
import { DATA, METADATA_LOG, MetadataNode, testWorld } from '../testing/metadata-node.ts';
import { readCheckpoint, UnreadableCheckpoint, writeCheckpoint } from './checkpoint-file.ts';

const often = { 'metadata.log.max.record.bytes.between.snapshots': '600' };

function snapshotNames(node: MetadataNode): string[] {
  return node.world.disk
    .list(METADATA_LOG)
    .map(({ name }) => name)
    .filter((name) => name.endsWith('.checkpoint'));
}

suite('snapshots', () => {
  test('are written after enough bytes, and loaded with the later records', async () => {
    const world = testWorld();
    const node = await MetadataNode.start(world, often);
    for (let i = 0; i < 10; i += 1) await node.createTopic(`t${i}`);
    const names = snapshotNames(node);
    assert(names.length > 2);
    const topicCount = node.metadata.state.topics.size;
    await node.stop();
    const again = await MetadataNode.start(world, often);
    assert.equal(again.metadata.state.topics.size, topicCount);
    assert.equal(again.metadata.quorum.kraftVersion, 1);
    await again.stop();
  });

  test('of a large state are written in steps, with the state at their beginning', async () => {
    const world = testWorld();
    const node = await MetadataNode.start(world);
    const topic = { numPartitions: 10_000, replicationFactor: 1, assignments: [], configs: [] };
    for (const name of ['a', 'b', 'c'])
      await node.metadata.submit({
        type: 'createTopics',
        validateOnly: false,
        topics: [{ ...topic, name }],
      });
    world.clock.pass(3_600_000);
    assert.equal(snapshotNames(node).length, 1);
    await node.createTopic('later');
    for (let step = 0; step < 5; step++) world.clock.pass(10);
    const types: string[] = [];
    readCheckpoint(
      world.disk,
      `${METADATA_LOG}/${snapshotNames(node).sort().at(-1)}`,
      ({ type }) => {
        types.push(type);
      },
    );
    assert.equal(types.filter((type) => type === 'partitionRecord').length, 30_000);

    // A stop gives up the next one.
    world.clock.pass(3_600_000);
    await node.stop();
    assert.equal(world.clock.timerCount, 0);
    const again = await MetadataNode.start(world);
    assert.deepEqual([...again.metadata.state.topics.keys()], ['a', 'b', 'c', 'later']);
    assert.equal(snapshotNames(again).length, 2);
    await again.stop();
  });

  test('are written after an hour if anything was appended', async () => {
    const node = await MetadataNode.start();
    assert.equal(snapshotNames(node).length, 1);
    node.world.clock.pass(3_600_000);
    assert.equal(snapshotNames(node).length, 2);
    node.world.clock.pass(7_200_000);
    assert.equal(snapshotNames(node).length, 2);
    await node.createTopic('foo');
    node.world.clock.pass(3_600_000);
    assert.equal(snapshotNames(node).length, 3);
    await node.stop();
    assert.equal(node.world.clock.timerCount, 0);
  });

  test('and the log before them are deleted when they grow too large', async () => {
    const settings = {
      ...often,
      'metadata.max.retention.bytes': '6000',
      'internal.metadata.log.segment.bytes': '4096',
    };
    const world = testWorld();
    const node = await MetadataNode.start(world, settings);
    for (let i = 0; i < 60; i += 1) await node.createTopic(`t${i}`);
    const names = world.disk.list(METADATA_LOG).map(({ name }) => name);
    assert.equal(names.includes(`${'0'.repeat(20)}.log`), false);
    const checkpoints = names.filter((name) => name.endsWith('.checkpoint'));
    assert.equal(checkpoints.includes(`${'0'.repeat(20)}-0000000000.checkpoint`), false);
    await node.kill();
    const again = await MetadataNode.start(world, settings);
    assert.equal(again.metadata.state.topics.size, 60);
    await again.stop();
  });

  test('replace a log that has lost its end', async () => {
    const world = testWorld();
    const node = await MetadataNode.start(world, often);
    for (let i = 0; i < 10; i += 1) await node.createTopic(`t${i}`);
    await node.kill();
    const log = `${METADATA_LOG}/${'0'.repeat(20)}.log`;
    world.disk.open(log, {}).truncate(174);
    // The operator gives up what came after the snapshot.
    world.disk.remove(`${METADATA_LOG}/synced-offset`);
    const latest = snapshotNames(node).at(-1) ?? '';
    let topicCount = 0;
    readCheckpoint(world.disk, `${METADATA_LOG}/${latest}`, ({ type }) => {
      if (type === 'topicRecord') topicCount += 1;
    });
    const again = await MetadataNode.start(world, often);
    assert(topicCount > 0);
    assert.equal(again.metadata.state.topics.size, topicCount);
    const [offset] = latest.split('-');
    assert(again.metadata.brokerEpoch > Number(offset));
    await again.stop();
  });

  test('are deleted if they are incomplete, and refused if they are damaged', async () => {
    const world = testWorld();
    const node = await MetadataNode.start(world, often);
    for (let i = 0; i < 5; i += 1) await node.createTopic(`t${i}`);
    await node.kill();
    const part = `${METADATA_LOG}/${'9'.repeat(20)}-0000000001.checkpoint.part`;
    world.disk.replaceFile(part, Buffer.from('half'));
    const again = await MetadataNode.start(world, often);
    assert.equal(world.disk.status(part), undefined);
    const name = snapshotNames(again).at(-1);
    await again.kill();
    const file = world.disk.open(`${METADATA_LOG}/${name}`, {});
    file.writeNow([Buffer.from([255])], 70);
    const damaged = await MetadataNode.open(world, often);
    await assert.rejects(damaged.metadata.start(), UnreadableCheckpoint);
    await damaged.kill();
  });
});

suite('a checkpoint file', () => {
  test('is refused without header or footer, or with invalid contents', () => {
    const { disk } = testWorld();
    disk.makeDirectory(DATA);
    const path = `${DATA}/x.checkpoint`;
    assert.throws(() => readCheckpoint(disk, path, () => undefined), UnreadableCheckpoint);
    const content = { epoch: 0, timestampMs: 1, lastContainedLogTimestamp: 7, metadataVersion: 30 };
    const size = writeCheckpoint(disk, path, { ...content, entries: [{ type: 'noOpRecord' }] });
    const entries: ClusterEntry[] = [];
    const read = readCheckpoint(disk, path, (entry) => entries.push(entry));
    assert.equal(read.lastContainedLogTimestamp, 7);
    assert.deepEqual(
      entries.map(({ type }) => type),
      ['noOpRecord'],
    );
    const bytes = Buffer.from(disk.readFile(path) ?? []);
    for (let end = 0; end < size; end += 7) {
      disk.replaceFile(path, bytes.subarray(0, end));
      assert.throws(() => readCheckpoint(disk, path, () => undefined), UnreadableCheckpoint);
    }
  });
});
