/**
 * Metadata (3), versions 0–13.
 * Does: returns the brokers, and the leaders and replicas of topics; creates missing topics if the
 *   client and the configuration allow it.
 * Since: 1 controller, "no topics" differs from "all" · 2 cluster id · 4 the client may forbid the
 *   creation of topics · 5 offline replicas · 7 leader epochs · 8 authorized operations · 9 flexible ·
 *   10 topic ids · 12 topics by id · 13 an error for the whole request.
 */

import { type Immutable } from '@odradek/machines';
import type { NewTopic } from '@odradek/machines/cluster';
import {
  type ClusterReplyOf,
  isInternalTopic,
  type Partition,
  type Topic,
  topicNameRefusal,
} from '@odradek/machines/cluster';
import { type Encodable, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { targetTopicOf } from '@odradek/wire/delays';
import { errorCode } from '@odradek/wire/errors';
import { type Outcome } from '../../audit/outcome.ts';
import { type RequestContext } from '../../requests/request-context.ts';
import {
  CLUSTER_OPERATIONS,
  OPERATIONS_NOT_ASKED,
  TOPIC_OPERATIONS,
} from '../authorized-operations.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { closeAfterAnswer, closeIfAskedAgain } from '../cut-off.ts';
import { handler } from '../handler.ts';
import { whenLed, whenLossIsNoticed } from '../when-led.ts';
import { createElsewhere, stagingTopicFor, topicForAutoCreation } from './auto-creation.ts';
import { checkMetadata } from './metadata-access.ts';
import { endPointOf, offlineReplicas, visibleLeader, visibleReplicas } from './partition-view.ts';

type Creation = ClusterReplyOf<'createTopics'>;
type Response = Encodable<typeof wire.metadata.response>;
type ShownTopic = NonNullable<Response['topics']>[number];
type ShownPartition = NonNullable<ShownTopic['partitions']>[number];

/** The version-dependent parts of a partition's description. */
interface View {
  readonly broker: BrokerParts;
  readonly context: RequestContext;
  readonly listener: string;
  /** Version 0 does not support offline replicas: it omits them and returns an error. */
  readonly hidesOffline: boolean;
  readonly noListenerError: number;
  readonly topicOperations: number;
}

export const metadata = handler(wire.metadata, {
  permissions: ['Describe Topic', 'Create Topic', 'Describe Cluster', 'Create Cluster'],
  check: checkMetadata,
  handle: (request, context, broker) => {
    if (broker.health.standing === 'replaced') {
      closeAfterAnswer(context);
      return shown(request, viewOf(request, context, broker), undefined);
    }
    if (broker.health.standing === 'isolated' && request.topics?.length) closeIfAskedAgain(context);
    const creation = creationFor(request, context, broker);
    if (creation !== undefined) {
      return creation.then((made) => shown(request, viewOf(request, context, broker), made));
    }
    const { lostLeaders } = broker.replicas;
    const names = (isWanted: (leader: number) => boolean) => (): boolean =>
      namesLeader(request, context, broker, isWanted);
    const namesOther = names((leader) => leader >= 0 && leader !== broker.metadata.nodeId);
    const namesLost = names((leader) => lostLeaders.has(leader));
    const show = (): Response => shown(request, viewOf(request, context, broker), undefined);
    return whenLossIsNoticed(broker.world.clock, context.connection, namesOther, () =>
      whenLed(lostLeaders, context.connection, namesLost, show),
    );
  },
});

function shown(request: wire.MetadataRequest, view: View, made: Creation | undefined): Response {
  const { broker, context } = view;
  if (isRefused(request, context)) return refused(request);
  if (isAllTopics(request, context)) {
    const topics = [...broker.metadata.state.topics.values()];
    return answer(
      request,
      view,
      topics.map((topic) => showTopic(view, topic)),
    );
  }
  const ids = idsOf(request);
  if (ids.length > 0) return answer(request, view, topicsById(view, ids));
  return answer(
    request,
    view,
    namesOf(request).map((name) => showNamed(view, name, made)),
  );
}

/** Whether the response would contain such a leader. */
function namesLeader(
  request: wire.MetadataRequest,
  context: RequestContext,
  { metadata: { state } }: BrokerParts,
  isWanted: (leader: number) => boolean,
): boolean {
  const topics = isAllTopics(request, context)
    ? state.topics.values()
    : (request.topics ?? []).map(({ name, topicId }) =>
        name === null ? state.topicsById.get(topicId) : state.topics.get(name),
      );
  for (const topic of topics) {
    if (topic?.partitions.some(({ leader }) => isWanted(leader)) === true) return true;
  }
  return false;
}

function isNotByName(topic: NonNullable<wire.MetadataRequest['topics']>[number]): boolean {
  return topic.name === null || topic.topicId !== ZERO_UUID;
}

/** Before version 12, topics are identified by name only. */
function isRefused({ topics }: wire.MetadataRequest, { apiVersion }: RequestContext): boolean {
  return apiVersion < 12 && topics?.some(isNotByName) === true;
}

function isAllTopics({ topics }: wire.MetadataRequest, { apiVersion }: RequestContext): boolean {
  return topics === null || (apiVersion === 0 && topics.length === 0);
}

function idsOf({ topics }: wire.MetadataRequest): string[] {
  return (topics ?? []).map(({ topicId }) => topicId).filter((id) => id !== ZERO_UUID);
}

function namesOf({ topics }: wire.MetadataRequest): string[] {
  return [...new Set((topics ?? []).map(({ name }) => name ?? ''))];
}

function viewOf(request: wire.MetadataRequest, context: RequestContext, broker: BrokerParts): View {
  const { apiVersion, listenerName } = context;
  return {
    broker,
    context,
    listener: listenerName,
    hidesOffline: apiVersion === 0,
    noListenerError:
      apiVersion >= 6 ? errorCode.LISTENER_NOT_FOUND : errorCode.LEADER_NOT_AVAILABLE,
    topicOperations:
      apiVersion >= 8 && request.includeTopicAuthorizedOperations
        ? TOPIC_OPERATIONS
        : OPERATIONS_NOT_ASKED,
  };
}

function answer(
  request: wire.MetadataRequest,
  view: View,
  topics: readonly ShownTopic[],
): Response {
  const { metadata: cluster } = view.broker;
  const living = [...cluster.state.brokers.values()].filter(
    ({ id, fenced }) => !fenced && !isReplaced(view, id),
  );
  return {
    brokers: living.flatMap((broker) => {
      const endPoint = endPointOf(broker, view.listener);
      if (endPoint === undefined) return [];
      const { host, port } = endPoint;
      return [{ nodeId: broker.id, host, port, rack: broker.rack }];
    }),
    clusterId: cluster.clusterId,
    controllerId: anyOf(view.broker, living)?.id ?? -1,
    topics,
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? CLUSTER_OPERATIONS
      : OPERATIONS_NOT_ASKED,
  };
}

/** Whether it is this broker, and others have taken over its partitions. */
function isReplaced({ broker: { health, metadata: cluster } }: View, id: number): boolean {
  return health.standing === 'replaced' && id === cluster.nodeId;
}

/**
 * Returns a random broker as the controller. Clients send administrative requests there, and since any
 * broker accepts them, this distributes the load (KIP-590).
 */
function anyOf<Item>({ world }: BrokerParts, items: readonly Item[]): Item | undefined {
  return items.length < 2 ? items[0] : items[world.random.integer(items.length)];
}

function topicsById({ broker, ...rest }: View, ids: readonly string[]): ShownTopic[] {
  const view = { broker, ...rest };
  return [...new Set(ids)].map((topicId) => {
    const topic = broker.metadata.state.topicsById.get(topicId);
    if (topic !== undefined) return showTopic(view, topic);
    return { errorCode: errorCode.UNKNOWN_TOPIC_ID, name: null, topicId };
  });
}

/**
 * Creates the missing topics that may be created. Kafka responds at once that a topic is unknown, and
 * clients try again. Since creation is fast, waiting for it saves that request.
 */
function creationFor(
  request: wire.MetadataRequest,
  context: RequestContext,
  broker: BrokerParts,
): Promise<Creation> | undefined {
  if (isRefused(request, context) || isAllTopics(request, context)) return undefined;
  if (idsOf(request).length > 0) return undefined;
  const { topics } = broker.metadata.state;
  const missing = namesOf(request).filter((name) => !topics.has(name));
  const legal = missing.filter((name) => topicNameRefusal(name) === undefined);
  if (legal.length === 0) return undefined;
  const staging = legal.flatMap((name) => stagingTopicFor(name, context, broker) ?? []);
  // The client asks again for the others.
  if (staging.length > 0) return createStaging(staging, context, broker);
  const plain = legal.filter((name) => targetTopicOf(name) === undefined);
  const mayCreate =
    request.allowAutoTopicCreation && broker.config.get('auto.create.topics.enable');
  if (plain.length === 0 || !mayCreate) return undefined;
  const wanted = plain.map((name) => topicForAutoCreation(broker.config, name));
  // The controller checks the client's permissions and audits the request.
  if (broker.forwarding.isElsewhere) return createElsewhere(wanted, context, broker);
  const admits = broker.quotas.mutationPermit(context, { strict: true })?.admits;
  return broker.metadata
    .submit({ type: 'createTopics', topics: wanted, validateOnly: false, admits })
    .then((made) => {
      broker.audit?.administered(context, 'Create', automaticallyMade(made));
      return made;
    });
}

/** The broker creates them in its own name, since the client needs no right to create topics. */
async function createStaging(
  topics: readonly NewTopic[],
  context: RequestContext,
  { metadata, audit }: BrokerParts,
): Promise<Creation> {
  const made = await metadata.submit({ type: 'createTopics', topics, validateOnly: false });
  audit?.administered(context, 'Create', automaticallyMade(made));
  return made;
}

function* automaticallyMade({ topics }: Creation): Generator<Outcome> {
  for (const { name, errorCode: code } of topics) {
    const detail = { automatic: true };
    yield { resourceType: 'Topic', resourceName: name, errorCode: code, detail };
  }
}

function showNamed(view: View, name: string, made: Creation | undefined): ShownTopic {
  const topic = view.broker.metadata.state.topics.get(name);
  if (topic !== undefined) return showTopic(view, topic);
  const common = { name, isInternal: isInternalTopic(name) };
  if (topicNameRefusal(name) !== undefined) {
    return { ...common, errorCode: errorCode.INVALID_TOPIC_EXCEPTION };
  }
  const refusal = made?.topics.find((result) => result.name === name);
  // The controller may know a topic that this broker has not heard of yet.
  const fine: readonly number[] = [errorCode.NONE, errorCode.TOPIC_ALREADY_EXISTS];
  if (refusal !== undefined && !fine.includes(refusal.errorCode)) {
    view.broker.world.report.warn('cannot create a topic automatically for a client', {
      topic: name,
      reason: refusal.errorMessage,
    });
  }
  return { ...common, errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION };
}

function showTopic(view: View, topic: Immutable<Topic>): ShownTopic {
  return {
    errorCode: errorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map((partition, index) => showPartition(view, partition, index)),
    topicAuthorizedOperations: view.topicOperations,
  };
}

function showPartition(
  view: View,
  partition: Immutable<Partition>,
  partitionIndex: number,
): ShownPartition {
  const { state } = view.broker.metadata;
  const { replicas, isr } = partition;
  const isLost = isReplaced(view, partition.leader);
  const leaderId = isLost ? -1 : visibleLeader(state, partition, view.listener);
  const visible = (ids: readonly number[]): readonly number[] =>
    view.hidesOffline ? visibleReplicas(state, ids, view.listener) : ids;
  const replicaNodes = visible(replicas);
  const isrNodes = visible(isr);
  const isIncomplete = replicaNodes.length < replicas.length || isrNodes.length < isr.length;
  const noLeaderError =
    state.brokers.has(partition.leader) && !isLost
      ? view.noListenerError
      : errorCode.LEADER_NOT_AVAILABLE;
  const leaderError = isIncomplete ? errorCode.REPLICA_NOT_AVAILABLE : errorCode.NONE;
  return {
    errorCode: leaderId === -1 ? noLeaderError : leaderError,
    partitionIndex,
    leaderId,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes,
    isrNodes,
    offlineReplicas: offlineReplicas(state, partition, view.listener),
  };
}

/** Before version 12, topics must have names and no ids: otherwise all topics get the error. */
function refused({ topics }: wire.MetadataRequest): Response {
  return {
    topics: (topics ?? []).map(({ name, topicId }) => ({
      errorCode: errorCode.INVALID_REQUEST,
      name: name ?? '',
      topicId,
    })),
    errorCode: errorCode.INVALID_REQUEST,
  };
}
