/**
 * A service on localhost needs no password, but any web page can make a browser send requests to
 * it. These checks refuse such requests.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { publicNameRefusal } from '@odradek/world/text';
import { HttpError } from './http-error.ts';
import { Reply } from './reply.ts';

/** Against cross-site request forgery. Programs send neither of the two headers. */
export function refuseOtherOrigins(request: IncomingMessage): void {
  if (request.method === 'GET' || request.method === 'HEAD' || !isFromOtherSite(request)) return;
  throw new HttpError(403, 'Pages of other sites may not send requests here.');
}

/**
 * Returns whether the request is from a page of one of these origins, and throws for any other site. Cookies and
 * remembered passwords are not allowed, so a page gets only what its own credentials give. Spec: Fetch, CORS.
 */
export function admitOrigin(
  request: IncomingMessage,
  response: ServerResponse,
  origins: readonly string[],
): boolean {
  if (!isFromOtherSite(request)) return false;
  const { origin } = request.headers;
  if (origin === undefined || !(origins.includes(origin) || origins.includes('*')))
    throw new HttpError(
      403,
      `Pages of ${origin ?? 'other sites'} are not among the allowed origins.`,
    );
  response.setHeader('access-control-allow-origin', origin).setHeader('vary', 'origin');
  return true;
}

export const preflightReply: Reply = new Reply(204, '', {
  'access-control-allow-methods': 'GET, POST, PUT, PATCH, DELETE',
  // The star is for names that a route cannot list, such as those of CloudEvents. It does not cover `authorization`.
  'access-control-allow-headers': 'authorization, content-type, last-event-id, *',
  'access-control-max-age': '600',
});

function isFromOtherSite({ headers }: IncomingMessage): boolean {
  const { origin, host, 'sec-fetch-site': site } = headers;
  return site === undefined
    ? origin !== undefined && URL.parse(origin)?.host !== host
    : site !== 'same-origin' && site !== 'none';
}

export function refusePublicNames({ headers: { host = '' } }: IncomingMessage): void {
  const refusal = publicNameRefusal(host);
  if (refusal !== undefined) throw new HttpError(403, refusal);
}
