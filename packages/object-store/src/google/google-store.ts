/** The objects below a prefix in a bucket of Google Cloud Storage. Spec: its JSON API, version 1. */
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import {
  type ByteRange,
  type ConditionalStore,
  type StoredObject,
  StoreError,
} from '@odradek/world';
import {
  type HttpRequest,
  type HttpResponse,
  type HttpRoute,
  NoResponseError,
  sendHttp,
  withRetries,
} from '@odradek/world/node/http';
import {
  bytesIn,
  digestOf,
  jsonIn,
  limits,
  PRECONDITION_FAILED,
  RANGE_NOT_SATISFIABLE,
  rangeHeaders,
  reasonOf,
} from '../transfers.ts';
import { googleTokens, type TokenSource } from './tokens.ts';

export const GOOGLE_ENDPOINT = 'https://storage.googleapis.com';

interface GoogleLocation {
  /** Without a final slash. */
  readonly endpoint: string;
  readonly bucket: string;
  readonly prefix: string;
  /** By default, both come from the environment. An empty token is not sent. */
  readonly access?: { readonly tokens: TokenSource; readonly route: HttpRoute };
}

interface StoreRequest extends Pick<HttpRequest, 'headers' | 'body' | 'into'> {
  readonly method: string;
  readonly path: string;
  /** For messages. */
  readonly key: string;
  /** Statuses that are no failure. */
  readonly tolerated?: readonly number[];
}

interface Listing {
  readonly kind?: string;
  readonly items?: readonly { readonly name: string; readonly size?: string }[];
  readonly nextPageToken?: string;
}

const UNAUTHORIZED = 401;
const NOT_FOUND = 404;
/** An object can be replaced only once a second, so the pauses add up to more than that. */
const BACKOFF_MS = 300;
const PAUSE_MS_MAX = 10_000;
const LISTED = encodeURIComponent('kind,nextPageToken,items(name,size)');

export class GoogleStore implements ConditionalStore {
  readonly url: string;
  readonly #location: GoogleLocation;
  readonly #objects: string;
  readonly #tokens: TokenSource;
  readonly #route: HttpRoute;
  readonly #closing = new AbortController();

  constructor(url: string, location: GoogleLocation) {
    const { signal } = this.#closing;
    setMaxListeners(0, signal);
    this.url = url;
    this.#location = location;
    this.#objects = `/storage/v1/b/${encodeURIComponent(location.bucket)}/o`;
    this.#tokens = location.access?.tokens ?? googleTokens({ signal });
    this.#route = location.access?.route ?? { proxy: 'environment' };
  }

  async put(key: string, body: Uint8Array): Promise<void> {
    await this.#send(await this.#upload(key, body));
  }

  async create(key: string, body: Uint8Array): Promise<boolean> {
    const upload = await this.#upload(key, body);
    const path = `${upload.path}&ifGenerationMatch=0`;
    const { status } = await this.#send({ ...upload, path, tolerated: [PRECONDITION_FAILED] });
    return status !== PRECONDITION_FAILED;
  }

  async get(key: string, range?: ByteRange): Promise<Uint8Array | undefined> {
    const response = await this.#send({
      method: 'GET',
      path: `${this.#pathOf(key)}?alt=media`,
      key,
      headers: rangeHeaders(range),
      into: range?.into,
      tolerated: [NOT_FOUND, RANGE_NOT_SATISFIABLE],
    });
    return response.status === NOT_FOUND ? undefined : bytesIn(response, range);
  }

  async *list(prefix: string): AsyncGenerator<StoredObject> {
    const own = this.#location.prefix;
    const query = `?maxResults=1000&fields=${LISTED}&prefix=${encodeURIComponent(own + prefix)}`;
    for (let more = ''; ;) {
      const path = this.#objects + query + more;
      const page: Listing = jsonIn(await this.#send({ method: 'GET', path, key: prefix }));
      if (page.kind !== 'storage#objects')
        throw new StoreError(`${this.url} does not respond like Google Cloud Storage`);
      // The console and Hadoop's connector store an empty object for each folder.
      for (const { name, size = 0 } of page.items ?? [])
        if (!name.endsWith('/')) yield { key: name.slice(own.length), size: Number(size) };
      if (!page.nextPageToken) return;
      more = `&pageToken=${encodeURIComponent(page.nextPageToken)}`;
    }
  }

  async delete(key: string): Promise<void> {
    await this.#send({ method: 'DELETE', path: this.#pathOf(key), key, tolerated: [NOT_FOUND] });
  }

  close(): void {
    this.#closing.abort(new StoreError(`${this.url} was closed`));
  }

  #pathOf(key: string): string {
    return `${this.#objects}/${encodeURIComponent(this.#location.prefix + key)}`;
  }

  /** In two parts, since the server checks only a digest that comes with the metadata. */
  async #upload(key: string, content: Uint8Array): Promise<StoreRequest> {
    const boundary = randomUUID();
    const name = this.#location.prefix + key;
    const metadata = JSON.stringify({ name, md5Hash: await digestOf('md5', content, 'base64') });
    const part = (type: string): string => `--${boundary}\r\nContent-Type: ${type}\r\n\r\n`;
    const head = `${part('application/json; charset=UTF-8')}${metadata}\r\n${part('application/octet-stream')}`;
    return {
      method: 'POST',
      path: `/upload${this.#objects}?uploadType=multipart`,
      key,
      headers: { 'content-type': `multipart/related; boundary=${boundary}` },
      body: Buffer.concat([Buffer.from(head), content, Buffer.from(`\r\n--${boundary}--\r\n`)]),
    };
  }

  async #send({ path, key, tolerated = [], ...request }: StoreRequest): Promise<HttpResponse> {
    const { endpoint, bucket, prefix } = this.#location;
    const { signal } = this.#closing;
    const sendWith = (token: string): Promise<HttpResponse> => {
      const headers = { ...request.headers, ...(token && { authorization: `Bearer ${token}` }) };
      return sendHttp(endpoint + path, { ...limits, ...this.#route, ...request, headers, signal });
    };
    const send = async (): Promise<HttpResponse> => {
      const token = await this.#tokens().catch(asRetriable);
      const first = await sendWith(token);
      if (first.status !== UNAUTHORIZED) return first;
      const renewed = await this.#tokens({ forceRefresh: true }).catch(asRetriable);
      return renewed === token ? first : sendWith(renewed);
    };
    const failed = `${request.method} gs://${bucket}/${prefix}${key} at ${endpoint} failed`;
    const policy = { ...limits, backoffMs: BACKOFF_MS, backoffMsMax: PAUSE_MS_MAX, signal };
    const response = await withRetries(send, policy).catch((error: unknown) => {
      throw error instanceof NoResponseError
        ? new StoreError(`${failed}: ${reasonOf(error, this.#route)}`, error.code)
        : error;
    });
    const { status } = response;
    if (status < 300) return response;
    const { code, message } = errorIn(response);
    // A missing bucket has the same status as a missing object.
    const isOfObject = tolerated.includes(NOT_FOUND) && !message.startsWith('The specified bucket');
    if (status === NOT_FOUND && !isOfObject)
      throw new StoreError(
        `${failed}: 404 NoSuchBucket: the bucket does not exist`,
        'NoSuchBucket',
      );
    if (tolerated.includes(status)) return response;
    throw new StoreError(`${failed}: ${status} ${message}`, code);
  }
}

/** A login that has failed for a passing reason is tried again like the request itself. */
function asRetriable(error: unknown): never {
  if (!(error instanceof StoreError) || error.code?.endsWith('Credentials')) throw error;
  throw new NoResponseError(error.message, error.code);
}

/** A download has its error as plain text. */
function errorIn(response: HttpResponse): { code: string | undefined; message: string } {
  const { message, errors } = Object(jsonIn(response)['error']) as {
    readonly message?: string;
    readonly errors?: readonly { readonly reason?: string }[];
  };
  const text = String(message ?? response.body).trim() || response.statusText;
  return { code: errors?.[0]?.reason, message: text.slice(0, 400) };
}
