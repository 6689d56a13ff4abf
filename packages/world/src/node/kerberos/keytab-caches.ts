/**
 * The tickets that clients with a keytab keep in memory. Each login has a cache for each service, so that it
 * uses no ticket of another login, and a ticket that one service refuses can be dropped alone.
 */
import type { KerberosLogin } from '../../kerberos.ts';
import { CallMemory, type Library } from './library.ts';

export interface KeytabCache {
  readonly key: string;
  /** As the library knows it. */
  readonly name: string;
  /** Whether the service has ever accepted a ticket from it. */
  wasAccepted: boolean;
}

export class KeytabCaches {
  readonly #library: Library;
  readonly #caches = new Map<string, KeytabCache>();
  #count = 0;

  constructor(library: Library) {
    this.#library = library;
  }

  of({ keytab, principal }: KerberosLogin, service: string): KeytabCache {
    const key = JSON.stringify([keytab, principal, service]);
    const cache = this.#caches.get(key) ?? {
      key,
      name: `MEMORY:${this.#count++}`,
      wasAccepted: false,
    };
    this.#caches.set(key, cache);
    return cache;
  }

  /** The next login asks the KDC. */
  drop(cache: KeytabCache): void {
    if (this.#caches.get(cache.key) !== cache) return;
    this.#caches.delete(cache.key);
    const c = this.#library.functions;
    using memory = new CallMemory(this.#library);
    const [context, handle] = [memory.result(), memory.result()];
    if (c.krb5_init_context(context) !== 0) return;
    if (c.krb5_cc_resolve(memory.read(context), memory.copy(cache.name), handle) === 0)
      c.krb5_cc_destroy(memory.read(context), memory.read(handle));
    c.krb5_free_context(memory.read(context));
  }
}
