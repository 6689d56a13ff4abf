/** Issues tickets. */
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { codes } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { topicName } from '../base/names.ts';
import { type GatewayRoute, route } from '../routing/route.ts';

const SECONDS_DEFAULT = 300;
/** Proxies commonly refuse a request line of more than 8 KiB. */
const LENGTH_MAX = 6000;

export const ticketRoutes: readonly GatewayRoute[] = [
  route('POST /tickets', {
    summary: "Issues a ticket with a part of the caller's rights, for the query parameter `ticket`",
    body: z.strictObject({
      read: z.optional(z.array(topicName)),
      write: z.optional(z.array(topicName)),
      keys: z.optional(z.array(z.string())),
      statements: z.optional(z.array(z.string())),
      seconds: z.optional(z.int().check(z.gte(1), z.lte(limits.ticketSeconds))),
    }),
    response: z.object({ ticket: z.string(), expires_at: z.iso.datetime() }),
    async handle({ body, incoming }, { shared, user }) {
      const { read = [], write = [], keys, statements = [], seconds = SECONDS_DEFAULT } = body;
      if (read.length + write.length + statements.length === 0)
        throw new HttpError(
          codes.invalidPayload,
          'The ticket would allow nothing. Name topics under "read" or "write", or "statements".',
        );
      const expiresAtMs = Math.min(Date.now() + seconds * 1000, user.expiresAtMs ?? Infinity);
      const ticket = await shared.tickets.issue({
        ticket: { read, write, keys, statements, expiresAtMs },
        authorization: user.login && incoming.headers.authorization,
      });
      if (ticket.length > LENGTH_MAX)
        throw new HttpError(
          codes.tooLarge,
          `The ticket would have ${ticket.length} characters, and a URL has room for ${LENGTH_MAX}. Name less in it.`,
        );
      return { ticket, expires_at: new Date(expiresAtMs).toISOString() };
    },
  }),
];
