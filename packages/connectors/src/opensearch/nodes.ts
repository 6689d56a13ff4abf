/** Requests to the nodes of `connection.url`. */
import { type ConnectorContext, RetriableError } from '@odradek/connect';
import { type HttpRoute, NoResponseError, sendHttp } from '@odradek/world/node/http';
import { routeOf } from '../http/route.ts';
import type { SearchConfig } from './settings.ts';

export class SearchNodes {
  readonly #context: ConnectorContext<SearchConfig>;
  readonly #route: HttpRoute;
  #failures = 0;

  constructor(context: ConnectorContext<SearchConfig>) {
    this.#context = context;
    this.#route = routeOf(context.config);
  }

  /** Throws unless the status is 200 or `expected`. After that, the next node is asked. */
  async request(
    method: string,
    path: string,
    { body, expected }: { readonly body?: string; readonly expected?: number } = {},
  ): Promise<{ status: number; text: string }> {
    const { config, signal } = this.#context;
    const {
      'connection.url': urls,
      'connection.username': user,
      'connection.password': password,
      'connection.api.key': apiKey,
    } = config;
    const url = urls[this.#failures % urls.length];
    const { status, text } = await sendHttp(`${url}/${path}`, {
      ...this.#route,
      method,
      headers: {
        'content-type': method === 'POST' ? 'application/x-ndjson' : 'application/json',
        ...(apiKey !== null && { authorization: `ApiKey ${apiKey}` }),
      },
      body,
      login: user === null ? undefined : { username: user, password },
      timeoutMs: config['read.timeout.ms'],
      signal,
    }).then(
      (response) => ({ status: response.status, text: String(response.body) }),
      (error: Error) => {
        if (error instanceof NoResponseError && !error.isRetriable)
          throw new Error(`the request to ${url} failed: ${error.message}`);
        return { status: 0, text: error.message };
      },
    );
    if (status === 200 || status === expected) return { status, text };
    this.#failures++;
    const message = `${url} ${status === 0 ? 'cannot be reached' : `answers ${status}`}: ${text.slice(0, 500)}`;
    const mayPass =
      status === 0 || status === 429 || status >= 500 || text.includes('resource_already_exists');
    throw mayPass ? new RetriableError(message) : new Error(message);
  }
}
