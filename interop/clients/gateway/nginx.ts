/** Runs the manual's block for nginx before two gateways, which are killed while devices repeat their requests. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { Client } from '@odradek/client';

import { eventually } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { type BrokerNode, scripts, startNode } from '../../harness/brokers/nodes.ts';
import { killGroup, startInBackground } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Score } from '../../harness/suite.ts';

const NGINX = '/usr/sbin/nginx';
const PAGE = join(import.meta.dirname, '../../../docs/gateway/server.md');
const FAULTS = 6;
const DEVICES = 8;
const patience = { timeoutMs: 120_000, pauseMs: 100 };

/** What to do if there is none. */
export const missingNginx: string | undefined = existsSync(NGINX)
  ? undefined
  : 'apt-get install nginx-light';

export async function checkBehindNginx(score: Score, seed: number): Promise<void> {
  await using node = await startNode({ kind: 'odradek', properties: { 'num.partitions': '3' } });
  using one = new GatewayProcess(node, await freePort());
  using two = new GatewayProcess(node, await freePort());
  await Promise.all([one.start(), two.start()]);
  const port = await freePort();
  const nginx = startNginx(node.folder, port, [one.port, two.port]);
  using _nginx = { [Symbol.dispose]: () => killGroup(nginx, 'SIGKILL') };
  const url = `http://127.0.0.1:${port}`;
  await eventually(() => fetch(`${url}/health`), patience);
  await score.check('nginx passes large bodies, addresses and events', () => checkPassing(url));
  await score.check(`repeats are stored once through kills and pauses (seed ${seed})`, () =>
    checkRepeats(url, node, [one, two], seed),
  );
}

class GatewayProcess implements Disposable {
  readonly port: number;
  readonly #node: BrokerNode;
  #child: ChildProcess | undefined;

  constructor(node: BrokerNode, port: number) {
    this.#node = node;
    this.port = port;
  }

  /** Kills the former process. */
  async start(): Promise<void> {
    const { bootstrap, folder } = this.#node;
    const url = `http://127.0.0.1:${this.port}`;
    if (this.#child !== undefined) {
      killGroup(this.#child, 'SIGKILL');
      this.#child.ref();
      await once(this.#child, 'exit');
    }
    const args = ['gateway', '--bootstrap-server', bootstrap, '--listener', url];
    const logFile = join(folder, `gateway-${this.port}.log`);
    this.#child = startInBackground(join(scripts, 'odradek'), args, { logFile });
    await eventually(() => fetch(`${url}/health`), patience);
  }

  [Symbol.dispose](): void {
    if (this.#child !== undefined) killGroup(this.#child, 'SIGKILL');
  }
}

function startNginx(folder: string, port: number, gateways: readonly number[]): ChildProcess {
  const [, block] = /```nginx\n(.*?)```/s.exec(readFileSync(PAGE, 'utf8')) ?? [];
  assert.ok(block !== undefined, 'the manual has a block for nginx');
  const local = block
    .replaceAll(/gateway-(\d):8082/g, (_, number) => `127.0.0.1:${gateways[number - 1]}`)
    .replace('listen 8080', `listen 127.0.0.1:${port}`);
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${join(folder, `nginx-${name}`)};`,
  );
  const file = join(folder, 'nginx.conf');
  const main = `daemon off; master_process off; pid ${join(folder, 'nginx.pid')}; events {}`;
  writeFileSync(file, `${main}\nhttp {\naccess_log off;\n${folders.join('\n')}\n${local}}\n`);
  const logFile = join(folder, 'nginx.log');
  return startInBackground(NGINX, ['-e', 'stderr', '-c', file], { logFile });
}

async function checkPassing(url: string): Promise<void> {
  const post = async (path: string, body: string | Buffer, more = {}): Promise<string> => {
    const headers = { 'content-type': 'application/json', ...more };
    const response = await fetch(url + path, { method: 'POST', headers, body });
    const text = await response.text();
    assert.equal(response.status, 200, text);
    return text;
  };
  const records = Array.from({ length: 30 }, () => ({ value: 'x'.repeat(100_000) }));
  assert.doesNotMatch(await post('/topics/large', JSON.stringify({ records })), /"offset":null/);
  assert.ok((await post('/consumers/g', '{}')).includes(`"base_uri":"${url}/consumers/g/`));
  await post('/topics/live/record', '"first"');
  const signal = AbortSignal.timeout(30_000);
  // The response must stay in use, since `fetch` cancels the body of one that is garbage.
  const events = await fetch(`${url}/events?topic=live&from=earliest`, { signal });
  await post('/topics/live/record', gzipSync('"second"'), { 'content-encoding': 'gzip' });
  let text = '';
  for await (const chunk of events.body?.pipeThrough(new TextDecoderStream()) ?? [])
    if ((text += chunk).includes('"second"')) return;
  assert.fail(`the stream has ended: ${text}`);
}

async function checkRepeats(
  url: string,
  node: BrokerNode,
  gateways: readonly GatewayProcess[],
  seed: number,
): Promise<void> {
  const told: string[] = [];
  let isOver = false;
  let repeatCount = 0;
  const deliver = async (key: string): Promise<string> => {
    for (const dueMs = Date.now() + patience.timeoutMs; Date.now() < dueMs; repeatCount++) {
      const asking = { method: 'POST', headers: { 'idempotency-key': key }, body: key };
      const signal = AbortSignal.timeout(1000);
      const [status, text] = await fetch(`${url}/topics/readings/record`, { ...asking, signal })
        .then(async (response) => [response.status, await response.text()] as const)
        .catch(() => [504, ''] as const);
      assert.ok(status === 200 || status >= 500, text);
      const [place] = status === 200 ? JSON.parse(text).offsets : [];
      if (place !== undefined) return `${key} ${place.partition}@${place.offset}`;
      await pause(50);
    }
    assert.fail(`${key} was never written`);
  };
  const device = async (number: number): Promise<void> => {
    for (let count = 0; !isOver; count++) {
      const key = `${number}-${count}`;
      const [first, second] = await Promise.all([deliver(key), deliver(key)]);
      assert.equal(first, second);
      told.push(first);
    }
  };
  const disturb = async (): Promise<void> => {
    for (const [round, draw] of (
      await fc.sample(fc.noBias(fc.nat(99)), { seed, numRuns: FAULTS })
    ).entries()) {
      const wanted = told.length + DEVICES + draw;
      await eventually(() => assert.ok(isOver || told.length >= wanted), patience);
      // A kill during a pause leaves requests in the broker's sockets whose gateway is gone.
      const pauses = round % 2 === 1;
      if (pauses) process.kill(node.pid, 'SIGSTOP');
      try {
        await Promise.all([gateways[draw % 2]?.start(), pauses && pause(2500)]);
      } finally {
        if (pauses) process.kill(node.pid, 'SIGCONT');
      }
    }
  };
  const tasks = [disturb(), ...Array.from({ length: DEVICES }, (_, number) => device(number))];
  await Promise.all(tasks.map((task) => task.finally(() => (isOver = true))));
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const stored = await Array.fromAsync(
    client.replay({ topics: ['readings'], isolation: 'read_uncommitted' }),
    ({ value, partition, offset }) => `${value} ${partition}@${offset}`,
  );
  assert.deepEqual(stored.sort(), told.sort());
  assert.ok(repeatCount > 0, 'no request was interrupted');
}
