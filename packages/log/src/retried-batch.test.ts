import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { ErrorCode } from './errors.ts';
import type { Log } from './logs/log.ts';
import type { AppendResult } from './options.ts';
import { batchOf, openLog, produce, type TestWorld, testWorld } from './testing/fixture.ts';

function send(
  log: Log,
  baseSequence: number,
  options: { id?: number; epoch?: number; mark?: number } = {},
) {
  const { id = 7, epoch = 0, mark = 0 } = options;
  const producer = { producerId: id, producerEpoch: epoch, baseSequence, isTransactional: false };
  return produce(log, batchOf({ count: 2, producer, mark }));
}

async function reopened(world: TestWorld, log: Log, config = {}): Promise<Log> {
  await log.close({ clean: true });
  return openLog(world, config, { cleanShutdown: true, recoveryPoint: log.endOffset });
}

function assertRepeated(result: AppendResult, firstOffset: number): void {
  assert.equal(result.errorCode, 0);
  assert.equal(result.duplicate, true);
  assert.equal(result.firstOffset, firstOffset);
}

suite('the batches that a producer may send again', () => {
  test('are known after a clean stop, each at its offset', async () => {
    const world = testWorld();
    let log = openLog(world);
    for (let sequence = 0; sequence < 14; sequence += 2) send(log, sequence);
    log = await reopened(world, log);
    for (let sequence = 0; sequence < 14; sequence += 2) {
      assertRepeated(send(log, sequence), sequence);
    }
    assert.equal(log.endOffset, 14);
    assert.equal(send(log, 14).firstOffset, 14);
  });

  test('are found behind a roll of the log and between those of others', async () => {
    const world = testWorld();
    const config = { segmentBytes: 700 };
    let log = openLog(world, config);
    for (let sequence = 0; sequence < 20; sequence += 2) {
      send(log, sequence);
      send(log, sequence % 10, { id: 8, epoch: sequence < 10 ? 0 : 1 });
    }
    assert.ok(log.segments.count > 2);
    log = await reopened(world, log, config);
    assertRepeated(send(log, 18), 36);
    assertRepeated(send(log, 16), 32);
    assertRepeated(send(log, 6, { id: 8, epoch: 1 }), 34);
    assert.notEqual(send(log, 8, { id: 8, epoch: 0 }).errorCode, 0, 'an epoch that is over');
    assert.equal(log.endOffset, 40);
  });

  for (const timestampType of ['CreateTime', 'LogAppendTime'] as const) {
    test(`are found after a thousand later ones, with ${timestampType}`, () => {
      const world = testWorld();
      const log = openLog(world, { timestampType, segmentBytes: 400_000 });
      const first = [0, 2, 4].map((sequence) => send(log, sequence));
      for (let sequence = 6; sequence < 2006; sequence += 2) {
        world.clock.pass(1);
        send(log, sequence);
        produce(log, batchOf({ valueSize: 1000 }));
      }
      assert.ok(log.segments.count > 2);
      const { endOffset } = log;
      for (const [index, { firstOffset }] of first.entries()) {
        assertRepeated(send(log, index * 2), firstOffset);
      }
      for (let sequence = 6; sequence < 2006; sequence += 50) {
        assertRepeated(send(log, sequence), 6 + (sequence - 6) * 1.5);
      }
      assert.equal(log.endOffset, endOffset);
    });
  }

  test('are found before the sequence wrapped around', () => {
    const log = openLog(testWorld());
    send(log, 0x7fff_fffe);
    for (let sequence = 0; sequence < 14; sequence += 2) send(log, sequence);
    assertRepeated(send(log, 0x7fff_fffe), 0);
  });

  test('are not mistaken for other records, or for a batch that was never written', () => {
    const log = openLog(testWorld());
    for (let sequence = 4; sequence < 20; sequence += 2) send(log, sequence);
    const refusals = [send(log, 4, { mark: 1 }), send(log, 5), send(log, 2), send(log, 22)];
    for (const { errorCode } of refusals) {
      assert.equal(errorCode, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }
  });
});
