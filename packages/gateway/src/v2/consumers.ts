/** The routes of consumers in the v2 API. Any gateway takes them, and passes them on to the consumer's owner. */
import { randomUUID } from 'node:crypto';
import {
  HttpError,
  integer,
  type Method,
  Reply,
  type RouteDefinition,
  type RouteRequest,
} from '@odradek/rest';
import { RE2JS, RE2JSException } from 're2js';
import * as z from 'zod/mini';
import { codes } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { partitionNumber, topicName } from '../base/names.ts';
import { Wait } from '../base/waiting.ts';
import { ConsumerInstance } from '../consumers/consumer-instance.ts';
import { formatsIn, mediaTypeOf, mediaTypes } from '../consumers/formats.ts';
import { recordSchema } from '../records/decoders.ts';
import { type GatewayRoute, originOf, route } from '../routing/route.ts';
import { consumerBody, settingsOf } from './consumer-settings.ts';

/** A new group waits three seconds for further members. */
const JOIN_MS_MAX = 15_000;
const BYTES_DEFAULT = 1024 * 1024;

const place = { topic: topicName, partition: partitionNumber };
const partitions = z.object({ partitions: z.array(z.object(place)) });
const offset = z.object({
  ...place,
  offset: z.int().check(z.gte(-1), z.lt(Number.MAX_SAFE_INTEGER)),
  metadata: z.nullish(z.string()),
});

export const consumerRoutes: readonly GatewayRoute[] = [
  route('POST /consumers/:group', {
    summary: 'Creates a consumer',
    body: consumerBody,
    response: z.object({ instance_id: z.string(), base_uri: z.string() }),
    async handle(request, { shared, session }) {
      const { group } = request.params;
      const name = request.body?.name ?? request.body?.id ?? `rest-consumer-${randomUUID()}`;
      const named = { ...request, bytes: Buffer.from(JSON.stringify({ ...request.body, name })) };
      const reply = await shared.peers.atOwner([group, name], named, () => {
        if (shared.consumers.find(session, [group, name]) !== undefined)
          throw new HttpError(codes.consumerExists, `The group ${group} has a consumer ${name}.`);
        const create = () => new ConsumerInstance(session, settingsOf(group, request.body));
        shared.consumers.findOrAdd(session, [group, name], create);
      });
      if (reply instanceof Reply && reply.status !== 200) return reply;
      const path = ['consumers', group, 'instances', name].map(inPath).join('/');
      return { instance_id: name, base_uri: `${originOf(request)}/${path}` };
    },
  }),
  instanceRoute('DELETE', '', {
    summary: 'Closes a consumer',
    handle: (_, instance) => instance.delete(),
  }),
  instanceRoute('POST', '/subscription', {
    summary: 'Subscribes to topics, or to those that match a pattern',
    body: z.object({ topics: z.nullish(z.array(topicName)), topic_pattern: z.nullish(z.string()) }),
    handle({ body: { topics, topic_pattern: pattern } }, instance) {
      if (topics && !pattern)
        return topics.length === 0 ? instance.unsubscribe() : instance.subscribe(topics);
      if (pattern && !topics) return instance.subscribe(compiled(pattern));
      throw new HttpError(codes.wrongState, 'A subscription has either topics or a topic_pattern.');
    },
  }),
  instanceRoute('GET', '/subscription', {
    summary: 'Lists the topics of the subscription',
    response: z.object({ topics: z.array(z.string()) }),
    handle: (_, { topics }) => ({ topics }),
  }),
  instanceRoute('DELETE', '/subscription', {
    summary: 'Ends the subscription',
    handle: (_, instance) => instance.unsubscribe(),
  }),
  instanceRoute('POST', '/assignments', {
    summary: 'Assigns partitions, without joining the group',
    body: partitions,
    handle: ({ body }, instance) => instance.assign(body.partitions),
  }),
  instanceRoute('GET', '/assignments', {
    summary: 'Lists the partitions that the consumer reads',
    response: partitions,
    handle: (_, { assignment }) => ({ partitions: assignment }),
  }),
  instanceRoute('POST', '/positions', {
    summary: 'Goes on at offsets, or at times',
    body: z.object({
      offsets: z.nullish(z.array(offset)),
      timestamps: z.nullish(
        z.array(z.object({ ...place, timestamp: z.iso.datetime({ offset: true }) })),
      ),
    }),
    async handle(request, instance) {
      const offsets = request.body.offsets ?? [];
      const times = request.body.timestamps ?? [];
      using wait = new Wait(request, JOIN_MS_MAX);
      await instance.seek([...offsets, ...times], wait, (consumer) => {
        for (const each of offsets) consumer.seek(each, each.offset);
        for (const each of times) consumer.seekToTime(Date.parse(each.timestamp), [each]);
      });
    },
  }),
  ...(['beginning', 'end'] as const).map((where) =>
    instanceRoute('POST', `/positions/${where}`, {
      summary: `Goes on at the ${where} of these partitions, or of all if the list is empty`,
      body: partitions,
      async handle(request, instance) {
        const { partitions: given } = request.body;
        using wait = new Wait(request, JOIN_MS_MAX);
        await instance.seek(given, wait, (consumer) =>
          consumer[where === 'end' ? 'seekToEnd' : 'seekToBeginning'](
            given.length > 0 ? given : consumer.assignment,
          ),
        );
      },
    }),
  ),
  instanceRoute('POST', '/offsets', {
    summary: 'Commits the records up to these offsets, or without a body all that were returned',
    body: z.optional(z.object({ offsets: z.optional(z.array(offset)) })),
    response: z.array(z.unknown()),
    async handle({ body }, instance) {
      await instance.commit(
        body?.offsets?.map(({ offset: last, metadata, ...each }) => ({
          ...each,
          offset: last + 1,
          metadata: metadata ?? undefined,
        })),
      );
      return [];
    },
  }),
  instanceRoute('GET', '/offsets', {
    summary: "Tells the group's committed offsets; without a body, of the consumer's partitions",
    body: z.optional(partitions),
    response: z.object({ offsets: z.array(offset) }),
    handle: async ({ body }, instance) => ({
      offsets: (await instance.committed(body?.partitions ?? instance.assignment)).map(
        ({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata }),
      ),
    }),
  }),
  instanceRoute('GET', '/records', {
    summary: 'Returns the next records',
    query: { timeout: integer, max_bytes: integer },
    response: z.array(recordSchema),
    responseTypes: mediaTypes,
    handle: read,
  }),
];

async function read(
  request: RouteRequest<string, Record<'timeout' | 'max_bytes', number | undefined>>,
  instance: ConsumerInstance,
): Promise<Reply> {
  if (request.incoming.method === 'HEAD') throw new HttpError(405, 'HEAD would skip the records.');
  const { format, timeoutMs: usualMs } = instance.settings;
  const accepted = formatsIn(request.incoming.headers.accept);
  if (accepted.length > 0 && !accepted.includes(format))
    throw new HttpError(
      codes.wrongFormat,
      `The consumer has the format ${format}, so Accept must have ${mediaTypeOf(format)}.`,
    );
  // To Confluent's proxy, -1 means the default.
  const { timeout = -1, max_bytes: bytes = -1 } = request.query;
  // Unless the caller has set a time, the first read waits for the group, and so is not empty.
  if (timeout < 0) {
    using joining = new Wait(request, JOIN_MS_MAX);
    await instance.untilJoined(joining);
  }
  using wait = new Wait(request, Math.min(timeout < 0 ? usualMs : timeout, limits.waitMs));
  const bytesMax = Math.min(bytes > 0 ? bytes : BYTES_DEFAULT, limits.responseBytes);
  const texts = await instance.read(bytesMax, wait);
  return new Reply(200, `[${texts.join(',')}]`, { 'content-type': mediaTypeOf(format) });
}

function instanceRoute<Query, Body = undefined>(
  method: Method,
  path: string,
  definition: RouteDefinition<ConsumerInstance, 'group' | 'instance', Query, Body>,
): GatewayRoute {
  const line = `${method} /consumers/:group/instances/:instance${path}`;
  return route(line as 'GET /:group/:instance', {
    ...definition,
    handle(request, { shared, session }) {
      const { group, instance: name } = request.params;
      return shared.peers.atOwner([group, name], request, () => {
        const instance = shared.consumers.find(session, [group, name]);
        if (instance !== undefined) return definition.handle(request, instance);
        throw new HttpError(
          codes.noConsumer,
          `The group ${group} has no consumer ${name} of this user. It ends with its gateway, or after ${limits.consumerIdleMs / 60_000} minutes without a request. Create it again.`,
        );
      });
    },
  });
}

function compiled(pattern: string): RE2JS {
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw new HttpError(codes.invalidPayload, `topic_pattern: ${error.message}`);
  }
}

function inPath(text: string): string {
  return encodeURIComponent(text.toWellFormed());
}
