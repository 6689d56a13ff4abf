/**
 * Whether this broker can trust its own metadata. One that is cut off would go on naming itself as
 * leader, and hold its clients without records and without an error.
 */
import type { CheckHealthResponse } from '@odradek/wire';

/**
 * `replaced`: another broker says that this one leads nothing any more, and the metadata does not come.
 * `isolated`: neither the controller nor most brokers respond. They may be dead, so reads are served.
 */
export type Standing = 'member' | 'isolated' | 'replaced';

/** Metadata usually arrives within milliseconds. */
const OUTDATED_MS = 1000;
const NO_CONTACT_MS = 3000;

interface Observations {
  readonly nowMs: number;
  readonly metadataOffset: number;
  /** When the controller last answered a heartbeat. */
  readonly contactMs: number;
  readonly peerCount: number;
  readonly silentCount: number;
  /** By the controller's last verdict. */
  readonly isAvoided: boolean;
}

export class StandingWatch {
  /** The metadata that has replaced this broker, and since when that is known. */
  #awaited: { readonly offset: number; readonly sinceMs: number } | undefined;
  #isIsolated = false;

  heard({ isSenderReplaced, metadataOffset }: CheckHealthResponse, nowMs: number): void {
    if (isSenderReplaced) this.#awaited ??= { offset: metadataOffset, sinceMs: nowMs };
  }

  standing({
    nowMs,
    metadataOffset,
    contactMs,
    peerCount,
    silentCount,
    isAvoided,
  }: Observations): Standing {
    if (this.#awaited !== undefined && metadataOffset >= this.#awaited.offset)
      this.#awaited = undefined;
    if (this.#awaited !== undefined && nowMs - this.#awaited.sinceMs >= OUTDATED_MS)
      return 'replaced';
    const areMostSilent = silentCount >= (peerCount + 1) / 2;
    // A heartbeat that gets through now and then does not bring the metadata with the new leaders.
    const lacksContact = nowMs - contactMs >= NO_CONTACT_MS || (this.#isIsolated && isAvoided);
    this.#isIsolated = areMostSilent && lacksContact;
    return this.#isIsolated ? 'isolated' : 'member';
  }
}
