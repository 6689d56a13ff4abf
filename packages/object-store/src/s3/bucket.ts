/** A bucket of S3, or of a store that speaks its API. */

import { hash } from 'node:crypto';
import { StoreError } from '@odradek/world';
import { pathOf } from '../transfers.ts';
import { parseXml } from '../xml.ts';
import { type Answer, type StoreOptions, sendToStore } from './requests.ts';

const PARTS_MAX = 10_000;
/** S3's own checksums are not given back by every store, but metadata is. */
const DIGEST_HEADER = 'x-amz-meta-sha256';

type Headers = Readonly<Record<string, string>>;

interface ListedObject {
  readonly key: string;
  readonly size: number;
  /** Changes when the object gets another content. */
  readonly version: string;
  /** Zero if the store does not tell. */
  readonly modifiedMs: number;
}

export interface Look {
  /** None if there is no such object, or it may not be read. */
  readonly headers: Answer['headers'];
  /** Lets a `put` fail if the object has changed since. */
  readonly condition: Headers;
  readonly isDenied?: boolean;
}

interface PutOptions {
  readonly headers?: Headers;
  readonly partBytes?: number;
  readonly condition?: Headers;
}

export function hasContent({ headers }: Look, body: Buffer): boolean {
  return headers[DIGEST_HEADER] === hash('sha256', body);
}

interface Listing {
  readonly Contents?: { Key: string; ETag?: string; Size?: string; LastModified?: string }[];
  readonly NextContinuationToken?: string;
}

/** Its calls throw `StoreError`. */
export class S3Bucket {
  readonly #options: StoreOptions;
  #conditions: 'untried' | 'sent' | 'unsupported' = 'untried';

  constructor(options: StoreOptions) {
    this.#options = options;
  }

  /** False once the store has refused or ignored a condition. Conditions are left out from then on. */
  get hasConditions(): boolean {
    return this.#conditions !== 'unsupported';
  }

  /** A body above `partBytes` goes in parts, each of which is retried by itself. */
  async put(key: string, body: Buffer, options: PutOptions = {}): Promise<void> {
    const { condition = {} } = this.hasConditions ? options : {};
    try {
      await this.#put(key, body, { ...options, condition });
    } catch (error) {
      if (!(error instanceof StoreError) || Object.keys(condition).length === 0) throw error;
      if (error.code === 'NotImplemented') {
        this.#conditions = 'unsupported';
        return this.put(key, body, options);
      }
      if (error.code !== 'PreconditionFailed') throw error;
      // An attempt whose response was lost may have stored it.
      if (!hasContent(await this.look(key), body))
        throw new StoreError(`${key} was written by somebody else meanwhile`, error.code);
    }
  }

  async #put(key: string, body: Buffer, options: PutOptions): Promise<void> {
    const { headers: given = {}, partBytes = Infinity, condition = {} } = options;
    const path = pathOf(key);
    const headers = { ...given, [DIGEST_HEADER]: hash('sha256', body) };
    if (body.length <= partBytes) {
      await this.#send('PUT', path, { ...headers, ...condition }, body);
      if (this.#conditions === 'untried' && Object.keys(condition).length > 0)
        await this.#tryConditions(path, headers, body);
      return;
    }

    const started = await this.#send('POST', `${path}?uploads=`, headers, Buffer.alloc(0));
    const { UploadId } = await this.#read<{ UploadId: string }>(
      started,
      'InitiateMultipartUploadResult',
    );
    const upload = `${path}?uploadId=${encodeURIComponent(UploadId)}`;
    try {
      await this.#putParts(
        upload,
        body,
        Math.max(partBytes, Math.ceil(body.length / PARTS_MAX)),
        condition,
      );
    } catch (error) {
      // The parts cost money until they are removed, also if the caller has been stopped.
      const once = { ...this.#options, retries: 0, timeoutMs: 2000, signal: undefined };
      await sendToStore(once, { method: 'DELETE', path: upload }).catch(() => {
        if (error instanceof StoreError)
          error.message += `. The uploaded parts of ${key} could not be removed, and still take space`;
      });
      throw error;
    }
  }

  /**
   * A store that ignores conditions shows that only by accepting what it should refuse. So one upload is
   * repeated on condition that the object is missing, which needs no other permission and no other key.
   */
  async #tryConditions(path: string, given: Headers, body: Buffer): Promise<void> {
    this.#conditions = 'sent';
    const headers = { ...given, 'if-none-match': '*' };
    try {
      await sendToStore({ ...this.#options, retries: 0 }, { method: 'PUT', path, headers, body });
      this.#conditions = 'unsupported';
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
    }
  }

  /** Checks the digest of an object that `put` has stored. */
  async get(key: string): Promise<Buffer> {
    const { body, headers } = await this.#send('GET', pathOf(key));
    const digest = headers[DIGEST_HEADER];
    if (
      typeof digest === 'string' &&
      /^[\da-f]{64}$/.test(digest) &&
      digest !== hash('sha256', body)
    )
      throw new StoreError(`${key} is damaged: it does not have its stored SHA-256`, 'BadDigest');
    return body;
  }

  /** What is stored under the key now. */
  async look(key: string): Promise<Look> {
    const request = { method: 'HEAD', path: pathOf(key), tolerated: [403, 404] };
    const { status, headers } = await sendToStore(this.#options, request);
    if (status >= 400)
      return { headers: {}, condition: { 'if-none-match': '*' }, isDenied: status === 403 };
    return { headers, condition: headers.etag ? { 'if-match': headers.etag } : {} };
  }

  /** In the order of the keys. */
  async *list(prefix: string, { pageSize = 1000, after = '' } = {}): AsyncGenerator<ListedObject> {
    const query = `?list-type=2&max-keys=${pageSize}&prefix=${encodeURIComponent(prefix)}`;
    for (let more = after && `&start-after=${encodeURIComponent(after)}`; ;) {
      const page = await this.#read<Listing>(
        await this.#send('GET', query + more),
        'ListBucketResult',
      );
      for (const { Key, ETag, Size, LastModified = '' } of page.Contents ?? [])
        yield {
          key: Key,
          size: Number(Size),
          version: `${ETag}/${Size}`,
          modifiedMs: Date.parse(LastModified) || 0,
        };
      if (!page.NextContinuationToken) return;
      more = `&continuation-token=${encodeURIComponent(page.NextContinuationToken)}`;
    }
  }

  async #putParts(
    upload: string,
    body: Buffer,
    partBytes: number,
    condition: Headers,
  ): Promise<void> {
    let parts = '';
    for (let start = 0, number = 1; start < body.length; start += partBytes, number++) {
      const part = body.subarray(start, start + partBytes);
      const { headers } = await this.#send('PUT', `${upload}&partNumber=${number}`, {}, part);
      parts += `<Part><PartNumber>${number}</PartNumber><ETag>${headers.etag}</ETag></Part>`;
    }
    const list = `<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${parts}</CompleteMultipartUpload>`;
    const completed = await this.#send(
      'POST',
      upload,
      { 'content-type': 'application/xml', ...condition },
      Buffer.from(list),
    );
    await this.#read(completed, 'CompleteMultipartUploadResult');
  }

  #send(method: string, path: string, headers?: Headers, body?: Buffer): Promise<Answer> {
    return sendToStore(this.#options, { method, path, headers, body });
  }

  async #read<Content>({ body }: Answer, root: string): Promise<Content> {
    const content = (await parseXml(body))[root];
    if (content === undefined) throw new StoreError(`${this.#options.url} does not answer like S3`);
    return content as Content;
  }
}
