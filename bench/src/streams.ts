/**
 * The section "streams": `@odradek/streams` beside Java's Kafka Streams, with the same topologies and
 * input, on the same Odradek node. The columns of the table are the two libraries.
 */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Client, SpecialTime } from '@odradek/client';
import { type NodeKind, runOrThrow, startNode, temporaryFolder } from '@odradek/interop';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { javaProgram } from './measuring/java-program.ts';
import { type InputName, Inputs, PARTITIONS } from './streams/inputs.ts';

interface Case {
  readonly topology: 'stateless' | 'count' | 'window' | 'join' | 'restore';
  readonly input: InputName;
  readonly stores: 'memory' | 'disk';
  readonly guarantee: 'at_least_once' | 'exactly_once_v2';
  readonly cacheBytes: number;
  /** Our `stateBufferBytesMax`. RocksDB always has its defaults. */
  readonly bufferBytes: number;
  /** It is repeated, since one run of it varies too much. */
  readonly isShort?: boolean;
  readonly runsOnlyWhenNamed?: boolean;
  /** The output records for each input record, where no cache makes that vary. */
  readonly outputRatio?: number;
}

/** The record cache has the size that is Java's default. */
const count: Case = {
  topology: 'count',
  input: 'events',
  stores: 'memory',
  guarantee: 'at_least_once',
  cacheBytes: 10 * 1024 * 1024,
  bufferBytes: 64 * 1024 * 1024,
};
const restore: Case = {
  ...count,
  topology: 'restore',
  input: 'restore-store-changelog',
  outputRatio: 0,
};
const cases: Readonly<Record<string, Case>> = {
  stateless: { ...count, topology: 'stateless', outputRatio: 0.9, isShort: true },
  count,
  'count-uncached': { ...count, cacheBytes: 0, outputRatio: 1 },
  'count-disk': { ...count, stores: 'disk' },
  window: { ...count, topology: 'window' },
  join: { ...count, topology: 'join', outputRatio: 1 },
  'exactly-once': { ...count, guarantee: 'exactly_once_v2' },
  'million-keys': { ...count, input: 'million-keys' },
  'million-keys-disk': { ...count, input: 'million-keys', stores: 'disk' },
  'restore-disk': { ...restore, stores: 'disk' },
  'restore-memory': { ...restore, runsOnlyWhenNamed: true },
  'small-buffer': {
    ...count,
    input: 'million-keys',
    stores: 'disk',
    bufferBytes: 8 * 1024 * 1024,
    runsOnlyWhenNamed: true,
  },
};

export const streams: Section = {
  name: 'streams',
  measures: "@odradek/streams beside Java's Kafka Streams: records/s, CPU time and memory",
  cases: Object.keys(cases),
  run: measure,
};

async function measure(run: BenchRun): Promise<void> {
  const java = run.kinds.includes('apache')
    ? await javaProgram(run, 'StreamsLoad', { skips: 'Kafka Streams', flags: [] })
    : undefined;
  const properties = {
    'group.streams.initial.rebalance.delay.ms': '0',
    'group.streams.min.heartbeat.interval.ms': '500',
    'group.streams.heartbeat.interval.ms': '500',
    'log.cleaner.enable': 'false',
  };
  await using node = await startNode({ kind: 'odradek', properties });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const inputs = new Inputs(client, run.divisor / 2);
  await inputs.prepare('users');
  for (const [name, each] of Object.entries(cases)) {
    if (run.cases.length > 0 ? !run.cases.includes(name) : each.runsOnlyWhenNamed) continue;
    const records = await inputs.prepare(each.input);
    const isRestore = each.topology === 'restore';
    const warmUp = isRestore ? 0 : Math.floor(records / 2);
    const turns = Array.from({ length: each.isShort ? run.rounds : 1 }, () => run.kinds).flat();
    for (const [turn, kind] of turns.entries()) {
      const program = kind === 'apache' ? java : runOurs;
      if (program === undefined) continue;
      const output = `${name}-${kind}-${turn}`;
      await client.admin().createTopics(
        [output, ...(isRestore ? ['empty'] : [])].map((topic) => ({
          name: topic,
          partitions: PARTITIONS,
        })),
      );
      const stateDir = temporaryFolder('streams-bench');
      const names = isRestore
        ? { applicationId: 'restore', input: 'empty' }
        : { applicationId: output };
      const load = {
        ...each,
        ...names,
        bootstrapServers: node.bootstrap,
        output,
        stateDir,
        records,
        warmUp,
      };
      const line = await program(Object.entries(load).map((entry) => entry.join('=')));
      const written = await recordsIn(client, output);
      if (each.outputRatio !== undefined) assert.equal(written, records * each.outputRatio, output);
      run.say(
        `${name}, ${kind}: ${record(run, kind, name, records - warmUp, line)}, ${written} records out`,
      );
      rmSync(stateDir, { recursive: true });
      await client.admin().deleteTopics([output, ...(isRestore ? ['empty'] : [])]);
    }
  }
}

async function runOurs(args: readonly string[]): Promise<string> {
  const program = join(import.meta.dirname, 'streams/load.ts');
  const { stdout } = await runOrThrow(process.execPath, [program, ...args], { timeoutMs: 300_000 });
  return stdout.trim();
}

function record(
  run: BenchRun,
  kind: NodeKind,
  title: string,
  records: number,
  line: string,
): string {
  const [elapsedMs = 0, cpuMs = 0, peakKib = 0] = line.split(' ').map(Number);
  const name = `streams ${title}`;
  run.measured.add(kind, { name, unit: 'k records/s', better: 'higher' }, records / elapsedMs);
  run.measured.add(
    kind,
    { name, unit: 'CPU s/M records', better: 'lower' },
    (1000 * cpuMs) / records,
  );
  run.measured.add(kind, { name, unit: 'peak MB', better: 'lower' }, (peakKib * 1024) / 1e6);
  return `${elapsedMs} ms`;
}

async function recordsIn(client: Client, topic: string): Promise<number> {
  const questions = Array.from({ length: PARTITIONS }, (_, partition) => ({
    topic,
    partition,
    timestamp: SpecialTime.latest,
  }));
  const ends = await client.admin().listOffsets(questions);
  return ends.reduce((sum, { offset }) => sum + offset, 0);
}
