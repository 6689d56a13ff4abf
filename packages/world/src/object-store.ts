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

/** A store in which writers can race for a key. */
export interface ConditionalStore extends ObjectStore {
  /** Like `put`, but an existing object stays, and the result is then false. */
  create(key: string, body: Uint8Array): Promise<boolean>;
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

/** Passes each call, and each step of a listing, through `observe`. */
export function observedStore(
  store: ObjectStore,
  observe: <Result>(call: Promise<Result>) => Promise<Result>,
): ObjectStore {
  const steps = <Item>(items: AsyncIterable<Item>): AsyncIterable<Item> => {
    const iterator = items[Symbol.asyncIterator]();
    return { [Symbol.asyncIterator]: () => ({ next: () => observe(iterator.next()) }) };
  };
  return {
    url: store.url,
    put: (key, body) => observe(store.put(key, body)),
    get: (key, range) => observe(store.get(key, range)),
    list: (prefix) => steps(store.list(prefix)),
    // Not observed: it is for listings so long that the cost of each step counts.
    keys: (prefix) => store.keys?.(prefix) ?? store.list(prefix),
    delete: (key) => observe(store.delete(key)),
    close: () => store.close(),
  };
}
