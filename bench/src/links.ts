/** A cluster link beside Java's MirrorMaker 2. Both copy from one of our nodes to another. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, SpecialTime } from '@odradek/client';
import {
  type BrokerNode,
  eventually,
  type NodeKind,
  runOrThrow,
  scripts,
  startMirrorMaker,
  startNode,
} from '@odradek/interop';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { cpuSecondsOfAll } from './measuring/process-cost.ts';

const PARTITION_COUNT = 6;
const PER_SECOND = 10_000;
const WARM_UP_SHARE = 0.3;
const WAIT = { timeoutMs: 600_000, pauseMs: 20 };
/** With its defaults, it would write small batches without compression. */
const tuning = {
  'compression.type': 'lz4',
  'batch.size': 262_144,
  'linger.ms': 5,
};

type Site = { readonly node: BrokerNode; readonly client: Client } & AsyncDisposable;

export const links: Section = {
  name: 'links',
  measures: 'a cluster link beside MirrorMaker 2: rate, CPU and lag; promoting 1,000 topics',
  cases: ['copying', 'promoting'],
  async run(run) {
    const isChosen = (name: string) => run.cases.length === 0 || run.cases.includes(name);
    if (isChosen('copying')) await measureCopying(run);
    if (isChosen('promoting')) await measurePromoting(run);
  },
};

async function measureCopying(run: BenchRun): Promise<void> {
  await using source = await startSite();
  const count = 12_000_000 / run.divisor;
  const topics = ['orders', 'ticks'].map((name) => ({ name, partitions: PARTITION_COUNT }));
  await source.client.admin().createTopics(topics);
  await produceOrders(source.client, count);
  for (let round = 0; round < run.rounds; round++) {
    for (const kind of run.kinds) {
      await using target = await startSite();
      await target.client.admin().createTopics(topics);
      await using copier = await startCopier(kind, source.node, target.node);
      const pids = [source.node.pid, target.node.pid, ...copier.pids];
      const reached = (least: number) =>
        eventually(async () => {
          const records = await countOf(target.client, 'orders');
          assert.ok(records >= least, `only ${records} records are copied`);
          return { records, seconds: performance.now() / 1000, cpu: cpuSecondsOfAll(pids) };
        }, WAIT);
      const warm = await reached(count * WARM_UP_SHARE);
      const end = await reached(count);
      const records = end.records - warm.records;
      assert.ok(records > count / 4, 'the warm-up has left enough to measure');
      const add = (name: string, unit: string, better: 'higher' | 'lower', value: number) =>
        run.measured.add(kind, { name: `mirroring, ${name}`, unit, better }, value);
      add('backlog', 'records/s', 'higher', records / (end.seconds - warm.seconds));
      add('CPU with both brokers', 'µs/record', 'lower', ((end.cpu - warm.cpu) * 1e6) / records);
      const lags = await lagsOf(source.client, target.client, Math.ceil(20 / run.divisor));
      for (const percent of [50, 99]) {
        const lagMs = lags[Math.floor((lags.length * percent) / 100)] ?? Number.NaN;
        add(`lag at 10,000 records/s, p${percent}`, 'ms', 'lower', lagMs);
      }
    }
  }
}

async function measurePromoting(run: BenchRun): Promise<void> {
  await using source = await startSite();
  await using target = await startSite();
  const names = Array.from({ length: 1000 }, (_, index) => `topic-${index}`);
  const write = async ({ client }: Site) => {
    await using producer = client.producer();
    await Promise.all(names.map((topic) => producer.send({ topic, value: topic })));
  };
  await source.client.admin().createTopics(names.map((name) => ({ name, partitions: 1 })));
  await write(source);
  await odradek(target.node, `links create l --from ${source.node.bootstrap}`);
  await eventually(async () => {
    const [link] = await target.client.admin().links.describe();
    assert.ok(link?.topics.every(({ partitions }) => partitions[0]?.lag === 0));
  }, WAIT);
  const startMs = performance.now();
  await odradek(target.node, 'links promote l');
  await write(target);
  const name = 'promoting 1,000 topics, until each has taken a record';
  const seconds = (performance.now() - startMs) / 1000;
  run.measured.add('odradek', { name, unit: 's', better: 'lower' }, seconds);
}

async function startSite(): Promise<Site> {
  const node = await startNode({ kind: 'odradek' });
  const client = new Client({ bootstrapServers: node.bootstrap });
  const stack = new AsyncDisposableStack();
  stack.use(node);
  stack.use(client);
  return { node, client, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

async function startCopier(
  kind: NodeKind,
  source: BrokerNode,
  target: BrokerNode,
): Promise<{ readonly pids: readonly number[] } & AsyncDisposable> {
  if (kind === 'apache') return startMirrorMaker(source, target, tuning);
  // The command runs beside the copy, and is waited for at the end.
  const created = odradek(target, `links create l --from ${source.bootstrap}`);
  return { pids: [], [Symbol.asyncDispose]: () => created };
}

async function odradek({ bootstrap }: BrokerNode, line: string): Promise<void> {
  await runOrThrow(join(scripts, 'odradek'), [...line.split(' '), '--bootstrap-server', bootstrap]);
}

async function countOf(client: Client, topic: string): Promise<number> {
  const ends = Array.from({ length: PARTITION_COUNT }, (_, partition) => ({
    topic,
    partition,
    timestamp: SpecialTime.latest,
  }));
  return (await client.admin().listOffsets(ends)).reduce((sum, { offset }) => sum + offset, 0);
}

function orderOf(id: number): string {
  const mixed = Math.imul(id, 0x9e3779b1) >>> 0;
  const place = `"street":"Station Road ${mixed % 997}","zip":"${mixed % 99_991}"`;
  return `{"id":${id},"customer":"customer-${mixed % 50_021}","product":"${mixed.toString(36)}","total":${(mixed % 100_003) / 100},"currency":"EUR","address":{${place}},"paid":${id % 2 === 0}}`;
}

async function produceOrders(client: Client, count: number): Promise<void> {
  await using producer = client.producer({ compression: 'lz4' });
  for (let id = 0; id < count; id++)
    await producer.enqueue({ topic: 'orders', key: `${id}`, value: orderOf(id) });
}

/** The sorted milliseconds from when each record was due at the source until the copy's consumer had it. */
async function lagsOf(source: Client, target: Client, seconds: number): Promise<Float64Array> {
  const warmUpCount = 3 * PER_SECOND;
  const lags = new Float64Array(warmUpCount + seconds * PER_SECOND);
  const before = await countOf(source, 'ticks');
  await eventually(async () => assert.equal(await countOf(target, 'ticks'), before), WAIT);
  await using consumer = target.consumer();
  const partitions = Array.from({ length: PARTITION_COUNT }, (_, partition) => ({
    topic: 'ticks',
    partition,
  }));
  await consumer.assign(partitions);
  for (const end of await consumer.endOffsets(partitions)) consumer.seek(end, end.offset);
  const startMs = performance.now();
  const dueMsOf = (index: number): number => startMs + (1000 * index) / PER_SECOND;
  const send = async (): Promise<void> => {
    await using producer = source.producer({ compression: 'lz4' });
    for (let index = 0; index < lags.length; index++) {
      while (performance.now() < dueMsOf(index)) await sleep(1);
      await producer.enqueue({ topic: 'ticks', key: `${index}`, value: orderOf(index) });
    }
  };
  const sending = send();
  let count = 0;
  for await (const { key } of consumer) {
    const index = Number(String(key));
    lags[index] = performance.now() - dueMsOf(index);
    if (++count === lags.length) break;
  }
  await sending;
  return lags.subarray(warmUpCount).sort();
}
