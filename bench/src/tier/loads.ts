/** Fills tiered topics, and reads them as fast as one consumer with default sizes could. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { type Admin, SpecialTime } from '@odradek/client';
import { narrowed, openConnection } from '@odradek/client/connection';
import { eventually } from '@odradek/interop';
import * as wire from '@odradek/wire/definitions';
import { BatchBuilder, batchLastOffset, batchPositions, batchSize } from '@odradek/wire/records';
import { nodeWorld } from '@odradek/world/node';
import { exchange, produceFrame } from '../measuring/probe.ts';

export const TOPIC = 'history';
export const MIB: number = 1024 * 1024;
const fetch = narrowed(wire.fetch, { highest: 12 });
const BATCH_RECORDS = 100;
const PATIENCE = { timeoutMs: 600_000 };

/** Returns the end offset. */
export async function fill(port: number, bytes: number): Promise<number> {
  const batch = new BatchBuilder();
  for (let count = 0; count < BATCH_RECORDS; count++)
    batch.append({ timestamp: Date.now(), key: null, value: randomBytes(1000) });
  const frame = produceFrame(TOPIC, batch.build());
  const socket = connect({ host: '127.0.0.1', port, noDelay: true });
  const batches = Math.ceil(bytes / frame.length);
  for (let count = 0; count < batches; count++) await exchange(socket, frame);
  socket.destroy();
  return batches * BATCH_RECORDS;
}

/** Switches tiering on, and waits until the leader's local log starts at `offset` or later. */
export async function tierUpTo(admin: Admin, offset: number, localBytes = 0): Promise<void> {
  const settings = { 'remote.storage.enable': 'true', 'local.retention.bytes': String(localBytes) };
  const changes = Object.entries(settings).map(([name, value]) => ({
    name,
    operation: 'set' as const,
    value,
  }));
  await admin.alterConfigs([{ type: 'topic', name: TOPIC, changes }]);
  await eventually(async () => {
    const [found] = await admin.listOffsets([
      { topic: TOPIC, partition: 0, timestamp: SpecialTime.earliestLocal },
    ]);
    assert.ok((found?.offset ?? -1) >= offset);
  }, PATIENCE);
}

/** Returns MB/s. */
export async function readAll(
  port: number,
  endOffset: number,
  megabytesPerSecond = Infinity,
): Promise<number> {
  // Otherwise this reader's garbage collector is what is measured.
  const memory = Buffer.alloc(2 * MIB);
  const frameMemory = (size: number): Buffer => memory.subarray(0, size);
  const options = {
    frameMemory,
    clientId: 'bench',
    connectTimeoutMs: 10_000,
    responseBytesMax: memory.length,
  };
  const connection = await openConnection(nodeWorld(), { host: '127.0.0.1', port }, options);
  const startMs = performance.now();
  let bytes = 0;
  for (let fetchOffset = 0; fetchOffset < endOffset;) {
    const topics = [
      { topic: TOPIC, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: MIB }] },
    ];
    const { responses } = await connection.ask(
      fetch,
      connection.versionOf(fetch),
      { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * MIB, topics },
      PATIENCE,
    );
    const { errorCode, records } = responses[0]?.partitions[0] ?? {};
    assert.ok(errorCode === 0 && records, `error ${errorCode} at offset ${fetchOffset}`);
    for (const at of batchPositions(records)) {
      fetchOffset = batchLastOffset(records, at) + 1;
      bytes += batchSize(records, at);
    }
    const aheadMs = startMs + bytes / 1000 / megabytesPerSecond - performance.now();
    if (aheadMs > 0) await delay(aheadMs);
  }
  connection.destroy();
  return bytes / 1000 / (performance.now() - startMs);
}
