/** Finds ports for nodes whose addresses must be known before they start. */
import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';

/** All are below the range of outgoing connections, so that a restarted node finds its port free. */
const LOWEST = 10_000;
const BLOCK_SIZE = 100;
const BLOCK_COUNT = 220;

/** They are `step` apart, at the start of a block of their own, whose other ports are free too. */
export async function freePorts(count: number, step = 1): Promise<number[]> {
  const ports = await claimPorts(step);
  if (ports.length >= count) return ports.slice(0, count);
  throw new Error(
    `a block of ${BLOCK_SIZE} ports has no ${count} free ones that are ${step} apart`,
  );
}

/**
 * Returns the free ports of a new block, `step` apart. This process listens on the block's first
 * port until it ends, so tests in other processes keep away even while a node is stopped.
 */
export async function claimPorts(step: number): Promise<number[]> {
  const offset = randomInt(BLOCK_COUNT);
  for (let block = 0; block < BLOCK_COUNT; block++) {
    const first = LOWEST + ((offset + block) % BLOCK_COUNT) * BLOCK_SIZE;
    const claim = await listen(first);
    if (claim === undefined) continue;
    claim.unref();
    const ports: number[] = [];
    for (let port = first + 1; port < first + BLOCK_SIZE; port++) {
      const probe = await listen(port);
      await probe?.[Symbol.asyncDispose]();
      if (probe !== undefined) ports.push(port);
    }
    // A server of the machine, or a node that outlives its test, has a port here.
    if (ports.length < BLOCK_SIZE - 1) continue;
    return ports.filter((port, index) => index % step === 0 && port + step <= first + BLOCK_SIZE);
  }
  throw new Error(`all ${BLOCK_COUNT} blocks of ports from ${LOWEST} on are taken`);
}

function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
