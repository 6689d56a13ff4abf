/**
 * `ClearElrRecord` would leave a partition whose ISR is empty without any replica that may lead. Such a
 * partition commits nothing, so its eligible replicas are still complete, and one is recorded again.
 * Not more: with a lower `min.insync.replicas`, the first to lead may leave the others behind.
 */
import type { Immutable } from '../machine.ts';
import type { ClusterEntryOf } from './entries.ts';
import {
  NO_LEADER_CHANGE,
  NO_RECOVERY_CHANGE,
  type PartitionChangeEntry,
} from './partition-change.ts';
import type { ClusterState } from './state.ts';

export function* keptLeaders(
  state: Immutable<ClusterState>,
  cleared: readonly ClusterEntryOf<'clearElrRecord'>[],
): Generator<PartitionChangeEntry> {
  if (cleared.length === 0) return;
  const names = new Set(cleared.map(({ topicName }) => topicName));
  for (const topic of state.topics.values()) {
    if (!names.has('') && !names.has(topic.name)) continue;
    for (const [
      partitionId,
      { isr, eligibleLeaderReplicas, lastKnownElr },
    ] of topic.partitions.entries()) {
      if (isr.length > 0) continue;
      yield {
        type: 'partitionChangeRecord',
        topicId: topic.id,
        partitionId,
        eligibleLeaderReplicas: eligibleLeaderReplicas.slice(-1),
        // The last leader may have lost records. It must not win over a complete replica that is dropped here.
        lastKnownElr: eligibleLeaderReplicas.length > 1 ? null : lastKnownElr,
        leader: NO_LEADER_CHANGE,
        leaderRecoveryState: NO_RECOVERY_CHANGE,
        isr: null,
        replicas: null,
        removingReplicas: null,
        addingReplicas: null,
        directories: null,
      };
    }
  }
}
