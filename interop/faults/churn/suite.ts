/**
 * The suite "churn": one node with all its services and short expiry times, on which groups,
 * producers, topics, schemas, connectors and connections come and go for two hours. It only runs
 * in the proofs; `--only MINUTES` sets the duration, and `--actions N` the lives of each kind in a minute.
 */
import assert from 'node:assert/strict';
import { appendFileSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pause } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { Order } from '../soak/order.ts';
import { levelsOf, type Sample, show } from './levels.ts';
import { clientOf, lives, SHARED_TOPIC, type Site } from './lives.ts';

const MINUTES_USUAL = 120;
const LIVES_A_MINUTE_USUAL = 10;
const SAMPLE_COUNT = 240;
const PROGRESS_LINE_COUNT = 24;
const STEADY_TOPIC = 'steady';
const BURST = 50;
const BURST_EVERY_MS = 250;

/**
 * In the formats of Java's Connect and Confluent's registry, a deleted connector or subject leaves
 * records behind. The size of these topics is printed, but not checked.
 */
const withTraces = /\/(_connect-configs|_schemas)-0\//;

const shortExpiries = {
  'log.retention.ms': 120_000,
  'log.roll.ms': 30_000,
  'log.retention.check.interval.ms': 5000,
  'log.segment.delete.delay.ms': 5000,
  'log.cleaner.delete.retention.ms': 30_000,
  'log.check.interval.ms': 120_000,
  'connections.max.idle.ms': 120_000,
  'offsets.retention.minutes': 1,
  'offsets.retention.check.interval.ms': 5000,
  'producer.id.expiration.ms': 60_000,
  'producer.id.expiration.check.interval.ms': 5000,
  'transactional.id.expiration.ms': 60_000,
  'transaction.remove.expired.transaction.cleanup.interval.ms': 5000,
  'share.coordinator.cold.partition.snapshot.interval.ms': 30_000,
  'share.coordinator.state.topic.prune.interval.ms': 30_000,
  'metadata.log.segment.ms': 30_000,
  'metadata.log.max.snapshot.interval.ms': 30_000,
  'metadata.max.retention.ms': 60_000,
  // With fifty, filling them all would look like growth for a long time.
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
  'share.coordinator.state.topic.num.partitions': 3,
};

export const churn: Suite = {
  name: 'churn',
  proves:
    'in two hours of churn, the memory, descriptors and files of a node and its services level off',
  inputs: ['packages/server'],
  ciParts: [],
  run: runChurn,
};

async function runChurn(score: Score, options: SuiteOptions): Promise<void> {
  const durationMs = (options.only.number() ?? MINUTES_USUAL) * 60_000;
  const lifeMs = 60_000 / (options.actions ?? LIVES_A_MINUTE_USUAL);
  const folder = temporaryFolder('churn');
  const samplesFile = join(folder, 'samples.jsonl');
  const sampleMs = durationMs / SAMPLE_COUNT;
  const { node, site } = await startSite(folder, samplesFile, sampleMs);
  await using _ = node;
  score.say(`the node's log is ${node.logFile}, and the samples are in ${samplesFile}`);

  const startMs = Date.now();
  const over = AbortSignal.timeout(durationMs);
  const failures: string[] = [];
  let lifeCount = 0;
  const living = Object.entries(lives).map(([kind, life]) =>
    repeat(lifeMs, over, async (turn) => {
      await life(site, `${kind}-${turn}`, turn).catch((error: unknown) => {
        failures.push(`${kind}-${turn}: ${String(error)}`);
        score.say(`failed: ${failures.at(-1)}`);
      });
      lifeCount += 1;
    }),
  );
  const samples = (): Sample[] =>
    readFileSync(samplesFile, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Sample);
  const sampling = repeat(sampleMs, over, async (turn) => {
    appendFileSync(samplesFile, `${JSON.stringify(sampleOfFiles(node.dataDirectory))}\n`);
    if (turn % (SAMPLE_COUNT / PROGRESS_LINE_COUNT) !== 0) return;
    const recent = samples().filter(({ atMs }) => atMs > Date.now() - 2 * sampleMs);
    score.say(`${((Date.now() - startMs) / 60_000).toFixed(1)} min, ${lifeCount} lives`);
    for (const [source, { figures }] of new Map(recent.map((each) => [each.source, each])))
      score.say(
        `  ${source}: ${Object.entries(figures)
          .map(([name, value]) => show(name, value))
          .join(', ')}`,
      );
  });
  await score.check('each steady record is read once', () => flowSteadily(site, over, score));
  await Promise.all([...living, sampling]);

  score.say(`${lifeCount} lives`);
  await score.check('every life succeeds', async () => assert.deepEqual(failures.slice(0, 10), []));
  await score.check('the node logs no error', async () =>
    assert.deepEqual(node.logLines(/\] ERROR |Warning: /).slice(0, 10), []),
  );
  const levels = levelsOf(samples(), startMs, durationMs);
  await score.check('the node, Connect and the console ran throughout', async () => {
    const measured = levels.filter(({ figure }) => figure === 'descriptors');
    const names = measured.map(({ source }) => source.replace(/ of .*/, ''));
    assert.deepEqual(names.sort(), ['connect-process', 'console-process', 'main']);
  });
  for (const { source, figure, earlier, later, allowed } of levels) {
    const line = `${source}: ${show(figure, earlier)}, then ${show(figure, later)}`;
    if (later <= allowed) score.pass(line);
    else score.fail(line, `it grows; at most ${show(figure, allowed)} would be level`);
  }
}

async function startSite(
  folder: string,
  samplesFile: string,
  sampleMs: number,
): Promise<{ node: BrokerNode; site: Site }> {
  const url = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;
  const urls = {
    registry: await url(),
    connect: await url(),
    console: await url(),
    metrics: await url(),
  };
  const node = await startNode({
    kind: 'odradek',
    folder,
    properties: {
      ...shortExpiries,
      'schema.registry.listener': urls.registry,
      'connect.listener': urls.connect,
      'console.listener': urls.console,
      'metrics.http.listener': urls.metrics,
      'audit.log.topic.enable': true,
    },
    environment: {
      // To find what grows, send SIGUSR2 twice and compare the heap snapshots in the folder.
      NODE_OPTIONS: `--heapsnapshot-signal=SIGUSR2 --diagnostic-dir=${folder} --expose-gc --import=${new URL('probe.mjs', import.meta.url)}`,
      CHURN_SAMPLES_FILE: samplesFile,
      CHURN_SAMPLE_MS: `${sampleMs}`,
    },
  });
  const site = { bootstrap: node.bootstrap, port: node.port, folder, urls };
  await createTopics(node.bootstrap, [STEADY_TOPIC, SHARED_TOPIC], { partitions: 2 });
  // With a quota, the node keeps a rate for each client id.
  await using client = clientOf(site, 'setup');
  await client.admin().alterClientQuotas([
    {
      entity: { 'client-id': null },
      values: { producer_byte_rate: 1e9, consumer_byte_rate: 1e9 },
    },
  ]);
  // It does not take the node's retention.
  const changes = Object.entries({ 'retention.ms': '120000', 'segment.ms': '30000' }).map(
    ([name, value]) => ({ name, value, operation: 'set' as const }),
  );
  await eventually(() =>
    client.admin().alterConfigs([{ type: 'topic', name: '__odradek_audit', changes }]),
  );
  return { node, site };
}

/** One producer and one member of a group, which last for the whole run. */
async function flowSteadily(site: Site, over: AbortSignal, score: Score): Promise<void> {
  await using client = clientOf(site, STEADY_TOPIC);
  const producer = client.producer();
  const consumer = client.consumer({
    topics: STEADY_TOPIC,
    groupId: STEADY_TOPIC,
    autoOffsetReset: 'earliest',
  });
  const order = new Order(2);
  const read = async (): Promise<void> => {
    for await (const { partition, value } of consumer)
      order.note(partition, Number.parseInt(`${value}`, 10));
  };
  let sent = 0;
  const write = async (): Promise<void> => {
    await repeat(BURST_EVERY_MS, over, async () => {
      const records = Array.from({ length: BURST }, (_, at) => ({
        topic: STEADY_TOPIC,
        partition: (sent + at) % 2,
        value: `${Math.floor((sent + at) / 2)} `.padEnd(100, 'x'),
      }));
      await producer.sendAll(records);
      sent += BURST;
    });
    await eventually(() => assert.equal(order.count, sent));
    await consumer.close();
  };
  await Promise.all([read(), write()]);
  score.say(`${sent} steady records`);
  assert.deepEqual({ lost: order.lost, repeated: order.repeated }, { lost: 0, repeated: 0 });
}

/** A turn that is late is not made up for, so a busy machine only slows the run down. */
async function repeat(
  everyMs: number,
  over: AbortSignal,
  work: (turn: number) => Promise<void>,
): Promise<void> {
  for (let turn = 0; !over.aborted; turn++) await Promise.all([work(turn), pause(everyMs, over)]);
}

function sampleOfFiles(directory: string): Sample {
  const figures = { files: 0, fileBytes: 0, tracesBytes: 0 };
  const add = (path: string): void => {
    const stat = statSync(path, { throwIfNoEntry: false });
    figures.files += 1;
    // Not the size: indexes may be sparse.
    figures[withTraces.test(path) ? 'tracesBytes' : 'fileBytes'] += 512 * (stat?.blocks ?? 0);
    if (stat?.isDirectory() !== true) return;
    try {
      for (const name of readdirSync(path)) add(join(path, name));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  };
  add(directory);
  return { atMs: Date.now(), source: 'data directory', figures };
}
