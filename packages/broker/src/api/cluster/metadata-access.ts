/**
 * Checks which topics a client may see, and which ones it may create by requesting them. For a topic
 * that it may not see it gets only an error; in a list of all topics such a topic is omitted.
 * Spec: KIP-430 (operations), KIP-516 (ids).
 */
import { isInternalTopic } from '@odradek/machines/cluster';
import { type Encodable, ZERO_UUID } from '@odradek/wire';
import type * as wire from '@odradek/wire/definitions';
import { targetTopicOf } from '@odradek/wire/delays';
import type { AccessTo } from '../access/access.ts';
import { split, topicCode, whenAnswered } from '../access/refusals.ts';
import type { Check, Result } from '../handler.ts';

type Asked = 'Describe Topic' | 'Create Topic' | 'Describe Cluster' | 'Create Cluster';
type Answer = Encodable<typeof wire.metadata.response>;
type ShownTopic = NonNullable<Answer['topics']>[number];
type Proceed = (request: wire.MetadataRequest) => Result<Answer>;

export const checkMetadata: Check<wire.MetadataRequest, Answer, Asked> = (
  request,
  access,
  proceed,
) => {
  const { apiVersion } = access.context;
  const isBad = ({ name, topicId }: AskedTopic): boolean => name === null || topicId !== ZERO_UUID;
  if (apiVersion < 12 && request.topics?.some(isBad)) return proceed(request);
  const finished = (asked: wire.MetadataRequest): Result<Answer> =>
    whenAnswered(proceed(asked), (answer) => withOperations(answer, request, access));
  const { topics } = request;
  if (topics === null || (apiVersion === 0 && topics.length === 0)) {
    return whenAnswered(finished(request), (answer) => ({
      ...answer,
      topics: (answer.topics ?? []).filter(({ name }) =>
        access.might('Describe', 'Topic', name ?? ''),
      ),
    }));
  }
  return topics.some(({ topicId }) => topicId !== ZERO_UUID)
    ? byId(request, access, finished)
    : byName(request, access, finished);
};

type AskedTopic = NonNullable<wire.MetadataRequest['topics']>[number];

/** Ids are not secret: the response contains the id of a hidden topic, but not its name. */
function byId(
  request: wire.MetadataRequest,
  access: AccessTo<Asked>,
  finished: Proceed,
): Result<Answer> {
  const asked = (request.topics ?? []).filter(({ topicId }) => topicId !== ZERO_UUID);
  const topics = split(
    asked,
    ({ topicId }) =>
      access.isUnknownId({ name: '', topicId }) ||
      access.may('Describe', 'Topic', access.nameOf({ name: '', topicId })),
  );
  if (topics.refused.length === 0) return finished(request);
  const refused = topics.refused.map(({ topicId }) => ({ ...topicCode, name: null, topicId }));
  return whenAnswered(finished({ ...request, topics: topics.allowed }), (answer) => ({
    ...answer,
    topics: [...(answer.topics ?? []), ...refused],
  }));
}

function byName(
  request: wire.MetadataRequest,
  access: AccessTo<Asked>,
  finished: Proceed,
): Result<Answer> {
  const seen = split(request.topics ?? [], ({ name }) =>
    access.may('Describe', 'Topic', name ?? ''),
  );
  const known = access.broker.metadata.state.topics;
  const mayMake =
    !request.allowAutoTopicCreation ||
    !access.broker.config.get('auto.create.topics.enable') ||
    seen.allowed.every(({ name }) => known.has(name ?? '')) ||
    access.mightCluster('Create');
  const made = split(
    seen.allowed,
    ({ name }) =>
      mayMake ||
      known.has(name ?? '') ||
      targetTopicOf(name ?? '') !== undefined ||
      access.may('Create', 'Topic', name ?? ''),
  );
  if (seen.refused.length === 0 && made.refused.length === 0) return finished(request);
  const refused: ShownTopic[] = [...new Set(made.refused.map(({ name }) => name))].map((name) => ({
    ...topicCode,
    name,
    isInternal: isInternalTopic(name ?? ''),
  }));
  for (const name of new Set(seen.refused.map((topic) => topic.name))) {
    refused.push({ ...topicCode, name });
  }
  // In version 0 an empty list would mean all topics, so the handler's topics are not returned.
  return whenAnswered(finished({ ...request, topics: made.allowed }), (answer) => ({
    ...answer,
    topics: [...(made.allowed.length === 0 ? [] : (answer.topics ?? [])), ...refused],
  }));
}

function withOperations(
  answer: Answer,
  request: wire.MetadataRequest,
  access: AccessTo<Asked>,
): Answer {
  let shown = answer;
  if (request.includeClusterAuthorizedOperations) {
    const bits = access.mayCluster('Describe') ? access.clusterOperations() : 0;
    shown = { ...shown, clusterAuthorizedOperations: bits };
  }
  if (request.includeTopicAuthorizedOperations) {
    const topics = (shown.topics ?? []).map((topic) =>
      topic.name === null || topic.name === undefined
        ? topic
        : { ...topic, topicAuthorizedOperations: access.operations('Topic', topic.name) },
    );
    shown = { ...shown, topics };
  }
  return shown;
}
