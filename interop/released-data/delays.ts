/** The delayed records and the jobs that a release has left waiting. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Client } from '@odradek/client';
import { Queue } from '@odradek/client/jobs';
import { eventually } from '@odradek/world/testing';
import type { Site } from './site.ts';

const TARGET = 'reminders';
const STAGING = `__delayed.${TARGET}`;
const QUEUE = 'emails';

/** Delivery is paused, so that the recording has due records however late it is opened. */
export async function recordDelays(site: Site): Promise<void> {
  await site.client.admin().createTopics([{ name: TARGET }]);
  await delay(site, 'delivered', { 'deliver-after': '0' });
  await expectDelivered(site, ['delivered']);
  await enableDelivery(site, false);
  await delay(site, 'cancelled', { 'deliver-after': '5000' });
  await delay(site, 'cancelled', { 'deliver-cancel': '' });
  await delay(site, 'waiting', { 'deliver-after': '5000' });
  await delay(site, 'far', { 'deliver-at': '2100-01-01T00:00:00Z', 'deliver-id': 'once' });
}

export async function checkDelays(site: Site): Promise<void> {
  await expectDelivered(site, ['delivered']);
  await enableDelivery(site, true);
  await expectDelivered(site, ['delivered', 'waiting']);
  await delay(site, 'repeated', { 'deliver-id': 'once' });
  await delay(site, 'new', { 'deliver-after': '0' });
  await expectDelivered(site, ['delivered', 'waiting', 'new']);
}

/** The client decides how a job is stored, so this uses the client of the release. */
export async function recordJobs({ bootstrap }: Site, scripts: string): Promise<void> {
  const sources = join(scripts, '../packages/client/src');
  const released: { Client: typeof Client; Queue: typeof Queue } = {
    ...(await import(join(sources, 'node/index.ts'))),
    ...(await import(join(sources, 'jobs/index.ts'))),
  };
  await using client = new released.Client({ bootstrapServers: bootstrap, logLevel: 'error' });
  const queue = new released.Queue<string>(client, QUEUE);
  await queue.add('completed');
  await queue.add('failed', { id: 'first', headers: { tenant: 'north' } });
  // A failed job keeps its stack trace, and a real one would put local paths into the recording.
  const error = Object.assign(new Error('no such address'), { stack: 'Error: no such address' });
  const worker = await queue.work(({ data }) => assert.equal(data, 'completed', error), {
    attempts: 1,
  });
  await expectCounts(queue, { unfinished: 0, failed: 1 });
  await worker.stop();
  await queue.add('unfinished');
}

export async function checkJobs({ client }: Site): Promise<void> {
  const queue = new Queue<string>(client, QUEUE);
  await expectCounts(queue, { unfinished: 1, failed: 1 });
  const [failed] = await Array.fromAsync(queue.failed.list());
  assert.match(failed?.error.message ?? '', /no such address/);
  await queue.failed.retry('all');
  const runs: string[] = [];
  const worker = await queue.work(({ data, id, headers }) => {
    runs.push(data === 'failed' ? `${id} of ${headers['tenant']}` : data);
  });
  await eventually(() => assert.deepEqual(runs.toSorted(), ['first of north', 'unfinished']));
  await expectCounts(queue, { unfinished: 0, failed: 0 });
  await worker.stop();
}

async function delay(
  { client }: Site,
  key: string,
  headers: Record<string, string>,
): Promise<void> {
  await client.producer().send({ topic: STAGING, key, value: 'due', headers });
}

async function enableDelivery({ client }: Site, isEnabled: boolean): Promise<void> {
  const change = {
    name: 'delayed.delivery.enable',
    value: `${isEnabled}`,
    operation: 'set',
  } as const;
  await client.admin().alterConfigs([{ type: 'topic', name: STAGING, changes: [change] }]);
}

function expectDelivered(site: Site, keys: readonly string[]): Promise<void> {
  const expected = keys.map((key) => `${key}=due`);
  return eventually(async () => assert.deepEqual(await site.records(TARGET), expected));
}

function expectCounts(
  queue: Queue<string>,
  expected: { readonly unfinished: number; readonly failed: number },
): Promise<void> {
  return eventually(async () => {
    const { unfinished, failed } = await queue.counts();
    assert.deepEqual({ unfinished, failed }, expected);
  });
}
