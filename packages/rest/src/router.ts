/** Takes a request through its steps: route, login, validation, the route's function, audit. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Report } from '@odradek/world';
import findMyWay, { type HTTPMethod } from 'find-my-way';
import * as z from 'zod/mini';
import { type AccessControl, ANONYMOUS, Caller } from './access.ts';
import { Bodies, parseBody } from './bodies.ts';
import { refuseOtherOrigins } from './browser-guards.ts';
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
  /** Changes the URL before its route is looked up. */
  readonly rewrite?: (url: string) => string;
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
    const reply = await this.#reply(request, response).catch(this.#failure);
    try {
      await send(response, reply, this.#contentType(request));
    } catch (error) {
      this.#options.report.debug('a response was not sent to its end', { error: String(error) });
      response.destroy();
    }
  };

  async #reply(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    refuseOtherOrigins(request);
    const match = this.#match(request);
    const { method, path, isPublic = false, isAudited = false } = match.route;
    const { access } = this.#options;
    const clientAddress = addressOf(request);
    const principal = isPublic ? undefined : await this.#logins?.principalOf(request);
    const caller = new Caller(access, { principal: principal ?? ANONYMOUS, clientAddress });
    const reply = await this.#run(match, caller, request, response).catch(this.#failure);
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
    const bytes = route.body === undefined ? noBytes : await this.#bodies.read(incoming);
    try {
      const json = await parseBody(bytes, incoming.headers['content-type']);
      const body = route.body && validated(route.body, json, 422, 'body');
      const request = { params, query, body, caller, bytes, incoming, outgoing };
      const result = await route.handle(request, this.#options.service);
      if (result instanceof Reply) return result;
      return result === undefined ? new Reply(204) : Reply.json(200, result);
    } finally {
      this.#bodies.release(bytes);
    }
  }

  readonly #failure = (error: unknown): Reply => {
    if (error instanceof HttpError) {
      const { status, code, message } = error;
      const challenge = { 'www-authenticate': 'Basic realm="Odradek", charset="UTF-8"' };
      return Reply.json(status, { error_code: code, message }, status === 401 ? challenge : {});
    }
    const stack = error instanceof Error ? error.stack : String(error);
    this.#options.report.error('an HTTP request failed', { error: stack });
    return this.#failure(new HttpError(500, "Internal Server Error. See the server's log."));
  };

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

function validated(schema: z.core.$ZodType, value: unknown, status: number, name: string): unknown {
  const result = z.safeParse(schema, value, inEnglish);
  if (result.success) return result.data;
  const [first] = result.error.issues;
  throw new HttpError(status, `${[name, ...(first?.path ?? [])].join('.')}: ${first?.message}`);
}
