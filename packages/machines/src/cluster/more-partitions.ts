/**
 * Adds partitions to topics (CreatePartitions). They cannot be removed again.
 *
 * Spec: KIP-195.
 */
import { targetTopicOf } from '@odradek/wire/delays';
import { errorCode, errorMessage } from '@odradek/wire/errors';
import type { Decision, Immutable } from '../machine.ts';
import { isActive, usableBrokers } from './brokers.ts';
import type { ClusterReplyOf, CreatePartitions, Outcome } from './commands.ts';
import type { ClusterEntry } from './entries.ts';
import { linkOfTopic } from './link-state.ts';
import { assignmentRefusal } from './manual-assignment.ts';
import { refusal, success } from './outcomes.ts';
import { newPartition } from './partitions.ts';
import { placeReplicas } from './placement.ts';
import type { ClusterRules } from './rules.ts';
import type { ClusterState, Topic } from './state.ts';

type State = Immutable<ClusterState>;

/** Of one request: more would not fit into one batch of the log. */
const PARTITIONS_PER_REQUEST_MAX = 10_000;

/** Their owners look for each key in one partition. The last four are the services' default names. */
const FIXED_TOPICS: ReadonlyMap<string, string> = new Map([
  ['__consumer_offsets', 'groups would lose their committed offsets'],
  ['__transaction_state', 'transactional ids would lose their producers and open transactions'],
  ['__share_group_state', 'share groups would lose their state'],
  ['_schemas', 'the schema registry needs exactly one'],
  ['_sql-catalog', 'the SQL service needs exactly one'],
  ['_connect-configs', 'Connect needs exactly one'],
  ['_connect-offsets', 'source connectors could go back to older offsets'],
]);

export function createPartitions(
  state: State,
  rules: ClusterRules,
  command: CreatePartitions,
): Decision<ClusterEntry, ClusterReplyOf<'createPartitions'>> {
  const entries: ClusterEntry[] = [];
  const topics = command.topics.map((asked) => {
    const topic = state.topics.get(asked.name);
    if (topic === undefined) {
      return { name: asked.name, ...refusal(errorCode.UNKNOWN_TOPIC_OR_PARTITION) };
    }
    const linked = linkOfTopic(state, topic);
    if (linked !== undefined && linked.state !== 'stopped') {
      const reason = `The link ${linked.link} gives ${topic.name} the partitions of its source. Add them there.`;
      return { name: asked.name, ...refusal(errorCode.POLICY_VIOLATION, reason) };
    }
    const room = PARTITIONS_PER_REQUEST_MAX - entries.length;
    const replicas = replicasFor(state, rules, topic, asked, room);
    if ('errorCode' in replicas) return { name: asked.name, ...replicas };
    if (command.admits?.(replicas.length) === false) {
      const code = errorCode.THROTTLING_QUOTA_EXCEEDED;
      return { name: asked.name, ...refusal(code, errorMessage(code)) };
    }
    for (const entry of entriesOf(state, topic, replicas)) entries.push(entry);
    return { name: asked.name, ...success };
  });
  return { entries: command.validateOnly ? [] : entries, reply: { topics } };
}

/** For a cluster link. A topic that has so many partitions needs no entries. */
export function growthTo(
  state: State,
  rules: ClusterRules,
  topic: Immutable<Topic>,
  count: number,
): ClusterEntry[] | Outcome {
  if (count <= topic.partitions.length) return [];
  const asked = { name: topic.name, count, assignments: null };
  const replicas = replicasFor(state, rules, topic, asked, PARTITIONS_PER_REQUEST_MAX);
  return 'errorCode' in replicas ? replicas : entriesOf(state, topic, replicas);
}

function entriesOf(
  state: State,
  { id, partitions }: Immutable<Topic>,
  replicas: readonly (readonly number[])[],
): ClusterEntry[] {
  return replicas.map((ids, index) => newPartition(state, id, partitions.length + index, ids));
}

/** The replicas of each additional partition. */
function replicasFor(
  state: State,
  rules: ClusterRules,
  topic: Immutable<Topic>,
  { name, count, assignments }: CreatePartitions['topics'][number],
  room: number,
): readonly (readonly number[])[] | Outcome {
  const now = topic.partitions.length;
  const invalid = (reason: string): Outcome => refusal(errorCode.INVALID_PARTITIONS, reason);
  if (count === now) return invalid(`Topic already has ${now} partition(s).`);
  if (count < now) {
    return invalid(
      `The topic ${name} currently has ${now} partition(s); ${count} would not be an increase.`,
    );
  }
  const harm =
    targetTopicOf(name) === undefined
      ? FIXED_TOPICS.get(name)
      : 'a cancellation would miss the records of its key';
  if (harm !== undefined)
    return invalid(`The topic ${name} must keep its ${now} partition(s): ${harm}.`);
  const additional = count - now;
  if (assignments !== null && assignments.length !== additional) {
    return refusal(
      errorCode.INVALID_REPLICA_ASSIGNMENT,
      `Attempted to add ${additional} additional partition(s), but only ` +
        `${assignments.length} assignment(s) were specified.`,
    );
  }
  if (additional > room) {
    const reason = 'Unable to perform excessively large batch operation.';
    return refusal(errorCode.POLICY_VIOLATION, reason);
  }
  const replicationFactor = topic.partitions[0]?.replicas.length ?? 1;
  return assignments === null
    ? placed(state, rules, additional, replicationFactor)
    : assigned(state, assignments, replicationFactor, now);
}

function assigned(
  state: State,
  assignments: readonly { readonly brokerIds: readonly number[] }[],
  replicationFactor: number,
  first: number,
): readonly (readonly number[])[] | Outcome {
  for (const [index, { brokerIds }] of assignments.entries()) {
    const refused = assignmentRefusal(state, brokerIds, replicationFactor, first + index);
    if (refused !== undefined) return refusal(errorCode.INVALID_REPLICA_ASSIGNMENT, refused);
  }
  return assignments.map(({ brokerIds }) => brokerIds);
}

function placed(
  state: State,
  rules: ClusterRules,
  partitions: number,
  replicationFactor: number,
): readonly (readonly number[])[] | Outcome {
  const brokers = usableBrokers(state, rules);
  const placement = placeReplicas(brokers, { partitions, replicationFactor }, rules.integer);
  const unable = (reason: string): Outcome => refusal(errorCode.INVALID_REPLICATION_FACTOR, reason);
  if (placement.type === 'refused') return unable(placement.reason);
  const isLed = (ids: readonly number[]): boolean => ids.some((id) => isActive(state, id));
  if (placement.partitions.every(isLed)) return placement.partitions;
  return unable(
    `Unable to replicate the partition ${replicationFactor} time(s): All brokers are currently ` +
      'fenced or in controlled shutdown.',
  );
}
