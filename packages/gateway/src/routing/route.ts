/** The gateway's routes: each gets its caller's session, is audited, and refuses tickets unless it checks them. */
import {
  HttpError,
  type Method,
  type NamesIn,
  parameter,
  type Route,
  type RouteDefinition,
  type RouteRequest,
  routeFor,
} from '@odradek/rest';
import * as z from 'zod/mini';
import type { Pool } from '../access/pool.ts';
import type { Session } from '../access/session.ts';
import type { Sessions, User } from '../access/sessions.ts';
import type { Ticket, Tickets } from '../access/tickets.ts';
import { codes, httpErrorOf } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { ConsumerInstance } from '../consumers/consumer-instance.ts';
import type { Queue } from '../consumers/queue.ts';
import type { Feed } from '../feeds/feed.ts';
import type { PageCache } from '../feeds/pages.ts';
import type { KeyIndex } from '../idempotency/key-index.ts';
import type { KeyedWriter } from '../idempotency/keyed-writer.ts';
import type { EventStreams } from '../push/event-stream.ts';
import type { Subscription } from '../push/subscription.ts';
import type { Counts } from './metrics.ts';
import type { Peers } from './peers.ts';

/** What all requests share. */
export interface Shared {
  readonly sessions: Sessions;
  readonly tickets: Tickets;
  readonly peers: Peers;
  readonly consumers: Pool<ConsumerInstance>;
  readonly queues: Pool<Queue>;
  readonly feeds: Pool<Feed>;
  readonly subscriptions: Pool<Subscription>;
  readonly pages: PageCache;
  readonly streams: EventStreams;
  readonly keys: KeyIndex;
  readonly keyed: KeyedWriter;
  readonly counts: Counts;
}

export interface Context {
  readonly shared: Shared;
  readonly user: User;
  readonly session: Session;
  /** If the request has come with one. It has the rights of its issuer, so the route must narrow them. */
  readonly ticket: Ticket | undefined;
}

export type GatewayRoute = Route<Shared>;

export function route<Line extends `${Method} /${string}`, Query, Body = undefined>(
  line: Line,
  definition: RouteDefinition<Context, NamesIn<Line>, Query, Body> & {
    readonly checksTicket?: boolean;
  },
): GatewayRoute {
  const { checksTicket = false } = definition;
  return routeFor<Shared>()(line, {
    ...definition,
    isAudited: true,
    async handle(request, shared) {
      const ticket = shared.tickets.of(request.incoming);
      if (ticket !== undefined && !checksTicket)
        throw new HttpError(codes.forbidden, 'A ticket is not enough for this request. Log in.');
      const user = shared.sessions.userOf(request.caller);
      try {
        const session = shared.sessions.of(user);
        return await definition.handle(request, { shared, user, session, ticket });
      } catch (error) {
        throw httpErrorOf(error);
      }
    },
  });
}

/** For our own API, where a misspelled `from` would skip records. Confluent's ignores unknown parameters. */
export function withStrictQuery(lenient: GatewayRoute): GatewayRoute {
  const known = Object.keys(lenient.query ?? {});
  return {
    ...lenient,
    handle(request, shared) {
      const [, search] = request.incoming.url?.split('?', 2) ?? [];
      for (const name of new URLSearchParams(search).keys())
        if (!known.includes(name) && name !== 'ticket')
          throw new HttpError(
            codes.badRequest,
            `The parameter ${name} is unknown. This request takes ${known.join(', ') || 'none'}.`,
          );
      return lenient.handle(request, shared);
    },
  };
}

/** A query parameter from `least` to `most`. */
export function between(least: number, most: number) {
  const expected = `expected a whole number from ${least} to ${most}`;
  const schema = z.optional(z.int(expected).check(z.gte(least), z.lte(most)));
  return parameter(schema, ([first = '']) => (first === '' ? undefined : Number(first)));
}

export const timeout = between(0, limits.waitMs);

export function oneOf<const Choice extends string>(choices: readonly [Choice, ...Choice[]]) {
  return parameter(z.optional(z.enum(choices)), ([first]) => first);
}

/** The address under which the caller has reached the gateway, also through a proxy. */
export function originOf({
  incoming: { headers, socket },
}: Pick<RouteRequest, 'incoming'>): string {
  const first = (name: string): string | undefined =>
    headers[name]?.toString().split(',', 1)[0]?.trim();
  const scheme = first('x-forwarded-proto') ?? ('encrypted' in socket ? 'https' : 'http');
  return `${scheme}://${first('x-forwarded-host') ?? headers.host ?? 'localhost'}`;
}
