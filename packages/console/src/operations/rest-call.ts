/** Calls the REST API of the schema registry or of Connect, with the user's own credentials. */
import { type IncomingMessage, request as overHttp } from 'node:http';
import { request as overHttps } from 'node:https';
import { text } from 'node:stream/consumers';
import { HttpError, type Login } from '@odradek/rest';
import { contextOptions } from '@odradek/world/node/tls';
import { type Session, TIMEOUT_MS } from '../sessions/session.ts';

type Method = 'GET' | 'POST' | 'PUT' | 'DELETE';

export function restCaller(service: 'registry' | 'connect') {
  const title = service === 'registry' ? 'The schema registry' : 'Connect';
  return async <Result = void>(
    { options, user }: Session,
    method: Method,
    path: string,
    body?: object,
  ): Promise<Result> => {
    const address = options[service];
    if (address === undefined) throw new HttpError(404, `${title} is not set up for this console.`);
    const request = address.url.startsWith('https:') ? overHttps : overHttp;
    const headers = {
      'content-type': 'application/json',
      ...(user && { authorization: authorizationOf(user.login) }),
    };
    const how = {
      method,
      headers,
      signal: AbortSignal.timeout(TIMEOUT_MS),
      ...contextOptions(address.tls ?? {}),
    };
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request(address.url.replace(/\/$/, '') + path, how, resolve)
          .on('error', reject)
          .end(JSON.stringify(body));
      });
      const json = JSON.parse((await text(response)) || 'null');
      const { statusCode = 502 } = response;
      if (statusCode < 300) return json;
      // To the browser, 401 would mean that its session has ended.
      throw new HttpError(
        statusCode === 401 ? 403 : statusCode,
        json?.message ?? `${title} answered with status ${statusCode}.`,
      );
    } catch (error) {
      if (error instanceof HttpError) throw error;
      throw new HttpError(502, `${title} cannot be reached: ${String(error)}`);
    }
  };
}

/** Makes each inserted name one segment of the path. */
export function path(parts: TemplateStringsArray, ...names: readonly (string | number)[]): string {
  if (names.includes('.') || names.includes('..'))
    throw new HttpError(422, 'A name cannot be "." or "..".');
  return String.raw(parts, ...names.map((name) => encodeURIComponent(String(name).toWellFormed())));
}

function authorizationOf(login: Login): string {
  if (login.type === 'token') return `Bearer ${login.token}`;
  return `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}`;
}
