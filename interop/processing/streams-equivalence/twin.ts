/** Both twins of a topology at work on the same records: ours here, Java's all in one process. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serdes } from '@odradek/client/any-world';
import { StreamsBuilder, type Topology, TopologyTestDriver } from '@odradek/streams';
import { subtopologiesOf } from '../../../packages/streams/src/runtime/subtopologies.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { classPathOf, quickJava } from '../../harness/programs/java.ts';
import type { ClockStep, Input } from './inputs.ts';
import type { Pair } from './pairs/pair.ts';

/** What a topology has come to: its texts, and the records of each topic, as lines. */
export interface Outcome {
  readonly text: string;
  /** What the coordinator of the application's group is told. */
  readonly told: string;
  readonly records: ReadonlyMap<string, readonly string[]>;
}

type Steps = readonly (Input | ClockStep)[];

const APPLICATION = 'twin';
const bytes = { key: serdes.buffer, value: serdes.buffer };

export function topologyOf(pair: Pair): Topology {
  if ('topology' in pair) return pair.topology();
  const builder = new StreamsBuilder();
  pair.define(builder);
  return builder.build();
}

/** The topics that records are to be written to. */
export function inputTopicsOf({ nodes, internalTopics }: Topology): readonly string[] {
  const sources = Array.from(nodes.values()).filter((node) => node.type === 'source');
  return sources.flatMap(({ topics }) => topics).filter((topic) => !internalTopics.has(topic));
}

export function runOurs(topology: Topology, steps: Steps): Outcome {
  using driver = new TopologyTestDriver(topology, { applicationId: APPLICATION });
  for (const step of steps) {
    if ('clockMs' in step) driver.advanceWallClock(step.clockMs);
    else driver.createInputTopic(step.topic, texts).pipeInput(step);
  }
  const records = new Map<string, readonly string[]>();
  for (const topic of driver.producedTopics) {
    const written = driver.createOutputTopic(topic, bytes).readAll();
    const lines = written.map(({ key, value, timestamp, headers }) => {
      const parts = [`${timestamp}`, hex(key), hex(value)];
      for (const header of headers) parts.push(header.key, hex(header.value));
      return parts.join(' ');
    });
    records.set(topic, lines);
  }
  return { text: topology.describe(), told: toldOf(topology), records };
}

function toldOf(topology: Topology): string {
  const list = (names: readonly string[]): string => `[${names.join(', ')}]`;
  const lines = subtopologiesOf(topology, APPLICATION).flatMap(({ told }) => [
    `subtopology ${told.id}`,
    `reads ${list(told.sourceTopics)}`,
    `writes ${list(told.repartitionSinkTopics)}`,
    ...[...told.repartitionSourceTopics, ...told.changelogTopics].map((topic) => {
      const configs = Object.entries(topic.configs).map(([key, value]) => `${key}=${value}`);
      return `${topic.name} ${topic.partitions} {${configs.toSorted().join(', ')}}`;
    }),
    ...told.copartitioned.map((group) => `together ${list(group)}`),
  ]);
  return lines.join('\n');
}

const texts = { key: serdes.string, value: serdes.string };

export async function runJavas(
  scripts: ReadonlyMap<string, Steps>,
  classes: readonly string[],
): Promise<ReadonlyMap<string, Outcome>> {
  const folder = temporaryFolder('streams-equivalence');
  mkdirSync(folder, { recursive: true });
  const [input, output] = [join(folder, 'input'), join(folder, 'output')];
  const lines = Array.from(scripts, ([name, steps]) => [`pair ${name}`, ...steps.map(lineOf)]);
  writeFileSync(input, `${lines.flat().join('\n')}\n`);
  const flags = ['-Dorg.slf4j.simpleLogger.defaultLogLevel=off'];
  const [jars = '', ...others] = classes;
  const path = ['-cp', classPathOf(jars, ...others)];
  const args = [...quickJava(), ...flags, ...path, 'StreamsTwin', input, output];
  await runOrThrow('java', args, { timeoutMs: 180_000 });
  return outcomesIn(readFileSync(output, 'utf8'));
}

function lineOf(step: Input | ClockStep): string {
  if ('clockMs' in step) return `clock ${step.clockMs}`;
  const { topic, timestamp, key, value, headers } = step;
  const parts = ['record', topic, `${timestamp}`, hex(key), hex(value)];
  for (const header of headers) parts.push(header.key, hex(header.value));
  return parts.join(' ');
}

function outcomesIn(written: string): ReadonlyMap<string, Outcome> {
  const outcomes = new Map<string, Outcome>();
  for (const part of written.split(/^pair /m).slice(1)) {
    const [name = '', ...lines] = part.replace(/\n$/, '').split('\n');
    const text: string[] = [];
    const told: string[] = [];
    const records = new Map<string, string[]>();
    for (const line of lines) {
      const space = line.indexOf(' ');
      const rest = line.slice(space + 1);
      if (line.startsWith('text ')) text.push(rest);
      else if (line.startsWith('told ')) told.push(rest);
      else {
        const end = rest.indexOf(' ');
        const topic = rest.slice(0, end);
        records.set(topic, [...(records.get(topic) ?? []), rest.slice(end + 1)]);
      }
    }
    outcomes.set(name, { text: text.join('\n'), told: told.join('\n'), records });
  }
  return outcomes;
}

function hex(content: string | Uint8Array | null): string {
  return content === null ? '-' : Buffer.from(content).toString('hex');
}
