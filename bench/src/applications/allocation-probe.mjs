/** Preloaded into a node: tells each connection how many bytes the main thread has allocated on its heap. */
import { createServer } from 'node:net';
import { getHeapStatistics } from 'node:v8';

const path = process.env.ALLOCATION_PROBE_SOCKET;
// Threads and processes that the node starts load this module too, and must not listen.
delete process.env.ALLOCATION_PROBE_SOCKET;
if (path !== undefined) {
  createServer((socket) => socket.end(String(getHeapStatistics().total_allocated_bytes)))
    .listen(path)
    .unref();
}
