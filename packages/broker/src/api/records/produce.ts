/**
 * Produce (0), versions 3–13.
 * Does: checks each batch, gives it offsets, and answers when it is committed, with acks=1 when it
 *   is written; with acks=0 it answers nothing, and closes the connection when something went wrong.
 *   With the tag of a restore, batches keep their offsets (`restored-batches.ts`).
 *   With the tag of the audit, another node writes to the audit topic (`audit/audit-topic.ts`).
 * Since: 3 record batches v2 · 7 zstd · 8 errors of single records · 9 flexible · 10 names the new
 *   leader (KIP-951) · 12 adds partitions to the transaction (KIP-890) · 13 topic ids (KIP-516).
 * Spec: KIP-98, KIP-467.
 */

import * as wire from '@odradek/wire/definitions';
import { topicNameOf } from '../../audit/details/topics.ts';
import { ofPartitions } from '../../audit/outcome.ts';
import type { BrokerParts } from '../broker-parts.ts';
import { handler } from '../handler.ts';
import { whenLed } from '../when-led.ts';
import { findAnyReplica } from './find-replica.ts';
import { checkProduce } from './produce-access.ts';
import { type Outcome, Production } from './production.ts';

export const produce = handler(wire.produce, {
  permissions: ['Write Topic', 'Write TransactionalId', 'Alter Cluster', 'ClusterAction Cluster'],
  check: checkProduce,
  audit: {
    administers: false,
    operation: 'Write',
    *outcomes(_request, { responses }, cluster) {
      for (const topic of responses ?? []) {
        yield* ofPartitions(
          topicNameOf(topic, cluster),
          topic.partitionResponses ?? [],
          (p) => p.index,
        );
      }
    },
  },
  handle: (request, context, broker) => {
    const { lostLeaders } = broker.replicas;
    if (lostLeaders.isEmpty) return new Production(request, context, broker).run();
    const run = (): Outcome => new Production(request, context, broker).run();
    return whenLed(lostLeaders, context.connection, () => isForLost(request, broker), run);
  },
});

/** Whether the leader of a partition has probably failed, so that this node may become the next one. */
function isForLost(request: wire.ProduceRequest, broker: BrokerParts): boolean {
  const { metadata, replicas } = broker;
  for (const { name, topicId, partitionData } of request.topicData) {
    for (const { index } of partitionData) {
      const found = findAnyReplica(broker, { name, topicId, partition: index });
      if (typeof found === 'number' || found.isLeader) continue;
      const topic = metadata.state.topicsById.get(found.topicId);
      if (replicas.lostLeaders.has(topic?.partitions[index]?.leader ?? -1)) return true;
    }
  }
  return false;
}
