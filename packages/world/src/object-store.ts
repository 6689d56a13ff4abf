/**
 * Named objects outside the cluster, for tiered storage and backups. Keys are paths with `/`, and no
 * key is a folder of another. A finished call is seen by all later ones, on every machine.
 *
 * Calls reject with a `StoreError`. A `put` or `delete` that has failed may still take effect.
 */
export interface ObjectStore {
  /** For messages. It holds no secret. */
  readonly url: string;
  /** Stores all of it durably, or nothing. The caller leaves the bytes alone until then. */
  put(key: string, body: Uint8Array): Promise<void>;
  /** Undefined if there is no such object. A range is cut at the end of the object. */
  get(key: string, range?: ByteRange): Promise<Uint8Array | undefined>;
  /** The objects whose keys begin with the text, in any order. */
  list(prefix: string): AsyncIterable<StoredObject>;
  /** Like `list`, for a store that is much faster without the sizes. */
  keys?(prefix: string): AsyncIterable<Pick<StoredObject, 'key'>>;
  /** Also succeeds if there is no such object. */
  delete(key: string): Promise<void>;
  /** Lets calls that wait for a server fail. */
  close(): void;
}

export interface ByteRange {
  readonly position: number;
  /** At least 1. */
  readonly length: number;
  /** Memory of that length, which the store may use for its result. */
  readonly into?: Uint8Array;
}

export interface StoredObject {
  readonly key: string;
  readonly size: number;
}

export class StoreError extends Error {
  override readonly name = 'StoreError';
  /** The store's, such as `NoSuchBucket`; or the system's, such as `ECONNREFUSED`. */
  readonly code: string | undefined;

  constructor(message: string, code?: string) {
    super(message);
    this.code = code;
  }
}
