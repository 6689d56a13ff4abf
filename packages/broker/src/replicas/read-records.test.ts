/** A reader that keeps up needs no new memory: that cost a full collection each second. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultLogConfig, LogDirectory } from '@odradek/log';
import { Simulation } from '@odradek/sim';
import { BatchBuilder } from '@odradek/wire/records';
import { BufferPool } from '../net/buffer-pool.ts';
import { Turn } from '../net/turn.ts';
import { readRecords, releaseRecords } from './read-records.ts';
import { Replica } from './replica.ts';

const READ_COUNT = 20;

for (const size of [5000, 15_000]) {
  test(`new batches of ${size} bytes are read into the same buffer`, async () => {
    const world = new Simulation({ seed: 1 }).machine('one').boot();
    world.disk.makeDirectory('data');
    const identity = { topic: 'orders', topicId: 'id', partition: 0 };
    const directory = LogDirectory.open(world, 'data');
    const log = directory.openLog({ topic: 'orders', partition: 0, config: defaultLogConfig });
    const replica = new Replica(identity, 0, log, new Turn(world.clock));
    const pool = new BufferPool(1024 * 1024);
    const memories = new Set<ArrayBufferLike>();
    for (let offset = 0; offset < READ_COUNT; offset++) {
      const builder = new BatchBuilder();
      builder.append({ timestamp: 0, key: null, value: Buffer.alloc(size, offset) });
      const batch = Buffer.from(builder.build());
      replica.append(batch, replica.clientAppend);
      replica.flush();
      const options = {
        bytesMax: 1_000_000,
        upTo: offset + 1,
        minOneBatch: true,
        isFollower: true,
      };
      const read = await readRecords(replica, offset, options, pool);
      assert.ok(read.records.equals(batch), `the batch at ${offset}`);
      memories.add(read.records.buffer);
      releaseRecords(read, pool);
    }
    assert.equal(memories.size, 1);
  });
}
