/**
 * When a service may write, in a pair of sites. It runs only while its site has a lease, and begins again
 * from its topics in each term: what it has in memory may be ahead of the records that a failover has kept.
 */
import { SERVICES_STOP_MS, SITE_CLIENT_ID, servesClients } from '@odradek/wire/sites';
import { type Clock, pauseOn, type Timer } from '@odradek/world';
import type { Admin } from '../admin/admin.ts';
import type { SiteStatus } from '../admin/site.ts';
import type { Client } from '../client.ts';

/** One run of a service, from when it may write until it has stopped. */
export interface Tenure {
  /** Aborted when the service must stop. It may still flush and commit. */
  readonly signal: AbortSignal;
  /** Aborted when the other site may have taken over. Requests that are still being retried must end. */
  readonly expired: AbortSignal;
  /** The time until then. To be asked just before a write, since the process may have been paused. */
  writableMs(): number;
  /** Whether a failover would keep what was acknowledged at this time of the monotonic clock. True without a standby. */
  isAtStandby(acknowledgedMs: number): boolean;
  /**
   * For the service's clients; empty without a pair. With the servers of both sites, they could reach one that was
   * replaced and does not know it, and work there on the lease of this one.
   */
  clientOptions(): { readonly bootstrapServers?: readonly string[] };
}

const PAIRED_EVERY_MS = 500;
const UNPAIRED_EVERY_MS = 5000;
const TIMEOUT_MS = 2000;

export class SiteWatch {
  readonly #admin: Admin;
  readonly #clock: Clock;
  readonly #closing = new AbortController();
  #status: SiteStatus | undefined;
  #leaseEndMs = Number.NEGATIVE_INFINITY;
  /** The standby has all that was acknowledged until then. */
  #pointMs = Number.NEGATIVE_INFINITY;
  /** Of the site that has given the lease, in a pair. */
  #servers: readonly string[] = [];
  #failure: string | undefined;
  #leaseEnd: Timer | undefined;
  #changed = Promise.withResolvers<void>();

  /** Watches until it is disposed of. */
  constructor(admin: Admin, clock: Clock) {
    this.#admin = admin;
    this.#clock = clock;
    void this.#watch();
  }

  get mayWrite(): boolean {
    return this.#leaseMs > 0;
  }

  get term(): number {
    return this.#status?.term ?? 0;
  }

  /** Why the service has to stop or to wait, as a clause. */
  get reason(): string {
    if (this.mayWrite) return 'another site has taken over';
    if (this.#failure !== undefined)
      return `no broker of an active site responds: ${this.#failure}`;
    if (this.#status === undefined) return 'no broker has responded yet';
    if (this.#status.role !== 'active') return 'this site is handing over to the other one';
    return 'this site cannot reach the other one, which may have taken over; see odradek site describe';
  }

  /**
   * For a service whose start fails without a cluster. Resolves when `mayWrite` is known, and rejects as any
   * first request would. A standby closes connections as if it were down, so a client with a tool's id asks too.
   */
  async untilKnown(openClient: (clientId: string) => Client, signal: AbortSignal): Promise<void> {
    const waiting = new AbortController();
    const ended = AbortSignal.any([signal, waiting.signal]);
    const untilStandby = async (): Promise<void> => {
      await pauseOn(this.#clock, PAIRED_EVERY_MS, ended);
      while (!ended.aborted && !(await this.#sendsClientsAway(openClient(SITE_CLIENT_ID), ended)))
        await pauseOn(this.#clock, TIMEOUT_MS, ended);
    };
    const untilAnswered = async (): Promise<void> => {
      await this.#admin.describeCluster({ signal: ended });
      if (this.#status === undefined) await this.#ask({ signal: ended });
    };
    await Promise.race([untilAnswered(), untilStandby()]).finally(() => waiting.abort());
    signal.throwIfAborted();
  }

  /**
   * Runs `work` whenever the service may write, until `signal` is aborted or `work` rejects. When the signal of
   * its tenure is aborted, `work` must stop, drop its state, and resolve.
   */
  async whileActive(signal: AbortSignal, work: (tenure: Tenure) => Promise<void>): Promise<void> {
    signal.addEventListener('abort', () => this.#announce(), { once: true });
    while (!signal.aborted)
      await (this.mayWrite ? this.#runOnce(signal, work) : this.#changed.promise);
  }

  [Symbol.dispose](): void {
    this.#closing.abort();
    this.#leaseEnd?.cancel();
  }

  get #leaseMs(): number {
    return this.#status?.role === 'unpaired'
      ? Number.POSITIVE_INFINITY
      : this.#leaseEndMs - this.#clock.monotonicMs();
  }

  async #runOnce(signal: AbortSignal, work: (tenure: Tenure) => Promise<void>): Promise<void> {
    const { term } = this;
    const [ending, expiring] = [new AbortController(), new AbortController()];
    const writableMs = (): number =>
      this.term === term && !expiring.signal.aborted ? this.#leaseMs + SERVICES_STOP_MS : 0;
    let isOver = false;
    let expiry: Timer | undefined;
    const follow = async (): Promise<void> => {
      for (; !isOver; await this.#changed.promise) {
        if (signal.aborted || !this.mayWrite || this.term !== term) ending.abort();
        expiry?.cancel();
        if (ending.signal.aborted && Number.isFinite(writableMs()))
          expiry = this.#clock.after(Math.max(0, writableMs()), () => expiring.abort());
      }
    };
    void follow();
    try {
      await work({
        signal: ending.signal,
        expired: expiring.signal,
        writableMs,
        isAtStandby: (acknowledgedMs) => writableMs() > 0 && acknowledgedMs <= this.#pointMs,
        clientOptions: () => (this.#servers.length > 0 ? { bootstrapServers: this.#servers } : {}),
      });
    } finally {
      isOver = true;
      expiry?.cancel();
      ending.abort();
    }
  }

  async #watch(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      // In a lane of its own, so that it waits for none of the service's requests.
      const lane = (this.#status?.role ?? 'unpaired') === 'unpaired' ? undefined : 'site';
      // Without a lease to renew, a slow answer is better than none.
      const timeoutMs = this.#status === undefined ? undefined : TIMEOUT_MS;
      await this.#ask({ signal, timeoutMs, lane }).catch((error: unknown) => {
        this.#failure = error instanceof Error ? error.message : String(error);
      });
      const pauseMs = this.#status?.role === 'unpaired' ? UNPAIRED_EVERY_MS : PAIRED_EVERY_MS;
      await pauseOn(this.#clock, pauseMs, signal);
    }
  }

  async #ask(options: Parameters<Admin['site']['status']>[0]): Promise<void> {
    const askedMs = this.#clock.monotonicMs();
    const status = await this.#admin.site.status(options);
    const { role, term, leaseMs, pointAgeMs } = status;
    if (role === 'unpaired') this.#servers = [];
    else if (leaseMs > 0) this.#servers = await this.#admin.site.servers(options);
    // A broker without a lease does not take back the one that another broker has passed on.
    const earlierMs = term === this.term ? this.#leaseEndMs : Number.NEGATIVE_INFINITY;
    if (leaseMs > 0) this.#leaseEndMs = Math.max(earlierMs, askedMs + leaseMs);
    else this.#leaseEndMs = role === 'active' ? earlierMs : Math.min(earlierMs, askedMs);
    // With a lease comes the age of the standby's recovery point, if there is one.
    if (pointAgeMs !== undefined) this.#pointMs = askedMs - pointAgeMs;
    else if (leaseMs > 0) this.#pointMs = Number.POSITIVE_INFINITY;
    [this.#status, this.#failure] = [status, undefined];
    this.#leaseEnd?.cancel();
    if (role !== 'unpaired' && this.mayWrite && !this.#closing.signal.aborted)
      this.#leaseEnd = this.#clock.after(Math.ceil(this.#leaseMs) + 1, () => this.#announce());
    this.#announce();
  }

  async #sendsClientsAway(tool: Client, signal: AbortSignal): Promise<boolean> {
    try {
      const { role } = await tool.admin().site.status({ signal, timeoutMs: TIMEOUT_MS });
      if (servesClients(role)) return false;
      this.#failure ??= `this site has the role ${role}`;
      return true;
    } catch {
      // The service's own request says why the cluster cannot be reached.
      return false;
    } finally {
      await tool.close();
    }
  }

  #announce(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
