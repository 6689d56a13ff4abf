/**
 * The block blobs below a prefix in a container of Azure Blob Storage.
 * Spec: the Blob service's REST API, and "Authorize with Shared Key".
 */
import { createHmac } from 'node:crypto';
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
  limits,
  pathOf,
  RANGE_NOT_SATISFIABLE,
  rangeHeaders,
  reasonOf,
} from './transfers.ts';
import { parseXml } from './xml.ts';

type Headers = Readonly<Record<string, string>>;

/** The account's key, a shared access signature, or a token of Microsoft Entra. */
export type AzureLogin =
  { readonly key: string } | { readonly token: string } | { readonly bearer: string };

interface AzureLocation {
  readonly containerUrl: string;
  readonly account: string;
  readonly prefix: string;
  /** Is asked for each request, since a signature expires. */
  login(): AzureLogin;
  /** By default through the environment's proxy. */
  readonly route?: HttpRoute;
}

interface Listing {
  readonly Blobs?: {
    Blob?: { Name: string; Properties: { 'Content-Length': string; ResourceType?: string } }[];
  };
  readonly NextMarker?: string;
}

const API_VERSION = '2021-12-02';
const PAUSE_MS_MAX = 10_000;
const existingCodes = new Set(['BlobAlreadyExists', 'ConditionNotMet']);
const signedHeaders = [
  'content-encoding',
  'content-language',
  'content-length',
  'content-md5',
  'content-type',
  'date',
  'if-modified-since',
  'if-match',
  'if-none-match',
  'if-unmodified-since',
  'range',
];

export class AzureStore implements ConditionalStore {
  readonly url: string;
  readonly #location: AzureLocation;
  readonly #closing = new AbortController();

  constructor(url: string, location: AzureLocation) {
    this.url = url;
    this.#location = location;
    setMaxListeners(0, this.#closing.signal);
  }

  put(key: string, body: Uint8Array): Promise<void> {
    return this.#put(key, body, {});
  }

  async create(key: string, body: Uint8Array): Promise<boolean> {
    try {
      await this.#put(key, body, { 'if-none-match': '*' });
      return true;
    } catch (error) {
      if (error instanceof StoreError && existingCodes.has(error.code ?? '')) return false;
      throw error;
    }
  }

  async #put(key: string, body: Uint8Array, condition: Headers): Promise<void> {
    const headers = {
      ...condition,
      'x-ms-blob-type': 'BlockBlob',
      'content-md5': await digestOf('md5', body, 'base64'),
      // A length of zero is signed as an empty line.
      ...(body.length > 0 && { 'content-length': String(body.length) }),
    };
    await this.#send('PUT', pathOf(this.#location.prefix + key), headers, { body });
  }

  async get(key: string, range?: ByteRange): Promise<Uint8Array | undefined> {
    const response = await this.#send(
      'GET',
      pathOf(this.#location.prefix + key),
      rangeHeaders(range),
      { into: range?.into },
    );
    return isAbsent(response) ? undefined : bytesIn(response, range);
  }

  async *list(prefix: string): AsyncGenerator<StoredObject> {
    const own = this.#location.prefix;
    const filter = own + prefix && `&prefix=${encodeURIComponent(own + prefix)}`;
    for (let more = ''; ;) {
      const { body } = await this.#send(
        'GET',
        `?restype=container&comp=list&maxresults=1000${filter}${more}`,
      );
      const page = (await parseXml(body))['EnumerationResults'] as Listing | undefined;
      if (page === undefined)
        throw new StoreError(`${this.url} does not respond like Azure Blob Storage`);
      for (const { Name, Properties } of page.Blobs?.Blob ?? []) {
        if (Properties.ResourceType === 'directory') continue;
        yield { key: Name.slice(own.length), size: Number(Properties['Content-Length']) };
      }
      if (!page.NextMarker) return;
      more = `&marker=${encodeURIComponent(page.NextMarker)}`;
    }
  }

  async delete(key: string): Promise<void> {
    await this.#send('DELETE', pathOf(this.#location.prefix + key));
  }

  close(): void {
    this.#closing.abort(new StoreError(`${this.url} was closed`));
  }

  async #send(
    method: string,
    path: string,
    given: Headers = {},
    bytes: Pick<HttpRequest, 'body' | 'into'> = {},
  ): Promise<HttpResponse> {
    const { containerUrl, account, route = { proxy: 'environment' } } = this.#location;
    const { signal } = this.#closing;
    const send = async (): Promise<HttpResponse> => {
      const login = this.#location.login();
      const url = new URL(containerUrl + path);
      if ('token' in login) url.search += (url.search && '&') + login.token.replace(/^\?/, '');
      const headers: Record<string, string> = {
        ...given,
        'x-ms-date': new Date().toUTCString(),
        'x-ms-version': API_VERSION,
        ...('bearer' in login && { authorization: `Bearer ${login.bearer}` }),
      };
      if ('key' in login) {
        const signature = createHmac('sha256', Buffer.from(login.key, 'base64'))
          .update(textToSign(method, url, headers, account))
          .digest('base64');
        headers['authorization'] = `SharedKey ${account}:${signature}`;
      }
      return sendHttp(url, { ...limits, ...bytes, ...route, method, headers, signal });
    };
    const failed = `${method} ${containerUrl}${path.split('?')[0]} failed`;
    const response = await withRetries(send, {
      ...limits,
      backoffMsMax: PAUSE_MS_MAX,
      signal,
    }).catch((error: unknown) => {
      throw error instanceof NoResponseError
        ? new StoreError(`${failed}: ${reasonOf(error, route)}`, error.code)
        : error;
    });
    const { status, statusText, headers } = response;
    if (status < 300) return response;
    if (method !== 'PUT' && (status === RANGE_NOT_SATISFIABLE || isAbsent(response)))
      return response;
    const code = headers['x-ms-error-code']?.toString();
    throw new StoreError(`${failed}: ${status} ${code ?? ''}: ${statusText}`, code);
  }
}

function isAbsent({ headers }: HttpResponse): boolean {
  return headers['x-ms-error-code'] === 'BlobNotFound';
}

function textToSign(method: string, url: URL, headers: Headers, account: string): string {
  const lines = (pairs: [string, string][]): string[] =>
    pairs.map((pair) => pair.join(':')).toSorted();
  return [
    method,
    ...signedHeaders.map((name) => headers[name] ?? ''),
    ...lines(Object.entries(headers).filter(([name]) => name.startsWith('x-ms-'))),
    `/${account}${url.pathname}`,
    ...lines([...url.searchParams]),
  ].join('\n');
}
