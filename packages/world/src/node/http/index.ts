/** `@odradek/world/node/http`: the HTTP client of all packages, on `node:http`. */

export { isTemporaryStatus, type RetryPolicy, withRetries } from './retries.ts';
export type { HttpRoute } from './route.ts';
export {
  type HttpRequest,
  type HttpResponse,
  NoResponseError,
  readBody,
  sendHttp,
  streamHttp,
} from './send.ts';
