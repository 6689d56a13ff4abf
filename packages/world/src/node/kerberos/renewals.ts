/**
 * Renews the tickets in ticket caches before they expire, as `kinit -R` does. This cannot wait for the next
 * login, because an expired ticket cannot be renewed.
 */
import type { KerberosLogin } from '../../kerberos.ts';
import { CallMemory, type Library, NULL } from './library.ts';

/** More than a `krb5_creds` takes. */
const CREDENTIALS_BYTES = 512;
const TIMER_MS_MIN = 500;
const TIMER_MS_MAX = 2 ** 31 - 1;

export class Renewals {
  readonly #library: Library;
  /** The remaining life of the login's ticket; 0 if it has none. */
  readonly #lifeMsOf: (login: KerberosLogin) => number;
  /** By ticket cache. */
  readonly #planned = new Set<string | undefined>();
  readonly #failures = new Map<string | undefined, string>();

  constructor(library: Library, lifeMsOf: (login: KerberosLogin) => number) {
    this.#library = library;
    this.#lifeMsOf = lifeMsOf;
  }

  plan(login: KerberosLogin, lifeMs: number): void {
    const { ticketCache, renewal } = login;
    if (lifeMs === 0 || this.#planned.has(ticketCache)) return;
    const { windowFactor = 0.8, jitter = 0.05, intervalMsMin = 60_000 } = renewal ?? {};
    const windowMs = lifeMs * (windowFactor + jitter * Math.random());
    const delayMs = intervalMsMin < lifeMs ? Math.max(windowMs, intervalMsMin) : windowMs;
    this.#planned.add(ticketCache);
    const renew = (): void => {
      this.#planned.delete(ticketCache);
      const failure = this.#renew(ticketCache);
      if (failure === undefined) this.#failures.delete(ticketCache);
      else this.#failures.set(ticketCache, failure);
      // After a failure too: the KDC may be back before the ticket expires.
      this.plan(login, this.#lifeMsOf(login));
    };
    setTimeout(renew, Math.min(Math.max(delayMs, TIMER_MS_MIN), TIMER_MS_MAX)).unref();
  }

  /** Why the last renewal has failed, if it has. */
  failureOf({ ticketCache }: KerberosLogin): string | undefined {
    return this.#failures.get(ticketCache);
  }

  #renew(cacheName: string | undefined): string | undefined {
    const { ffi, functions: c } = this.#library;
    using memory = new CallMemory(this.#library);
    const [context, cache, client] = [memory.result(), memory.result(), memory.result()];
    const ticket = memory.copy(Buffer.alloc(CREDENTIALS_BYTES));
    const at = (result: bigint): bigint => memory.read(result);
    const code =
      c.krb5_init_context(context) ||
      (cacheName === undefined
        ? c.krb5_cc_default(at(context), cache)
        : c.krb5_cc_resolve(at(context), memory.copy(cacheName), cache)) ||
      c.krb5_cc_get_principal(at(context), at(cache), client) ||
      c.krb5_get_renewed_creds(at(context), ticket, at(client), at(cache), NULL) ||
      c.krb5_cc_initialize(at(context), at(cache), at(client)) ||
      c.krb5_cc_store_cred(at(context), at(cache), ticket);
    if (at(context) !== NULL) {
      c.krb5_free_cred_contents(at(context), ticket);
      c.krb5_free_principal(at(context), at(client));
      if (at(cache) !== NULL) c.krb5_cc_close(at(context), at(cache));
      c.krb5_free_context(at(context));
    }
    return code === 0 ? undefined : (ffi.toString(c.error_message(BigInt(code))) ?? `${code}`);
  }
}
