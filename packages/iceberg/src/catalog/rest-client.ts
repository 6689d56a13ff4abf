/** Requests to a catalog server, with its login. Spec: Apache Iceberg's REST catalog API. */

import { isDeepStrictEqual } from 'node:util';
import type { TokenSource } from '@odradek/object-store/google';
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
import { type Keys, type Request, type Signing, signedHeaders } from './rest-signing.ts';

export type RestLogin =
  | { readonly kind: 'none' }
  | { readonly kind: 'fixed'; readonly login: HttpLogin }
  | {
      readonly kind: 'client-credentials';
      readonly tokenUrl: string | undefined;
      readonly form: Properties;
    }
  | ({ readonly kind: 'sigv4' } & Signing)
  | { readonly kind: 'google'; readonly tokens: TokenSource };

export interface RestSettings {
  readonly uri: string;
  readonly warehouse: string | undefined;
  readonly login: RestLogin;
  readonly headers: Properties;
  readonly route: HttpRoute;
  readonly signal: AbortSignal;
  /** The sink then does not ask the catalog for credentials to the store. */
  readonly hasOwnKeys?: boolean;
}

/** What shows the catalog who asks. */
type Proof =
  { readonly login: HttpLogin | undefined } | { readonly keys: Keys; readonly signing: Signing };

interface Response {
  readonly status: number;
  readonly json: unknown;
}

const TIMEOUT_MS = 60_000;
const UNAUTHORIZED = [401, 419];
const BAD_REQUEST = 400;
const FORBIDDEN = 403;
const DELEGATION = 'x-iceberg-access-delegation';
const texts = z.optional(z.record(z.string(), z.string()));
const serverConfig = z.object({ defaults: texts, overrides: texts });
const issuedToken = z.object({
  access_token: z.string(),
  expires_in: z.optional(z.coerce.number()),
});
const failure = z.object({ error: z.object({ message: z.string() }) });
const failureOfAmazon = z.object({ message: z.string() });

export class RestClient {
  readonly #settings: RestSettings;
  readonly #base: string;
  #config: Properties | undefined;
  #token: { readonly token: string; readonly renewalMs: number } | undefined;
  /** Which requests ask for credentials to the store. */
  #delegation: 'none' | 'loads' | 'all';

  constructor(settings: RestSettings) {
    this.#delegation = settings.hasOwnKeys ? 'none' : 'loads';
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
    return this.#ask(body === undefined ? 'GET' : 'POST', await this.#urlOf(path), body, tolerated);
  }

  /** Like `ask`, for a table with the credentials to its store. A catalog that cannot vend them may refuse that, and is asked again. */
  async load(path: string, tolerated: readonly number[]): Promise<Response> {
    const url = await this.#urlOf(path);
    if (this.#delegation !== 'loads') return this.#ask('GET', url, undefined, tolerated);
    const response = await this.#exchange(requestOf('GET', url, undefined, 'vended'));
    if (response.status !== BAD_REQUEST && response.status !== FORBIDDEN)
      return this.#checked('GET', url, response, tolerated);
    const plain = await this.#ask('GET', url, undefined, tolerated);
    if (plain.status < 300 && this.#delegation === 'loads') this.#delegation = 'none';
    return plain;
  }

  async #urlOf(path: string): Promise<string> {
    const { prefix } = await this.config();
    return [this.#base, ...(prefix ? [prefix] : []), path].join('/');
  }

  async #ask(
    method: string,
    url: string,
    body: unknown,
    tolerated: readonly number[],
  ): Promise<Response> {
    const access = this.#delegation === 'all' ? 'vended' : 'own';
    const response = await this.#exchange(requestOf(method, url, body, access));
    // BigQuery's catalog, if it vends credentials, wants the header with every request about a table.
    const wantsHeader =
      response.status === BAD_REQUEST && messageIn(response).toLowerCase().includes(DELEGATION);
    if (access === 'vended' || !wantsHeader) return this.#checked(method, url, response, tolerated);
    this.#delegation = 'all';
    return this.#ask(method, url, body, tolerated);
  }

  #checked(
    method: string,
    url: string,
    response: HttpResponse,
    tolerated: readonly number[],
  ): Response {
    const { status } = response;
    if (status < 300 || tolerated.includes(status)) return { status, json: jsonIn(response) };
    const advice = adviceFor(status, this.#settings.login);
    throw new TableFailure(codeOf(status), `${refusalText(method, url, response)}${advice}`);
  }

  /** Sends the request again if its login was refused, and there is a newer one. */
  async #exchange(request: Request): Promise<HttpResponse> {
    const { kind } = this.#settings.login;
    const proof = await this.#proof({ forceRefresh: false });
    const response = await this.#send(request, proof);
    const isRefused =
      UNAUTHORIZED.includes(response.status) || (kind === 'sigv4' && response.status === FORBIDDEN);
    if (!isRefused) return response;
    const renewed = await this.#proof({ forceRefresh: true });
    return isDeepStrictEqual(renewed, proof) ? response : this.#send(request, renewed);
  }

  async #proof(how: { readonly forceRefresh: boolean }): Promise<Proof> {
    const { login } = this.#settings;
    const denied = (cause: Error): never => {
      throw new TableFailure(
        'iceberg.catalog-denied',
        `cannot log in to ${this.#base}: ${cause.message}`,
        { cause },
      );
    };
    if (login.kind === 'sigv4')
      return { keys: await login.credentials(how).catch(denied), signing: login };
    if (login.kind === 'google') return { login: { token: await login.tokens(how).catch(denied) } };
    if (how.forceRefresh) this.#token = undefined;
    return { login: await this.#login() };
  }

  async #login(): Promise<HttpLogin | undefined> {
    const { login } = this.#settings;
    if (login.kind !== 'client-credentials')
      return login.kind === 'fixed' ? login.login : undefined;
    if (this.#token !== undefined && performance.now() < this.#token.renewalMs) return this.#token;
    const url = login.tokenUrl ?? `${this.#base}/oauth/tokens`;
    const response = await this.#send({
      method: 'POST',
      url,
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      body: String(new URLSearchParams({ grant_type: 'client_credentials', ...login.form })),
    });
    // OAuth refuses a wrong client or scope with 400.
    if (response.status >= 300)
      throw new TableFailure(
        response.status === BAD_REQUEST ? 'iceberg.catalog-denied' : codeOf(response.status),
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

  async #send(request: Request, proof: Proof = { login: undefined }): Promise<HttpResponse> {
    const { route, signal } = this.#settings;
    const { method, url, body } = request;
    const headers: Record<string, string> = { ...request.headers, ...this.#settings.headers };
    if (headers[DELEGATION] === '') delete headers[DELEGATION];
    const sent =
      'keys' in proof
        ? { headers: await signedHeaders({ ...request, headers }, proof.signing, proof.keys) }
        : { headers, login: proof.login };
    try {
      return await sendHttp(url, {
        ...route,
        ...sent,
        method,
        body,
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

function requestOf(method: string, url: string, body: unknown, access: 'vended' | 'own'): Request {
  const headers = {
    'content-type': 'application/json',
    ...(access === 'vended' && { [DELEGATION]: 'vended-credentials' }),
  };
  return { method, url, headers, body: body === undefined ? undefined : jsonText(body) };
}

function adviceFor(status: number, login: RestLogin): string {
  if (codeOf(status) !== 'iceberg.catalog-denied') return '';
  if (login.kind === 'sigv4')
    return `. It was signed for ${login.name} in ${login.region}. Check the keys, and what they are allowed`;
  if (login.kind === 'google')
    return ". Check the Google account's roles, also in the project of iceberg.catalog.header.x-goog-user-project";
  return status === FORBIDDEN
    ? ''
    : '. Check the login: iceberg.catalog.credential or iceberg.catalog.token';
}

function codeOf(status: number): TableProblemCode {
  if (UNAUTHORIZED.includes(status) || status === FORBIDDEN) return 'iceberg.catalog-denied';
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
  // After a wrong signature, Amazon repeats the request with its session token.
  const [message = ''] = messageIn(response).split(/The Canonical String|x-amz-security-token/i);
  return `${method} ${url} was answered with ${response.status}: ${message.slice(0, 300).trim().replace(/\.$/, '') || response.statusText}`;
}

function messageIn(response: HttpResponse): string {
  const json = jsonIn(response);
  const { message } =
    failure.safeParse(json).data?.error ?? failureOfAmazon.safeParse(json).data ?? {};
  return message ?? response.body.toString();
}
