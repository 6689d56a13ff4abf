/**
 * The suite "streams-kills": three instances of an `@odradek/streams` application run exactly once,
 * with state in SQLite, on a cluster of three nodes. They are killed and frozen at random moments.
 * Then a version with another topology is rolled out, and back.
 *
 * With `--all`, it also runs on Kafka 3.9, which has only the classic protocol; `--only 3.9` runs that alone.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, type ClientOptions } from '@odradek/client';
import type { StreamsOptions } from '@odradek/streams';
import {
  Audit,
  BALANCES,
  balanceReader,
  LEDGER_VERSIONS,
  PAYMENTS,
  quickClassicGroup,
  quickGroups,
} from '../../../packages/streams/src/testing/ledger.ts';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { olderClassPath } from '../../harness/programs/older-kafka.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Suite } from '../../harness/suite.ts';

type Fault = 'kill' | 'kill and damage' | 'freeze' | 'kill with a broker';

const eachFault: readonly Fault[] = [
  'kill',
  'freeze',
  'kill with a broker',
  'kill and damage',
  'kill',
];
const REPEATS_OF_ALL = 4;
const OFFSET_PARTITIONS = 3;
const PROGRESS_TIMEOUT_MS = 180_000;
/** Longer than the session timeout, so that the instance wakes up as a zombie. */
const FREEZE_MS = 8000;

export const streamsKills: Suite = {
  name: 'streams-kills',
  proves: '@odradek/streams has exact results while its instances are killed, with state on disk',
  inputs: ['packages/broker', 'packages/streams'],
  ciParts: [],
  hasLongRun: true,
  async run(score, { target, all, only }) {
    const properties = { ...quickGroups, 'offsets.topic.num.partitions': `${OFFSET_PARTITIONS}` };
    const faults = Array.from({ length: all ? REPEATS_OF_ALL : 1 }, () => eachFault).flat();
    if (only.has('current')) {
      await using cluster = await startCluster({ kind: target, properties });
      await score.check('each payment counts once', async () =>
        score.say(await play(cluster, faults, {})),
      );
      await score.check('offsets are committed in transactions', () => checkCommits(cluster));
    }
    if (!only.has('3.9') || (only.isEmpty && !all)) return;
    const found = await java();
    if (!found.ok) return score.skip('3.9', found.missing);
    await using cluster = await startCluster({
      kind: 'apache',
      properties,
      classPath: await olderClassPath('3.9'),
    });
    await score.check('Kafka 3.9: each payment counts once', async () =>
      score.say(await play(cluster, faults, { classicGroup: quickClassicGroup })),
    );
  },
};

/** A kill seldom falls between a transaction and a separate commit of offsets, so this looks for one. */
async function checkCommits({ bootstrap }: NodeCluster): Promise<void> {
  await using client = new Client({ bootstrapServers: bootstrap });
  const producers = await Promise.all(
    Array.from({ length: OFFSET_PARTITIONS }, (_, partition) =>
      client.admin().describeProducers({ topic: '__consumer_offsets', partition }),
    ),
  );
  assert(producers.flat().length > 0, 'no transaction has written to __consumer_offsets');
}

async function play(
  cluster: NodeCluster,
  faults: readonly Fault[],
  options: Partial<StreamsOptions>,
): Promise<string> {
  await using client = new Client({ bootstrapServers: cluster.bootstrap });
  await client
    .admin()
    .createTopics(
      [PAYMENTS, BALANCES].map((name) => ({ name, partitions: 4, replicationFactor: 3 })),
    );
  await using running = new AsyncDisposableStack();
  const instances = [1, 2, 3].map(() =>
    running.use(new Instance({ ...options, bootstrapServers: cluster.bootstrap })),
  );
  const audit = new Audit({ accountCount: 500, hasCache: false });
  const producer = client.producer();
  const balances = client.consumer(balanceReader);
  const until = async (isDone: () => boolean, paymentsPerPoll = 200): Promise<void> => {
    const dueMs = performance.now() + PROGRESS_TIMEOUT_MS;
    while (!isDone()) {
      for (const instance of instances) instance.assertAlive();
      assert(performance.now() < dueMs, `no progress: ${audit.difference}`);
      await producer.sendAll(audit.payments(paymentsPerPoll, Date.now()));
      await audit.read(balances);
    }
  };
  const payFor = (durationMs: number): Promise<void> => {
    const endMs = performance.now() + durationMs;
    return until(() => performance.now() >= endMs);
  };
  for (const fault of faults) {
    const { resultCount } = audit;
    await until(() => audit.resultCount > resultCount + 5000);
    await payFor(randomInt(3000));
    await delay(randomInt(100));
    const victim = instances[randomInt(instances.length)];
    if (fault === 'freeze') await victim?.frozenDuring(() => payFor(FREEZE_MS));
    else await victim?.killAndStart({ damagesStores: fault === 'kill and damage' });
    if (fault !== 'kill with a broker') continue;
    const nodeId = 1 + randomInt(3);
    await cluster.node(nodeId).kill9();
    // A broker of Kafka 3.9 that is back before it is fenced acts as the transaction coordinator that it was.
    // It then writes the markers of a commit that no other replica has, which can commit part of a transaction.
    if (cluster.kind === 'apache') await cluster.whenFenced(nodeId);
    await cluster.start();
  }
  for (const version of [LEDGER_VERSIONS - 1, 0]) {
    for (const instance of instances) {
      await instance.deploy(version);
      await payFor(1000);
    }
    await until(() => audit.difference === undefined, 0);
  }
  const counted = (text: string): number =>
    instances.reduce((sum, { log }) => sum + log.split(text).length - 1, 0);
  const reused = counted('from a checkpoint');
  assert(reused > 0, 'no store continued from its checkpoint');
  const events = `${counted('discarding the work')} recoveries, ${counted('is damaged')} damaged stores`;
  return `${audit.paymentCount} payments, ${reused} restores from a checkpoint, ${events}`;
}

class Instance implements AsyncDisposable {
  readonly #stateDir = temporaryFolder('streams-state');
  readonly #options: ClientOptions & Partial<StreamsOptions>;
  #version = 0;
  #process: ChildProcess;
  log = '';

  constructor(options: ClientOptions & Partial<StreamsOptions>) {
    this.#options = options;
    this.#process = this.#start();
  }

  assertAlive(): void {
    assert.equal(this.#process.exitCode, null, `an instance has stopped: ${this.log.slice(-2000)}`);
  }

  async frozenDuring(wait: () => Promise<void>): Promise<void> {
    this.#process.kill('SIGSTOP');
    await wait();
    this.#process.kill('SIGCONT');
  }

  async deploy(version: number): Promise<void> {
    this.assertAlive();
    this.#process.stdin?.end();
    await once(this.#process, 'exit');
    this.#version = version;
    this.#process = this.#start();
  }

  async killAndStart({ damagesStores }: { readonly damagesStores: boolean }): Promise<void> {
    this.assertAlive();
    await this[Symbol.asyncDispose]();
    const files = damagesStores ? globSync(`${this.#stateDir}/**/totals/*`) : [];
    for (const file of files) writeFileSync(file, 'garbage'.repeat(1000));
    this.#process = this.#start();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#process.kill('SIGKILL')) await once(this.#process, 'exit');
  }

  #start(): ChildProcess {
    const options: StreamsOptions = {
      applicationId: 'ledger',
      ...this.#options,
      processingGuarantee: 'exactly_once_v2',
      replicationFactor: 3,
      stateDir: this.#stateDir,
      // Small, so that uncommitted state is written to SQLite all the time.
      stateBufferBytesMax: 10_000,
      checkpointIntervalMs: 500,
    };
    const child = spawn(process.execPath, [
      join(import.meta.dirname, 'instance.ts'),
      JSON.stringify(options),
      `${this.#version}`,
    ]);
    for (const output of [child.stdout, child.stderr]) {
      output.on('data', (chunk) => {
        this.log += chunk;
      });
    }
    return child;
  }
}
