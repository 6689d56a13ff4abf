/**
 * The time of day on which most brokers agree. Each clock is kept as its difference from this process's
 * monotonic clock, so a jump of the own clock shows at once, before another broker is asked.
 */

/** As Kerberos allows. Retention and the limits on timestamps are far coarser. */
const TOLERANCE_MS = 300_000;
/** A broker that was not heard for this long has no vote any more. */
const VOTE_MS_MAX = 600_000;

interface Vote {
  readonly offsetMs: number;
  readonly atMs: number;
}

export class AgreedTime {
  readonly #votes = new Map<number, Vote>();
  /** Of the last majority; undefined before there was one. */
  #offsetMs: number | undefined;
  /** Whether the clocks that are known now have no majority. */
  isDisputed = false;

  get isKnown(): boolean {
    return this.#offsetMs !== undefined;
  }

  /** The own clock's time, unless that is wrong. */
  timeOf(ownMs: number, monotonicMs: number): number {
    if (this.#offsetMs === undefined) return ownMs;
    const agreedMs = Math.floor(monotonicMs + this.#offsetMs);
    return Math.abs(ownMs - agreedMs) <= TOLERANCE_MS ? ownMs : agreedMs;
  }

  /** Another broker's own clock, not the time that it uses. */
  heard(brokerId: number, clockMs: number, monotonicMs: number): void {
    this.#votes.set(brokerId, { offsetMs: clockMs - monotonicMs, atMs: monotonicMs });
  }

  /** Counts the votes. Without a majority the time goes on as it was. */
  decide(ownMs: number, monotonicMs: number): void {
    for (const [id, { atMs }] of this.#votes)
      if (monotonicMs - atMs > VOTE_MS_MAX) this.#votes.delete(id);
    const others = Array.from(this.#votes.values(), ({ offsetMs }) => offsetMs);
    const all = [ownMs - monotonicMs, ...others];
    const agreed = all.find(
      (one) => all.filter((other) => Math.abs(one - other) <= TOLERANCE_MS).length > all.length / 2,
    );
    this.isDisputed = agreed === undefined;
    this.#offsetMs = others.length === 0 ? undefined : (agreed ?? this.#offsetMs);
  }
}
