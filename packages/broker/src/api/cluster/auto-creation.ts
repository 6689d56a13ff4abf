/**
 * Automatic creation of topics. Users' topics get the defaults of this broker's file or of the
 * controller, Kafka's internal topics the settings that their coordinators need. If another node is the
 * active controller, it receives the request in the client's name, so that it checks the client's
 * permissions and quotas.
 *
 * Spec: Kafka's auto.create.topics.enable; KIP-590 (the principal that creates topics).
 */
import type { ClusterReplyOf, NewTopic } from '@odradek/machines/cluster';
import { encodeRequestFrame } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { targetTopicOf } from '@odradek/wire/delays';
import type { NodeConfig } from '../../config/node-config.ts';
import { stagingConfigs } from '../../config/staging-topics.ts';
import {
  internalTopicShape,
  isCoordinatorsTopic,
} from '../../coordination/internal-topic-shapes.ts';
import type { RequestContext } from '../../requests/request-context.ts';
import type { BrokerParts } from '../broker-parts.ts';
import { ForwardedAnswer, readForwarded } from '../forwarding/forwarding.ts';

type Made = ClusterReplyOf<'createTopics'>;

/** The latest version that all controllers support. */
const API_VERSION = 7;
const IN_SYNC = 'min.insync.replicas';
/** The length field before a request. */
const LENGTH_SIZE = 4;

export function topicForAutoCreation(config: NodeConfig, name: string): NewTopic {
  if (isCoordinatorsTopic(name)) return internalTopicShape(config, name);
  const { texts } = config.static;
  return {
    name,
    numPartitions: texts.has('num.partitions') ? config.get('num.partitions') : -1,
    replicationFactor: texts.has('default.replication.factor')
      ? config.get('default.replication.factor')
      : -1,
    assignments: [],
    configs: [],
  };
}

/** `undefined` unless the name is that of the staging topic for a topic to which the client may write. */
export function stagingTopicFor(
  name: string,
  context: RequestContext,
  { metadata, config, authorizer }: BrokerParts,
): NewTopic | undefined {
  const target = metadata.state.topics.get(targetTopicOf(name) ?? '');
  if (target === undefined || target.name.startsWith('__')) return undefined;
  if (authorizer?.allows(context, 'Write', 'Topic', name) === false) return undefined;
  const values = config.topic(target.name);
  const inherited = values.isOwn(IN_SYNC) ? [[IN_SYNC, String(values.get(IN_SYNC))] as const] : [];
  return {
    name,
    numPartitions: target.partitions.length,
    // A partition that is being moved has more.
    replicationFactor: Math.min(...target.partitions.map(({ replicas }) => replicas.length)),
    assignments: [],
    configs: [...stagingConfigs, ...inherited].map(([setting, value]) => ({
      name: setting,
      value,
    })),
  };
}

/** Returns the active controller's response to the client that wants these topics. */
export async function createElsewhere(
  topics: readonly NewTopic[],
  context: RequestContext,
  { forwarding, metadata, config }: BrokerParts,
): Promise<Made> {
  const { apiKey } = wire.createTopics.request;
  const { correlationId, clientId, principal, connection, clientAddress } = context;
  const wanted = {
    topics: topics.map(({ name, numPartitions, replicationFactor, assignments, configs }) => ({
      name,
      numPartitions,
      replicationFactor,
      assignments,
      configs,
    })),
    timeoutMs: config.get('request.timeout.ms'),
    validateOnly: false,
  };
  const head = { correlationId, clientId };
  const frame = Buffer.concat(
    encodeRequestFrame(wire.createTopics.request, API_VERSION, head, wanted),
  );
  const asked = { apiKey, apiVersion: API_VERSION, principal, connection, clientAddress };
  const answer = await forwarding.forward(frame.subarray(LENGTH_SIZE), wanted, asked);
  if (!(answer instanceof ForwardedAnswer)) return { topics: [] };
  const made = readForwarded(wire.createTopics.response, API_VERSION, answer);
  const names = made.topics.filter(({ errorCode }) => errorCode === 0).map(({ name }) => name);
  await metadata.whenSeen((state) => names.every((name) => state.topics.has(name)));
  return made;
}
