/**
 * The suite "apache-tools": the tools of Apache Kafka's system tests and performance tests. They
 * run while the broker is killed, and no record may be lost or duplicated.
 *
 * `--all` uses more records and kills.
 */

import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { inParallel } from '../../harness/parallel.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { compatible, measured, measuredLatency, measuredShare, replicasAgree } from './loads.ts';
import { copied } from './transactions.ts';
import { verified } from './verifiable.ts';

interface ToolCheck {
  readonly name: string;
  readonly run: (node: BrokerNode, all: boolean) => Promise<void>;
}

const WIDTH = 2;
const load = (all: boolean, records: number, step: number) => ({
  records: all ? records * 10 : records,
  killsAtBytes: Array.from({ length: all ? 8 : 2 }, (_, index) => (index + 1) * step),
});

const checks: readonly ToolCheck[] = [
  {
    name: 'TransactionalMessageCopier twice, across kill -9: each record is copied once',
    run: (node, all) => copied(node, load(all, 3000, all ? 100_000 : 30_000)),
  },
  { name: 'ClientCompatibilityTest finds all features', run: compatible },
  ...(['classic', 'consumer', 'share'] as const).map((how) => ({
    name: `VerifiableProducer and a ${how} consumer, across kill -9: each record is there once`,
    run: (node: BrokerNode, all: boolean) =>
      verified(node, how, load(all, 6000, all ? 60_000 : 20_000)),
  })),
  { name: 'replica-verification finds no replica behind', run: replicasAgree },
  {
    name: 'producer-perf-test and consumer-perf-test count all records',
    run: (node, all) => measured(node, all ? 2_000_000 : 100_000),
  },
  {
    name: 'share-consumer-perf-test counts all records',
    run: (node, all) => measuredShare(node, all ? 500_000 : 50_000),
  },
  { name: 'e2e-latency sends and reads each record', run: measuredLatency },
];

export const apacheTools: Suite = {
  name: 'apache-tools',
  proves: 'the tools of Apache Kafka’s system tests find no errors, even after kill -9',
  inputs: ['packages/broker'],
  ciParts: [],
  hasLongRun: true,
  run: runApacheTools,
};

async function runApacheTools(score: Score, options: SuiteOptions): Promise<void> {
  const found = await java();
  if (!found.ok) return score.skip('apache-tools', found.missing);
  const { only, target, all } = options;
  const chosen = checks.filter(({ name }) => only.matches(name));
  await inParallel(chosen, WIDTH, (check) =>
    score.check(check.name, async () => {
      // Each check has its own node, because some kill it.
      await using node = await startNode({ kind: target });
      await check.run(node, all);
    }),
  );
}
