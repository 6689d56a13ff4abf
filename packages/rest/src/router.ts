/** Takes a request through its steps: route, login, validation, the route's function, audit. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Report } from '@odradek/world';
import findMyWay, { type HTTPMethod } from 'find-my-way';
import * as z from 'zod/mini';
import { type AccessControl, Caller } from './access.ts';
import { Bodies, parseBody } from './bodies.ts';
import { admitOrigin, preflightReply, refuseOtherOrigins } from './browser-guards.ts';
import { HttpError } from './http-error.ts';
import { addressOf, Logins } from './logins.ts';
import { Reply, send } from './reply.ts';
import type { Route } from './route.ts';

export interface RouterOptions<Service> {
  readonly routes: readonly Route<Service>[];
  readonly service: Service;
  readonly report: Report;
  /** Without it, everybody may do everything. */
  readonly access?: AccessControl | undefined;
  /** The media types of JSON responses that clients can ask for; the first is the default. */
  readonly contentTypes?: readonly string[];
  /** Bodies may come with gzip, and other encodings are refused. A route that reads a stream sees to that itself. */
  readonly inflatesBodies?: boolean;
  /** Changes the URL before its route is looked up. */
  readonly rewrite?: (url: string) => string;
  /** The sites whose pages may call the service, or `*`. With a list, even an empty one, others may not even GET. */
  readonly origins?: readonly string[];
  /** May change a request before its route and login are looked at. */
  readonly prepare?: (request: IncomingMessage) => Promise<void> | undefined;
  /** Replaces the usual response to an error, if it returns one. */
  readonly refusal?: (error: HttpError, request: IncomingMessage) => Reply | undefined;
}

interface Match<Service> {
  readonly route: Route<Service>;
  readonly params: Readonly<Record<string, string>>;
  readonly search: Readonly<Record<string, string | readonly string[]>>;
}

const PARAMETER_LENGTH_MAX = 4096;
const noBytes = Buffer.alloc(0);
const inEnglish = { error: z.locales.en().localeError };

export class Router<Service> {
  readonly #options: RouterOptions<Service>;
  readonly #logins: Logins | undefined;
  readonly #bodies = new Bodies();
  readonly #tree = findMyWay({
    ignoreTrailingSlash: true,
    ignoreDuplicateSlashes: true,
    maxParamLength: PARAMETER_LENGTH_MAX,
  });

  constructor(options: RouterOptions<Service>) {
    this.#options = options;
    this.#logins = options.access && new Logins(options.access);
    for (const route of options.routes) this.#tree.on(route.method, route.path, () => {}, route);
  }

  /** Never rejects. */
  readonly handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const reply = await this.#reply(request, response).catch((error: unknown) =>
      this.#failure(error, request),
    );
    try {
      await send(response, reply, this.#contentType(request));
    } catch (error) {
      this.#options.report.debug('a response was not sent to its end', { error: String(error) });
      response.destroy();
    }
  };

  async #reply(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    const { access, origins } = this.#options;
    if (origins === undefined) refuseOtherOrigins(request);
    else if (admitOrigin(request, response, origins) && request.method === 'OPTIONS')
      return preflightReply;
    const preparing = this.#options.prepare?.(request);
    if (preparing !== undefined) await preparing;
    const match = this.#match(request);
    const { method, path, isPublic = false, isAudited = false } = match.route;
    const identity = isPublic ? undefined : await this.#logins?.identityOf(request);
    const caller = new Caller(access, identity, addressOf(request));
    const reply = await this.#run(match, caller, request, response).catch((error: unknown) =>
      this.#failure(error, request),
    );
    if (isAudited || reply.status === 403) {
      access?.audit({
        sender: caller,
        api: `${method} ${path}`,
        url: request.url ?? '',
        permission: caller.demanded,
        status: reply.status,
      });
    }
    return reply;
  }

  #match({ method = 'GET', url = '/' }: IncomingMessage): Match<Service> {
    const target = this.#options.rewrite?.(url) ?? url;
    const found = this.#tree.find((method === 'HEAD' ? 'GET' : method) as HTTPMethod, target);
    if (found !== null) {
      const params = found.params as Record<string, string>;
      return { route: found.store, params, search: found.searchParams };
    }
    const hasPath = this.#options.routes.some((route) => this.#tree.find(route.method, target));
    if (hasPath) throw new HttpError(405, 'HTTP 405 Method Not Allowed');
    throw new HttpError(404, 'HTTP 404 Not Found');
  }

  async #run(
    match: Match<Service>,
    caller: Caller,
    incoming: IncomingMessage,
    outgoing: ServerResponse,
  ): Promise<Reply> {
    const { route, params } = match;
    const query = queryOf(match);
    const { body: schema, reads = 'json' } = route;
    const hasBytes = schema !== undefined && reads !== 'stream';
    const bytes = hasBytes ? await this.#bodyOf(incoming) : noBytes;
    try {
      const body =
        hasBytes && reads === 'json'
          ? validated(schema, await parseBody(bytes, incoming.headers['content-type']), 422, 'body')
          : undefined;
      const request = { params, query, body, caller, bytes, incoming, outgoing };
      const result = await route.handle(request, this.#options.service);
      if (result instanceof Reply) return result;
      return result === undefined ? new Reply(204) : Reply.json(200, result);
    } finally {
      this.#bodies.release(bytes);
    }
  }

  #bodyOf(request: IncomingMessage): Promise<Buffer> {
    const bodies = this.#bodies;
    return this.#options.inflatesBodies ? bodies.readInflated(request) : bodies.read(request);
  }

  #failure(error: unknown, request: IncomingMessage): Reply {
    if (error instanceof HttpError) {
      const own = this.#options.refusal?.(error, request);
      if (own !== undefined) return own;
      const { status, code, message } = error;
      const challenge = { 'www-authenticate': 'Basic realm="Odradek", charset="UTF-8"' };
      return Reply.json(status, { error_code: code, message }, status === 401 ? challenge : {});
    }
    const stack = error instanceof Error ? error.stack : String(error);
    this.#options.report.error('an HTTP request failed', { error: stack });
    return this.#failure(
      new HttpError(500, "Internal Server Error. See the server's log."),
      request,
    );
  }

  #contentType({ headers: { accept = '' } }: IncomingMessage): string {
    const { contentTypes = [] } = this.#options;
    const asked = contentTypes.find((type) => accept.includes(type));
    return asked ?? contentTypes[0] ?? 'application/json';
  }
}

function queryOf<Service>({ route, search }: Match<Service>): Record<string, unknown> {
  const query: Record<string, unknown> = {};
  for (const [name, { schema, read }] of Object.entries(route.query ?? {})) {
    const given = search[name];
    query[name] =
      given === undefined ? read([]) : validated(schema, read([given].flat()), 400, name);
  }
  return query;
}

/** Throws an `HttpError` with this status. */
export function validated<Value>(
  schema: z.core.$ZodType<Value>,
  value: unknown,
  status: number,
  name: string,
): Value {
  const result = z.safeParse(schema, value, inEnglish);
  if (result.success) return result.data;
  const [first] = result.error.issues;
  throw new HttpError(status, `${[name, ...(first?.path ?? [])].join('.')}: ${first?.message}`);
}
