/**
 * CreateTopics (19), versions 2–7.
 * Does: creates topics, or only validates the request; returns their effective configuration.
 * Since: 4 defaults for partitions and replicas · 5 flexible, returns the configuration (KIP-525) · 6
 *   quotas may refuse (KIP-599) · 7 topic ids.
 */

import { type ClusterReplyOf, METADATA_TOPIC } from '@odradek/machines/cluster';
import { type Encodable, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { configDetail } from '../../audit/details/config-detail.ts';
import { codeOf } from '../../audit/outcome.ts';
import { describeNewTopic } from '../../config/describe.ts';
import { topicConfigs } from '../../config/topic-configs.ts';
import { split, topicCode, whenAnswered } from '../access/refusals.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { handler } from '../handler.ts';
import { withinTimeout } from './within-timeout.ts';

type Asked = wire.CreateTopicsRequest['topics'][number];
type Answered = NonNullable<Encodable<typeof wire.createTopics.response>['topics']>[number];

/** From this version on, requests over a quota are refused; earlier ones are only throttled. */
const STRICT_SINCE = 6;

export const createTopics = handler(wire.createTopics, {
  permissions: ['Create Topic', 'DescribeConfigs Topic', 'Create Cluster'],
  forwarded: 'whole',
  check: (request, access, proceed) => {
    const mayAll = access.mightCluster('Create');
    const counts = Map.groupBy(request.topics, ({ name }) => name);
    const topics = split(
      request.topics,
      ({ name }) =>
        mayAll ||
        name === METADATA_TOPIC ||
        (counts.get(name)?.length ?? 0) > 1 ||
        access.may('Create', 'Topic', name),
    );
    const refused = topics.refused.map(({ name }) => ({
      name,
      topicId: ZERO_UUID,
      ...topicCode,
      errorMessage: 'Authorization failed.',
      numPartitions: -1,
      replicationFactor: -1,
      configs: [],
    }));
    return whenAnswered(
      proceed({ ...request, topics: topics.allowed }),
      (answer): Encodable<typeof wire.createTopics.response> => ({
        ...answer,
        topics: [
          ...(answer.topics ?? []).map((topic) => {
            const { name = '', errorCode: code } = topic;
            const isShown =
              access.context.apiVersion < 5 ||
              code !== errorCode.NONE ||
              access.might('DescribeConfigs', 'Topic', name);
            if (isShown) return topic;
            return {
              ...topic,
              topicConfigErrorCode: topicCode.errorCode,
              numPartitions: -1,
              replicationFactor: -1,
              configs: [],
            };
          }),
          ...refused,
        ],
      }),
    );
  },
  audit: {
    administers: true,
    operation: 'Create',
    *outcomes(request, { topics }) {
      const asked = new Map(request.topics.map((topic) => [topic.name, topic]));
      for (const { name = '', ...topic } of topics ?? []) {
        const wanted = asked.get(name);
        const detail = {
          partitions: topic.numPartitions ?? wanted?.numPartitions,
          replicationFactor: topic.replicationFactor ?? wanted?.replicationFactor,
          configs: wanted?.configs.map((config) => configDetail(config, topicConfigs)),
          validateOnly: request.validateOnly || undefined,
        };
        yield { resourceType: 'Topic', resourceName: name, errorCode: codeOf(topic), detail };
      }
    },
  },
  handle: async (request, context, broker) => {
    const { apiVersion } = context;
    const permit = broker.quotas.mutationPermit(context, { strict: apiVersion >= STRICT_SINCE });
    const counts = Map.groupBy(request.topics, ({ name }) => name);
    const isRepeated = ({ name }: Asked): boolean => (counts.get(name)?.length ?? 0) > 1;
    const wanted = request.topics.filter(
      (topic) => !isRepeated(topic) && topic.name !== METADATA_TOPIC,
    );
    const reply = await withinTimeout(
      broker.world,
      request.timeoutMs,
      broker.metadata.submit({
        type: 'createTopics',
        topics: wanted,
        validateOnly: request.validateOnly,
        admits: permit?.admits,
      }),
    );
    context.throttleMs = permit?.throttleMs ?? 0;
    const repeated = [...counts].filter(([, topics]) => topics.length > 1);
    return {
      topics: [
        ...answered(wanted, reply, (topic) => (apiVersion < 5 ? [] : shownConfigs(broker, topic))),
        ...repeated.map(([name]) => refused(name, 'Duplicate topic name.')),
        ...(counts.get(METADATA_TOPIC)?.length === 1
          ? [refused(METADATA_TOPIC, `Creation of internal topic ${METADATA_TOPIC} is prohibited.`)]
          : []),
      ],
    };
  },
});

function answered(
  wanted: readonly Asked[],
  reply: ClusterReplyOf<'createTopics'> | undefined,
  configsOf: (topic: Asked) => Answered['configs'],
): Answered[] {
  return wanted.map((topic, index) => {
    const result = reply?.topics[index];
    if (result === undefined) return { ...failed(topic.name), ...timedOut };
    if (result.errorCode === errorCode.NONE) return { ...result, configs: configsOf(topic) };
    const { errorCode: code, errorMessage } = result;
    return { ...failed(topic.name), errorCode: code, errorMessage };
  });
}

function shownConfigs({ config }: BrokerParts, { configs }: Asked): Answered['configs'] {
  const own = new Map<string, string>();
  for (const { name, value } of configs) if (value !== null) own.set(name, value);
  return describeNewTopic(config, own);
}

function failed(name: string): Answered {
  return { name, topicId: ZERO_UUID, numPartitions: -1, replicationFactor: -1, configs: [] };
}

function refused(name: string, errorMessage: string): Answered {
  return { ...failed(name), errorCode: errorCode.INVALID_REQUEST, errorMessage };
}

const timedOut = { errorCode: errorCode.REQUEST_TIMED_OUT, errorMessage: null } as const;
