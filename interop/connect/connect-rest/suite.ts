/** The suite "connect-rest": the same requests go to our worker and to Java's. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { ConnectWorker } from '../../harness/brokers/connect-worker.ts';
import { type NodeKind, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Suite } from '../../harness/suite.ts';
import { type Request, requests } from './requests.ts';

export const connectRest: Suite = {
  name: 'connect-rest',
  proves: "every route of Connect's REST API answers as Java's worker does",
  inputs: ['packages/connect', 'packages/server/src/standalone'],
  ciParts: [],
  run: async (score) => {
    const found = await java();
    if (!found.ok) return score.skip('connect-rest', found.missing);
    const input = join(temporaryFolder('connect-rest'), 'in');
    writeFileSync(input, 'a\nb\n');
    const all = requests(input, `${input}.copy`);
    const [ours, javas] = await Promise.all([answersOf('odradek', all), answersOf('apache', all)]);
    for (const [index, { line }] of all.entries()) {
      await score.check(`${index + 1}: ${line}`, async () =>
        assert.deepEqual(ours[index], javas[index]),
      );
    }
  },
};

async function answersOf(kind: NodeKind, all: readonly Request[]): Promise<readonly unknown[]> {
  await using node = await startNode({ kind: 'odradek' });
  await using worker = await ConnectWorker.start({
    kind,
    bootstrap: node.bootstrap,
    group: 'rest',
    properties: { 'offset.flush.interval.ms': '200' },
  });
  return await Array.fromAsync(all, (request) =>
    eventually(() => answerOf(worker, request), { timeoutMs: 20_000 }).catch(
      (error: unknown) => `${kind}: ${error}`,
    ),
  );
}

async function answerOf(worker: ConnectWorker, { line, body, view, until = /^/ }: Request) {
  const [method = '', path] = line.split(' ');
  const response = await fetch(worker.url + path, {
    method,
    body: JSON.stringify(body),
    headers: { 'content-type': 'application/json' },
  });
  const text = (await response.text()).replaceAll(worker.id, 'WORKER');
  assert.doesNotMatch(text, /rebalance|stale configuration/);
  assert.match(text, until);
  const json: unknown = JSON.parse(text || 'null');
  const location = response.headers.get('location')?.replace(worker.id, 'WORKER');
  return {
    status: response.status,
    location,
    body: view === undefined ? json : view(json as never),
  };
}
