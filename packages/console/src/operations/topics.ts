/** Topics and their partitions. Offsets and sizes are only fetched for the topics on the page. */
import { type Admin, SpecialTime, type TopicDescription } from '@odradek/client';
import { keyOf } from '@odradek/monitoring/lag';
import { partitionsOf } from '@odradek/monitoring/reset';
import * as z from 'zod/mini';
import { Mask } from '../messages/mask.ts';
import { briefly } from '../sessions/session.ts';
import { change, ifUnavailable, index, name, pageOf, paging, query, sumOf } from './operation.ts';

export const topicOperations = {
  topics: query(
    { ...paging, includesInternal: z.optional(z.boolean()) },
    async (input, { admin, topics }) => {
      const list = async () => {
        const listed = (await topics.get()).filter(
          ({ name }) => input.includesInternal || !name.startsWith('_'),
        );
        return pageOf(listed, input, ({ name }) => name);
      };
      let page = await list();
      const current = await admin
        .describeTopics(page.rows.map(({ name }) => name))
        .catch(ifUnavailable);
      if (current === undefined) {
        // A topic was deleted after the list was cached.
        topics.clear();
        page = await list();
      }
      const byTopic = Map.groupBy(await measure(admin, current ?? page.rows), ({ topic }) => topic);
      return {
        ...page,
        rows: page.rows.map(({ name }) => ({ name, ...summaryOf(byTopic.get(name) ?? []) })),
      };
    },
  ),

  topic: query({ topic: name, page: paging.page }, async ({ topic, page }, { admin, options }) => {
    const described = await admin.describeTopics([topic], { includeOperations: true });
    const partitions = (await measure(admin, described)).sort((a, b) => a.partition - b.partition);
    return {
      ...summaryOf(partitions),
      operations: described[0]?.operations,
      isMasked: Mask.of(topic, options.maskedFields) !== undefined,
      partitions: pageOf(partitions, { page }, keyOf),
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

  addPartitions: change({ name, count: index }, (topic, { admin }) =>
    admin.createPartitions([topic]),
  ),

  emptyTopic: change({ topic: name }, async ({ topic }, { admin }) => {
    const partitions = await partitionsOf(admin, [topic]);
    await admin.deleteRecords(
      partitions.map((each) => ({ ...each, beforeOffset: SpecialTime.latest })),
    );
  }),

  deleteTopic: change({ topic: name }, ({ topic }, { admin }) => admin.deleteTopics([topic])),
};

async function measure(admin: Admin, topics: readonly TopicDescription[]) {
  const all = topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({ ...each, topic: name })),
  );
  const partitions = all
    .filter(({ leader }) => leader >= 0)
    .map(({ topic, partition }) => ({ topic, partition }));
  const leaders = [...new Set(all.map(({ leader }) => leader))].filter((id) => id >= 0);
  const offsetsAt = async (timestamp: number) => {
    const found = await admin
      .listOffsets(
        partitions.map((each) => ({ ...each, timestamp })),
        briefly,
      )
      .catch(ifUnavailable);
    return new Map(found?.map((each) => [keyOf(each), each.offset]));
  };
  const [starts, ends, directories = []] = await Promise.all([
    offsetsAt(SpecialTime.earliest),
    offsetsAt(SpecialTime.latest),
    admin.describeLogDirectories(leaders, { partitions, ...briefly }).catch(ifUnavailable),
  ]);
  const sizes = new Map(
    directories.flatMap(({ broker, replicas }) =>
      replicas
        .filter(({ isFuture }) => !isFuture)
        .map((each) => [`${broker}/${keyOf(each)}`, each.size]),
    ),
  );
  return all.map((each) => ({
    ...each,
    start: starts.get(keyOf(each)),
    end: ends.get(keyOf(each)),
    bytes: sizes.get(`${each.leader}/${keyOf(each)}`),
  }));
}

function summaryOf(partitions: Awaited<ReturnType<typeof measure>>) {
  return {
    partitionCount: partitions.length,
    replicationFactor: partitions[0]?.replicas.length,
    offlineCount: partitions.filter(({ leader }) => leader < 0).length,
    underReplicatedCount: partitions.filter(
      (each) => each.inSyncReplicas.length < each.replicas.length,
    ).length,
    messageCount: sumOf(partitions, ({ start = 0, end }) => end && end - start),
    /** Its growth is the rate of messages. */
    endSum: sumOf(partitions, ({ end }) => end),
    bytes: sumOf(partitions, ({ bytes }) => bytes),
  };
}
