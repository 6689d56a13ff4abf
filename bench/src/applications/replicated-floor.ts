/** Runs `bench/floor/replicated`. It has a single topic, so each load gets new processes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePort } from '@odradek/interop';
import { sumOf, type Totals } from './counts.ts';
import type { ApplicationLoad } from './loads.ts';
import type { ServedTopic, Servers } from './servers.ts';

interface FloorNode extends AsyncDisposable {
  readonly pid: number;
  nextLine(): Promise<string>;
  totals(): Promise<Totals>;
}

/** The floor has no syncs, retention or TLS, and no second topic. */
export function hasFloor({ condition, topicConfigs }: ApplicationLoad): boolean {
  return topicConfigs === undefined && (condition === undefined || condition === 'new connections');
}

export function replicatedFloor(program: string, count: number): Servers {
  return { subject: 'floor', serve: (topic, load) => serve(program, count, topic, load) };
}

async function serve(
  program: string,
  count: number,
  topic: string,
  { partitions }: ApplicationLoad,
): Promise<ServedTopic> {
  await using resources = new AsyncDisposableStack();
  const folder = resources.use(mkdtempDisposableSync(join(tmpdir(), 'odradek-floor-')));
  const ports = await Promise.all(Array.from({ length: count }, () => freePort()));
  const nodes = ports.map((_, id) =>
    resources.use(startNode(program, [folder.path, topic, partitions, id, ...ports].map(String))),
  );
  await Promise.all(nodes.map((node) => node.nextLine()));
  const kept = resources.move();
  return {
    address: { bootstrap: ports.map((port) => `127.0.0.1:${port}`).join(), authority: '' },
    pids: nodes.map(({ pid }) => pid),
    totals: async () => sumOf(await Promise.all(nodes.map((node) => node.totals()))),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

function startNode(program: string, args: readonly string[]): FloorNode {
  // Go's scheduler would interrupt the event loop with a signal every 10 ms.
  const env = { ...process.env, GODEBUG: 'asyncpreemptoff=1' };
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'], env });
  const ended = once(child, 'close');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done === true) throw new Error('the floor has failed; its error is above');
    return line.value;
  };
  return {
    pid: child.pid ?? -1,
    nextLine,
    async totals() {
      child.stdin.write('\n');
      const counts = (await nextLine()).split(' ').map(Number);
      const [produces = 0, consumerFetches = 0, replicationRequests = 0] = counts;
      return { produces, consumerFetches, replicationRequests };
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
