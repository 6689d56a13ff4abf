/** Topics and their partitions. */

import { isBrokerError, PartialError, SpecialTime } from '@odradek/client';
import { keyOf } from '@odradek/monitoring/lag';
import { partitionsOf } from '@odradek/operations/offsets';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { isUnknown } from '../figures/groups.ts';
import { currentTopics } from '../figures/sources.ts';
import { measureTopics } from '../figures/topics.ts';
import { chartOf, readings } from '../history/charts.ts';
import { keys } from '../history/sample.ts';
import { Mask } from '../messages/mask.ts';
import { demandSameTopic, topicId } from '../sessions/same-topic.ts';
import { change, index, name, query } from './operation.ts';
import { measuredPageOf, pageOf, paging } from './paging.ts';
import { lossOf } from './service-topics.ts';

/** Before Kafka 2.8, topics have no ids. */
const NO_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

export const topicOperations = {
  topics: query({ ...paging, includesInternal: z.optional(z.boolean()) }, async (input, session) =>
    measuredPageOf(
      {
        names: (await session.topics.get())
          .map(({ name }) => name)
          .filter((name) => input.includesInternal || !name.startsWith('_')),
        nameField: 'name',
        measure: async (names) =>
          (await measureTopics(session, await currentTopics(session, names))).rows,
        measureAll: async (field) =>
          field === 'bytes'
            ? session.sizes.getForOrder()
            : (await session.allTopics.getForOrder()).rows,
        ageMsOf: (field) => (field === 'bytes' ? session.sizes : session.allTopics).ageMs,
      },
      input,
    ),
  ),

  prepareTopicSort: query({}, async (_, session) => {
    await session.allTopics.getForOrder();
    await session.sizes.getForOrder();
  }),

  topic: query({ topic: name, ...paging }, async ({ topic, page, sort }, session) => {
    const described = await session.admin.describeTopics([topic], { includeOperations: true });
    const {
      atMs,
      rows: [summary],
      partitions,
    } = await measureTopics(session, described);
    if (summary === undefined) throw new HttpError(404, `There is no topic ${topic}.`);
    return {
      ...summary,
      id: described[0]?.id === NO_TOPIC_ID ? undefined : described[0]?.id,
      operations: described[0]?.operations,
      isMasked: Mask.of(topic, session.options.maskedFields) !== undefined,
      loss: lossOf(topic, (await session.roles.get()).roleOf(topic)),
      chart: chartOf(session.history, [keys.topicEnd(topic)], readings.produced, atMs),
      partitions: pageOf(partitions, { page, sort: sort || 'partition' }, keyOf),
    };
  }),

  /** The groups that have offsets or assignments in a topic. */
  consumers: query({ topic: name, ...paging }, async (input, { allGroups }) => {
    const { rows: groups } = await allGroups.get();
    const rows = groups.flatMap(({ id, type, state, memberCount, byTopic }) =>
      byTopic
        .filter(({ topic }) => topic === input.topic)
        .map((figures) => ({ id, type, state, memberCount, ...figures })),
    );
    return {
      ...pageOf(rows, input, ({ id }) => id),
      ageMs: allGroups.ageMs,
      unknownCount: groups.filter(isUnknown).length,
    };
  }),

  createTopic: change(
    {
      name,
      partitions: z.optional(index),
      replicationFactor: z.optional(index.check(z.maximum(32_767))),
      configs: z.optional(z.record(name, z.string())),
    },
    (topic, { admin }) => admin.createTopics([topic]),
  ),

  addPartitions: change(
    { name, count: index, topicId },
    async ({ name, count, topicId }, { admin }) => {
      await demandSameTopic(admin, name, topicId);
      await admin.createPartitions([{ name, count }]);
    },
  ),

  emptyTopic: change({ topic: name, topicId }, async ({ topic, topicId }, { admin }) => {
    const [described] = await admin.describeTopics([topic]);
    const offline = described?.partitions.find(({ leader }) => leader < 0);
    if (offline !== undefined)
      throw new HttpError(
        409,
        `Nothing was deleted, because partition ${offline.partition} of ${topic} has no leader. The Overview says why.`,
      );
    const partitions = await partitionsOf(admin, [topic]);
    await demandSameTopic(admin, topic, topicId);
    await admin
      .deleteRecords(partitions.map((each) => ({ ...each, beforeOffset: SpecialTime.latest })))
      .catch((error: unknown) => {
        const [first] = error instanceof PartialError ? error.failures.values() : [error];
        if (!isBrokerError(first, 'POLICY_VIOLATION')) throw error;
        throw new HttpError(
          422,
          `${topic} cannot be emptied, because its cleanup.policy lacks "delete". Set cleanup.policy=compact,delete, empty it, and set it back.`,
        );
      });
  }),

  deleteTopic: change({ topic: name, topicId }, async ({ topic, topicId }, { admin }) => {
    await demandSameTopic(admin, topic, topicId);
    await admin.deleteTopics([topicId === undefined ? topic : { id: topicId }]);
  }),
};
