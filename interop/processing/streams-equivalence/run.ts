/**
 * The same topologies in Java and here, over the same records: their texts, and all that they write,
 * changelogs too, must be equal, record for record.
 *
 * `node interop/processing/streams-equivalence/run.ts [--seed N] [--only PREFIX]` runs it alone.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { jarsOf, java, javaClasses } from '../../harness/programs/toolchains.ts';
import { inputsOf } from './inputs.ts';
import { aggregations } from './pairs/aggregations.ts';
import { customState } from './pairs/custom-state.ts';
import { foreignKeys } from './pairs/foreign-keys.ts';
import { joins } from './pairs/joins.ts';
import { optimized } from './pairs/optimized.ts';
import type { Pair } from './pairs/pair.ts';
import { processors } from './pairs/processors.ts';
import { stateless } from './pairs/stateless.ts';
import { tables } from './pairs/tables.ts';
import { versioned } from './pairs/versioned.ts';
import { windows } from './pairs/windows.ts';
import { inputTopicsOf, type Outcome, runJavas, runOurs, topologyOf } from './twin.ts';

export interface Check {
  readonly name: string;
  readonly passed: boolean;
  readonly detail: string;
  /** What this machine lacks, if the check could not be made. It has not passed then. */
  readonly missing?: string;
}

interface Options {
  readonly seed?: number;
  readonly only?: string | undefined;
}

const RECORDS = 400;
const DAY_MS = 86_400_000;
export const pairs: readonly Pair[] = [
  ...stateless,
  ...aggregations,
  ...windows,
  ...tables,
  ...joins,
  ...versioned,
  ...foreignKeys,
  ...processors,
  ...optimized,
  ...customState,
];

export async function runStreamsEquivalence(options: Options = {}): Promise<readonly Check[]> {
  const { seed = 1, only } = options;
  const classes = await classPath();
  if (typeof classes === 'string') {
    return [{ name: 'Kafka Streams', passed: false, detail: classes, missing: classes }];
  }
  const twins = pairs
    .filter(({ name }) => only === undefined || name.startsWith(only))
    .map((pair, index) => {
      const topology = topologyOf(pair);
      const steps = inputsOf(inputTopicsOf(topology), RECORDS, seed * 1_000 + index);
      return { pair, topology, steps };
    });
  const scripts = new Map(twins.map(({ pair, steps }) => [pair.name, steps]));
  const javas = await runJavas(scripts, classes);
  return twins.map(({ pair, topology, steps }) => {
    const { name } = pair;
    const theirs = javas.get(name);
    const fault =
      theirs === undefined
        ? 'Java has not run it'
        : differenceOf(pair, runOurs(topology, steps), theirs);
    return { name, passed: fault === undefined, detail: fault ?? `${RECORDS} records` };
  });
}

/** The jars first, then our classes; or what is missing. */
async function classPath(): Promise<readonly string[] | string> {
  const jars = await java();
  if (!jars.ok) return jars.missing;
  const driver = await jarsOf(join(import.meta.dirname, 'pom.xml'), 'streams-test-utils');
  if (!driver.ok) return driver.missing;
  const folder = join(import.meta.dirname, 'pairs');
  const sources = readdirSync(folder).filter((name) => name.endsWith('.java'));
  const files = [
    join(import.meta.dirname, 'StreamsTwin.java'),
    ...sources.map((name) => join(folder, name)),
  ];
  const path = [jars.value, driver.value];
  const classes = await javaClasses('streams-equivalence', files, path.join(':'));
  return classes.ok ? [...path, classes.value] : classes.missing;
}

function differenceOf({ hidden }: Pair, ours: Outcome, theirs: Outcome): string | undefined {
  const shown = (text: string): string => (hidden === undefined ? text : text.replace(hidden, ''));
  if (shown(ours.text) !== shown(theirs.text)) {
    return `the topology is\n${ours.text}\nand in Java\n${theirs.text}`;
  }
  // Java's own members fail with a cogroup of streams of which only one has new keys.
  const isTold = !theirs.told.startsWith('nothing');
  if (isTold && ours.told !== theirs.told) {
    return `the coordinator is told\n${ours.told}\nand by Java\n${theirs.told}`;
  }
  const topics = new Set([...ours.records.keys(), ...theirs.records.keys()]);
  for (const topic of topics) {
    const linesOf = ({ records }: Outcome) =>
      withoutRepeats(records.get(topic), historyOf(topic, ours));
    const [own, others] = comparable(linesOf(ours), linesOf(theirs));
    for (let offset = 0; offset < Math.max(own.length, others.length); offset++) {
      if (own[offset] === others[offset]) continue;
      const place = `${topic} at offset ${offset} (of ${own.length}; in Java of ${others.length})`;
      return `${place} has\n${own[offset] ?? 'nothing'}\nand in Java\n${others[offset] ?? 'nothing'}`;
    }
  }
  return undefined;
}

/** Undefined unless the topic is the changelog of a versioned store. */
function historyOf(topic: string, { told }: Outcome): number | undefined {
  const line = told.split('\n').find((each) => each.startsWith(`${topic} `)) ?? '';
  const lagMs = /min\.compaction\.lag\.ms=(\d+)/.exec(line)?.[1];
  return lagMs === undefined ? undefined : Number(lagMs) - DAY_MS;
}

/**
 * A versioned store logs its newest version again after a late one, and nothing that is beyond its
 * history. Java does neither, so repeats and such records are left out on both sides.
 */
function withoutRepeats(lines: readonly string[] = [], historyMs: number | undefined): string[] {
  if (historyMs === undefined) return [...lines];
  let latestMs = -1;
  return [...new Set(lines)].filter((line) => {
    const timeMs = Number.parseInt(line, 10);
    latestMs = Math.max(latestMs, timeMs);
    return timeMs >= latestMs - historyMs;
  });
}

/**
 * What a suppression holds back is logged when a task commits. Java leaves the time of that to its
 * producer, and writes the keys of a commit in the order of a hash table: here they are held against
 * each other key by key, without their times.
 */
function comparable(
  own: readonly string[] = [],
  others: readonly string[] = [],
): readonly [readonly string[], readonly string[]] {
  if (others[0]?.startsWith('now ') !== true) return [own, others];
  const keyOf = (line: string): string => line.split(' ')[1] ?? '';
  const byKey = (lines: readonly string[]): readonly string[] =>
    Array.from(Map.groupBy(lines, keyOf))
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([, each]) => each.map((line) => line.slice(line.indexOf(' '))));
  return [byKey(own), byKey(others)];
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: { seed: { type: 'string' }, only: { type: 'string' } },
  });
  const checks = await runStreamsEquivalence({
    seed: Number(values.seed ?? 1),
    only: values.only,
  });
  for (const { name, passed, detail, missing } of checks) {
    const outcome = missing === undefined ? (passed ? 'ok' : 'FAILED') : 'not run';
    console.log(`${outcome.padEnd(8)}${name}${passed ? '' : `: ${detail}`}`);
  }
  process.exitCode = checks.every(({ passed, missing }) => passed || missing !== undefined) ? 0 : 1;
}
