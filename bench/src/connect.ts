/** The section "connect": our worker and Java's with their default settings, both in front of our broker. */
import assert from 'node:assert/strict';
import { appendFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Client, SpecialTime } from '@odradek/client';
import { ConnectWorker, eventually, type NodeKind, startNode } from '@odradek/interop';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { cpuSeconds, residentMb } from './measuring/process-cost.ts';
import { quickFolder } from './measuring/quick-folder.ts';

const LINE = `${'0123456789'.repeat(10).slice(1)}\n`;
const LINE_COUNT = 2_000_000;
const TASK_COUNT = 100;
/** Those of Apache's connect-distributed.sh. */
const javaFlags = [
  '-Xms256M',
  '-Xmx2G',
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
];
const closely = { pauseMs: 20, timeoutMs: 120_000 };

type Note = (name: string, unit: string, value: number) => void;

export const connect: Section = {
  name: 'connect',
  measures: 'a Connect worker: file source and sink, idle memory, a rebalance of 100 tasks',
  cases: ['files', 'rebalance'],
  run: async (run) => {
    for (const kind of run.kinds) await measure(run, kind);
  },
};

async function measure(run: BenchRun, kind: NodeKind): Promise<void> {
  const note: Note = (name, unit, value) =>
    run.measured.add(
      kind,
      { name: `connect, ${name}`, unit, better: unit === 'records/s' ? 'higher' : 'lower' },
      value,
    );
  const isChosen = (name: string): boolean => run.cases.length === 0 || run.cases.includes(name);
  using folder = quickFolder();
  await using node = await startNode({ kind: 'odradek', folder: folder.path });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const options = { kind, bootstrap: node.bootstrap, group: 'bench', javaFlags };
  await using worker = await ConnectWorker.start(options);
  note('idle worker', 'MB', residentMb(worker.pid));
  if (isChosen('files'))
    await copyFile(worker, client, join(folder.path, 'lines'), LINE_COUNT / run.divisor, note);
  if (!isChosen('rebalance')) return;

  await client.admin().createTopics([{ name: 'wide', partitions: TASK_COUNT }]);
  await worker.put('wide', {
    'connector.class': 'FileStreamSink',
    topics: 'wide',
    file: join(folder.path, 'wide'),
    'tasks.max': TASK_COUNT,
  });
  await eventually(async () => {
    const [group] = await client.admin().describeGroups(['connect-wide']);
    assert.deepEqual([group?.state.toLowerCase(), group?.members.length], ['stable', TASK_COUNT]);
  });
  // From the moment at which the second worker asks to join, so that the start of a JVM does not count.
  const joined = eventually(async () => {
    assert.equal((await client.admin().describeGroups(['bench']))[0]?.members.length, 2);
    return performance.now();
  }, closely);
  await using second = await ConnectWorker.start(options);
  await eventually(async () => {
    const running = await worker.runningTasks('wide');
    assert.deepEqual(
      [running.length, running.filter((id) => id === second.id).length],
      [TASK_COUNT, TASK_COUNT / 2],
    );
  }, closely);
  note(
    `a second worker takes half of ${TASK_COUNT} tasks`,
    'ms',
    performance.now() - (await joined),
  );
}

async function copyFile(
  worker: ConnectWorker,
  client: Client,
  file: string,
  lineCount: number,
  note: Note,
): Promise<void> {
  for (let count = 0; count < lineCount; count += 1000) appendFileSync(file, LINE.repeat(1000));
  const topic = 'lines';
  await client.admin().createTopics([{ name: topic, partitions: 1 }]);
  /** The first tenth warms the worker up, and is not measured. */
  const time = async (
    name: string,
    config: object,
    countNow: () => Promise<number>,
  ): Promise<void> => {
    const at = (least: number) =>
      eventually(async () => {
        const count = await countNow();
        assert.ok(count >= least, `${count} of ${least} records`);
        return { count, seconds: performance.now() / 1000, cpu: cpuSeconds(worker.pid) };
      }, closely);
    await worker.put(name, config);
    const start = await at(lineCount / 10);
    // Java's sink keeps its last lines in a buffer until the next commit.
    const end = await at(lineCount - 1000);
    note(`file ${name}`, 'records/s', (end.count - start.count) / (end.seconds - start.seconds));
    note(
      `file ${name}, CPU for a record`,
      'µs',
      (1e6 * (end.cpu - start.cpu)) / (end.count - start.count),
    );
    await worker.ask(`DELETE /connectors/${name}`);
  };
  const endOffset = async () =>
    (await client.admin().listOffsets([{ topic, partition: 0, timestamp: SpecialTime.latest }]))[0]
      ?.offset ?? 0;
  await time('source', { 'connector.class': 'FileStreamSource', file, topic }, endOffset);
  await time(
    'sink',
    { 'connector.class': 'FileStreamSink', file: `${file}.copy`, topics: topic },
    async () => statSync(`${file}.copy`).size / LINE.length,
  );
}
