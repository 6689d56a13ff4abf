/**
 * Decides whether produced records wait for others before they are written (decision 55). Each write
 * is followed by an exchange with every follower and consumer, which costs far more than a record.
 *
 * Waiting would slow down producers that send only after a response, and nothing in a request says
 * whether its producer does. So the node measures the rate of records without waiting, and waits for as
 * long as that rate holds.
 */

type Phase =
  | { readonly type: 'measuring'; readonly sinceMs: number }
  | {
      readonly type: 'lingering';
      readonly sinceMs: number;
      /** The least rate that counts as unchanged. */
      readonly recordsPerMs: number;
      /** By how many records the producers may still fall behind that rate. */
      credit: number;
    };

const MEASURING_MS = 200;
/** After a pause of so many lingers, a record does not wait, and a measurement begins again. */
const PAUSE_LINGERS = 5;
/** Then the rate is measured again, since other producers may have come. */
const LINGERING_MS = 5000;
const RATE_KEPT = 0.9;
/** The credit at first, for the chance in when requests arrive. */
const CREDIT_REQUESTS = 25;
/** The most credit, as a time without records. */
const CREDIT_MS_MAX = 100;
/** A rate that falls sooner was probably lowered by the waiting. */
const SUCCESS_MS = 1000;
/** With each failure in a row, twice as many measurements pass before the next try. */
const FAILURES_MAX = 5;
/** Beyond these, a turn of the event loop gathers enough by itself. */
const REQUESTS_PER_MS_MAX = 15;
const BYTES_PER_MS_MAX = 30_000;

export class AppendLinger {
  readonly #lingerMs: () => number;
  #phase: Phase = { type: 'measuring', sinceMs: 0 };
  #writtenMs = 0;
  #failures = 0;
  #skippedMeasurements = 0;
  /** Since the measurement began, or since the last write while lingering. */
  #records = 0;
  #requests = 0;
  #bytes = 0;
  /** Requests from another connection than the one before. A lone producer has nothing to wait for. */
  #alternations = 0;
  #connectionId = '';

  /** `lingerMs` is the time between two writes while lingering; 0 for never. */
  constructor(lingerMs: () => number) {
    this.#lingerMs = lingerMs;
  }

  /** For each Produce request. */
  requested(connectionId: string): void {
    this.#requests++;
    if (connectionId !== this.#connectionId) this.#alternations++;
    this.#connectionId = connectionId;
  }

  /** For each batch. That of a transaction may be appended well after its request. */
  appended(records: number, bytes: number): void {
    this.#records += records;
    this.#bytes += bytes;
  }

  /** Whether a record that arrives now would wait. */
  isLingering(nowMs: number): boolean {
    return this.#phase.type === 'lingering' && !this.#hasPaused(nowMs);
  }

  /**
   * How long the next write waits: until the time of day is a multiple of the linger. Nodes whose clocks
   * agree then write together, and one wake-up serves the exchanges with all peers.
   */
  delayMs(timeOfDayMs: number): number {
    return this.#lingerMs() - (timeOfDayMs % this.#lingerMs());
  }

  written(nowMs: number): void {
    if (this.#lingerMs() === 0) return;
    const phase = this.#phase;
    const elapsedMs = nowMs - phase.sinceMs;
    if (phase.type === 'lingering') {
      const { recordsPerMs, credit } = phase;
      const left = credit + this.#records - recordsPerMs * (nowMs - this.#writtenMs);
      phase.credit = Math.min(left, Math.max(credit, recordsPerMs * CREDIT_MS_MAX));
      this.#records = 0;
      if (left < 0 || elapsedMs >= LINGERING_MS) this.#endLingering(nowMs, elapsedMs);
    } else if (this.#hasPaused(nowMs)) {
      this.#enter({ type: 'measuring', sinceMs: nowMs });
    } else if (elapsedMs >= MEASURING_MS) {
      this.#endMeasuring(nowMs, elapsedMs);
    }
    this.#writtenMs = nowMs;
  }

  #hasPaused(nowMs: number): boolean {
    return nowMs - this.#writtenMs >= PAUSE_LINGERS * this.#lingerMs();
  }

  #endMeasuring(nowMs: number, elapsedMs: number): void {
    const lingerMs = this.#lingerMs();
    const isWorthwhile =
      this.#alternations * lingerMs >= elapsedMs &&
      this.#requests <= REQUESTS_PER_MS_MAX * elapsedMs &&
      this.#bytes <= BYTES_PER_MS_MAX * elapsedMs;
    const isDue = this.#skippedMeasurements >= 2 ** this.#failures - 1;
    this.#skippedMeasurements++;
    if (!isWorthwhile || !isDue) return this.#enter({ type: 'measuring', sinceMs: nowMs });
    const recordsPerMs = (RATE_KEPT * this.#records) / elapsedMs;
    const byChance = (CREDIT_REQUESTS * this.#records) / this.#requests;
    const credit = Math.max(byChance, recordsPerMs * lingerMs);
    this.#enter({ type: 'lingering', sinceMs: nowMs, recordsPerMs, credit });
  }

  #endLingering(nowMs: number, elapsedMs: number): void {
    this.#failures = elapsedMs >= SUCCESS_MS ? 0 : Math.min(this.#failures + 1, FAILURES_MAX);
    this.#skippedMeasurements = 0;
    this.#enter({ type: 'measuring', sinceMs: nowMs });
  }

  #enter(phase: Phase): void {
    this.#phase = phase;
    this.#records = 0;
    this.#requests = 0;
    this.#bytes = 0;
    this.#alternations = 0;
  }
}
