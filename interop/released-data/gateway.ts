/** What the gateway of a release has given to its callers, who bring it to a later one. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import type { Site } from './site.ts';

interface Held {
  readonly cursor: string;
  readonly eventId: string;
  /** Of a task that was delivered, and not acknowledged. */
  readonly receipt: string;
}

interface Page {
  readonly records: readonly { value: number; receipt: string; delivery_count: number }[];
  readonly gaps: readonly unknown[];
  readonly cursor: string;
}

const HELD_FILE = 'gateway.txt';
const QUEUE = 'topics/tasks/queues/packers';
/** Enough for an offset to have several digits and a letter in a cursor. */
const READ_COUNT = 47;

export async function recordGateway(site: Site): Promise<void> {
  const admin = site.client.admin();
  await admin.createTopics([{ name: 'news', partitions: 2 }, { name: 'other' }, { name: 'tasks' }]);
  const numbers = Array.from({ length: READ_COUNT }, (_, index) => index);
  await write(site, 'news', 0, numbers);
  await write(site, 'news', 1, [100]);
  await write(site, 'other', 0, [200]);
  let { cursor, records } = await read(site, 'from=earliest');
  for (let count = records.length; count <= READ_COUNT; count += records.length)
    ({ cursor, records } = await read(site, `cursor=${cursor}`));
  const eventId = (await events(site, {}, READ_COUNT + 2)).at(-1)?.id ?? assert.fail();
  await write(site, 'news', 0, [1000]);
  await write(site, 'news', 1, [1001]);
  await write(site, 'other', 0, [1002]);

  await admin.alterShareGroupOffsets('packers', [{ topic: 'tasks', partition: 0, startOffset: 0 }]);
  await write(site, 'tasks', 0, [1, 2, 3]);
  const { receipt } = await receive(site);
  assert.equal(await acknowledge(site, (await receive(site)).receipt), 200);
  const held: Held = { cursor, eventId, receipt };
  writeFileSync(join(site.folder, HELD_FILE), JSON.stringify(held));
}

export async function checkCursor(site: Site): Promise<void> {
  await eventually(async () => {
    const { records, gaps } = await read(site, `cursor=${heldBy(site).cursor}`);
    assert.deepEqual([ascending(records), gaps], [[1000, 1001], []]);
  });
}

export async function checkEventId(site: Site): Promise<void> {
  const pushed = await events(site, { 'last-event-id': heldBy(site).eventId }, 3);
  assert.deepEqual(ascending(pushed), [1000, 1001, 1002]);
}

/** A receipt ends with its gateway. It must not settle a later delivery of its task. */
export async function checkReceipts(site: Site): Promise<void> {
  const tasks = [await receive(site), await receive(site)];
  assert.deepEqual(ascending(tasks), [1, 3]);
  assert.equal(await acknowledge(site, heldBy(site).receipt), 409);
  for (const { receipt } of tasks) assert.equal(await acknowledge(site, receipt), 200);
}

export async function recordIdempotencyKey(site: Site): Promise<void> {
  const admin = site.client.admin();
  await admin.createTopics([{ name: 'donations' }]);
  assert.equal(await writeOnce(site, 'first', 1), 0);
  // The key must not expire, however late the recording is opened.
  const change = { name: 'retention.ms', value: '-1', operation: 'set' } as const;
  await admin.alterConfigs([{ type: 'topic', name: '_gateway-keys', changes: [change] }]);
}

export async function checkIdempotencyKey(site: Site): Promise<void> {
  assert.equal(await writeOnce(site, 'first', 1), 0);
  await assert.rejects(writeOnce(site, 'first', 2), /42209/);
  assert.equal(await writeOnce(site, 'second', 2), 1);
  assert.deepEqual(await site.records('donations'), ['null=1', 'null=2']);
}

/** Returns the offset of the record. */
async function writeOnce(site: Site, key: string, value: number): Promise<number | undefined> {
  const url = `${site.gateway}/topics/donations`;
  const written = await site.request(url, { records: [{ value }] }, { 'idempotency-key': key });
  return (written as { offsets: readonly { offset: number }[] }).offsets[0]?.offset;
}

function heldBy({ folder }: Site): Held {
  return JSON.parse(readFileSync(join(folder, HELD_FILE), 'utf8'));
}

function ascending(records: readonly { value: number }[]): number[] {
  return records.map(({ value }) => value).sort((a, b) => a - b);
}

async function write(
  site: Site,
  topic: string,
  partition: number,
  values: readonly number[],
): Promise<void> {
  const records = values.map((value) => ({ value, partition }));
  await site.request(`${site.gateway}/topics/${topic}`, { records });
}

async function read(site: Site, query: string): Promise<Page> {
  return (await site.request(`${site.gateway}/topics/news/records?${query}`)) as Page;
}

/** The first records of a stream of two topics. Without an id, it starts at their beginning. */
async function events(
  site: Site,
  headers: Record<string, string>,
  count: number,
): Promise<{ id: string; value: number }[]> {
  const url = `${site.gateway}/events?topic=news,other&from=earliest`;
  const response = await fetch(url, { headers, signal: AbortSignal.timeout(90_000) });
  assert.equal(response.status, 200);
  let text = '';
  for await (const piece of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += piece;
    assert.doesNotMatch(text, /^event: ?gap/m);
    const whole = text.split('\n\n').slice(0, -1);
    const records = whole.filter((event) => event.includes('"value"'));
    if (records.length >= count)
      return records.map((event) => ({
        id: /^id: ?(.*)$/m.exec(event)?.[1] ?? '',
        value: JSON.parse(/^data: ?(.*)$/m.exec(event)?.[1] ?? '').value,
      }));
  }
  return assert.fail(`the stream has ended after: ${text}`);
}

function receive(site: Site): Promise<Page['records'][number]> {
  return eventually(async () => {
    const { records } = (await site.request(`${site.gateway}/${QUEUE}/receive`, {})) as Page;
    return records[0] ?? assert.fail('no task was delivered');
  });
}

/** Returns the status. */
async function acknowledge(site: Site, receipt: string): Promise<number> {
  const response = await fetch(`${site.gateway}/${QUEUE}/acknowledge`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ acknowledgements: [{ receipt }] }),
  });
  await response.arrayBuffer();
  return response.status;
}
