/**
 * The section "cluster": three Odradek nodes, then three Apache Kafka nodes, with replication
 * factor 3, min.insync.replicas=2 and acks=all. `npm run bench -- cluster CASE…` selects cases.
 *
 * The clusters run one after the other: six nodes need too much memory, and a paused cluster would
 * fence its nodes.
 */

import type { NodeKind } from '@odradek/interop';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { backgroundCheck } from './background-check.ts';
import { catchUp } from './catch-up.ts';
import { failover } from './failover.ts';
import { frozen } from './frozen.ts';
import { manyPartitions } from './many-partitions.ts';
import { starts } from './starts.ts';
import { stops } from './stops.ts';
import { throughput } from './throughput.ts';
import { warmUp } from './warm-up.ts';

export interface ClusterCase {
  readonly name: string;
  run(run: BenchRun, kind: NodeKind): Promise<void>;
}

const cases: readonly ClusterCase[] = [
  throughput,
  starts,
  failover,
  frozen,
  stops,
  warmUp,
  catchUp,
  ...manyPartitions,
  backgroundCheck,
];

export const cluster: Section = {
  name: 'cluster',
  measures: `three nodes: ${cases.map(({ name }) => name).join(', ')}`,
  cases: cases.map(({ name }) => name),
  run: runCluster,
};

async function runCluster(run: BenchRun): Promise<void> {
  const chosen = cases.filter(({ name }) => run.cases.length === 0 || run.cases.includes(name));
  const failed: string[] = [];
  for (const one of chosen) {
    for (const kind of run.kinds) {
      try {
        await one.run(run, kind);
      } catch (error) {
        // The other cases still run.
        console.error(error);
        failed.push(`${one.name} on ${kind}`);
      }
    }
  }
  // The figures of a failed section are not stored, so no table lacks one side in silence.
  if (failed.length > 0) throw new Error(`these cases failed: ${failed.join(', ')}`);
}
