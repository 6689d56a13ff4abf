/** Sends records, and consumes them for the tour. */
import { ClientError, type RecordPart, SpecialTime } from '@odradek/client';
import { RegistrySerde } from '@odradek/client/schema-registry';
import { partitionsOf } from '@odradek/monitoring/reset';
import { HttpError } from '@odradek/rest';
import { parseJson } from '@odradek/schemas';
import * as z from 'zod/mini';
import { type Session, TIMEOUT_MS } from '../sessions/session.ts';
import { change, index, name, query } from './operation.ts';

const content = z.object({
  encoding: z.enum(['text', 'json', 'schema', 'base64', 'null']),
  text: z.string(),
});
const header = z.object({ key: z.string(), value: content });
const CONSUME_MS = 3000;

export const recordOperations = {
  produce: change(
    {
      topic: name,
      partition: z.optional(index),
      key: content,
      value: content,
      headers: z.array(header),
    },
    async ({ topic, partition, key, value, headers }, session) => {
      // A producer would wait for a missing topic or partition to appear.
      const { length } = await partitionsOf(session.admin, [topic]);
      if ((partition ?? 0) >= length)
        throw new HttpError(404, `Topic ${topic} has no partition ${partition}.`);
      const asValue = { topic, part: 'value' } as const;
      await using producer = session.client.producer({
        createTopics: false,
        lingerMs: 0,
        requestTimeoutMs: TIMEOUT_MS / 2,
        deliveryTimeoutMs: TIMEOUT_MS,
      });
      const sent = await producer.send({
        topic,
        partition,
        key: await encode(key, { topic, part: 'key' }, session),
        value: await encode(value, asValue, session),
        headers: await Promise.all(
          headers.map(async (each) => ({
            key: each.key,
            value: await encode(each.value, asValue, session),
          })),
        ),
      });
      return { partition: sent.partition, offset: sent.offset };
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

async function encode(
  { encoding, text }: z.output<typeof content>,
  where: RecordPart,
  { registry }: Session,
): Promise<Uint8Array | string | null> {
  try {
    switch (encoding) {
      case 'null':
        return null;
      case 'text':
        return text;
      case 'json':
        JSON.parse(text);
        return text;
      case 'base64':
        return Buffer.from(atob(text), 'latin1');
      case 'schema':
        if (registry === undefined) throw new Error('this console has no schema registry');
        return await new RegistrySerde(registry, { json: true, version: 'latest' }).serialize(
          parseJson(text),
          where,
        );
    }
  } catch (error) {
    if (error instanceof ClientError || !(error instanceof Error)) throw error;
    throw new HttpError(
      422,
      `The ${where.part} cannot be encoded as ${encoding}: ${error.message}`,
    );
  }
}
