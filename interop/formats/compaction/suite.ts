/**
 * The suite "compaction": Apache Kafka's log compaction tester writes and deletes keys while the
 * broker compacts the log continuously, and then checks the last value of each key.
 *
 * Then the other kind of broker starts with a copy of the directory, and must read the same records
 * with the same offsets.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRecords } from '@odradek/wire/records';
import { type BrokerNode, type NodeKind, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runJava } from '../../harness/programs/java.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import type { ToolCommand } from '../../harness/tool-command.ts';
import { outputDifference, runTools } from '../../harness/tool-runner.ts';

/** With fewer, highly compressed segments are never full, and only roll by time. */
const sizes = {
  usual: { messages: 80_000, settings: { 'log.roll.ms': '200' }, codecs: ['none', 'zstd'] },
  all: { messages: 200_000, settings: {}, codecs: ['none', 'gzip', 'snappy', 'lz4', 'zstd'] },
};
const TOPIC_COUNT = 2;
const TESTER_TIMEOUT_MS = 300_000;
/** In seconds; compaction continues in the meantime. */
const SLEEP_SECONDS = 3;

/** Small segments and short pauses, so that each log is compacted many times. */
const rests: Readonly<Record<string, string>> = {
  'log.segment.bytes': String(1024 * 1024),
  'log.cleaner.backoff.ms': '200',
  'log.cleaner.min.cleanable.ratio': '0.01',
};

export const compaction: Suite = {
  name: 'compaction',
  proves:
    'Apache Kafka’s tester finds the last value of each key, and Apache Kafka reads compacted logs',
  inputs: ['packages/broker'],
  ciParts: [],
  hasLongRun: true,
  run: runCompaction,
};

async function runCompaction(score: Score, options: SuiteOptions): Promise<void> {
  const tools = await java();
  if (!tools.ok) return score.skip('compaction', tools.missing);
  const other: NodeKind = options.target === 'apache' ? 'odradek' : 'apache';
  const folder = temporaryFolder('compaction');
  const { messages, settings, codecs } = options.all ? sizes.all : sizes.usual;
  const properties = { ...rests, ...settings };
  await using node = await startNode({
    kind: options.target,
    folder: join(folder, 'first'),
    properties,
  });
  for (const codec of codecs) {
    await score.check(`the tester, ${codec}`, () => test(node, codec, messages));
  }
  const topics = compactedTopics(node);
  await score.check('logs were compacted', async () => {
    const path = join(node.dataDirectory, 'cleaner-offset-checkpoint');
    const noted = readFileSync(path, 'utf8');
    const missing = topics.filter((topic) => !noted.includes(`${topic} 0 `));
    if (missing.length > 0) throw new Error(`not noted: ${missing.join(', ')}`);
  });
  await node.stop();
  const place = join(folder, 'second');
  mkdirSync(place);
  cpSync(node.dataDirectory, join(place, 'data'), { recursive: true });
  await using second = await startNode({
    kind: other,
    folder: place,
    ports: node,
    properties: { ...properties, 'log.cleaner.enable': 'false' },
  });
  const stored = topics.map((topic) => recordsIn(join(node.dataDirectory, `${topic}-0`)));
  const commands = topics.map((topic, index) => readCommand(topic, stored[index]?.length ?? 0));
  const read = await runTools({ node: second, commands });
  for (const [index, records] of stored.entries()) {
    const printed = (read[index] ?? '').split('\n').filter((line) => line.startsWith('Offset:'));
    const difference = outputDifference(records.join('\n'), printed.join('\n'));
    const check = `${other} reads what is left of topic ${index}`;
    if (difference === undefined) score.pass(`${check}: ${records.length} records`);
    else score.fail(check, `\n${difference}`);
  }
}

async function test(node: BrokerNode, codec: string, messages: number): Promise<void> {
  const args = [
    ...['--bootstrap-server', node.bootstrap, '--messages', String(messages)],
    ...['--topics', String(TOPIC_COUNT), '--percent-deletes', '10', '--duplicates', '10'],
    ...['--compression-type', codec, '--sleep', String(SLEEP_SECONDS)],
  ];
  const main = 'org.apache.kafka.tools.LogCompactionTester';
  const result = await runJava(main, args, { timeoutMs: TESTER_TIMEOUT_MS });
  const printed = result.stdout;
  if (result.status !== 0 || !/ 0 mismatches/.test(printed)) {
    throw new Error(`${printed.slice(-500)}\n${result.stderr.slice(-500)}`);
  }
  const read = Number(/, (\d+) rows of data consumed/.exec(printed)?.[1]);
  if (!(read < messages * TOPIC_COUNT)) throw new Error(`nothing was compacted: ${read} rows`);
}

function compactedTopics(node: BrokerNode): readonly string[] {
  const names = readdirSync(node.dataDirectory);
  return names
    .filter((name) => name.startsWith('log-cleaner-test-'))
    .map((name) => name.slice(0, name.lastIndexOf('-')));
}

/** Formats records like the console consumer. */
function recordsIn(directory: string): readonly string[] {
  const lines: string[] = [];
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'));
  for (const name of segments.sort()) {
    for (const { offset, key, value } of readRecords(readFileSync(join(directory, name)))) {
      lines.push(`Offset:${offset}\t${key?.toString()}\t${value?.toString() ?? 'null'}`);
    }
  }
  return lines;
}

function readCommand(topic: string, count: number): ToolCommand {
  const print = '--formatter-property print.key=true --formatter-property print.offset=true';
  const from = `--topic ${topic} --partition 0 --offset earliest`;
  return {
    tool: 'console-consumer',
    args: `${from} --max-messages ${count} --timeout-ms 60000 ${print}`,
  };
}
