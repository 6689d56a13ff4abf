/** Requests to a catalog server, with its login. Spec: Apache Iceberg's REST catalog API. */

import {
  type HttpResponse,
  type HttpRoute,
  NoResponseError,
  sendHttp,
} from '@odradek/world/node/http';
import type { HttpLogin } from '@odradek/world/text';
import * as z from 'zod/mini';
import { jsonText, type Properties, parseJson } from '../format/metadata.ts';
import type { TableProblemCode } from '../format/problems.ts';
import { TableFailure } from '../format/table-error.ts';

export type RestLogin =
  | { readonly kind: 'none' }
  | { readonly kind: 'fixed'; readonly login: HttpLogin }
  | {
      readonly kind: 'client-credentials';
      readonly tokenUrl: string | undefined;
      readonly form: Properties;
    };

export interface RestSettings {
  readonly uri: string;
  readonly warehouse: string | undefined;
  readonly login: RestLogin;
  readonly headers: Properties;
  readonly route: HttpRoute;
  readonly signal: AbortSignal;
}

interface Response {
  readonly status: number;
  readonly json: unknown;
}

const TIMEOUT_MS = 60_000;
const UNAUTHORIZED = [401, 419];
const texts = z.optional(z.record(z.string(), z.string()));
const serverConfig = z.object({ defaults: texts, overrides: texts });
const issuedToken = z.object({
  access_token: z.string(),
  expires_in: z.optional(z.coerce.number()),
});
const failure = z.object({ error: z.object({ message: z.string() }) });

export class RestClient {
  readonly #settings: RestSettings;
  readonly #base: string;
  #config: Properties | undefined;
  #token: { readonly token: string; readonly renewalMs: number } | undefined;

  constructor(settings: RestSettings) {
    this.#settings = settings;
    this.#base = `${settings.uri.replace(/\/+$/, '')}/v1`;
  }

  /** What the server tells all of its clients. */
  async config(): Promise<Properties> {
    if (this.#config !== undefined) return this.#config;
    const { warehouse } = this.#settings;
    const query = warehouse === undefined ? '' : `?${new URLSearchParams({ warehouse })}`;
    const { json } = await this.#ask('GET', `${this.#base}/config${query}`, undefined, []);
    const { data } = serverConfig.safeParse(json);
    if (data === undefined)
      throw new TableFailure(
        'iceberg.catalog-refused',
        `${this.#base} does not respond like Iceberg's REST catalog`,
      );
    return (this.#config = { ...data.defaults, ...data.overrides });
  }

  /** Never repeats a request that may have had its effect. Rejects unless the status is 2xx or `tolerated`. */
  async ask(path: string, body: unknown, tolerated: readonly number[]): Promise<Response> {
    const { prefix } = await this.config();
    const url = [this.#base, ...(prefix ? [prefix] : []), path].join('/');
    return this.#ask(body === undefined ? 'GET' : 'POST', url, body, tolerated);
  }

  async #ask(
    method: string,
    url: string,
    body: unknown,
    tolerated: readonly number[],
  ): Promise<Response> {
    const send = async (): Promise<HttpResponse> =>
      this.#send(method, url, {
        login: await this.#login(),
        headers: {
          'content-type': 'application/json',
          'x-iceberg-access-delegation': 'vended-credentials',
        },
        body: body === undefined ? undefined : jsonText(body),
      });
    let response = await send();
    if (UNAUTHORIZED.includes(response.status) && this.#token !== undefined) {
      this.#token = undefined;
      response = await send();
    }
    const { status } = response;
    if (status < 300 || tolerated.includes(status)) return { status, json: jsonIn(response) };
    const advice = UNAUTHORIZED.includes(status)
      ? '. Check the login: iceberg.catalog.credential or iceberg.catalog.token'
      : '';
    throw new TableFailure(codeOf(status), `${refusalText(method, url, response)}${advice}`);
  }

  async #login(): Promise<HttpLogin | undefined> {
    const { login } = this.#settings;
    if (login.kind !== 'client-credentials')
      return login.kind === 'fixed' ? login.login : undefined;
    if (this.#token !== undefined && performance.now() < this.#token.renewalMs) return this.#token;
    const url = login.tokenUrl ?? `${this.#base}/oauth/tokens`;
    const response = await this.#send('POST', url, {
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      body: String(new URLSearchParams({ grant_type: 'client_credentials', ...login.form })),
    });
    // OAuth refuses a wrong client or scope with 400.
    if (response.status >= 300)
      throw new TableFailure(
        response.status === 400 ? 'iceberg.catalog-denied' : codeOf(response.status),
        `${refusalText('POST', url, response)}. Check iceberg.catalog.credential and iceberg.catalog.scope`,
      );
    const { data } = issuedToken.safeParse(jsonIn(response));
    if (data === undefined)
      throw new TableFailure(
        'iceberg.catalog-refused',
        `the response of ${url} has no access_token`,
      );
    const lifeMs = 1000 * (data.expires_in ?? Number.POSITIVE_INFINITY);
    this.#token = {
      token: data.access_token,
      renewalMs: performance.now() + 0.8 * lifeMs,
    };
    return this.#token;
  }

  async #send(
    method: string,
    url: string,
    {
      headers,
      ...request
    }: { headers: Properties; body: string | undefined; login?: HttpLogin | undefined },
  ): Promise<HttpResponse> {
    const { route, signal } = this.#settings;
    const all = { ...headers, ...this.#settings.headers };
    try {
      return await sendHttp(url, {
        ...route,
        ...request,
        method,
        headers: all,
        signal,
        timeoutMs: TIMEOUT_MS,
      });
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error;
      throw new TableFailure(
        'iceberg.catalog-unavailable',
        `${method} ${url} failed: ${error.message}`,
        { cause: error },
      );
    }
  }
}

function codeOf(status: number): TableProblemCode {
  if (UNAUTHORIZED.includes(status) || status === 403) return 'iceberg.catalog-denied';
  return status >= 500 || status === 429
    ? 'iceberg.catalog-unavailable'
    : 'iceberg.catalog-refused';
}

function jsonIn({ body }: HttpResponse): unknown {
  try {
    return parseJson(body.toString());
  } catch {
    return undefined;
  }
}

function refusalText(method: string, url: string, response: HttpResponse): string {
  const message =
    failure.safeParse(jsonIn(response)).data?.error.message ?? response.body.toString();
  return `${method} ${url} was answered with ${response.status}: ${message.slice(0, 300).trim() || response.statusText}`;
}
