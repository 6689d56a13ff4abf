import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { ProducerBatch } from './batch.ts';
import { Delivery } from './delivery.ts';
import { PartitionQueue } from './partition-queue.ts';
import { Refusal } from './refusal.ts';

const identity = { producerId: 7, producerEpoch: 0 };
const settings = {
  compression: 0,
  compressionLevel: undefined,
  batchBytesMax: 1000,
  transactionalId: undefined,
} as const;
const IN_FLIGHT_MAX = 5;

function batchOf(recordCount: number, createdMs = 0): ProducerBatch {
  const batch = new ProducerBatch(new Delivery('t', 0), 0, createdMs, settings, 1);
  for (let index = 0; index < recordCount; index++) {
    batch.append({ timestamp: 1, key: null, value: Buffer.from(`${index}`) });
  }
  return batch;
}

function queueWith(...sizes: readonly number[]): PartitionQueue {
  const queue = new PartitionQueue('t', 0);
  for (const size of sizes) queue.startBatch(batchOf(size));
  return queue;
}

function taken(queue: PartitionQueue): ProducerBatch {
  const batch = queue.take(identity);
  assert.ok(batch !== undefined);
  return batch;
}

suite('a partition’s batches', () => {
  test('are numbered in the order in which they are sent', () => {
    const queue = queueWith(3, 2, 4);
    assert.deepEqual(
      [taken(queue), taken(queue), taken(queue)].map(({ sequence }) => sequence),
      [0, 3, 5],
    );
    assert.equal(queue.inFlightCount, 3);
    assert.equal(queue.hasUnsent, false);
  });

  test('linger for more records only if no other batch is waiting', () => {
    const queue = new PartitionQueue('t', 0);
    assert.equal(queue.dueMs(10, IN_FLIGHT_MAX), Number.POSITIVE_INFINITY);
    queue.startBatch(batchOf(1, 100));
    assert.equal(queue.dueMs(10, IN_FLIGHT_MAX), 110);
    queue.startBatch(batchOf(1, 105));
    assert.equal(queue.dueMs(10, IN_FLIGHT_MAX), 0);
    queue.notBeforeMs = 500;
    assert.equal(queue.dueMs(10, IN_FLIGHT_MAX), 500);
  });

  test('wait until the producer’s first batch is written', () => {
    const queue = queueWith(1, 1, 1);
    const first = taken(queue);
    assert.equal(queue.dueMs(0, IN_FLIGHT_MAX), Number.POSITIVE_INFINITY);
    queue.settle(first);
    assert.equal(queue.dueMs(0, IN_FLIGHT_MAX), 0);
    taken(queue);
    assert.equal(queue.dueMs(0, IN_FLIGHT_MAX), 0);
  });

  test('wait before the broker would forget a batch that has no answer yet', () => {
    const queue = queueWith(1, 1, 1, 1, 1, 1, 1);
    queue.settle(taken(queue));
    const unanswered = taken(queue);
    for (let count = 0; count < 4; count++) {
      assert.equal(queue.dueMs(0, IN_FLIGHT_MAX), 0);
      queue.settle(taken(queue));
    }
    assert.equal(queue.dueMs(0, IN_FLIGHT_MAX), Number.POSITIVE_INFINITY);
    queue.putBack(unanswered);
    assert.equal(queue.dueMs(0, IN_FLIGHT_MAX), 0);
    assert.equal(taken(queue), unanswered);
  });

  test('wait while the maximum is in flight', () => {
    const queue = queueWith(1, 1, 1, 1);
    queue.settle(taken(queue));
    taken(queue);
    taken(queue);
    assert.equal(queue.dueMs(0, 2), Number.POSITIVE_INFINITY);
    assert.equal(queue.dueMs(0, 3), 0);
  });

  test('are retried one by one, in order and with the same numbers', () => {
    const queue = queueWith(2, 2, 2, 2);
    const [first, second, third] = [taken(queue), taken(queue), taken(queue)];
    queue.putBack(second);
    assert.equal(queue.dueMs(0, IN_FLIGHT_MAX), Number.POSITIVE_INFINITY, 'others are under way');
    queue.putBack(first);
    queue.putBack(third);
    assert.deepEqual([taken(queue), taken(queue), taken(queue)], [first, second, third]);
    assert.deepEqual(
      [first, second, third].map(({ sequence, attempts }) => [sequence, attempts]),
      [
        [0, 2],
        [2, 2],
        [4, 2],
      ],
    );
    assert.equal(taken(queue).sequence, 6, 'a new one follows');
  });

  test('keep order and numbers when they are split and retried', () => {
    const queue = queueWith(1, 5, 2);
    queue.settle(taken(queue));
    const [whole, next] = [taken(queue), taken(queue)];
    queue.putBackPieces(whole, whole.split() ?? []);
    queue.putBack(next);
    const first = taken(queue);
    assert.equal(queue.hasEarlier(first), false);
    queue.putBackPieces(first, first.split() ?? []);
    const smallest = taken(queue);
    queue.putBack(smallest);
    const sent = [taken(queue), taken(queue), taken(queue), taken(queue)];
    assert.deepEqual(
      sent.map(({ firstIndex, sequence, recordCount }) => [firstIndex, sequence, recordCount]),
      [
        [0, 1, 2],
        [2, 3, 1],
        [3, 4, 2],
        [0, 6, 2],
      ],
    );
    assert.equal(sent[3], next);
  });

  test('know whether an earlier batch is unacknowledged', () => {
    const queue = queueWith(1, 1);
    const [first, second] = [taken(queue), taken(queue)];
    assert.equal(queue.hasEarlier(first), false);
    assert.equal(queue.hasEarlier(second), true);
    queue.remove(first);
    assert.equal(queue.hasEarlier(second), false);
  });

  test('are renumbered in a new epoch, once nothing is in flight', () => {
    const queue = queueWith(2, 3, 1);
    const [first, second] = [taken(queue), taken(queue)];
    queue.remove(first);
    queue.renumber();
    queue.putBack(second);
    assert.equal(taken(queue), second);
    assert.deepEqual(queue.identity, { producerId: 7, producerEpoch: 1 });
    assert.equal(second.sequence, 0);
    assert.equal(taken(queue).sequence, 3);
  });

  test('get a new producer id after the last epoch', () => {
    const queue = queueWith(1, 1);
    queue.take({ producerId: 7, producerEpoch: 32_767 });
    const [first] = [queue.take(identity)];
    assert.ok(first !== undefined);
    queue.renumber();
    assert.equal(queue.isOutOfEpochs, true);
  });

  test('are removed when they expire, even while being filled', () => {
    const queue = new PartitionQueue('t', 0);
    queue.startBatch(batchOf(1, 0));
    queue.startBatch(batchOf(1, 50));
    queue.startBatch(batchOf(1, 100));
    const expired = queue.takeExpired(({ createdMs }) => createdMs < 100);
    assert.deepEqual(
      expired.map(({ createdMs }) => createdMs),
      [0, 50],
    );
    assert.equal(queue.first?.createdMs, 100);
    assert.deepEqual(
      queue.takeExpired(() => false),
      [],
    );
  });
});

suite('a delivery', () => {
  test('returns each record’s offset', async () => {
    const batch = batchOf(3);
    batch.acknowledge(100, -1, 0);
    const delivery = await batch.delivery.promise;
    assert.deepEqual(delivery.acknowledgement(2, 42), {
      topic: 't',
      partition: 0,
      offset: 102,
      timestamp: 42,
    });
  });

  test('returns each record’s result after a split', async () => {
    const batch = batchOf(5);
    const pieces = batch.split() ?? [];
    assert.deepEqual(
      pieces.map(({ recordCount }) => recordCount),
      [3, 2],
    );
    pieces[1]?.fail(new Refusal(new Error('too large')));
    pieces[0]?.acknowledge(10, 99, 0);
    const delivery = await batch.delivery.promise;
    assert.equal(delivery.acknowledgement(2, 1).offset, 12);
    assert.equal(delivery.acknowledgement(2, 1).timestamp, 99);
    assert.throws(() => delivery.acknowledgement(3, 1), /too large/);
    assert.equal(batchOf(1).split(), undefined);
  });

  test('returns one range for each sequence of consecutive records', async () => {
    const batch = batchOf(8);
    const [left, right] = batch.split() ?? [];
    const pieces = [...(left?.split() ?? []), ...(right?.split() ?? [])];
    for (const [place, offset] of [10, 12, 20, 22].entries())
      pieces[place]?.acknowledge(offset, -1, 0);
    const delivery = await batch.delivery.promise;
    const ranges = delivery.ranges(1, 6).map((each) => [each.baseOffset, each.recordCount]);
    assert.deepEqual(ranges, [
      [11, 3],
      [20, 3],
    ]);
  });

  test('finds the failed record anywhere in a range', async () => {
    const batch = batchOf(8);
    const [left, right] = batch.split() ?? [];
    const [second, third] = left?.split() ?? [];
    right?.acknowledge(4, -1, 0);
    second?.acknowledge(0, -1, 0);
    const bad = new Error('bad');
    third?.fail(new Refusal(bad, new Map([[1, bad]])));
    const delivery = await batch.delivery.promise;
    assert.deepEqual(delivery.failure(0, 8), { index: 3, error: bad });
    assert.equal(delivery.failure(4, 4), undefined);
    assert.match(delivery.failure(0, 3)?.error.message ?? '', /another record of its batch/);
  });
});
