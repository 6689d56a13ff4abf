/** A node in this process with an SQL service beside it, for the tests of the engine. */
import { Client, type ProducerRecord } from '@odradek/client';
import { startServer } from '@odradek/server';
import { NodeReport } from '@odradek/world/node';
import type { Limits } from '../model/limits.ts';
import type { Session, StatementOptions } from '../model/session.ts';
import type { Cell } from '../model/types.ts';
import type { AuditEvent, SqlOptions } from '../service/options.ts';
import { SqlService } from '../service/service.ts';

export const testLimits: Limits = {
  timeMsMax: 100_000,
  memoryBytesMax: 2 ** 30,
  spillBytesMax: 2 ** 30,
  queriesMax: 4,
};

export async function testCluster(settings: Record<string, string> = {}) {
  const server = await startServer({ settings });
  const bootstrapServers = server.bootstrapServers.split(',')[0] ?? '';
  const client = new Client({ bootstrapServers, logLevel: 'error' });
  const producer = client.producer();
  const audited: AuditEvent[] = [];
  const services: SqlService[] = [];
  const serviceWith = (options: Partial<SqlOptions> = {}): SqlService => {
    const service = new SqlService(
      {
        client: { bootstrapServers },
        registry: { url: server.registryUrl },
        limits: testLimits,
        ...options,
      },
      { report: new NodeReport({ level: 'error' }), audit: (event) => audited.push(event) },
    );
    services.push(service);
    return service;
  };
  const sessionWith = (options?: Partial<SqlOptions>): Promise<Session> =>
    serviceWith(options).open({ login: undefined, address: '127.0.0.1' });
  return {
    ...{ server, client, audited, serviceWith, sessionWith },
    async fill(
      topic: string,
      records: readonly Omit<ProducerRecord, 'topic'>[],
      partitions = 1,
      configs = {},
    ) {
      await client
        .admin()
        .createTopics([{ name: topic, partitions, configs: { 'retention.ms': '-1', ...configs } }]);
      await Promise.all(records.map((record) => producer.send({ topic, ...record })));
    },
    async stop() {
      await Promise.all(services.map((service) => service.stop()));
      await client.close();
      await server.stop();
    },
  };
}

export async function resultOf(session: Session, statement: string, options?: StatementOptions) {
  const { columns, batches } = await session.run(statement, options);
  const rows: (readonly Cell[])[] = [];
  for (let next = await batches.next(); ; next = await batches.next()) {
    if (next.done) return { columns, rows, ...next.value };
    rows.push(...next.value);
  }
}

export async function rowsOf(session: Session, statement: string, options?: StatementOptions) {
  return (await resultOf(session, statement, options)).rows;
}

export function jsonRecords(...values: unknown[]): { value: string }[] {
  return values.map((value) => ({ value: JSON.stringify(value) }));
}
