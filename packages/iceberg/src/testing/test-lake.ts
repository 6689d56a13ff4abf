/** A node in this process, a directory for tables, and copies whose reports are kept. */
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, type ProducerRecord } from '@odradek/client';
import { startServer } from '@odradek/server';
import { NodeReport } from '@odradek/world/node';
import { DirectoryCatalog } from '../catalog/directory-catalog.ts';
import { storeOpener } from '../catalog/stores.ts';
import { copyTopic } from '../copy/copy-topic.ts';
import type { CopyOptions } from '../copy/options.ts';
import type { TableMetadata } from '../format/metadata.ts';
import { Table } from '../table/table.ts';
import { rowsOf } from './table-rows.ts';

type Sent = Omit<ProducerRecord, 'topic'>;

export async function testLake() {
  const server = await startServer({});
  const client = new Client({ bootstrapServers: server.bootstrapServers, logLevel: 'error' });
  const producer = client.producer();
  const folder = await mkdtemp(join(tmpdir(), 'odradek-iceberg-'));
  const openStore = storeOpener({ properties: {}, route: {}, checkPath: () => undefined });
  const catalogOf = (name: string) =>
    new DirectoryCatalog(folder, { namespace: ['t'], name }, openStore);
  const tableOf = async (name: string): Promise<Table | undefined> => {
    const catalog = catalogOf(name);
    const loaded = await catalog.load();
    return loaded && new Table(catalog, loaded, openStore);
  };
  const send = (topic: string, records: readonly Sent[]) =>
    producer.sendAll(records.map((record) => ({ topic, ...record })));
  return {
    ...{ server, client, folder, openStore, catalogOf, tableOf, send },
    async fill(topic: string, records: readonly Sent[], configs = {}, partitions = 1) {
      await client
        .admin()
        .createTopics([{ name: topic, partitions, configs: { 'retention.ms': '-1', ...configs } }]);
      await send(topic, records);
    },
    copy: (topic: string, changes: Partial<CopyOptions> = {}) =>
      startCopy({ topic, client, openStore, openCatalog: () => catalogOf(topic), ...changes }),
    /** The values of a column, by time and offset. */
    async column(name: string, column: string): Promise<unknown[]> {
      const table = await tableOf(name);
      return table === undefined ? [] : (await rowsOf(table)).map((row) => row[column] ?? null);
    },
    /** As another writer would. */
    async changeMetadata(name: string, change: (metadata: TableMetadata) => object) {
      const store = openStore(join(folder, 't', name, 'metadata'), () => ({}));
      for (let isDone = false; !isDone;) {
        const files = await readdir(join(folder, 't', name, 'metadata'));
        const last = Math.max(...files.map((file) => Number(/^v(\d+)\./.exec(file)?.[1] ?? 0)));
        const text = await store.get(`v${last}.metadata.json`);
        const metadata = JSON.parse(Buffer.from(text ?? []).toString()) as TableMetadata;
        const changed = JSON.stringify({ ...metadata, ...change(metadata) });
        isDone = await store.create(`v${last + 1}.metadata.json`, Buffer.from(changed));
      }
    },
    async stop() {
      await client.close();
      await server.stop();
      await rm(folder, { recursive: true });
    },
  };
}

function startCopy(
  given: Pick<CopyOptions, 'topic' | 'client' | 'openStore' | 'openCatalog'> & Partial<CopyOptions>,
) {
  const stopping = new AbortController();
  const troubles = new Map<string, string>();
  const causes = new Set<string>();
  const [incidents, bad]: [string[], string[]] = [[], []];
  const state = { isOwner: true };
  const running = copyTopic({
    name: { namespace: ['t'], name: given.topic },
    writer: 'test',
    consumerOptions: { groupId: `copy-${given.topic}` },
    registry: undefined,
    ...{ intervalMs: 10, bufferBytes: 1 << 22, mayCreate: true, mayEvolve: true, reset: 'none' },
    ...{ keepsLatest: undefined, partitionBy: undefined, newProperties: {} },
    signal: stopping.signal,
    log: new NodeReport({ level: 'error' }),
    host: {
      confirmOwnership: () =>
        state.isOwner ? Promise.resolve() : Promise.reject(new Error('replaced')),
      async onRead(_partition, _count, records) {
        bad.push(...records.map(({ record, error }) => `${record.offset} ${error.message}`));
        return true;
      },
      beforeCommit: async () => undefined,
      onCommitted: () => undefined,
      onIncident: (kind, message) => void incidents.push(`${kind}: ${message}`),
      onTrouble(kind, message, cause) {
        if (message) troubles.set(kind, message);
        else troubles.delete(kind);
        if (cause) causes.add(cause.code);
      },
      onCondition: () => undefined,
    },
    ...given,
  });
  const stop = (): Promise<void> => {
    stopping.abort();
    return running;
  };
  return { troubles, causes, incidents, bad, state, stop, [Symbol.asyncDispose]: stop };
}

export function json(...values: unknown[]): Sent[] {
  return values.map((value) => ({ value: JSON.stringify(value) }));
}
