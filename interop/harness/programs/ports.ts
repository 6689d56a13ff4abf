/**
 * Ports for brokers in tests.
 *
 * They are below the range for outgoing connections, so that a restarted broker finds its port
 * still free.
 */
import { createServer } from 'node:net';

const LOWEST = 20_000;
const COUNT = 12_000;
const taken: Set<number> = new Set<number>();

/** Returns the first of `count` consecutive ports that are free and were not returned before. */
export async function freePort(count = 1): Promise<number> {
  for (let attempt = 0; attempt < 1000; attempt++) {
    const port = LOWEST + Math.floor(Math.random() * COUNT);
    const ports = Array.from({ length: count }, (_, index) => port + index);
    // Comparisons mask a broker's ports in its output, where 30000 is also a timeout.
    if (ports.some((each) => taken.has(each) || each % 1000 === 0)) continue;
    for (const each of ports) taken.add(each);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return port;
  }
  throw new Error('no free port found');
}

function isFree(port: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const server = createServer();
  server.once('error', () => resolve(false));
  server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  return promise;
}
