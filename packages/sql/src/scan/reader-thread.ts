/** A thread of an engine that fetches and decodes records, while the main thread hands them to DuckDB. */

import { writeSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { parentPort } from 'node:worker_threads';
import { buffersOf } from '@odradek/records';
import { failureOf } from '../model/failure.ts';
import { ChunkReader } from './chunks.ts';
import { Counter, type ScanMessage, type ScanTask } from './messages.ts';

/** The chunks of one scan that may wait for DuckDB. */
const WAITING_MAX = 16;

if (parentPort !== null) {
  // The main thread may be blocked in a wait for this one, and would never learn of its end.
  process.on('uncaughtException', (error) => {
    writeSync(2, `${error.stack}\n`);
    process.kill(process.pid, 'SIGKILL');
  });
  parentPort.on('message', (task: ScanTask) => void serve(task)).postMessage('ready');
  // Its engine is ended by a signal, and Node would write no compile cache then.
  flushCompileCache();
}

async function serve(task: ScanTask): Promise<void> {
  const { port, counters } = task;
  const closed = new AbortController();
  // A port tells of its end only while it listens for messages.
  port
    .on('message', () => undefined)
    .on('close', () => {
      closed.abort();
      Atomics.notify(counters, Counter.taken);
    });
  const send = (message: ScanMessage, buffers: ArrayBuffer[] = []): void => {
    port.postMessage(message, buffers);
    Atomics.add(counters, Counter.sent, 1);
    Atomics.notify(counters, Counter.sent);
  };
  try {
    for await (const chunk of new ChunkReader(task).chunks(closed.signal)) {
      send({ type: 'chunk', ...chunk }, chunk.columns.flatMap(buffersOf));
      await room(counters, closed.signal);
    }
    send({ type: 'end' });
  } catch (error) {
    send({ type: 'failed', failure: failureOf(error) });
  }
}

async function room(counters: Int32Array, signal: AbortSignal): Promise<void> {
  for (;;) {
    signal.throwIfAborted();
    const taken = Atomics.load(counters, Counter.taken);
    if (Atomics.load(counters, Counter.sent) - taken < WAITING_MAX) return;
    await Atomics.waitAsync(counters, Counter.taken, taken).value;
  }
}
