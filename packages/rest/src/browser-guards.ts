/**
 * A service on localhost needs no password, but any web page can make a browser send requests to
 * it. These checks refuse such requests.
 */
import type { IncomingMessage } from 'node:http';
import { HttpError } from './http-error.ts';

/** Addresses, and names that nobody can register in the public DNS. */
const privateHost = /^(?:[\w-]*|[\d.]+|\[[\da-f:.]+\]|[\w.-]+\.(?:localhost|internal))(?::\d+)?$/i;

/** Against cross-site request forgery. Programs send neither of the two headers. */
export function refuseOtherOrigins({ method, headers }: IncomingMessage): void {
  if (method === 'GET' || method === 'HEAD') return;
  const { origin, host, 'sec-fetch-site': site } = headers;
  const isOwn =
    site === undefined
      ? origin === undefined || URL.parse(origin)?.host === host
      : site === 'same-origin' || site === 'none';
  if (!isOwn) throw new HttpError(403, 'Pages of other sites may not send requests here.');
}

/** Against DNS rebinding, where a site points its own name at 127.0.0.1. */
export function refusePublicNames({ headers: { host = '' } }: IncomingMessage): void {
  if (privateHost.test(host)) return;
  throw new HttpError(
    403,
    `This service listens on localhost, and does not answer as ${host}. ` +
      'A proxy in front of it must send "Host: localhost".',
  );
}
