/**
 * Which rows of a table refer to a key of another one: by that key, then by the key of the row. What is
 * kept of each is up to the join.
 */
import { type ByteString, bufferOf, byteString, intBytes } from '../records/bytes.ts';
import type { Headers } from '../records/headers.ts';
import type { ByteStore } from './byte-store.ts';
import { type Changelog, type Store, type StoreContext, StoreDefinition } from './definition.ts';

export class SubscriptionStore implements Store {
  readonly name: string;
  readonly #bytes: ByteStore;
  readonly #changelog: Changelog;

  constructor(definition: StoreDefinition<SubscriptionStore>, context: StoreContext) {
    this.name = definition.name;
    this.#bytes = context.bytes.open(definition.name);
    this.#changelog = context.changelogOf(definition);
  }

  /** Null removes the subscription. */
  put(
    foreignKey: ByteString,
    key: ByteString,
    subscription: Buffer | null,
    timestamp: number,
    headers: Headers,
  ): void {
    const stored = prefixOf(foreignKey) + key;
    if (subscription === null) this.#bytes.delete(stored);
    else this.#bytes.set(stored, byteString(subscription));
    this.#changelog.log(bufferOf(stored), subscription, timestamp, headers);
  }

  /** Visits all subscriptions to a key, in the order of the keys of their rows. */
  forEach(foreignKey: ByteString, visit: (subscription: Buffer) => void): void {
    const prefix = prefixOf(foreignKey);
    let stored = this.#bytes.keyFrom(prefix);
    while (stored?.startsWith(prefix) === true) {
      visit(bufferOf(this.#bytes.get(stored) ?? ''));
      stored = this.#bytes.keyAfter(stored);
    }
  }

  restore(key: Buffer, value: Buffer | null): void {
    if (value === null) this.#bytes.delete(byteString(key));
    else this.#bytes.set(byteString(key), byteString(value));
  }
}

/** The length keeps keys apart that begin with another one. */
function prefixOf(foreignKey: ByteString): ByteString {
  return intBytes(foreignKey.length) + foreignKey;
}

export function subscriptionStore(name: string): StoreDefinition<SubscriptionStore> {
  const definition: StoreDefinition<SubscriptionStore> = new StoreDefinition({
    kind: { type: 'subscriptions' },
    name,
    isLogged: true,
    isPersistent: true,
    open: (context) => new SubscriptionStore(definition, context),
  });
  return definition;
}
