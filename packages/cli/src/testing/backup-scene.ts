/** Brokers and a directory for tests of backups. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext } from 'node:test';
import { startBroker } from '@odradek/broker';
import { type Admin, Client, SpecialTime } from '@odradek/client';
import { openObjectStore } from '@odradek/object-store';
import { type BackupJob, backupJob } from '@odradek/operations/backup';
import type { ObjectStore } from '@odradek/world';
import { operationContextOf } from '../operating/operate.ts';
import { captured, run } from './stage.ts';

// Removed last, since brokers write there until they stop.
const root = mkdtempDisposableSync(join(tmpdir(), 'odradek-backup-'));
after(() => root.remove());

export function newFolder(): string {
  return mkdtempSync(join(root.path, 'test-'));
}

export class Site {
  readonly client: Client;
  readonly admin: Admin;
  /** One for each listener. The first is used. */
  readonly addresses: readonly string[];

  constructor(bootstrapServers: string) {
    this.addresses = bootstrapServers.split(',');
    this.client = new Client({ bootstrapServers: this.addresses[0] ?? '', logLevel: 'error' });
    this.admin = this.client.admin();
  }

  static async start(
    t: TestContext,
    settings: Readonly<Record<string, string>> = {},
  ): Promise<Site> {
    const broker = await startBroker({ settings });
    const site = new Site(broker.bootstrapServers);
    t.after(async () => {
      await site.client.close();
      await broker.stop();
    });
    return site;
  }

  /** Returns all that the command has printed. */
  async run(line: string, expected = 0): Promise<string> {
    const { status, out, error } = await run(`${line} --bootstrap-server ${this.addresses[0]}`);
    assert.equal(status, expected, out + error);
    return out + error;
  }

  /** A batch for each `key=value` in partition 0. Without `=` it is a tombstone. */
  async write(topic: string, ...records: readonly string[]): Promise<void> {
    await using producer = this.client.producer({ lingerMs: 0 });
    for (const [key = '', value = null] of records.map((each) => each.split('=')))
      await producer.send({ topic, partition: 0, key, value });
  }

  /** Each record as JSON, with its offset, time and headers. */
  async records(topic: string, isolation = 'read_uncommitted'): Promise<readonly string[]> {
    const printed = await this.run(
      `consume ${topic} --from-beginning --until-end --json --isolation ${isolation}`,
    );
    return printed
      .split('\n')
      .filter((line) => line.startsWith('{'))
      .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  }

  /** Such as `0:a=1 2:b=null`. */
  async summary(topic: string): Promise<string> {
    const records = (await this.records(topic)).map(
      (line) => JSON.parse(line) as Record<string, string>,
    );
    return records.map(({ offset, key, value }) => `${offset}:${key}=${value}`).join(' ');
  }

  async bounds(topic: string, partition = 0): Promise<readonly (number | undefined)[]> {
    const find = async (timestamp: number) =>
      (await this.admin.listOffsets([{ topic, partition, timestamp }]))[0]?.offset;
    return [await find(SpecialTime.earliest), await find(SpecialTime.latest)];
  }

  async setting(topic: string, key: string): Promise<string | null | undefined> {
    const [described] = await this.admin.describeConfigs([{ type: 'topic', name: topic }], {
      keys: [key],
    });
    return described?.entries[0]?.value;
  }

  /** `onChunk` runs before each chunk is stored or read, and gets their count so far. */
  async job(url: string, onChunk: (count: number) => Promise<unknown>): Promise<BackupJob> {
    const store = await openObjectStore(url);
    let count = 0;
    const before = async (key: string) => key.endsWith('.batches') && onChunk(count++);
    const observed: ObjectStore = {
      url,
      put: (key, body) => before(key).then(() => store.put(key, body)),
      get: (key) => before(key).then(() => store.get(key)),
      list: (prefix) => store.list(prefix),
      delete: (key) => store.delete(key),
      close: () => store.close(),
    };
    const context = { ...operationContextOf(captured().context), admin: this.admin };
    return backupJob(context, observed, { timeoutMs: 60_000 });
  }
}

/** Records that fill two chunks. */
export function bulk(): readonly string[] {
  return Array.from({ length: 24 }, (_, index) => `bulk${index}=${'x'.repeat(500_000)}`);
}
