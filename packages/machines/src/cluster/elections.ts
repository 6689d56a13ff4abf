/**
 * Which partitions must change when a broker registers or leaves, and elections by request.
 * `partition-change.ts` computes the change of each partition.
 *
 * There is no index from brokers to partitions: brokers come and go rarely, and visiting all
 * partitions then is cheaper than keeping an index up to date.
 *
 * Spec: KIP-460 (ElectLeaders), KIP-966.
 */
import { errorCode } from '@odradek/wire/errors';
import type { Decision, Immutable } from '../machine.ts';
import { defaultDirectory, isActive } from './brokers.ts';
import type {
  ClusterReplyOf,
  DesignatedLeader,
  ElectLeaders,
  Outcome,
  TopicPartition,
} from './commands.ts';
import { isDirectoryOnline, UNASSIGNED_DIRECTORY } from './directory-ids.ts';
import type { ClusterEntry } from './entries.ts';
import { refusal, success } from './outcomes.ts';
import {
  changePartition,
  type PartitionChangeEntry,
  type PartitionSurroundings,
  type PartitionTarget,
} from './partition-change.ts';
import { partitionEntry } from './partitions.ts';
import { without } from './replicas.ts';
import {
  type ClusterRules,
  isElrEnabled,
  isUncleanElectionEnabled,
  metadataVersion,
  minInSyncReplicas,
} from './rules.ts';
import { type ClusterState, NO_LEADER, type Partition, type Topic } from './state.ts';

type State = Immutable<ClusterState>;

/** How a broker's change affects partitions. */
interface BrokerChange {
  /** Leaves every ISR and leads nothing. */
  readonly leaves?: number;
  /** May lead, although its entry still says that it is fenced. */
  readonly comes?: number;
  /** May have lost records: leaves every ISR and is no longer eligible. */
  readonly unclean?: number;
}

/** The records that partitions need because of `change`. */
export function leaderUpdates(
  state: State,
  rules: ClusterRules,
  change: BrokerChange,
  concerns: (partition: Immutable<Partition>) => boolean,
): PartitionChangeEntry[] {
  const acceptable = (id: number): boolean =>
    id !== change.leaves && id !== change.unclean && (id === change.comes || isActive(state, id));
  const gone = [change.leaves, change.unclean].filter((id) => id !== undefined);
  const entries: PartitionChangeEntry[] = [];
  for (const topic of state.topics.values()) {
    const mayBeUnclean = isUncleanElectionEnabled(state, rules, topic.name);
    for (const [partitionId, partition] of topic.partitions.entries()) {
      if (!concerns(partition)) continue;
      // Between several replicas, their logs decide (`recovery.ts`).
      const isObvious = mayBeUnclean && partition.replicas.filter(acceptable).length === 1;
      const entry = changePartition(
        partition,
        {
          topicId: topic.id,
          partitionId,
          isr: without(partition.isr, gone),
          election: isObvious ? 'unclean' : 'online',
          uncleanReplicas: change.unclean === undefined ? [] : [change.unclean],
        },
        surroundings(state, rules, topic, partition, acceptable),
      );
      if (entry !== undefined) entries.push(entry);
    }
  }
  return entries;
}

/** Gives the partitions of avoided brokers another leader from the ISR, which stays as it is. */
export function avoidLeaders(state: State, rules: ClusterRules): Decision<ClusterEntry, Outcome> {
  const acceptable = (id: number): boolean => isActive(state, id) && rules.isAvoided?.(id) !== true;
  const entries: ClusterEntry[] = [];
  for (const topic of state.topics.values()) {
    for (const [partitionId, partition] of topic.partitions.entries()) {
      if (rules.isAvoided?.(partition.leader) !== true) continue;
      const around = surroundings(state, rules, topic, partition, acceptable);
      if (!partition.isr.some(around.isAcceptableLeader)) continue;
      const target = { topicId: topic.id, partitionId, election: 'online' } as const;
      const entry = changePartition(partition, target, around);
      if (entry !== undefined) entries.push(entry);
    }
  }
  return { entries, reply: success };
}

/** One partition's change with the brokers as they are now. */
export function partitionUpdate(
  state: State,
  rules: ClusterRules,
  topic: Immutable<Topic>,
  partition: Immutable<Partition>,
  target: PartitionTarget,
): PartitionChangeEntry | undefined {
  const acceptable = (id: number): boolean => {
    const directory = target.directories?.get(id) ?? UNASSIGNED_DIRECTORY;
    return (
      isActive(state, id) && isDirectoryOnline(directory, state.brokers.get(id)?.logDirs ?? [])
    );
  };
  return changePartition(
    partition,
    target,
    surroundings(state, rules, topic, partition, acceptable),
  );
}

export function electLeaders(
  state: State,
  rules: ClusterRules,
  command: ElectLeaders,
): Decision<ClusterEntry, ClusterReplyOf<'electLeaders'>> {
  const entries: ClusterEntry[] = [];
  const partitions: (Outcome & TopicPartition)[] = [];
  const designated = new Map(command.designated?.map((each) => [keyOf(each), each]));
  for (const asked of command.partitions ?? allPartitions(state)) {
    const chosen = designated.get(keyOf(asked));
    const recovered = chosen === undefined ? [] : electDesignated(state, rules, chosen);
    if (recovered.length > 0) {
      entries.push(...recovered);
      partitions.push({ ...asked, ...success });
      continue;
    }
    const elected = electLeader(state, rules, asked, command.election);
    if ('type' in elected) {
      entries.push(elected);
      partitions.push({ ...asked, ...success });
    } else if (command.partitions !== null || elected.errorCode !== errorCode.ELECTION_NOT_NEEDED) {
      partitions.push({ ...asked, ...elected });
    }
  }
  return { entries, reply: { partitions } };
}

function electLeader(
  state: State,
  rules: ClusterRules,
  asked: TopicPartition,
  election: ElectLeaders['election'],
): PartitionChangeEntry | Outcome {
  const topic = state.topics.get(asked.topic);
  const unknown = errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (topic === undefined) return refusal(unknown, `No such topic as ${asked.topic}`);
  const partition = topic.partitions[asked.partition];
  if (partition === undefined) {
    return refusal(unknown, `No such partition as ${asked.topic}-${asked.partition}`);
  }
  const satisfied =
    election === 'preferred'
      ? partition.leader === partition.replicas[0]
      : partition.leader !== NO_LEADER;
  if (satisfied) {
    return refusal(
      errorCode.ELECTION_NOT_NEEDED,
      'Leader election not needed for topic partition.',
    );
  }
  const target = { topicId: topic.id, partitionId: asked.partition, election };
  const isAvoided =
    election === 'preferred' && rules.isAvoided?.(partition.replicas[0] ?? NO_LEADER);
  return (
    (isAvoided === true ? undefined : partitionUpdate(state, rules, topic, partition, target)) ??
    (election === 'preferred'
      ? refusal(errorCode.PREFERRED_LEADER_NOT_AVAILABLE, 'The preferred leader was not available.')
      : refusal(
          errorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
          'Eligible topic partition leaders are not available.',
        ))
  );
}

/** No entries if the choice is outdated. */
function electDesignated(
  state: State,
  rules: ClusterRules,
  { topic: name, partition: partitionId, leader, lastEpoch, directoryId }: DesignatedLeader,
): ClusterEntry[] {
  const topic = state.topics.get(name);
  const known = topic?.partitions[partitionId];
  const place = known?.replicas.indexOf(leader) ?? -1;
  if (topic === undefined || known === undefined || place < 0) return [];
  if (known.leader !== NO_LEADER && known.leader !== leader) return [];
  const isMoved = directoryId !== undefined && !isReplicaOnline(state, known, leader);
  const partition: Partition = {
    ...known,
    directories: isMoved ? known.directories.with(place, directoryId) : known.directories,
    leaderEpoch: lastEpoch > known.leaderEpoch ? lastEpoch + 1 : known.leaderEpoch,
    partitionEpoch: known.partitionEpoch + 1,
  };
  if (!isActive(state, leader) || !isReplicaOnline(state, partition, leader)) return [];
  // Only the record of a whole partition can raise its epoch by more than one.
  const isRewritten = isMoved || partition.leaderEpoch > known.leaderEpoch;
  const target = { topicId: topic.id, partitionId, designated: leader };
  return [
    isRewritten ? partitionEntry(topic, partitionId, partition, metadataVersion(state)) : undefined,
    partitionUpdate(state, rules, topic, partition, { ...target, election: 'unclean' }),
  ].filter((entry) => entry !== undefined);
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

function* allPartitions(state: State): Iterable<TopicPartition> {
  for (const topic of state.topics.values()) {
    for (const partition of topic.partitions.keys()) yield { topic: topic.name, partition };
  }
}

function surroundings(
  state: State,
  rules: ClusterRules,
  topic: Immutable<Topic>,
  partition: Immutable<Partition>,
  acceptable: (brokerId: number) => boolean,
): PartitionSurroundings {
  return {
    isAcceptableLeader: (id) => acceptable(id) && isReplicaOnline(state, partition, id),
    defaultDirectory: (id) => defaultDirectory(state, id),
    minInSyncReplicas: minInSyncReplicas(state, rules, topic),
    elrEnabled: isElrEnabled(state),
    metadataVersion: metadataVersion(state),
  };
}

function isReplicaOnline(state: State, partition: Immutable<Partition>, id: number): boolean {
  const broker = state.brokers.get(id);
  if (broker === undefined) return false;
  const directory = partition.directories[partition.replicas.indexOf(id)];
  return isDirectoryOnline(directory ?? UNASSIGNED_DIRECTORY, broker.logDirs);
}
