/** Many viewers of one topic, on plain sockets so that they take little of the machine. */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@odradek/client';
import { eventually } from '@odradek/interop';
import { residentMb } from '../measuring/process-cost.ts';

const TOPIC = 'live';
const PER_SECOND = 10;
const WARM_UP_SECONDS = 3;
const AT_ONCE = 100;
const DUE = '"dueMs":';

interface Viewing {
  readonly client: Client;
  readonly port: number;
  readonly pid: number;
  readonly viewerCount: number;
  readonly seconds: number;
}

/** The sorted delays from when each record was due until a viewer had it, and the memory for each viewer. */
export async function measureViewers({ client, port, pid, viewerCount, seconds }: Viewing) {
  await client.admin().createTopics([{ name: TOPIC, partitions: 1 }]);
  const recordCount = (WARM_UP_SECONDS + seconds) * PER_SECOND;
  const delays = new Float64Array(recordCount * viewerCount);
  let seenCount = 0;
  using sockets = new DisposableStack();
  const buffer = Buffer.alloc(64 * 1024);
  const open = async (): Promise<void> => {
    const answered = Promise.withResolvers<void>();
    let rest = '';
    const callback = (size: number): boolean => {
      answered.resolve();
      const text = rest + buffer.toString('latin1', 0, size);
      const end = text.lastIndexOf('\n') + 1;
      rest = text.slice(end);
      for (let at = text.indexOf(DUE); at >= 0 && at < end; at = text.indexOf(DUE, at + 1))
        delays[seenCount++] = performance.now() - Number.parseFloat(text.slice(at + DUE.length));
      return true;
    };
    const socket = connect({ port, host: '127.0.0.1', onread: { buffer, callback } });
    sockets.defer(() => socket.destroy());
    socket
      .on('error', answered.reject)
      .write(`GET /events?topic=${TOPIC} HTTP/1.1\r\nhost: localhost\r\n\r\n`);
    await answered.promise;
  };
  await open();
  await sleep(1000);
  const beforeMb = residentMb(pid);
  for (let count = 1; count < viewerCount; count += AT_ONCE)
    await Promise.all(Array.from({ length: Math.min(AT_ONCE, viewerCount - count) }, open));

  await using producer = client.producer();
  const startMs = performance.now();
  for (let index = 0; index < recordCount; index++) {
    const dueMs = startMs + (index * 1000) / PER_SECOND;
    await sleep(Math.max(0, dueMs - performance.now()));
    const value = JSON.stringify({
      dueMs,
      vehicle: `van-${index}`,
      latitude: 50.0755,
      longitude: 14.4378,
    });
    await producer.enqueue({ topic: TOPIC, key: `van-${index}`, value });
  }
  await eventually(() => assert.equal(seenCount, delays.length), {
    timeoutMs: 60_000,
    pauseMs: 100,
  });
  return {
    delays: delays.subarray(WARM_UP_SECONDS * PER_SECOND * viewerCount).sort(),
    kilobytes: ((residentMb(pid) - beforeMb) * 1000) / viewerCount,
  };
}
