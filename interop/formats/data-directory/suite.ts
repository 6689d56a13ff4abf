/**
 * The suite "data-directory": each kind of broker can use the other's data directory. Clients write
 * to a broker; the other kind starts with a copy of its directory, is used and killed with SIGKILL;
 * then the first kind continues with that. Both kinds are tested as the first one.
 *
 * Each time, all records must be identical, groups must continue at their committed offsets, and
 * Apache's tools must show the same topics, ids, configs, offsets, groups, quotas and credentials.
 */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type BrokerNode, type NodeKind, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { type Corpus, endOfLine, writeCorpus } from '../../harness/programs/corpus.ts';
import { type Codec, type Peer, peers } from '../../harness/programs/peers.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import type { ToolCommand } from '../../harness/tool-command.ts';
import { outputDifference, runTools } from '../../harness/tool-runner.ts';

interface Setting {
  readonly corpus: Corpus;
  readonly writers: readonly Peer[];
  /** The first writer, which writes again to each broker. */
  readonly early: Peer;
  readonly reader: Peer;
  readonly work: string;
}

/** The data of a stopped broker, and the output of Apache's tools before. */
interface StoppedBroker {
  readonly node: BrokerNode;
  readonly end: 'stop' | 'kill -9';
  readonly described: readonly string[];
}

const codecs: readonly Codec[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const GROUP = 'moving';
/** How each broker ends before the next one starts. */
const ends: readonly StoppedBroker['end'][] = ['stop', 'kill -9'];
/** Without `--all`. Two are enough, because the clients' bytes do not depend on the broker. */
const WRITER_COUNT = 2;
/** Small segments, so that each topic has many files and the last one is in use. */
const SEGMENT_BYTES = 1024 * 1024;

export const dataDirectory: Suite = {
  name: 'data-directory',
  proves: 'Apache Kafka and our broker can each continue with the other’s data directory',
  inputs: ['packages/broker', 'interop/peers'],
  ciParts: [],
  hasLongRun: true,
  run: runDataDirectory,
};

async function runDataDirectory(score: Score, { target, all }: SuiteOptions): Promise<void> {
  const tools = await java();
  if (!tools.ok) return score.skip('data-directory', tools.missing);
  const writers: Peer[] = [];
  for (const peer of peers) {
    // The slowest client, which writes the same bytes as others.
    if (peer.name !== 'kafka-python' && (await peer.prepare()).ok) writers.push(peer);
  }
  const [early] = writers;
  if (early === undefined) return score.skip('data-directory', 'no client runs here');
  const reader = writers.find(({ name }) => name === 'confluent-kafka') ?? early;

  const work = temporaryFolder('exchange');
  const corpus = writeCorpus(join(work, 'text'));
  const setting = {
    corpus,
    writers: all ? writers : writers.slice(0, WRITER_COUNT),
    early,
    reader,
    work,
  };
  await travel(score, [target, 'apache', target], setting);
  if (target === 'apache') return;
  await travel(score, ['apache', target, 'apache'], setting);
}

/** Starts brokers of these kinds one after the other with the same directory. */
async function travel(score: Score, kinds: readonly NodeKind[], setting: Setting): Promise<void> {
  const { corpus, writers, early } = setting;
  /** The group reads the same number of records from each broker. */
  const count = Math.floor(corpus.lineCount / kinds.length);
  let left: StoppedBroker | undefined;
  for (const [index, kind] of kinds.entries()) {
    const folder = join(setting.work, `${kinds.join('-')}-${index}`);
    await using node = await startOn(left?.node, kind, folder);
    const name = left === undefined ? kind : `${left.node.kind} → ${kind} after ${left.end}`;
    if (left === undefined) {
      await runTools({ ...setting, node, commands: setUp(writers) });
      for (const writer of writers) await write(writer, node, setting);
    } else {
      await describesTheSame(score, name, left, node, setting);
    }
    const next = kinds[index + 1];
    if (index === 0 && next !== undefined) {
      await score.check(`${kind} keeps ${next} out of its directory`, () => isLocked(node, next));
    }
    await score.check(`${name}: the group continues at its offsets`, async () => {
      const text = await read(node, setting, { topic: early.name, group: GROUP, count });
      const [from, to] = [index, index + 1].map((part) => endOfLine(corpus.text, part * count));
      mustEqual(text, corpus.text.subarray(from, to));
    });
    if (left !== undefined) {
      for (const writer of writers) {
        await score.check(`${name}: the records of ${writer.name}`, () =>
          // The records that the previous broker wrote follow the original text.
          readsAll(node, setting, writer, writer === early ? index : 1),
        );
      }
      await score.check(`${name}: new records can be written`, () => write(early, node, setting));
    }
    const end = ends[index];
    if (end === undefined) return;
    left = { node, end, described: await runTools({ ...setting, node, commands: inspection }) };
    await (end === 'stop' ? node.stop() : node.kill9());
  }
}

async function isLocked({ dataDirectory: held }: BrokerNode, kind: NodeKind): Promise<void> {
  const folder = temporaryFolder('second');
  symlinkSync(held, join(folder, 'data'));
  await assert.rejects(async () => (await startNode({ kind, folder })).kill9(), /ended at once/);
  assert.match(readFileSync(join(folder, 'server.log'), 'utf8'), /Failed to acquire lock/);
}

/** Starts with a copy of another broker's directory, and with its ports. */
function startOn(
  before: BrokerNode | undefined,
  kind: NodeKind,
  folder: string,
): Promise<BrokerNode> {
  if (before === undefined) return startNode({ kind, folder });
  mkdirSync(folder, { recursive: true });
  cpSync(before.dataDirectory, join(folder, 'data'), { recursive: true });
  return startNode({ kind, folder, ports: before });
}

async function describesTheSame(
  score: Score,
  name: string,
  left: StoppedBroker,
  node: BrokerNode,
  setting: Setting,
): Promise<void> {
  const described = await runTools({ ...setting, node, commands: inspection });
  for (const [number, { tool, args }] of inspection.entries()) {
    const [was, is] = [left.described[number] ?? '', described[number] ?? ''];
    const difference = outputDifference(withoutFolder(was, left.node), withoutFolder(is, node));
    if (difference === undefined) score.pass(`${name}: ${tool} ${args}`);
    else score.fail(`${name}: ${tool} ${args}`, `\n${difference}`);
  }
}

async function readsAll(
  node: BrokerNode,
  setting: Setting,
  writer: Peer,
  copies: number,
): Promise<void> {
  const { text, lineCount } = setting.corpus;
  // Each broker must keep the groups of the previous one.
  const reading = `all-${writer.name}-${copies}-${node.kind}`;
  const task = { topic: writer.name, group: reading, count: copies * lineCount };
  mustEqual(await read(node, setting, task), Buffer.concat(Array(copies).fill(text)));
}

/**
 * Creates topics, configs, quotas and credentials, and deletes some records, with Apache's tools.
 */
function setUp(writers: readonly Peer[]): readonly ToolCommand[] {
  const topic = (args: string): ToolCommand => ({ tool: 'topics', args: `--create ${args}` });
  const config = (args: string): ToolCommand => ({ tool: 'configs', args: `--alter ${args}` });
  return [
    ...writers.map(({ name }) => topic(`--topic ${name} --config segment.bytes=${SEGMENT_BYTES}`)),
    topic('--topic wide --partitions 7 --config cleanup.policy=compact'),
    topic('--topic gone'),
    { tool: 'topics', args: '--delete --topic gone' },
    { tool: 'topics', args: '--alter --topic wide --partitions 9' },
    config('--entity-type clients --entity-name app --add-config producer_byte_rate=1048576'),
    config('--entity-type users --entity-name ann --add-config SCRAM-SHA-512=[password=secret]'),
    config('--entity-type brokers --entity-default --add-config log.retention.ms=86400000'),
    { tool: 'console-producer', args: '--topic wide', stdin: 'one\ntwo\nthree\n' },
  ];
}

/** The commands whose output must not change. */
const inspection: readonly ToolCommand[] = [
  { tool: 'topics', args: '--describe' },
  { tool: 'configs', args: '--describe --entity-type topics' },
  { tool: 'configs', args: '--describe --entity-type brokers --entity-default' },
  { tool: 'configs', args: '--describe --entity-type clients' },
  { tool: 'configs', args: '--describe --entity-type users --entity-name ann' },
  { tool: 'get-offsets', args: '--exclude-internal-topics' },
  { tool: 'get-offsets', args: '--exclude-internal-topics --time -2' },
  { tool: 'get-offsets', args: '--exclude-internal-topics --time -3' },
  { tool: 'get-offsets', args: '--exclude-internal-topics --time 1600000000000' },
  { tool: 'consumer-groups', args: '--list --state --type' },
  { tool: 'consumer-groups', args: `--describe --group ${GROUP} --offsets --verbose` },
  { tool: 'transactions', args: 'describe-producers --topic wide --partition 0' },
  { tool: 'cluster', args: 'cluster-id' },
  { tool: 'cluster', args: 'list-endpoints' },
];

async function write(writer: Peer, node: BrokerNode, setting: Setting): Promise<void> {
  const codec = codecs[setting.writers.indexOf(writer) % codecs.length] ?? 'none';
  const { file } = setting.corpus;
  const task = { bootstrap: node.bootstrap, topic: writer.name, codec, file };
  const result = await writer.produce(task);
  if (result.status !== 0) throw new Error(`${writer.name}: ${result.stderr.slice(-500)}`);
}

async function read(
  node: BrokerNode,
  setting: Setting,
  of: { readonly topic: string; readonly group: string; readonly count: number },
): Promise<Buffer> {
  const out = join(setting.work, 'out');
  const { bootstrap } = node;
  const result = await setting.reader.consume({ ...of, bootstrap, protocol: 'classic', out });
  if (result.status !== 0) throw new Error(`${setting.reader.name}: ${result.stderr.slice(-500)}`);
  return readFileSync(out);
}

function mustEqual(actual: Buffer, expected: Buffer): void {
  if (actual.equals(expected)) return;
  let at = 0;
  while (at < actual.length && actual[at] === expected[at]) at++;
  throw new Error(`${actual.length} bytes of ${expected.length}, different from byte ${at} on`);
}

function withoutFolder(text: string, node: BrokerNode): string {
  return text.replaceAll(node.folder, 'NODE');
}
