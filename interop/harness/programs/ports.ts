/** Ports for servers in suites, which need too many to take a block for each. */
import { claimPorts } from '@odradek/world/testing/free-ports';

/** A node also uses the ports after its own, for its controller and for further processes. */
const STEP = 4;
const unused: number[] = [];

/** Returns a port that no other caller gets, in any process. The three ports after it are free too. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = unused.shift();
    if (port !== undefined) return port;
    unused.push(...(await claimPorts(STEP)));
  }
}
