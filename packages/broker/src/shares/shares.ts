/**
 * The parts of a node that serve share groups: the share coordinator, the shared partitions, and the
 * sessions of members.
 *
 * Spec: KIP-932.
 */
import type { World } from '@odradek/world';
import { RoutedShareState } from '../coordination/routed-share-state.ts';
import { ShareCoordinator, type ShareCoordinatorParts } from '../coordination/share-coordinator.ts';
import type { ShareStatePersister } from '../coordination/share-state-persister.ts';
import type { OvertakenReaders } from '../replicas/overtaken-readers.ts';
import { DeadLetters, type DeadLettersParts } from './dead-letters.ts';
import { DroppedRecords } from './dropped-records.ts';
import { type ShareSession, ShareSessions } from './share-sessions.ts';
import { SharedPartitions } from './shared-partitions.ts';

type SharesParts = ShareCoordinatorParts &
  DeadLettersParts & { readonly overtaken: OvertakenReaders };

export class Shares {
  readonly coordinator: ShareCoordinator;
  readonly state: ShareStatePersister;
  readonly partitions: SharedPartitions;
  readonly sessions: ShareSessions;
  readonly deadLetters: DeadLetters;
  readonly dropped: DroppedRecords;

  constructor(world: World, parts: SharesParts) {
    const { config, peers } = parts;
    this.coordinator = new ShareCoordinator(world, parts);
    this.state = new RoutedShareState(world, this.coordinator, {
      nodeId: parts.metadata.nodeId,
      peers,
      timeoutMs: () => config.get('request.timeout.ms'),
    });
    this.deadLetters = new DeadLetters(world, parts);
    this.dropped = new DroppedRecords(world);
    this.partitions = new SharedPartitions(world, {
      config,
      state: this.state,
      overtaken: parts.overtaken,
      dropped: this.dropped,
      onDeadLetters: (partition, letters) => this.deadLetters.send(partition, letters),
    });
    this.sessions = new ShareSessions({
      sessionsMax: () => config.get('group.share.max.share.sessions'),
      onEnd: (session) => this.#release(session),
      onGroupGone: (groupId) => this.partitions.closeGroup(groupId),
    });
  }

  /** Call it after the replicas have begun to listen to metadata changes. */
  start(): void {
    this.coordinator.start();
  }

  stop(): void {
    this.partitions.stop();
    this.coordinator.stop();
  }

  #release({ groupId, memberId, partitions }: ShareSession): void {
    for (const { topicId, partition } of partitions.values()) {
      this.partitions.find(groupId, topicId, partition)?.release(memberId, () => {});
    }
  }
}
