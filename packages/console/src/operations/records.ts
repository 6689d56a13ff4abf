/** Sends records, and consumes them for the tour. */
import { SpecialTime } from '@odradek/client';
import { partitionsOf } from '@odradek/operations/offsets';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { content, encodeRecord, registryOf } from '../messages/encoder.ts';
import { openProducer, throwWithDoubt } from '../messages/producer.ts';
import { demandSameTopic, topicId } from '../sessions/same-topic.ts';
import { change, index, name, query } from './operation.ts';

const header = z.object({ key: z.string(), value: content });
const CONSUME_MS = 3000;

export const recordOperations = {
  produce: change(
    {
      topic: name,
      topicId,
      partition: z.optional(index),
      key: content,
      value: content,
      headers: z.array(header),
    },
    async ({ topic, topicId, partition, key, value, headers }, session) => {
      await demandSameTopic(session.admin, topic, topicId);
      // A producer would wait for a missing topic or partition to appear.
      const { length } = await partitionsOf(session.admin, [topic]);
      if ((partition ?? 0) >= length)
        throw new HttpError(404, `Topic ${topic} has no partition ${partition}.`);
      const record = await encodeRecord({ topic, key, value, headers }, session);
      await using producer = openProducer(session);
      const sent = await producer.send({ ...record, partition }).catch(throwWithDoubt);
      return { partition: sent.partition, offset: sent.offset };
    },
  ),

  /** What a message can be written with. Versions and types are those of the subject, if it exists. */
  schemaChoices: query(
    { subject: z.string(), version: z.optional(index) },
    async ({ subject, version }, session) => {
      const registry = registryOf(session);
      const subjects = (await registry.subjects()).sort();
      if (!subjects.includes(subject)) return { subjects, versions: [], messageTypes: [] };
      const schema = await registry.parse(await registry.version(subject, version), { subject });
      return {
        subjects,
        versions: await registry.versions(subject),
        messageTypes: schema.type === 'PROTOBUF' ? schema.recordNames() : [],
      };
    },
  ),

  /** How far a group has read the first partition of a topic. Neither needs to exist. */
  progress: query(
    { topic: name, groupId: name },
    async (
      { topic, groupId },
      { admin, topics },
    ): Promise<{ end?: number | undefined; committed?: number | undefined }> => {
      if (!(await topics.get()).some(({ name }) => name === topic)) return {};
      const first = { topic, partition: 0 };
      const [[end], [committed]] = await Promise.all([
        admin.listOffsets([{ ...first, timestamp: SpecialTime.latest }]),
        admin.listGroupOffsets(groupId, [first]),
      ]);
      return { end: end?.offset, committed: committed?.offset };
    },
  ),

  /** Polls once for a group, and commits. */
  consume: change({ topic: name, groupId: name }, async ({ topic, groupId }, { client, admin }) => {
    await using consumer = client.consumer({
      groupId,
      autoOffsetReset: 'earliest',
      autoCommit: false,
    });
    const partitions = await partitionsOf(admin, [topic]);
    // The first group of a cluster has to wait for its coordinator.
    await consumer.committed(partitions);
    await consumer.assign(partitions);
    const blocks = await consumer.poll({ timeoutMs: CONSUME_MS });
    await consumer.commit();
    return { count: blocks.reduce((sum, block) => sum + block.recordCount, 0) };
  }),
};
