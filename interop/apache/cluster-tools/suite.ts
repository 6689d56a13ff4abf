/**
 * The suite "cluster-tools": Apache Kafka's tools for cluster operations with a cluster of ours:
 * upgrades, changes of voters, reassignments and elections. All checks use the same cluster, so
 * their order matters.
 */

import type { Score, Suite } from '../../harness/suite.ts';
import { forgotten, listed, snapshotRead } from './metadata.ts';
import { cancelled, compared, elected, reassigned } from './partitions.ts';
import { joinedByItself, ourCommands, raised, votersChanged } from './quorum.ts';
import { QuorumCluster } from './quorum-cluster.ts';
import type { Scene } from './scene.ts';
import { Tools } from './tools.ts';

export const clusterTools: Suite = {
  name: 'cluster-tools',
  proves: 'Apache Kafka’s administration tools work with our cluster',
  inputs: ['packages/broker', 'packages/operations', 'packages/cli/src/commands'],
  ciParts: [],
  async run(score) {
    const found = await Tools.prepare();
    if (!found.ok) return score.skip('cluster-tools', found.missing);
    await using cluster = await QuorumCluster.start();
    const scene = { cluster, tools: found.value };
    await score.check(
      'kafka-features raises 3.6 to 4.4 and fixed voters to voters in the log',
      () => raised(scene),
    );
    await score.check('kafka-metadata-quorum adds a controller and removes the active one', () =>
      votersMoved(score, scene),
    );
    await score.check('odradek adds and removes a voter, and reports a healthy cluster', () =>
      ourCommands(scene),
    );
    await score.check('kafka-reassign-partitions generates, executes and verifies a plan', () =>
      reassigned(scene),
    );
    await score.check('kafka-reassign-partitions lists and cancels reassignments', () =>
      cancelled(scene),
    );
    await score.check('kafka-cluster lists brokers and controllers', () => listed(scene));
    await score.check('kafka-leader-election elects the preferred and an unclean leader', () =>
      elected(scene),
    );
    await score.check(
      'kafka-log-dirs and kafka-replica-verification find all replicas complete',
      () => compared(scene),
    );
    await score.check('kafka-metadata-shell reads a snapshot', () => snapshotRead(scene));
    await score.check('kafka-cluster unregisters a stopped broker and its controller', () =>
      forgotten(scene),
    );
    await score.check(
      'kafka-metadata-quorum shows who joins by itself, and where it has moved',
      () => joinedByItself(scene),
    );
  },
};

async function votersMoved(score: Score, scene: Scene): Promise<void> {
  const { records, longestGapMs } = await votersChanged(scene);
  score.say(`${records} records meanwhile, none lost; longest gap ${longestGapMs} ms`);
}
