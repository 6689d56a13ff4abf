/**
 * The suite "site-pairs": two sites fail over and switch over under load. The part `drill` runs `--actions`
 * seeds from `--seed` on, `clients`, `brokers` and `streams` run the clients of others, `subscriptions` resumes one of SQL, and `scale` measures a large failover.
 */
import { startPyiceberg } from '../../connect/iceberg/readers.ts';
import { runParts } from '../../harness/programs/servers.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { followWithClients, leaveSeveralBrokers } from './clients.ts';
import { runDrill } from './drill.ts';
import { failOverJavaStreams } from './java-streams.ts';
import { measureFailover } from './scale.ts';
import { failOverSubscriptions } from './subscriptions.ts';

const LONG_SEED_COUNT = 30;

export const sitePairs: Suite = {
  name: 'site-pairs',
  proves:
    'after a failover and a switchover, running clients go on, and each service equals a computation over the records that survived',
  inputs: ['packages/server', 'packages/cli/src/site', 'packages/cli/src/commands/site'],
  ciParts: [],
  hasLongRun: true,
  run: (score, options) =>
    runParts(score, options.only, {
      drill: () => runDrills(score, options),
      clients: () => followWithClients(score),
      brokers: () => leaveSeveralBrokers(score),
      streams: () => failOverJavaStreams(score),
      subscriptions: () => failOverSubscriptions(score),
      scale: () => measureFailover(score),
    }),
};

async function runDrills(
  score: Score,
  { seed = 0, all, actions = all ? LONG_SEED_COUNT : 1 }: SuiteOptions,
): Promise<void> {
  const reader = await startPyiceberg();
  try {
    for (let each = seed; each < seed + actions; each++) await runDrill(score, each, reader);
  } finally {
    await reader.stop();
  }
}
