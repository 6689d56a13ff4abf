/**
 * The suite "franz-go-cluster": the client's own tests of its package kgo with a cluster of three
 * nodes, while one node after the other is restarted. It takes about ten minutes, so it only runs
 * in the proofs. SASL is tested with a single node.
 *
 * Its chains of groups stop at any failed attempt to join, which the client reports before it tries again. A restart
 * can cause such an attempt, so that chain is reported as inconclusive. All chains then also run without restarts.
 */
import { pause } from '@odradek/world/node';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { CHAINS, type GoRun, kgoTests, runAndJudge } from '../franz-go/kgo-tests.ts';

const records = { usual: 5000, all: 50_000 };
/** The time between the restart of one node and the stop of the next. */
const REST_MS = 3000;
/**
 * A new coordinator restarts the session timers of all members. Without a pause that is longer than the
 * session timeout, a member whose LeaveGroup request was lost would never expire.
 */
const PAUSE_MS = 50_000;
const RESTARTS_BETWEEN_PAUSES = 24;
const TIMEOUT_MS = 1_500_000;
/** Tests that need a listener with SASL, or only wait. */
const LEFT_OUT = 'SCRAM|SASL|OAuth|TestIssue337|TestIssue434|TestIssue523';
const FAILED_JOIN = /poll got unexpected errs: \[\{ 0 unable to join group session/;

export const franzGoCluster: Suite = {
  name: 'franz-go-cluster',
  proves: 'franz-go’s own tests pass with three nodes that are restarted repeatedly',
  inputs: ['packages/broker', 'interop/peers/franz-go'],
  ciParts: [],
  run: runFranzGoCluster,
};

async function runFranzGoCluster(score: Score, options: SuiteOptions): Promise<void> {
  const program = await kgoTests();
  if (!program.ok) return score.skip('franz-go-cluster', program.missing);
  await using cluster = await startCluster({ kind: options.target });
  const environment = {
    KGO_SEEDS: cluster.bootstrap,
    KGO_TEST_RF: '3',
    KGO_TEST_RECORDS: String(options.all ? records.all : records.usual),
  };
  const at: GoRun = {
    ...program.value,
    environment,
    leftOut: LEFT_OUT,
    remark: '',
    timeoutMs: TIMEOUT_MS,
  };
  const ended = new AbortController();
  const restarts = restartInTurn(cluster, ended.signal);
  // If a node does not restart, the suite fails after the tests.
  restarts.catch(() => undefined);
  await runAndJudge(score, { ...at, inconclusive: FAILED_JOIN }, options.words.join('|') || '.');
  ended.abort();
  const count = await restarts;
  score.say(`nodes were restarted ${count} times`);
  await score.check('each node was restarted', async () => {
    if (count < cluster.nodes.length) throw new Error(`${count} restarts`);
  });
  if (options.words.length === 0)
    await runAndJudge(score, { ...at, remark: ' (no restarts)' }, CHAINS);
}

/** Returns the number of restarts until the signal. */
async function restartInTurn(cluster: NodeCluster, signal: AbortSignal): Promise<number> {
  let count = 0;
  while (!signal.aborted) {
    for (const node of cluster.nodes) {
      const isPause = count > 0 && count % RESTARTS_BETWEEN_PAUSES === 0;
      await pause(isPause ? PAUSE_MS : REST_MS, signal);
      if (signal.aborted) break;
      await node.restart();
      await cluster.whenComplete();
      count++;
    }
  }
  return count;
}
