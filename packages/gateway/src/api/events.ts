/** Server-sent events for topics and for SQL subscriptions. */
import { HttpError, parameter, text } from '@odradek/rest';
import { isSubscription, statementsOf } from '@odradek/sql';
import * as z from 'zod/mini';
import { demand } from '../access/tickets.ts';
import { codes } from '../base/errors.ts';
import { topicName } from '../base/names.ts';
import { Subscription } from '../push/subscription.ts';
import { TopicViewer } from '../push/topic-viewer.ts';
import { type Context, type GatewayRoute, route } from '../routing/route.ts';
import { beginReading, readingQuery } from './cursors.ts';

const TOPICS_MAX = 50;

const topics = parameter(z.array(topicName).check(z.maxLength(TOPICS_MAX)), (values) => [
  ...new Set(values.flatMap((value) => value.split(','))),
]);

const events = {
  response: z.string(),
  responseTypes: ['text/event-stream'],
  checksTicket: true,
};

export const pushRoutes: readonly GatewayRoute[] = [
  route('GET /events', {
    summary: 'Pushes the committed records of topics, from Last-Event-ID or a cursor on',
    query: { topic: topics, ...readingQuery },
    ...events,
    async handle(request, context) {
      const { query, incoming } = request;
      if (query.topic.length === 0)
        throw new HttpError(codes.badRequest, 'Name a topic, as in /events?topic=orders.');
      const cursor = incoming.headers['last-event-id']?.toString() || query.cursor;
      const begun = await beginReading(context, query.topic, { ...query, cursor });
      return context.shared.streams.reply(
        request,
        expiryOf(context),
        (stream) => new TopicViewer(stream, begun),
      );
    },
  }),
  route('GET /sql/events', {
    summary: 'Pushes the present rows of a query, and then their changes',
    query: { statement: text, ticket: text },
    ...events,
    async handle(request, context) {
      const { shared, session, ticket } = context;
      const { statement: given = '' } = request.query;
      demand(ticket, 'statements', [given]);
      if (statementsOf(given).length !== 1)
        throw new HttpError(
          codes.badRequest,
          'statement must be one query, or the name of a view.',
        );
      // So nothing that changes anything can run.
      const statement = isSubscription(given) ? given : `SUBSCRIBE ${given}`;
      const subscription = shared.subscriptions.findOrAdd(
        session,
        [statement],
        () => new Subscription(session, statement, shared.streams),
      );
      await subscription.ready;
      return shared.streams.reply(request, expiryOf(context), (stream) => subscription.add(stream));
    },
  }),
];

function expiryOf({ user, ticket }: Context): number {
  return Math.min(user.expiresAtMs ?? Infinity, ticket?.expiresAtMs ?? Infinity);
}
