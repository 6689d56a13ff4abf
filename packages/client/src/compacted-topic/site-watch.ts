/**
 * When a service may write, in a pair of sites. It runs only while its site has a lease, and begins again
 * from its topics in each term: what it has in memory may be ahead of the records that a failover has kept.
 */
import type { Clock, Timer } from '@odradek/world';
import type { Admin } from '../admin/admin.ts';
import type { SiteStatus } from '../admin/site.ts';

interface SiteWatchParts {
  readonly clock: Clock;
  /** Watching ends when it is aborted. */
  readonly signal: AbortSignal;
}

const PAIRED_EVERY_MS = 500;
const UNPAIRED_EVERY_MS = 5000;
const TIMEOUT_MS = 2000;

export class SiteWatch {
  readonly #admin: Admin;
  readonly #parts: SiteWatchParts;
  #status: SiteStatus | undefined;
  #askedMs = 0;
  #failure: string | undefined;
  #leaseEnd: Timer | undefined;
  #changed = Promise.withResolvers<void>();

  constructor(admin: Admin, parts: SiteWatchParts) {
    this.#admin = admin;
    this.#parts = parts;
    void this.#watch();
  }

  /** To be asked just before a write to another system, since the process may have been paused. */
  get mayWrite(): boolean {
    const status = this.#status;
    if (status === undefined || this.#parts.signal.aborted) return false;
    return (
      status.role === 'unpaired' || this.#parts.clock.monotonicMs() < this.#askedMs + status.leaseMs
    );
  }

  get term(): number {
    return this.#status?.term ?? 0;
  }

  /** Why the service may not write, as a clause. */
  get reason(): string {
    if (this.#failure !== undefined)
      return `no broker of an active site responds: ${this.#failure}`;
    if (this.#status === undefined) return 'no broker has responded yet';
    if (this.#status.role !== 'active') return 'this site is handing over to the other one';
    return 'this site cannot reach the other one, which may have taken over; see odradek site describe';
  }

  /** Whether a failover would keep what was acknowledged at this time of the monotonic clock. True without a standby. */
  isAtStandby(acknowledgedMs: number): boolean {
    const { role, pointAgeMs = Infinity } = this.#status ?? {};
    return role === 'unpaired' || acknowledgedMs <= this.#askedMs - pointAgeMs;
  }

  /**
   * Runs `work` whenever the service may write, until the watch ends or `work` rejects. When its signal is
   * aborted, `work` must stop writing within `SERVICES_STOP_MS`, drop its state, and resolve.
   */
  async whileActive(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    while (!this.#parts.signal.aborted) {
      if (!this.mayWrite) {
        await this.#changed.promise;
        continue;
      }
      const { term } = this;
      const ending = new AbortController();
      const watching = (async () => {
        while (this.mayWrite && this.term === term && !ending.signal.aborted)
          await this.#changed.promise;
        ending.abort(new Error(this.term === term ? this.reason : 'the other site has taken over'));
      })();
      try {
        await work(ending.signal);
        await watching;
      } finally {
        ending.abort();
      }
    }
  }

  async #watch(): Promise<void> {
    const { clock, signal } = this.#parts;
    while (!signal.aborted) {
      await this.#ask().catch((error: unknown) => {
        this.#failure = error instanceof Error ? error.message : String(error);
      });
      this.#announce();
      const pauseMs = this.#status?.role === 'unpaired' ? UNPAIRED_EVERY_MS : PAIRED_EVERY_MS;
      await clock.sleep(pauseMs, signal).catch(() => undefined);
    }
    this.#leaseEnd?.cancel();
    this.#announce();
  }

  async #ask(): Promise<void> {
    const { clock, signal } = this.#parts;
    const askedMs = clock.monotonicMs();
    // In a lane of its own, so that it waits for none of the service's requests.
    const lane =
      this.#status?.role === 'unpaired' || this.#status === undefined ? undefined : 'site';
    const status = await this.#admin.site.status({ signal, timeoutMs: TIMEOUT_MS, lane });
    [this.#status, this.#askedMs, this.#failure] = [status, askedMs, undefined];
    this.#leaseEnd?.cancel();
    if (status.role !== 'unpaired')
      this.#leaseEnd = clock.after(status.leaseMs, () => this.#announce());
  }

  #announce(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
