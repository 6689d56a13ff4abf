/**
 * StreamsGroupHeartbeat (88), versions 0–1 (KIP-1071).
 * Does: extends the session of a streams group member, receives its topology and tasks, and returns its
 *   assigned tasks; creates the internal topics that the application needs.
 * Since: 1 the acceptable recovery lag, and the status for missing client tags.
 */

import { isInternalTopic, topicNameRefusal } from '@odradek/machines/cluster';
import {
  type StreamsHeartbeatReply,
  type StreamsTopology,
  streamsStatus,
} from '@odradek/machines/groups';
import { type Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { Later } from '../../hosting/later.ts';
import { type AccessTo } from '../access/access.ts';
import { groupRefused, split, topicCode } from '../access/refusals.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { servesStreamsGroups } from '../groups/protocols.ts';
import { handler } from '../handler.ts';
import { JAVA_CLIENT } from '../rebootstrap.ts';
import { topicsOf } from './topology-topics.ts';

type Answer = Encodable<typeof wire.streamsGroupHeartbeat.response>;

export const streamsGroupHeartbeat = handler(wire.streamsGroupHeartbeat, {
  permissions: ['Read Group', 'Describe Topic', 'Create Cluster', 'Create Topic'],
  check: (request, access, proceed) => {
    if (!servesStreamsGroups(access.broker)) return proceed(request);
    if (!access.may('Read', 'Group', request.groupId)) {
      return { ...groupRefused, status: [] };
    }
    const names = [...topicsOf(request.topology?.subtopologies ?? [])];
    const { refused } = split(names, (name) => access.may('Describe', 'Topic', name));
    return refused.length === 0 ? proceed(request) : { ...topicCode, status: [] };
  },
  handle: (request, context, broker, access) => {
    const { apiVersion, clientId, clientAddress } = context;
    if (!servesStreamsGroups(broker)) return refused(errorCode.UNSUPPORTED_VERSION);
    const fault = request.topology === null ? undefined : faultOfNames(request.topology);
    if (fault !== undefined) return refused(errorCode.STREAMS_INVALID_TOPOLOGY, fault);
    const later = new Later<Answer>();
    // The format of Java, "name/number", which administrative tools display.
    const input = { ...request, clientId: clientId ?? '', clientHost: `/${clientAddress}` };
    const isJava = context.connection.clientSoftwareName === JAVA_CLIENT;
    broker.groups.streams.heartbeat({ ...input, isJava }, (reply) => {
      // Older clients fail on a status that they do not know.
      const status = reply.status.filter(
        ({ statusCode }) => apiVersion >= 1 || statusCode !== streamsStatus.MISSING_CLIENT_TAGS,
      );
      later.settle(answerOf(request.groupId, { ...reply, status }, broker, access));
    });
    return later;
  },
});

function answerOf(
  groupId: string,
  { tasks, missingTopics, ...reply }: StreamsHeartbeatReply,
  broker: BrokerParts,
  access: AccessTo<'Create Cluster' | 'Create Topic'> | undefined,
): Answer {
  const status =
    missingTopics.size === 0
      ? reply.status
      : broker.groups.streams.createTopics(
          groupId,
          { ...reply, tasks, missingTopics },
          unauthorized(missingTopics.keys(), access),
        );
  if (reply.errorCode !== errorCode.NONE) return reply;
  const settings = broker.config.group(groupId);
  return {
    ...reply,
    ...tasks,
    status,
    taskOffsetIntervalMs: settings.get('streams.task.offset.interval.ms'),
    acceptableRecoveryLag: settings.get('streams.acceptable.recovery.lag'),
  };
}

function unauthorized(
  names: Iterable<string>,
  access: AccessTo<'Create Cluster' | 'Create Topic'> | undefined,
): string[] {
  if (access === undefined || access.mightCluster('Create')) return [];
  return [...names].filter((name) => !access.may('Create', 'Topic', name));
}

function refused(error: number, errorMessage: string | null = null): Answer {
  return { errorCode: error, errorMessage, status: [] };
}

/** Returns an error message if a topic name is invalid. */
function faultOfNames({ subtopologies }: StreamsTopology): string | undefined {
  const names = new Set<string>();
  for (const subtopology of subtopologies) {
    for (const name of subtopology.sourceTopics) names.add(name);
    for (const name of subtopology.repartitionSinkTopics) names.add(name);
    for (const { name } of subtopology.repartitionSourceTopics) names.add(name);
    for (const { name } of subtopology.stateChangelogTopics) names.add(name);
  }
  const prohibited = [...names].filter(isInternalTopic);
  if (prohibited.length > 0) {
    const listed = prohibited.join(',');
    return `Use of Kafka internal topics ${listed} in a Kafka Streams topology is prohibited.`;
  }
  const invalid = [...names].filter((name) => topicNameRefusal(name) !== undefined);
  if (invalid.length === 0) return undefined;
  return `Topic names ${invalid.join(',')} are not valid topic names.`;
}
