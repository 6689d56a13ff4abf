/**
 * The suite "streams": a word count with Kafka Streams in several processes, with each of its two
 * protocols, while the broker and one of the processes are killed with SIGKILL. Each word must be
 * counted exactly once for each occurrence: its counts are 1, 2, 3 …
 *
 * The application and its tools are in `peers/java-streams/WordCount.java`.
 */
import type { ChildProcess } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import { writeCorpus } from '../../harness/programs/corpus.ts';
import { javaArguments, runJava } from '../../harness/programs/java.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { handOver } from './streams-handover.ts';

interface Setting {
  readonly node: BrokerNode;
  /** The folder of the classes and the application's files. */
  readonly folder: string;
  /** The two halves of a text, and the number of occurrences of each word. */
  readonly files: readonly [string, string];
  readonly words: ReadonlyMap<string, number>;
  readonly wordCount: number;
}

interface Scenario {
  readonly name: string;
  readonly protocol: 'streams' | 'classic';
  readonly guarantee: 'at_least_once' | 'exactly_once_v2';
  readonly kills: boolean;
}

const scenarios: readonly Scenario[] = [
  { name: 'calm', protocol: 'streams', guarantee: 'at_least_once', kills: false },
  { name: 'new', protocol: 'streams', guarantee: 'exactly_once_v2', kills: true },
  { name: 'old', protocol: 'classic', guarantee: 'exactly_once_v2', kills: true },
];

const handover: Scenario = {
  name: 'handover',
  protocol: 'streams',
  guarantee: 'at_least_once',
  kills: false,
};

const LINE_COUNT = 12_000;
const PARTITIONS = 3;
const BYTES_BEFORE_KILL = 60_000;
const POLL_MS = 2;
const START_TIMEOUT_MS = 90_000;

/** Short session timeouts and heartbeat intervals, and standby tasks. */
const properties = {
  'group.streams.min.session.timeout.ms': '1000',
  'group.streams.session.timeout.ms': '10000',
  'group.streams.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '1000',
  'group.streams.num.standby.replicas': '1',
} as const;

export const streams: Suite = {
  name: 'streams',
  proves: 'Kafka Streams counts each word once with both protocols, even across kill -9',
  inputs: ['packages/broker', 'packages/streams', 'interop/peers/java-streams'],
  ciParts: ['new'],
  hasLongRun: true,
  run: runStreams,
};

async function runStreams(score: Score, options: SuiteOptions): Promise<void> {
  const found = await java();
  if (!found.ok) {
    score.skip('streams', found.missing);
    return;
  }
  const folder = temporaryFolder('streams');
  const source = join(import.meta.dirname, '../../peers/java-streams/WordCount.java');
  await runOrThrow('javac', ['-cp', found.value, '-d', folder, source]);
  await using node = await startNode({ kind: options.target, properties });
  const setting = { node, folder, ...writeText(folder) };
  for (const scenario of scenarios) {
    if (!options.only.has(scenario.name)) continue;
    // The other scenarios test the same, with faults.
    if (scenario.name === 'calm' && options.only.isEmpty && !options.all) continue;
    const { protocol, guarantee, kills, name } = scenario;
    const how = kills ? ', across kill -9 of the broker and of a process' : ', in two processes';
    await score.check(`${name}: ${protocol} protocol, ${guarantee}${how}`, () =>
      countWords(scenario, setting),
    );
    if (protocol === 'streams') await checkTools(score, name, setting);
  }
  if (!options.only.has(handover.name)) return;
  await score.check('handover: from Java to TypeScript and back, over the same state', () =>
    countInBoth(setting),
  );
}

async function countInBoth(setting: Setting): Promise<void> {
  const { node, folder } = setting;
  const { input, output } = topicsOf(handover);
  await createTopics(node.bootstrap, [input, output], { partitions: PARTITIONS });
  let number = 0;
  const words = await handOver({
    ...{ folder, input, output, applicationId: handover.name, bootstrapServers: node.bootstrap },
    write: (file) => word(setting, ['write', input, file]),
    startJava: async () => {
      const application = await startCounting(handover, ++number, setting);
      await isRunning(application, logOf(handover, number, setting));
      return application;
    },
    stopJava: async (application) => {
      killGroup(application, 'SIGTERM');
      await ended(application);
    },
  });
  const wordCount = Array.from(words.values()).reduce((sum, count) => sum + count, 0);
  const difference = differenceOf(await word(setting, ['read', output, `${wordCount}`]), words);
  if (difference !== undefined) throw new Error(difference);
}

async function countWords(scenario: Scenario, setting: Setting): Promise<void> {
  const { node, words, wordCount, files } = setting;
  const { input, output } = topicsOf(scenario);
  await createTopics(node.bootstrap, [input, output], { partitions: PARTITIONS });
  const write = (file: string): Promise<string> => word(setting, ['write', input, file]);
  const applications = [
    await startCounting(scenario, 1, setting),
    await startCounting(scenario, 2, setting),
  ];
  try {
    for (const [index, application] of applications.entries()) {
      await isRunning(application, logOf(scenario, index + 1, setting));
    }
    const killing = scenario.kills ? kill(output, applications[1], setting) : Promise.resolve();
    // The second half must not be counted before the kill.
    const goingOn = killing.then(() =>
      Promise.all([write(files[1]), scenario.kills ? node.restart() : undefined]),
    );
    await Promise.all([write(files[0]), goingOn]);
    const difference = differenceOf(await word(setting, ['read', output, `${wordCount}`]), words);
    if (difference !== undefined) throw new Error(difference);
  } finally {
    for (const application of applications) killGroup(application, 'SIGTERM');
    await Promise.all(applications.map(ended));
  }
}

/** Kills the broker and a process once some of the counts are stored. */
async function kill(
  output: string,
  application: ChildProcess | undefined,
  { node }: Setting,
): Promise<void> {
  const giveUpMs = performance.now() + START_TIMEOUT_MS;
  while (storedBytes(node, output) < BYTES_BEFORE_KILL) {
    if (performance.now() > giveUpMs) throw new Error('nothing is counted');
    await delay(POLL_MS);
  }
  await node.kill9();
  if (application !== undefined) killGroup(application, 'SIGKILL');
}

async function startCounting(
  scenario: Scenario,
  number: number,
  setting: Setting,
): Promise<ChildProcess> {
  const { node, folder } = setting;
  const { input, output } = topicsOf(scenario);
  const state = join(folder, `${scenario.name}-state-${number}`);
  const settings = [
    `application.id=${scenario.name}`,
    `group.protocol=${scenario.protocol}`,
    `processing.guarantee=${scenario.guarantee}`,
    'num.stream.threads=2',
    ...(scenario.protocol === 'classic'
      ? ['num.standby.replicas=1', 'session.timeout.ms=10000']
      : []),
  ];
  const args = ['count', node.bootstrap, input, output, state, ...settings];
  const java = await javaArguments('WordCount', args, folder);
  return startInBackground('java', java, { logFile: logOf(scenario, number, setting) });
}

async function isRunning(application: ChildProcess, logFile: string): Promise<void> {
  const giveUpMs = performance.now() + START_TIMEOUT_MS;
  while (!readFileSync(logFile, 'utf8').split('\n').includes('RUNNING')) {
    const isOver = application.exitCode !== null || application.signalCode !== null;
    if (isOver || performance.now() > giveUpMs) {
      throw new Error(`the application does not run: ${readFileSync(logFile, 'utf8').slice(-800)}`);
    }
    await delay(50);
  }
}

/** Describes and resets an empty group with Apache's tool for streams groups. */
async function checkTools(score: Score, group: string, { node }: Setting): Promise<void> {
  const tool = async (...args: string[]): Promise<string> => {
    const all = ['--bootstrap-server', node.bootstrap, ...args];
    const result = await runJava('org.apache.kafka.tools.streams.StreamsGroupCommand', all);
    return result.stdout + result.stderr;
  };
  const expect = (said: string, pattern: RegExp): void => {
    if (!pattern.test(said)) throw new Error(`not ${pattern} but: ${said.trim().slice(0, 500)}`);
  };
  await score.check(
    `${group}: kafka-streams-groups lists, describes, resets and deletes`,
    async () => {
      await isEmpty(() => tool('--describe', '--group', group, '--state'));
      expect(await tool('--list', '--state'), new RegExp(`${group} +Empty`));
      const reset = ['--reset-offsets', '--group', group, '--to-earliest'];
      const said = await tool(...reset, '--input-topic', `${group}-lines`, '--execute');
      expect(said, new RegExp(`${group} +${group}-lines +2 +0`));
      expect(await tool('--delete', '--group', group), /was successful/);
      expect(await tool('--list'), new RegExp(`^(?![^]*^${group}$)`, 'm'));
    },
  );
}

/** Killed members leave the group only after their session timeout. */
async function isEmpty(describe: () => Promise<string>): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    const said = await describe();
    if (/ Empty /.test(said)) return;
    if (attempt === 20) throw new Error(`the group is not empty: ${said.slice(0, 500)}`);
    await delay(500);
  }
}

/** Runs the writer or the reader, and returns its output. */
async function word({ node, folder }: Setting, given: readonly string[]): Promise<string> {
  const [verb = '', ...args] = given;
  const options = { classes: [folder], timeoutMs: 300_000 };
  const all = [verb, node.bootstrap, ...args];
  const { status, stdout, stderr } = await runJava('WordCount', all, options);
  if (status !== 0) throw new Error(`${verb} ended with ${status}: ${stderr.slice(-500)}`);
  return stdout;
}

function topicsOf({ name }: Scenario): { readonly input: string; readonly output: string } {
  return { input: `${name}-lines`, output: `${name}-counts` };
}

function logOf({ name }: Scenario, number: number, { folder }: Setting): string {
  return join(folder, `${name}-${number}.log`);
}

/** A text whose words match Java's `\W`. */
function writeText(folder: string): Pick<Setting, 'files' | 'words' | 'wordCount'> {
  const { text } = writeCorpus(join(folder, 'corpus'));
  const lines: string[] = [];
  for (const line of text.toString('utf8').split('\n')) {
    if (lines.length === LINE_COUNT) break;
    if (/^[\x20-\x7e]*\w[\x20-\x7e]*$/.test(line)) lines.push(line);
  }
  const words = new Map<string, number>();
  let wordCount = 0;
  for (const line of lines) {
    for (const found of line.toLowerCase().match(/\w+/g) ?? []) {
      words.set(found, (words.get(found) ?? 0) + 1);
      wordCount++;
    }
  }
  const half = (name: string, from: number, to: number): string => {
    const file = join(folder, name);
    const text = lines.slice(from, to).map((line) => `${line}\n`);
    writeFileSync(file, text.join(''));
    return file;
  };
  const middle = LINE_COUNT / 2;
  const files = [half('first', 0, middle), half('second', middle, LINE_COUNT)] as const;
  return { files, words, wordCount };
}

/** The first error in the counts; undefined if each word has 1, 2, 3 … up to its total. */
function differenceOf(read: string, words: ReadonlyMap<string, number>): string | undefined {
  const counts = new Map<string, number>();
  for (const line of read.trimEnd().split('\n')) {
    const [found = '', count = ''] = line.split('\t');
    const before = counts.get(found) ?? 0;
    if (Number(count) !== before + 1) return `“${found}” is counted ${count} after ${before}`;
    counts.set(found, before + 1);
  }
  for (const [found, count] of words) {
    const seen = counts.get(found) ?? 0;
    if (seen !== count) return `“${found}” is counted ${seen} times, and is there ${count} times`;
  }
  return undefined;
}

function storedBytes(node: BrokerNode, topic: string): number {
  let sum = 0;
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const folder = join(node.dataDirectory, `${topic}-${partition}`);
    try {
      const logs = readdirSync(folder).filter((name) => name.endsWith('.log'));
      for (const name of logs) sum += statSync(join(folder, name)).size;
    } catch {
      // It does not exist yet.
    }
  }
  return sum;
}
