/** The suite "records". `--seed N` is the first seed, and `--actions N` their number. */
import assert from 'node:assert/strict';
import { runParts } from '../../harness/programs/servers.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { compareDisplays } from './displays.ts';
import { formats } from './model.ts';
import { type Platform, startPlatform, untilServing } from './platform.ts';
import { Trial } from './trial.ts';

const LONG_SEED_COUNT = 500;
/** They share a restart of the node. More would cost more each, since idle views and connectors take processor time. */
const SEEDS_AT_ONCE = 16;
const CHANGE_COUNT = 3;

export const records: Suite = {
  name: 'records',
  proves:
    'SQL, views, Iceberg, the JDBC and S3 sinks, the gateway, the console and the command line agree with a model, through seeded changes of schemas and a restart',
  inputs: ['packages/cli'],
  hasLongRun: true,
  proofSeeds: { count: LONG_SEED_COUNT, countPerProof: 8 * SEEDS_AT_ONCE },
  run: (score, options) =>
    runParts(score, options.only, { histories: () => checkHistories(score, options) }),
};

async function checkHistories(
  score: Score,
  { seed: first = 0, actions, all }: SuiteOptions,
): Promise<void> {
  const end = first + (actions ?? (all ? LONG_SEED_COUNT : formats.length));
  await using stack = new AsyncDisposableStack();
  const platform = await startPlatform(stack);
  const events: string[] = [];
  for (let start = first; start < end; start += SEEDS_AT_ONCE) {
    const seeds = Array.from(
      { length: Math.min(SEEDS_AT_ONCE, end - start) },
      (_, at) => start + at,
    );
    events.push(...(await playTogether(score, platform, seeds)));
  }
  const counts = Array.from(
    Map.groupBy(events, String),
    ([event, { length }]) => `${length} × ${event}`,
  );
  score.say(counts.join(', '));
}

/** Resolves with the changes and remedies of all seeds. */
async function playTogether(
  score: Score,
  platform: Platform,
  seeds: readonly number[],
): Promise<string[]> {
  const trials = seeds.map((seed) => new Trial(platform, seed));
  const failures = new Map<Trial, unknown>();
  const each = async (step: (trial: Trial) => Promise<void>): Promise<void> => {
    const left = trials.filter((trial) => !failures.has(trial));
    await Promise.all(
      left.map((trial) => step(trial).catch((error: unknown) => failures.set(trial, error))),
    );
  };
  await each((trial) => trial.begin());
  for (let count = 1; count <= CHANGE_COUNT; count++) {
    await each((trial) => trial.change());
    if (count === 2) await platform.node.restart().then(() => untilServing(platform));
    await each((trial) => trial.compare());
  }
  await each((trial) => compareDisplays(platform, trial));
  // Also after a failure, since the later seeds need the slots.
  await Promise.all(
    trials.map((trial) =>
      trial.end().catch((error: unknown) => failures.has(trial) || failures.set(trial, error)),
    ),
  );
  for (const [index, trial] of trials.entries()) {
    const { format, keyKind } = trial.history;
    await score.check(
      `seed ${seeds[index]} (${format}, ${keyKind} keys): ${trial.events.join(', ')}`,
      async () => assert.ifError(failures.get(trial)),
    );
  }
  return trials.flatMap(({ events }) => events);
}
