/** Signing in and out. The browser only gets a random id, in a cookie that scripts cannot read. */
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { HttpError, Reply } from '@odradek/rest';
import * as z from 'zod/mini';
import { name } from '../operations/operation.ts';
import type { Oidc } from '../sessions/oidc.ts';
import { type Parts, route, throwExplained } from './route.ts';

type Cookie = 'session' | 'state';

export const loginRoutes = [
  route('POST /api/signIn', {
    summary: 'Signs in with a password',
    body: z.object({ username: name, password: name }),
    handle: async ({ body, incoming }, { sessions }) => {
      const id = await sessions
        .signIn({ type: 'password', ...body }, body.username)
        .catch(throwExplained);
      return new Reply(204, '', setCookie(incoming, 'session', id));
    },
  }),
  route('POST /api/beginOidc', {
    summary: "Returns the address of the identity provider's sign-in page",
    body: z.object({ redirectUrl: z.url().check(z.maxLength(1024)) }),
    handle: async ({ body, incoming }, parts) => {
      const { url, state } = await oidcOf(parts).begin(body.redirectUrl);
      return Reply.json(200, { url }, setCookie(incoming, 'state', state));
    },
  }),
  route('POST /api/finishOidc', {
    summary: 'Signs in with the query that the identity provider sent the browser back with',
    body: z.object({ search: name }),
    handle: async ({ body, incoming }, parts) => {
      const { token, name, lifetimeMs } = await oidcOf(parts).finish(
        cookieOf(incoming, 'state'),
        body.search,
        parts.options.subjectClaim,
      );
      const id = await parts.sessions
        .signIn({ type: 'token', token }, name, lifetimeMs)
        .catch(throwExplained);
      return new Reply(204, '', setCookie(incoming, 'session', id));
    },
  }),
  route('POST /api/signOut', {
    summary: 'Ends the session',
    handle: ({ incoming }, { sessions }) => sessions.signOut(cookieOf(incoming, 'session')),
  }),
];

/** Has no `WWW-Authenticate`, with which browsers would show a dialog of their own. */
export function loginNeeded({ options, oidc }: Parts): Reply {
  const hasPassword = options.loginMechanisms?.some((each) => each !== 'OAUTHBEARER');
  return Reply.json(401, {
    error_code: 401,
    message: 'Sign in first.',
    hasPassword,
    hasOidc: oidc !== undefined,
  });
}

export function cookieOf(request: IncomingMessage, cookie: Cookie): string {
  const start = `${nameOf(request, cookie)}=`;
  return (
    request.headers.cookie
      ?.split(/;\s*/)
      .find((each) => each.startsWith(start))
      ?.slice(start.length) ?? ''
  );
}

/** Without a `Path`, it applies to the API's folder, wherever a proxy has put that. */
function setCookie(request: IncomingMessage, cookie: Cookie, value: string) {
  const isSecure =
    request.socket instanceof TLSSocket || request.headers.origin?.startsWith('https:');
  return {
    'set-cookie': `${nameOf(request, cookie)}=${value}; HttpOnly; SameSite=Strict${isSecure ? '; Secure' : ''}`,
  };
}

/** All ports of a host share their cookies. */
function nameOf({ socket }: IncomingMessage, cookie: Cookie): string {
  return `odradek-${cookie}-${socket.localPort}`;
}

function oidcOf({ oidc }: Parts): Oidc {
  if (oidc === undefined) throw new HttpError(404, 'This console has no identity provider.');
  return oidc;
}
