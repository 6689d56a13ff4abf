/**
 * The recent round trips from this broker to another one, and whether they show a fault. The caller
 * subtracts the time in which either process stood still, so that only the network's part is left.
 */
import type { Symptom } from './symptoms.ts';

/** Without a response for this long, the link counts as cut. It is level 1 of `no-connection`. */
export const SILENT_MS = 3000;
/** How much longer than usual a slow round trip takes. A lost packet costs at least 200 ms. */
const SLOW_MS = 100;
/** A link that was slow from the start must not pass for a long distance. */
const USUAL_MS_MAX = 400;
const WINDOW_MS = 8000;
/** Fewer slow round trips may be chance. */
const SLOW_COUNT_MIN = 4;
const SLOW_SHARE_MIN = 0.15;
/** Of round trips that take this long, the window holds few, so two are enough. */
const VERY_SLOW_MS = 1500;

interface RoundTrip {
  readonly atMs: number;
  readonly extraMs: number;
}

export class LinkRecord {
  readonly #peerId: number;
  /** At most as many as are sent in the window. */
  #roundTrips: RoundTrip[] = [];
  #usualMs: number = USUAL_MS_MAX;
  #hasTimedOut = false;

  constructor(peerId: number) {
    this.#peerId = peerId;
  }

  /** A response on a new connection. Its time includes the handshake, and says nothing. */
  connected(): void {
    this.#hasTimedOut = false;
  }

  answered(nowMs: number, took: { readonly wholeMs: number; readonly networkMs: number }): void {
    this.#hasTimedOut = false;
    // Too much may have been subtracted from `networkMs`, so it cannot tell how fast the link is.
    this.#usualMs = Math.min(this.#usualMs, took.wholeMs);
    this.#add(nowMs, took.networkMs - this.#usualMs);
  }

  /** One outage counts once, so that a link is healthy as soon as it works again. */
  timedOut(nowMs: number, tookMs: number): void {
    if (!this.#hasTimedOut) this.#add(nowMs, tookMs);
    this.#hasTimedOut = true;
  }

  /** Whether more frequent round trips are needed to tell. */
  isSuspicious(nowMs: number): boolean {
    return this.#recent(nowMs).some(({ extraMs }) => extraMs >= SLOW_MS);
  }

  /** `silentMs`: for how long there has been no response. */
  symptom(nowMs: number, silentMs: number): Symptom | undefined {
    const peerId = this.#peerId;
    if (silentMs >= SILENT_MS)
      return { cause: 'no-connection', peerId, level: silentMs / SILENT_MS };
    const recent = this.#recent(nowMs);
    const countFrom = (ms: number): number => recent.filter(({ extraMs }) => extraMs >= ms).length;
    const slowCountMin = Math.max(SLOW_COUNT_MIN, SLOW_SHARE_MIN * recent.length);
    const isSlow = countFrom(SLOW_MS) >= slowCountMin || countFrom(VERY_SLOW_MS) >= 2;
    return isSlow ? { cause: 'slow-network', peerId, level: 1 } : undefined;
  }

  #add(atMs: number, extraMs: number): void {
    this.#roundTrips = [...this.#recent(atMs), { atMs, extraMs }];
  }

  #recent(nowMs: number): readonly RoundTrip[] {
    return this.#roundTrips.filter(({ atMs }) => nowMs - atMs <= WINDOW_MS);
  }
}
