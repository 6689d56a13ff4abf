/**
 * The suite "daily": topics are deleted, recreated and created automatically, while applications
 * with four clients write to them in transactions and read them in groups, and nodes are killed
 * occasionally. No node may stop by itself, no client may get stuck, and all records committed to a
 * permanent topic must exist once.
 *
 * By default, it runs for half a minute; with `--all`, for two hours or `--only MINUTES`.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, ClientError, isBrokerError } from '@odradek/client';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { classPathOf, quickJava } from '../../harness/programs/java.ts';
import {
  type Found,
  goProgram,
  java,
  javaClasses,
  python,
} from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';

const MINUTES_ALL = 120;
const MINUTES_USUAL = 0.4;
const LASTING_TOPIC = 'daily-stays';
const SHORT_LIVED_TOPICS = ['daily-brief', 'daily-briefer'];
const topics = [LASTING_TOPIC, ...SHORT_LIVED_TOPICS];
const PARTITIONS = 2;
const CHANGE_MS_MAX = 5000;
const KILL_EVERY_MS = 45_000;
const DOWN_MS_MAX = 5000;
/** Longer than the retry interval of any client. */
const STAND_STILL_MS_MAX = 90_000;
const START_MS_MAX = 60_000;

export const daily: Suite = {
  name: 'daily',
  proves: 'four clients keep working while topics are created and deleted and nodes are killed',
  inputs: ['packages/broker', 'interop/peers'],
  ciParts: [],
  hasLongRun: true,
  run: runDaily,
};

async function runDaily(score: Score, options: SuiteOptions): Promise<void> {
  const minutes = options.only.number() ?? (options.all ? MINUTES_ALL : MINUTES_USUAL);
  await using cluster = await startCluster({ kind: options.target });
  for (const topic of topics) await cluster.createTopic(topic, { partitions: PARTITIONS });
  const applications: Application[] = [];
  for (const [name, prepare] of Object.entries(programs)) {
    const found = await prepare();
    if (found.ok) applications.push(new Application(name, found.value, cluster.bootstrap));
    else score.skip(name, found.missing);
  }
  await score.check('all clients start', () => untilAll(applications, START_MS_MAX, 0));
  const day = new Day(cluster, applications);
  await score.check('no node crashes, and no client stalls', () => day.run(minutes * 60_000));
  score.say(`${day.changes} topics deleted, ${day.kills} nodes killed`);
  await score.check('all clients write to and read the remaining topics', () =>
    untilAll(applications, STAND_STILL_MS_MAX, Date.now()),
  );
  if (score.failed > 0) score.say(await describeReaders(cluster, applications));
  await score.check('clients stop on request', async () => {
    for (const application of applications) await application.end();
  });
  await score.check('committed records exist exactly once', () =>
    checkRecords(cluster, applications),
  );
  for (const { restarts } of applications) for (const each of restarts) score.say(each);
}

/** Tells a consumer without its partitions from one that does not fetch, or waits for a transaction. */
async function describeReaders(
  { bootstrap }: NodeCluster,
  applications: readonly Application[],
): Promise<string> {
  await using client = new Client({ bootstrapServers: bootstrap, logLevel: 'error' });
  const admin = client.admin();
  const described = await admin.describeTopics(topics);
  const partitions = described.flatMap(({ name, partitions: all }) =>
    all.map(({ partition }) => ({ topic: name, partition })),
  );
  const state = await Promise.allSettled([
    admin.describeGroups(applications.map(({ name }) => name)),
    ...partitions.map(async (each) => ({
      ...each,
      producers: await admin.describeProducers(each),
    })),
  ]);
  return JSON.stringify({ described, state });
}

/** The command of each client, to which the arguments of `daily/daily.ts` are added. */
const programs: Readonly<Record<string, () => Promise<Found<readonly string[]>>>> = {
  odradek: async () => ({
    ok: true,
    value: [process.execPath, join(import.meta.dirname, 'daily.ts')],
  }),
  'franz-go': async () => {
    const program = await goProgram(join(import.meta.dirname, '../../peers/franz-go'), './daily');
    return program.ok ? { ok: true, value: [program.value] } : program;
  },
  librdkafka: async () => {
    const program = await python();
    if (!program.ok) return program;
    return { ok: true, value: [program.value, join(import.meta.dirname, 'daily.py')] };
  },
  java: async () => {
    const jars = await java();
    if (!jars.ok) return jars;
    const source = join(import.meta.dirname, 'Daily.java');
    const classes = await javaClasses('daily', [source], jars.value);
    if (!classes.ok) return classes;
    const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=off';
    const path = ['-cp', classPathOf(jars.value, classes.value)];
    return { ok: true, value: ['java', ...quickJava(), quiet, ...path, 'Daily'] };
  },
};

/** A running application, with its output so far. */
class Application {
  readonly name: string;
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  /** The last time of each `w TOPIC` and `r TOPIC`. */
  readonly #lastMs = new Map<string, number>();
  /** The committed numbers in the permanent topic. */
  readonly committed: number[] = [];
  #errors = '';
  /** Why it last needed a new producer. */
  #lastAgain = '';
  /** How often, by the error. */
  readonly #again = new Map<string, number>();

  constructor(name: string, [program = '', ...args]: readonly string[], bootstrap: string) {
    this.name = name;
    this.#child = spawn(program, [...args, bootstrap, name, topics.join()], {
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    this.#closed = once(this.#child, 'close');
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#errors = (this.#errors + text).slice(-2000);
    });
    if (this.#child.stdout === null) throw new Error('no output');
    createInterface({ input: this.#child.stdout }).on('line', (line) => this.#heard(line));
  }

  /** The topics that it has not written or read since this time. */
  missingSince(ms: number): readonly string[] {
    const all = topics.flatMap((topic) => [`w ${topic}`, `r ${topic}`]);
    return all.filter((each) => (this.#lastMs.get(each) ?? 0) <= ms);
  }

  /** For error messages. */
  get described(): string {
    return this.#lastAgain === '' ? this.name : `${this.name} (last ${this.#lastAgain})`;
  }

  /** Why it needed new producers, and how often. */
  get restarts(): readonly string[] {
    return [...this.#again].map(
      ([error, count]) => `${this.name} started again, ${count} ×: ${error}`,
    );
  }

  /** The last time at which it has written or read anything. */
  get idleSinceMs(): number {
    const last = (what: string): number =>
      Math.max(...topics.map((topic) => this.#lastMs.get(`${what} ${topic}`) ?? 0));
    return Math.min(last('w'), last('r'));
  }

  assertRunning(): void {
    if (this.#child.exitCode === null && this.#child.signalCode === null) return;
    throw new Error(`${this.name} ended with ${this.#child.exitCode}: ${this.#errors}`);
  }

  async end(): Promise<void> {
    this.assertRunning();
    this.#child.stdin?.end();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STAND_STILL_MS_MAX);
    await this.#closed;
    clearTimeout(timer);
    const { exitCode, signalCode } = this.#child;
    if (exitCode !== 0) throw new Error(`${this.name}: ${exitCode ?? signalCode}: ${this.#errors}`);
  }

  #heard(line: string): void {
    const [what = '', topic = '', number] = line.split(' ');
    if (what === 'again') {
      this.#lastAgain = `${new Date().toISOString()} ${line.slice(0, 300)}`;
      const error = line.slice(6, 150);
      this.#again.set(error, (this.#again.get(error) ?? 0) + 1);
    }
    if (what !== 'w' && what !== 'r') return;
    this.#lastMs.set(`${what} ${topic}`, Date.now());
    if (what === 'w' && topic === LASTING_TOPIC) this.committed.push(Number(number));
  }
}

/** Waits until each application has written and read each topic after `sinceMs`. */
async function untilAll(
  applications: readonly Application[],
  msMax: number,
  sinceMs: number,
): Promise<void> {
  const dueMs = Date.now() + msMax;
  for (const application of applications) {
    for (;;) {
      application.assertRunning();
      const missing = application.missingSince(sinceMs);
      if (missing.length === 0) break;
      if (Date.now() > dueMs)
        throw new Error(`${application.described} lacks ${missing.join(', ')}`);
      await delay(100);
    }
  }
}

/** The changes to the cluster. */
class Day {
  readonly #cluster: NodeCluster;
  readonly #applications: readonly Application[];
  changes = 0;
  kills = 0;
  #isOver = false;
  /** The node that is currently down. */
  #killed: number | undefined;

  constructor(cluster: NodeCluster, applications: readonly Application[]) {
    this.#cluster = cluster;
    this.#applications = applications;
  }

  async run(ms: number): Promise<void> {
    const changing = this.#changeTopics();
    const killing = this.#killNodes(Math.min(KILL_EVERY_MS, ms / 3));
    try {
      const untilMs = Date.now() + ms;
      while (Date.now() < untilMs) {
        await delay(100);
        this.#look();
      }
    } finally {
      this.#isOver = true;
      await Promise.all([changing, killing]);
    }
  }

  #look(): void {
    for (const [index, node] of this.#cluster.nodes.entries()) {
      if (!node.isRunning && this.#killed !== index) throw new Error(`node ${index + 1} has ended`);
    }
    for (const application of this.#applications) {
      application.assertRunning();
      const idleMs = Date.now() - application.idleSinceMs;
      if (idleMs > STAND_STILL_MS_MAX)
        throw new Error(`${application.described}: nothing for ${idleMs} ms`);
    }
  }

  async #changeTopics(): Promise<void> {
    await using client = new Client({
      bootstrapServers: this.#cluster.bootstrap,
      logLevel: 'error',
    });
    const admin = client.admin();
    while (!this.#isOver) {
      await delay(Math.random() * CHANGE_MS_MAX);
      const name =
        SHORT_LIVED_TOPICS[Math.floor(Math.random() * SHORT_LIVED_TOPICS.length)] ?? LASTING_TOPIC;
      await unlessRefused(admin.deleteTopics([name]));
      this.changes += 1;
      // Sometimes one of the applications creates it automatically.
      if (Math.random() < 0.7)
        await unlessRefused(admin.createTopics([{ name, partitions: PARTITIONS }]));
    }
    for (const name of SHORT_LIVED_TOPICS)
      await unlessRefused(admin.createTopics([{ name, partitions: PARTITIONS }]));
  }

  async #killNodes(everyMs: number): Promise<void> {
    for (;;) {
      await delay(everyMs);
      if (this.#isOver) return;
      const index = Math.floor(Math.random() * this.#cluster.nodes.length);
      const node = this.#cluster.nodes[index];
      this.#killed = index;
      await node?.kill9();
      await delay(Math.random() * DOWN_MS_MAX);
      await node?.start();
      this.#killed = undefined;
      this.kills += 1;
    }
  }
}

/** Ignores errors about topics that already exist or are deleted. */
async function unlessRefused(change: Promise<unknown>): Promise<void> {
  try {
    await change;
  } catch (error) {
    const isThereOrGone =
      isBrokerError(error, 'TOPIC_ALREADY_EXISTS') ||
      isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION');
    // If the broker was killed, the result is unknown, and the next change follows anyway.
    if (!isThereOrGone && !(error instanceof ClientError && error.isRetriable)) throw error;
  }
}

async function checkRecords(
  cluster: NodeCluster,
  applications: readonly Application[],
): Promise<void> {
  const found = new Map<string, number>();
  await cluster.readCommitted(LASTING_TOPIC, (value) =>
    found.set(value, (found.get(value) ?? 0) + 1),
  );
  for (const { name, committed } of applications) {
    const lost = committed.filter((number) => !found.has(`${name} ${number}`));
    if (lost.length > 0) throw new Error(`${name}: ${lost.length} lost, the first ${lost[0]}`);
  }
  const repeated = [...found].filter(([, count]) => count > 1);
  if (repeated.length > 0) throw new Error(`${repeated.length} repeated: ${repeated[0]?.[0]}`);
}
