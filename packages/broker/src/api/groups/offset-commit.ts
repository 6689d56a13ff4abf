/**
 * OffsetCommit (8), versions 2–10.
 * Does: commits the offsets of a group, with metadata from the client, for partitions that exist.
 * Since: 2–4 a retention time in the request · 6 leader epochs (KIP-320) · 7 static members (KIP-345) ·
 *   8 flexible · 9 members of consumer groups (KIP-848) · 10 topic ids (KIP-848).
 */

import { type CommitRequest, type CommitTopic } from '@odradek/machines/groups';
import { type Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { Later } from '../../hosting/later.ts';
import { groupCode, whenAnswered } from '../access/refusals.ts';
import { handler } from '../handler.ts';
import { CommitTopics, readableTopics, refusedAs } from './commit-topics.ts';

export const offsetCommit = handler(wire.offsetCommit, {
  permissions: ['Read Group', 'Read Topic'],
  check: (request, access, proceed) => {
    if (!access.may('Read', 'Group', request.groupId)) {
      return { topics: refusedAs(request.topics, groupCode.errorCode) };
    }
    const { allowed, refused } = readableTopics(request.topics, access);
    if (refused.length === 0) return proceed(request);
    return whenAnswered(proceed({ ...request, topics: allowed }), (answer) => ({
      ...answer,
      topics: [...(answer.topics ?? []), ...refused],
    }));
  },
  handle: (request, { apiVersion }, broker) => {
    const topics = new CommitTopics(request.topics, apiVersion >= 10 ? 'id' : 'name', broker);
    if (topics.existing.length === 0) return { topics: topics.answerAll(errorCode.NONE) };
    const later = new Later<Encodable<typeof wire.offsetCommit.response>>();
    broker.groups.commit(commitOf(request, topics.existing, apiVersion), (reply) =>
      later.settle({ topics: topics.answer(reply) }),
    );
    return later;
  },
});

function commitOf(
  request: wire.OffsetCommitRequest,
  topics: readonly CommitTopic[],
  apiVersion: number,
): CommitRequest {
  return {
    groupId: request.groupId,
    memberId: request.memberId,
    groupInstanceId: request.groupInstanceId,
    generationId: request.generationIdOrMemberEpoch,
    retentionTimeMs: request.retentionTimeMs,
    topics,
    unknownGroupError:
      apiVersion >= 9 ? errorCode.GROUP_ID_NOT_FOUND : errorCode.ILLEGAL_GENERATION,
    isTransactional: false,
    knowsMemberEpochs: apiVersion >= 9,
  };
}
