/** Finds ports for nodes whose addresses must be known before they start. */
import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';

/**
 * Below the range of outgoing connections, so that a restarted node finds its port free, and below
 * the ports of `interop`, whose tests run at the same time and know nothing of blocks.
 */
const LOWEST = 10_000;
const BLOCK_SIZE = 100;
const BLOCK_COUNT = 100;

/**
 * They are at least `step` apart, and in a block of their own: this process listens on the block's
 * first port until it ends, so tests in other processes keep away even while a node is stopped.
 */
export async function freePorts(count: number, step = 1): Promise<number[]> {
  const offset = randomInt(BLOCK_COUNT);
  for (let block = 0; block < BLOCK_COUNT; block++) {
    const first = LOWEST + ((offset + block) % BLOCK_COUNT) * BLOCK_SIZE;
    const claim = await listen(first);
    if (claim === undefined) continue;
    claim.unref();
    const ports: number[] = [];
    for (let port = first + 1; port + step <= first + BLOCK_SIZE; port += step) {
      const probe = await listen(port);
      if (probe === undefined) continue;
      await probe[Symbol.asyncDispose]();
      if (ports.push(port) === count) return ports;
    }
  }
  throw new Error(`no block of ${BLOCK_SIZE} ports has ${count} free ones that are ${step} apart`);
}

function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen(port, 'localhost', () => resolve(server));
  });
}
