/**
 * The suite "churn": three nodes with all their services and short expiry times, on which groups,
 * producers, topics, schemas, connectors, views, tables, links and connections come and go for two hours. It only
 * runs in the proofs; `--only MINUTES` sets the duration, and `--actions N` the lives of each kind in a minute.
 */
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pause } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { Order } from '../soak/order.ts';
import { sampleDisks } from './disk-samples.ts';
import { levelsOf, type Sample, show } from './levels.ts';
import { lives } from './lives.ts';
import { createLastingView, serviceLives } from './service-lives.ts';
import { clientOf, type Site, STEADY_TOPIC, startSites } from './site.ts';
import type { Life } from './steps.ts';

const MINUTES_USUAL = 120;
/** In a shorter run, the two periods that are compared may have no sample. */
const MINUTES_MIN = 4;
const LIVES_A_MINUTE_USUAL = 10;
/** How many times less often the lives of `service-lives.ts` run. */
const SERVICE_DIVISOR = 5;
/**
 * For a sample, each of about twenty processes collects all its garbage. Segments roll every 30 seconds, so
 * samples at that interval would all see the same point between two cleanings.
 */
const SAMPLE_MS = 23_000;
const SAMPLES_PER_REPORT = 13;
const BURST = 50;
const BURST_EVERY_MS = 250;
const LASTING_PROCESSES = [
  'main',
  'connect-process',
  'console-process',
  'gateway-process',
  'sql-process',
  'view-process',
];

export const churn: Suite = {
  name: 'churn',
  proves:
    'in two hours of churn with every service in use, the memory, descriptors and internal topics of three nodes level off',
  inputs: ['packages/server'],
  ciParts: [],
  run: runChurn,
};

async function runChurn(score: Score, options: SuiteOptions): Promise<void> {
  const durationMs = (options.only.number() ?? MINUTES_USUAL) * 60_000;
  assert.ok(durationMs >= MINUTES_MIN * 60_000, `--only must be at least ${MINUTES_MIN} minutes`);
  const lifeMs = 60_000 / (options.actions ?? LIVES_A_MINUTE_USUAL);
  const folder = temporaryFolder('churn');
  const samplesFile = join(folder, 'samples.jsonl');
  await using stack = new AsyncDisposableStack();
  const { cluster, siteOf } = await startSites(stack, { folder, samplesFile, sampleMs: SAMPLE_MS });
  score.say(
    `the first node's log is ${cluster.node(1).logFile}, and the samples are in ${samplesFile}`,
  );
  await createLastingView(siteOf(0));

  const startMs = Date.now();
  const over = AbortSignal.timeout(durationMs);
  const failures: string[] = [];
  let lifeCount = 0;
  const live = (all: Readonly<Record<string, Life>>, everyMs: number): Promise<void>[] =>
    Object.entries(all).map(([kind, life]) =>
      repeat(everyMs, over, async (turn) => {
        await life(siteOf(turn), `${kind}-${turn}`, turn).catch((error: unknown) => {
          failures.push(`${kind}-${turn}: ${String(error)}`);
          score.say(`failed: ${failures.at(-1)}`);
        });
        lifeCount += 1;
      }),
    );
  const living = [...live(lives, lifeMs), ...live(serviceLives, lifeMs * SERVICE_DIVISOR)];
  const directories = cluster.nodes.map(({ dataDirectory }) => dataDirectory);
  const sampling = repeat(SAMPLE_MS, over, async (turn) => {
    for (const sample of sampleDisks(directories, join(folder, 'tier')))
      appendFileSync(samplesFile, `${JSON.stringify(sample)}\n`);
    if (turn % SAMPLES_PER_REPORT !== 0) return;
    score.say(`${((Date.now() - startMs) / 60_000).toFixed(1)} min, ${lifeCount} lives`);
    sayLatest(
      score,
      samplesOf(samplesFile).filter(({ atMs }) => atMs > Date.now() - 2 * SAMPLE_MS),
    );
  });
  await score.check('each steady record is read once', () => flowSteadily(siteOf(0), over, score));
  await Promise.all([...living, sampling]);

  score.say(`${lifeCount} lives`);
  await score.check('every life succeeds', async () => assert.deepEqual(failures.slice(0, 10), []));
  await score.check('no node logs an error', async () => {
    const errors = cluster.nodes.flatMap((node) => node.logLines(/\] ERROR |Warning: /));
    assert.deepEqual(errors.slice(0, 10), []);
  });
  await checkLevels(score, levelsOf(samplesOf(samplesFile), startMs, durationMs));
}

async function checkLevels(score: Score, levels: ReturnType<typeof levelsOf>): Promise<void> {
  await score.check('each node and its services ran throughout', async () => {
    const measured = new Set(levels.map(({ source }) => source.replace(/ \(\d+\)$/, '')));
    const expected = [1, 2, 3].flatMap((id) =>
      LASTING_PROCESSES.map((name) => `node ${id}, ${name}`),
    );
    assert.deepEqual(
      expected.filter((source) => !measured.has(source)),
      [],
    );
  });
  for (const { source, figure, earlier, later, allowed } of levels) {
    const line = `${source}: ${show(figure, earlier)}, then ${show(figure, later)}`;
    if (later <= allowed) score.pass(line);
    else score.fail(line, `it grows; at most ${show(figure, allowed)} would be level`);
  }
}

function samplesOf(file: string): Sample[] {
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Sample);
}

function sayLatest(score: Score, samples: readonly Sample[]): void {
  for (const [source, { figures }] of new Map(samples.map((each) => [each.source, each]))) {
    const shown = Object.entries(figures).map(([name, value]) => show(name, value));
    score.say(`  ${source}: ${shown.join(', ')}`);
  }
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
