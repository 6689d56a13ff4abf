/** Starts real processes: one node becomes three, some are killed, and too few are refused. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Client } from '@odradek/client';
import { freePorts } from '@odradek/world/testing/free-ports';
import { run } from '../testing/stage.ts';

const main = fileURLToPath(new URL('../main.mjs', import.meta.url));
const STARTED = /Kafka Server started/;

/** `odradek start`, with the output of all its processes. */
class Machine {
  readonly #child;
  readonly #exit: Promise<unknown[]>;
  readonly #lines: AsyncIterator<Buffer>;
  said = '';

  constructor(...args: readonly string[]) {
    const words = [main, 'start', ...args, '--override', 'metrics.http.listener='];
    // All processes share this stream, so it ends when the last one has ended.
    this.#child = spawn('sh', ['-c', 'exec "$0" "$@" 2>&1', process.execPath, ...words], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#exit = once(this.#child, 'exit');
    this.#lines = this.#child.stdout[Symbol.asyncIterator]();
  }

  /** Returns false if all processes end without printing it. */
  async says(pattern: RegExp): Promise<boolean> {
    while (!pattern.test(this.said)) {
      const { done, value } = await this.#lines.next();
      if (done === true) return false;
      this.said += String(value);
    }
    return true;
  }

  /** Returns the exit status when no process is left. */
  async end(signal: NodeJS.Signals): Promise<unknown> {
    this.#child.kill(signal);
    assert.equal(await this.says(/(?!)/), false);
    const [status] = await this.#exit;
    return status;
  }

  killNode(nodeId: number): void {
    const all = execFileSync('ps', ['-A', '-o', 'pid=,ppid=,args='], { encoding: 'utf8' });
    const own = all
      .split('\n')
      .map((line) => /^\s*(\d+)\s+(\d+)\s.* node-process (\d+)$/.exec(line))
      .find((found) => Number(found?.[2]) === this.#child.pid && Number(found?.[3]) === nodeId);
    process.kill(Number(own?.[1]), 'SIGKILL');
  }
}

async function send(client: Client, topic: string, count: number): Promise<void> {
  const producer = client.producer();
  const records = Array.from({ length: count }, (_, index) => ({
    topic,
    value: `${topic} ${index}`,
  }));
  await Promise.all(records.map((record) => producer.send(record)));
  await producer.close();
}

/** Sorted by id. Each broker learns of a new topic a moment after its creation. */
async function leadersOf(client: Client, topic: string): Promise<readonly number[]> {
  while (true) {
    const topics = await client.admin().describeTopics();
    const found = topics.find(({ name }) => name === topic);
    if (found === undefined) continue;
    return found.partitions.map(({ leader }) => leader).toSorted((a, b) => a - b);
  }
}

suite('a machine with several processes', () => {
  test('takes over the data of a single one, and loses nothing when processes are killed', async (t) => {
    const data = mkdtempSync(join(tmpdir(), 'odradek-processes-'));
    const machines: Machine[] = [];
    t.after(async () => {
      for (const machine of machines) await machine.end('SIGKILL');
      rmSync(data, { recursive: true });
    });
    const started = (...args: readonly string[]): Machine => {
      const machine = new Machine(...place, ...args);
      machines.push(machine);
      return machine;
    };
    const [port] = await freePorts(1);
    const place = ['--port', String(port), '--data', data];
    const bootstrapServers = `localhost:${port}`;
    const connected = (): Client => new Client({ bootstrapServers, logLevel: 'error' });
    const consumed = async (topic: string): Promise<number> => {
      const line = `consume ${topic} --from-beginning --until-end --bootstrap-server ${bootstrapServers}`;
      const { out, error } = await run(line);
      assert.equal(error, '');
      return new Set(out.trimEnd().split('\n')).size;
    };

    const one = started();
    assert.ok(await one.says(STARTED), one.said);
    {
      await using client = connected();
      await client.admin().createTopics([{ name: 'old', partitions: 3 }]);
      await send(client, 'old', 300);
    }
    assert.equal(await one.end('SIGTERM'), 0);

    const three = started('--processes', '3');
    assert.ok(await three.says(STARTED), three.said);
    assert.match(three.said, /odradek cluster balance --execute/);
    {
      await using client = connected();
      await client.admin().createTopics([{ name: 'new', partitions: 6 }]);
      await send(client, 'new', 600);
      assert.deepEqual(await leadersOf(client, 'new'), [1, 1, 1001, 1001, 2001, 2001]);
      const disk = join(data, 'processes/2');
      renameSync(disk, join(data, 'unmounted'));
      three.killNode(1001);
      assert.ok(await three.says(/its log directories are missing node=1001/), three.said);
      renameSync(join(data, 'unmounted'), disk);
      assert.ok(await three.says(/node restarted node=1001/), three.said);
      await send(client, 'old', 400);
    }
    assert.equal(await consumed('new'), 600);
    assert.equal(await consumed('old'), 400);
    await three.end('SIGKILL');

    const fewer = started();
    assert.equal(await fewer.says(STARTED), false);
    assert.match(fewer.said, /4 partitions .* start with --processes 3/);

    const again = started('--processes', '3');
    assert.ok(await again.says(STARTED), again.said);
    assert.equal(await consumed('new'), 600);
    assert.equal(await again.end('SIGTERM'), 0);
  });

  test('rejects invalid numbers of processes', async () => {
    for (const count of ['0', '-1', '1.5', 'many', '65']) {
      const { status, error } = await run(`start --processes=${count}`);
      assert.equal(status, 2);
      assert.match(error, /a number from 1 to 64, or auto/);
    }
  });
});
