/** Calls somebody's HTTP API: with a login, and no faster than allowed. */

import { tokenIn, tokenRequest } from '@odradek/client/credentials';
import {
  ConfigError,
  type ConfigOf,
  type ConnectorContext,
  type Properties,
  setting,
} from '@odradek/connect';
import { pause } from '@odradek/world/node';
import type { HttpRequest, HttpResponse, HttpRoute } from '@odradek/world/node/http';
import type { HttpLogin } from '@odradek/world/text';
import { httpUrl, request, StatusError } from './request.ts';
import { routeFaults, routeOf, routeSettings } from './route.ts';

export const apiSettings = {
  headers: setting.parsed(parseHeaders, 'PASSWORD')(
    'Additional request headers, as `Name:value|Name:value`.',
    '',
  ),
  'connection.user': setting.string('The user for basic authentication.', null),
  'connection.password': setting.password('The password for basic authentication.', ''),
  'bearer.token': setting.password('A fixed bearer token.', null),
  'oauth2.token.url': httpUrl(
    'The URL from which OAuth 2 tokens are requested with client credentials.',
    null,
  ),
  'oauth2.client.id': setting.string('The OAuth 2 client id.', ''),
  'oauth2.client.secret': setting.password('The OAuth 2 client secret.', ''),
  'oauth2.client.scope': setting.string('The OAuth 2 scope to request.', null),
  'requests.per.minute': setting.positive(
    'The maximum number of requests that one task sends per minute. The requests are evenly spaced.',
    null,
  ),
  'max.retries': setting.int(
    'How many times a request is retried after a network error or the status 408, 429 or 5xx.',
    10,
  ),
  'retry.backoff.ms': setting.positive(
    'The delay before the first retry. The delay doubles with each retry, and a `Retry-After` header can make it longer.',
    200,
  ),
  'request.timeout.ms': setting.positive('The timeout for each attempt of a request.', 30_000),
  'max.response.bytes': setting.positive(
    'The maximum size of a response. A larger response stops the task.',
    16_777_216,
  ),
  ...routeSettings,
};

/** A secret that would not be used means that requests go without the login that the user expects. */
export function apiFaults(config: ConfigOf<typeof apiSettings>, url: string): Properties {
  const tokenUrl = config['oauth2.token.url'];
  const hasClient = config['oauth2.client.id'] + config['oauth2.client.secret'] !== '';
  return {
    ...routeFaults(config, [url, tokenUrl]),
    ...(config['connection.password'] !== '' &&
      config['connection.user'] === null && {
        'connection.user': 'connection.password needs connection.user',
      }),
    ...(hasClient &&
      tokenUrl === null && { 'oauth2.token.url': 'an OAuth client needs oauth2.token.url' }),
  };
}

type Context = ConnectorContext<ConfigOf<typeof apiSettings>>;
type Message = Pick<HttpRequest, 'method' | 'headers' | 'body' | 'login'>;

export class ApiClient {
  readonly #context: Context;
  readonly #route: HttpRoute;
  #token: { readonly value: string; readonly renewMs: number } | undefined;
  #nextMs = 0;

  constructor(context: Context) {
    this.#context = context;
    this.#route = routeOf(context.config);
  }

  /** Throws `StatusError` for an answer of the API that is not 2xx. */
  async send(url: string, message: Message): Promise<HttpResponse> {
    const attempt = () => this.#request(url, () => this.#prepare(message));
    return attempt().catch((error: unknown) => {
      // A token can be revoked before its time.
      if (!(error instanceof StatusError && error.status === 401 && this.#token !== undefined))
        throw error;
      this.#token = undefined;
      return attempt();
    });
  }

  async #prepare(message: Message): Promise<Message> {
    const { config, signal } = this.#context;
    if (this.#nextMs > performance.now()) await pause(this.#nextMs - performance.now(), signal);
    const login = await this.#login();
    this.#nextMs = performance.now() + 60_000 / (config['requests.per.minute'] ?? Infinity);
    return { ...message, login, headers: { ...message.headers, ...config.headers } };
  }

  async #login(): Promise<HttpLogin | undefined> {
    const { config } = this.#context;
    const { 'connection.user': user, 'oauth2.token.url': tokenUrl } = config;
    if (tokenUrl !== null && (this.#token?.renewMs ?? 0) <= Date.now())
      await this.#renewToken(tokenUrl);
    const token = this.#token?.value ?? config['bearer.token'];
    if (token !== null) return { token };
    return user === null ? undefined : { username: user, password: config['connection.password'] };
  }

  /** RFC 6749, section 4.4. */
  async #renewToken(url: string): Promise<void> {
    const {
      'oauth2.client.id': id,
      'oauth2.client.secret': secret,
      'oauth2.client.scope': scope,
    } = this.#context.config;
    const { fields, headers } = tokenRequest({
      id: encodeURIComponent(id),
      secret: encodeURIComponent(secret),
      scope: scope ?? undefined,
      isEncoded: false,
    });
    const message = {
      method: 'POST',
      headers: {
        ...headers,
        accept: 'application/json',
        'content-type': 'application/x-www-form-urlencoded',
      },
      body: String(new URLSearchParams(fields)),
    };
    const { token, lifeMs } = await this.#request(url, async () => message)
      .then(({ body }) => tokenIn(String(body)))
      .catch((error: Error) => {
        throw new Error(`cannot get an OAuth token from oauth2.token.url: ${error.message}`);
      });
    this.#token = { value: token, renewMs: Date.now() + 0.8 * (lifeMs || Infinity) };
  }

  #request(url: string, prepare: () => Promise<Message>): Promise<HttpResponse> {
    const { config } = this.#context;
    const limits = {
      timeoutMs: config['request.timeout.ms'],
      bytesMax: config['max.response.bytes'],
    };
    const policy = { retries: config['max.retries'], backoffMs: config['retry.backoff.ms'] };
    const complete = async () => ({ ...(await prepare()), ...this.#route, ...limits });
    return request(url, complete, policy, this.#context);
  }
}

function parseHeaders(text: string): Properties {
  return Object.fromEntries(
    text
      .split('|')
      .filter(Boolean)
      .map((header) => {
        const [, name, value = ''] = /^\s*([\w-]+)\s*:([ -~]*)$/.exec(header) ?? [];
        if (name === undefined) throw new ConfigError('each header must be Name:value, in ASCII');
        return [name.toLowerCase(), value.trim()];
      }),
  );
}
