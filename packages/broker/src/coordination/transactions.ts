/** Creates the parts of a node that handle transactions. */
import type { World } from '@odradek/world';
import type { BrokerPeers } from '../peers/peers.ts';
import type { GroupCoordinator } from './group-coordinator.ts';
import type { InternalTopicParts } from './internal-topic.ts';
import { MarkerWriter } from './marker-writer.ts';
import type { EndOfTurn } from './partition-log.ts';
import { RemoteMarkers } from './remote-markers.ts';
import { RemoteVerification } from './remote-verification.ts';
import { TransactionCoordinator } from './transaction-coordinator.ts';
import { TransactionMarkers } from './transaction-markers.ts';
import { TransactionVerification } from './transaction-verification.ts';

export interface TransactionParts {
  readonly transactions: TransactionCoordinator;
  /** Writes markers to the partitions that this node leads. */
  readonly markers: MarkerWriter;
  /** Used by leaders before they append the first batch of a transaction. */
  readonly verification: TransactionVerification;
}

interface TransactionPartsNeeds extends InternalTopicParts {
  readonly groups: GroupCoordinator;
  readonly endOfTurn: EndOfTurn;
  readonly nextProducerId: () => number | Promise<number>;
  readonly peers: BrokerPeers;
}

export function makeTransactions(world: World, needs: TransactionPartsNeeds): TransactionParts {
  const { metadata, config, peers } = needs;
  const { nodeId } = metadata;
  const timeoutMs = (): number => config.get('request.timeout.ms');
  const writer = new MarkerWriter(world, needs);
  const elsewhere = new RemoteMarkers(world, peers, timeoutMs);
  const markers = new TransactionMarkers(world, metadata, (id) => {
    if (id === nodeId) return writer;
    return id < 0 ? undefined : elsewhere.to(id);
  });
  const transactions = new TransactionCoordinator(world, { ...needs, markers });
  const remote = new RemoteVerification(world, peers, timeoutMs);
  const verification = new TransactionVerification(world, { config, nodeId, transactions, remote });
  metadata.onChange(() => {
    const { topics } = metadata.state;
    elsewhere.follow((topic, partition) => topics.get(topic)?.partitions[partition]?.leader ?? -1);
    remote.follow((transactionalId) => transactions.leaderOf(transactionalId));
  });
  return { transactions, markers: writer, verification };
}
