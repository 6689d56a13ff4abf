import { execFile } from 'node:child_process';
import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { compileJava, ExampleError, type Run, runExample } from '@odradek/example-runner';
import { generate, SPAN_MS } from './data.ts';
import { HOUR_MS, orders, sales } from './topology.ts';

const ofQuery = { topics: 'spark.live-sales', ...sales };
const ofBatch = { topics: 'spark.batch-sales', ...sales };
const ofStreams = { topics: 'spark.streams-sales', ...sales };
const compacted = { 'cleanup.policy': 'compact' };
const SINK = 'spark-example-table';

/** Otherwise Spark looks for an address of this machine that others can reach. */
const env = { SPARK_LOCAL_IP: '127.0.0.1' };
/** Spark uses internals of the JDK, which `spark-submit` would open for it. */
const opens = ['java.nio', 'sun.nio.ch', 'sun.util.calendar'].map(
  (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
);

await runExample({
  name: 'spark',
  sources: import.meta.dirname,
  topics: {
    'spark.orders': {},
    [ofQuery.topics]: compacted,
    [ofBatch.topics]: compacted,
    [ofStreams.topics]: compacted,
  },
  async play(run) {
    const [java, ...flags] = [...(await compileJava(run, import.meta.dirname)), ...opens];
    run.start('Spark', env, [java, ...flags, 'StreamingSales']);
    run.start('app.ts');
    const warehouse = join(run.directory, 'lake');
    await run.connectors.create(SINK, {
      'connector.class': 'IcebergSink',
      topics: 'spark.orders',
      'iceberg.catalog.warehouse': warehouse,
      'iceberg.tables': 'shop.orders',
      // The default of a minute is too long to watch.
      'iceberg.control.commit.interval-ms': '1000',
    });
    run.show(run.follow(ofQuery), ({ key, value }) =>
      key?.startsWith('books@') ? `${key}: ${JSON.stringify(value)}` : undefined,
    );

    const all = generate(Math.floor((Date.now() - SPAN_MS) / HOUR_MS) * HOUR_MS);
    const producer = run.client.producer(orders);
    await run.feed(
      all,
      (value) => producer.send({ topic: 'spark.orders', key: value.category, value }),
      // So that the query has sums to restore after a kill.
      () => run.until('a checkpoint', () => access(join(run.directory, 'checkpoints/commits/0'))),
    );
    await run.caughtUp('spark-example-streams', ['spark.orders']);

    const lastValuesIn = async (source: typeof ofQuery) =>
      new Map((await run.read(source)).map(({ key, value }) => [key, value]));
    await run.expect(
      `the Streams result counts each of the ${all.length} orders once`,
      async () =>
        (await lastValuesIn(ofStreams))
          .values()
          .reduce((sum, each) => sum + (each?.orders ?? 0), 0),
      all.length,
    );
    const expected = await lastValuesIn(ofStreams);
    const what = `the ${expected.size} sums of the streaming query equal the Streams result`;
    await run.expect(what, () => lastValuesIn(ofQuery), expected);

    // The sink's group has the offsets that are in the table.
    await run.caughtUp(`connect-${SINK}`, ['spark.orders']);
    run.say(`running the batch over the Iceberg table in ${join(warehouse, 'shop/orders')}`);
    await runToEnd(run, java, [...flags, 'BatchSales', warehouse]);
    await run.expect(
      'so do those of the batch over the table',
      () => lastValuesIn(ofBatch),
      expected,
    );
  },
});

/** `run.start` is for programs that run until they are stopped. */
async function runToEnd(run: Run, program: string, args: readonly string[]): Promise<void> {
  const running = promisify(execFile)(program, args, {
    cwd: run.directory,
    env: { ...process.env, ...env, BOOTSTRAP_SERVERS: run.cluster.bootstrapServers },
  });
  const { child } = running;
  run.defer(async () => {
    child.kill('SIGKILL');
    await running.catch(() => undefined);
  });
  await running.catch(({ stderr }: { stderr: string }) => {
    throw new ExampleError(`the batch has failed:\n${stderr}`);
  });
}
