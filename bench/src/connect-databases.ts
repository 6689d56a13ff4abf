/**
 * PostgreSQL's sink and change capture, beside Debezium's JDBC sink and source on Java's worker.
 * Both use the same broker and database. Each warms up before it is measured.
 */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import {
  captureOf,
  type DatabaseWorker,
  eventually,
  jdbcOf,
  type NodeKind,
  NotInstalled,
  type SqlServer,
  startDatabaseWorker,
  startNode,
  startSqlServer,
} from '@odradek/interop';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { cpuSeconds, peakResidentMb } from './measuring/process-cost.ts';

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';
/** 5,000 changes a second. */
const pace = { rows: 50, intervalMs: 10 };

interface Scene {
  readonly run: BenchRun;
  readonly kind: NodeKind;
  readonly client: Client;
  readonly database: SqlServer;
  readonly worker: DatabaseWorker;
}

export const connectDatabases: Section = {
  name: 'connect-databases',
  measures:
    "upserts into PostgreSQL, and the delay of change capture, beside Debezium on Java's worker",
  run: (run) =>
    measure(run).catch((error: unknown) => {
      if (!(error instanceof NotInstalled)) throw error;
      run.skip('connect-databases', error.message);
    }),
};

async function measure(run: BenchRun): Promise<void> {
  await using database = await startSqlServer('postgresql');
  await using node = await startNode({
    kind: 'odradek',
    properties: { 'group.initial.rebalance.delay.ms': 0 },
  });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const count = 1_000_000 / run.divisor;
  await produceOrders(client, count);
  for (const kind of run.kinds) {
    await using worker = await startDatabaseWorker(kind, node.bootstrap, {
      'consumer.max.poll.records': '3000',
    });
    const scene = { run, kind, client, database, worker };
    await measureSink(scene, count);
    await measureCapture(scene);
  }
  for (const rows of [200_000, 2_000_000]) {
    await using worker = await startDatabaseWorker('odradek', node.bootstrap);
    await measureSnapshot({ run, kind: 'odradek', client, database, worker }, rows / run.divisor);
  }
}

async function measureSnapshot(scene: Scene, rows: number): Promise<void> {
  const { run, kind, client, database, worker } = scene;
  const table = `snapshot_${rows}`;
  const topic = `shop.public.${table}`;
  await database.sql(
    `CREATE TABLE ${table} (id int PRIMARY KEY, note text);
     INSERT INTO ${table} SELECT id, md5(id::text) FROM generate_series(1, ${rows}) AS id`,
  );
  await client.admin().createTopics([{ name: topic, partitions: 1 }]);
  await worker.put(table, {
    ...captureOf(database, table),
    'value.converter': JSON_CONVERTER,
    'value.converter.schemas.enable': 'false',
  });
  await using consumer = client.consumer();
  await eventually(
    async () =>
      assert.equal((await consumer.endOffsets([{ topic, partition: 0 }]))[0]?.offset, rows),
    { timeoutMs: 300_000 },
  );
  const name = `snapshot of ${rows} rows, peak memory`;
  run.measured.add(kind, { name, unit: 'MB', better: 'lower' }, peakResidentMb(worker.pid()));
}

async function produceOrders(client: Client, count: number): Promise<void> {
  await client.admin().createTopics([{ name: 'orders', partitions: 1 }]);
  const types = { id: 'int32', customer: 'string', total: 'double', paid: 'boolean' };
  const schema = {
    type: 'struct',
    name: 'Order',
    fields: Object.entries(types).map(([field, type]) => ({ field, type, optional: false })),
  };
  const producer = client.producer();
  const send = (id: number) => {
    const payload = { id, customer: `customer ${id % 9973}`, total: id / 100, paid: id % 2 === 0 };
    return producer.send({ topic: 'orders', value: JSON.stringify({ schema, payload }) });
  };
  for (let sent = 0; sent < count;)
    await Promise.all(Array.from({ length: 5000 }, () => send(++sent)));
}

async function measureSink({ run, kind, database, worker }: Scene, count: number): Promise<void> {
  const table = `orders_${kind}`;
  await database.sql(
    `CREATE TABLE ${table} (id int PRIMARY KEY, customer text, total float8, paid boolean); GRANT ALL ON ${table} TO shop`,
  );
  const common = jdbcOf(database, 'sink');
  const own =
    kind === 'odradek'
      ? { 'pk.mode': 'record_value', 'table.name.format': table }
      : {
          'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
          'connection.url': `${common['connection.url']}?reWriteBatchedInserts=true`,
          'connection.username': 'shop',
          'primary.key.mode': 'record_value',
          'primary.key.fields': 'id',
          'collection.name.format': table,
        };
  await worker.put(table, { ...common, ...own, 'delete.enabled': 'false', 'batch.size': '3000' });
  const reached = (least: number) =>
    eventually(async () => {
      const rows = Number(await database.sql(`SELECT max(id) FROM ${table}`));
      assert.ok(rows >= least, `${table} has only ${rows} rows`);
      return { rows, seconds: performance.now() / 1000, cpu: cpuSeconds(worker.pid()) };
    });
  const warm = await reached(count * 0.4);
  const end = await reached(count);
  const rows = end.rows - warm.rows;
  run.measured.add(
    kind,
    { name: 'PostgreSQL sink', unit: 'records/s', better: 'higher' },
    rows / (end.seconds - warm.seconds),
  );
  run.measured.add(
    kind,
    { name: 'PostgreSQL sink, CPU of the worker', unit: 'µs/record', better: 'lower' },
    ((end.cpu - warm.cpu) * 1e6) / rows,
  );
}

/** From the time of the commit until a consumer has the record. The first half is the warm-up. */
async function measureCapture({ run, kind, client, database, worker }: Scene): Promise<void> {
  const table = `changes_${kind}`;
  const topic = `shop.public.${table}`;
  const commits = 4000 / run.divisor;
  await database.sql(
    `CREATE TABLE ${table} (id serial PRIMARY KEY, note text); INSERT INTO ${table} DEFAULT VALUES`,
  );
  await client.admin().createTopics([{ name: topic, partitions: 1 }]);
  await worker.put(table, {
    ...captureOf(database, table),
    'plugin.name': 'pgoutput',
    'value.converter': JSON_CONVERTER,
    'value.converter.schemas.enable': 'false',
    // Debezium's default would add up to 500 ms.
    'poll.interval.ms': '10',
  });
  await using consumer = client.consumer({
    groupId: table,
    topics: topic,
    autoOffsetReset: 'earliest',
  });
  using _deadline = setTimeout(() => void consumer.close(), 90_000);
  const delays: number[] = [];
  let load: Promise<unknown> | undefined;
  for await (const { value } of consumer) {
    load ??=
      database.sql(`DO $$ DECLARE start timestamptz := now(); BEGIN FOR n IN 1..${commits} LOOP
      INSERT INTO ${table} (note) SELECT md5(g::text) FROM generate_series(1, ${pace.rows}) g; COMMIT;
      PERFORM pg_sleep_until(start + n * interval '${pace.intervalMs} ms'); END LOOP; END $$`);
    if (delays.push(Date.now() - JSON.parse(String(value)).source.ts_ms) > commits * pace.rows)
      break;
  }
  await load;
  assert.equal(delays.length, commits * pace.rows + 1, 'not all changes have arrived');
  const sorted = delays.slice(delays.length >> 1).sort((a, b) => a - b);
  for (const percent of [50, 99]) {
    const name = `capture at 5,000 changes/s, p${percent}`;
    run.measured.add(
      kind,
      { name, unit: 'ms', better: 'lower' },
      sorted[Math.floor((sorted.length * percent) / 100)] ?? Number.NaN,
    );
  }
}
