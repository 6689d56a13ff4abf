/** The logins that are under way in a Kerberos process. Its parent calls these methods by name. */
import {
  KerberosError,
  type KerberosLogin,
  type KerberosService,
  type KerberosStep,
} from '../../kerberos.ts';
import { Gss, type GssContext } from './gss.ts';
import { type KeytabCache, KeytabCaches } from './keytab-caches.ts';
import { type Library, NULL } from './library.ts';
import { type Attempt, failureOf } from './problems.ts';
import { Renewals } from './renewals.ts';

/** Longer than a node waits for a login. */
const CONTEXT_MS_MAX = 60_000;
const CONTEXTS_MAX = 10_000;

interface Open extends GssContext {
  /** Such as `kafka@host`; only a client has one. */
  readonly service: string | undefined;
  /** Only a client with a keytab has one. */
  readonly cache: KeytabCache | undefined;
  readonly timer: NodeJS.Timeout;
}

export class Contexts {
  readonly #gss: Gss;
  readonly #renewals: Renewals;
  readonly #caches: KeytabCaches;
  readonly #open = new Map<string, Open>();

  constructor(library: Library) {
    this.#gss = new Gss(library);
    this.#caches = new KeytabCaches(library);
    this.#renewals = new Renewals(library, (login) => this.#lifeMsOf(login));
  }

  initiate(id: string, login: KerberosLogin, { name, host }: KerberosService): void {
    this.#checkRoom();
    const attempt = this.#loggingIn(login);
    const service = `${name}@${host}`;
    const cache = login.keytab === undefined ? undefined : this.#caches.of(login, service);
    const ticketCache = cache?.name ?? login.ticketCache;
    const { credential, lifeMs } = this.#acquireTicket({ ...login, ticketCache }, attempt);
    if (lifeMs === 0) {
      this.#gss.release({ credential, handle: NULL });
      throw failureOf(attempt, 0, 'the ticket has expired');
    }
    if (login.keytab === undefined) this.#renewals.plan(login, lifeMs);
    this.#keep(id, { credential, service, cache });
  }

  accept(id: string, login: KerberosLogin): void {
    this.#checkRoom();
    const what = `cannot use the keytab ${login.keytab ?? 'of the system'}`;
    const { credential } = this.#gss.acquire('accept', login, { what, otherwise: 'keytab' });
    this.#keep(id, { credential, service: undefined, cache: undefined });
  }

  step(id: string, input: Uint8Array): KerberosStep {
    const context = this.#find(id);
    const { service } = context;
    if (service === undefined) {
      const attempt = { what: 'cannot accept the Kerberos ticket', otherwise: 'token' } as const;
      const { token, client: principal } = this.#gss.accept(context, input, attempt);
      if (principal === undefined) return { type: 'continue', token };
      const client = { principal, defaultRealm: this.#gss.defaultRealm() };
      return { type: 'accepted', token, client };
    }
    const attempt: Attempt =
      context.handle === NULL
        ? { what: `cannot get a Kerberos ticket for ${service}`, otherwise: 'ticket' }
        : { what: `cannot verify the identity of ${service}`, otherwise: 'token' };
    const { token, isComplete } = this.#gss.initiate(context, service, input, attempt);
    if (isComplete && context.cache !== undefined) context.cache.wasAccepted = true;
    return { type: isComplete ? 'initiated' : 'continue', token };
  }

  dropTicket(id: string): boolean {
    const cache = this.#open.get(id)?.cache;
    if (cache !== undefined) this.#caches.drop(cache);
    return cache?.wasAccepted ?? false;
  }

  wrap(id: string, message: Uint8Array): Uint8Array {
    const attempt = { what: 'cannot sign a message', otherwise: 'token' } as const;
    return this.#gss.wrap(this.#find(id), message, attempt);
  }

  unwrap(id: string, token: Uint8Array): Uint8Array {
    const attempt = { what: 'cannot verify a signed message', otherwise: 'token' } as const;
    return this.#gss.unwrap(this.#find(id), token, attempt);
  }

  close(id: string): void {
    const context = this.#open.get(id);
    if (context === undefined) return;
    this.#open.delete(id);
    clearTimeout(context.timer);
    this.#gss.release(context);
  }

  #acquireTicket(login: KerberosLogin, attempt: Attempt): ReturnType<Gss['acquire']> {
    try {
      return this.#gss.acquire('initiate', login, attempt);
    } catch (error) {
      // To a client, the library reports a missing file or key as a missing ticket cache.
      if (error instanceof KerberosError && error.problem === 'keytab') {
        const { credential } = this.#gss.acquire('accept', login, attempt);
        this.#gss.release({ credential, handle: NULL });
      }
      throw error;
    }
  }

  #loggingIn(login: KerberosLogin): Attempt {
    const who = `cannot log in to Kerberos${login.principal ? ` as ${login.principal}` : ''}`;
    if (login.keytab !== undefined)
      return { what: `${who} with the keytab ${login.keytab}`, otherwise: 'keytab' };
    const failure = this.#renewals.failureOf(login);
    const renewal = failure === undefined ? '' : `, whose renewal has failed (${failure})`;
    return { what: `${who} with the ticket cache${renewal}`, otherwise: 'ticket' };
  }

  #lifeMsOf(login: KerberosLogin): number {
    try {
      const { credential, lifeMs } = this.#gss.acquire('initiate', login, this.#loggingIn(login));
      this.#gss.release({ credential, handle: NULL });
      return lifeMs;
    } catch (error) {
      if (error instanceof KerberosError) return 0;
      throw error;
    }
  }

  #checkRoom(): void {
    if (this.#open.size < CONTEXTS_MAX) return;
    throw new KerberosError('unavailable', `${CONTEXTS_MAX} Kerberos logins are under way.`);
  }

  #keep(id: string, context: Omit<Open, 'handle' | 'timer'>): void {
    const timer = setTimeout(() => this.close(id), CONTEXT_MS_MAX).unref();
    this.#open.set(id, { ...context, handle: NULL, timer });
  }

  #find(id: string): Open {
    const context = this.#open.get(id);
    if (context !== undefined) return context;
    throw new KerberosError('unavailable', 'The Kerberos login was interrupted.');
  }
}
