/**
 * The sessions of brokers on the active controller. They determine what each broker may do next: stay
 * fenced, serve, continue its controlled shutdown, or stop.
 *
 * A session expires after `broker.session.timeout.ms`. Unless that is set, it also expires when the
 * broker has missed five of its usual heartbeats. Sessions are not stored in the metadata; a new
 * controller begins with new ones.
 *
 * No I/O and no clock: callers pass the time.
 * Spec: KIP-631 (sessions, fencing), KIP-841 (controlled shutdown).
 */

/** The contents of a heartbeat. */
export interface Heartbeat {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** The offset up to which the broker has applied the metadata. */
  readonly currentMetadataOffset: number;
  readonly wantFence: boolean;
  readonly wantShutDown: boolean;
}

export type BrokerControlState = 'fenced' | 'unfenced' | 'shutting down' | 'stopped';

/** A broker's registration in the metadata. */
export interface KnownBroker {
  readonly id: number;
  readonly epoch: number;
  readonly fenced: boolean;
}

interface SessionTimeout {
  readonly ms: number;
  /** The operator chose it, so no session expires earlier. */
  readonly isSet: boolean;
}

interface Session {
  readonly epoch: number;
  lastHeartbeatMs: number;
  /** The longest recent interval between heartbeats; undefined before the second one. */
  longestIntervalMs: number | undefined;
  /** The broker did not answer a probe either. */
  isUnresponsive: boolean;
  isConnected: boolean;
  isFenced: boolean;
  metadataOffset: number;
  /** When the broker first asked to shut down; undefined if it has not. */
  shutdownWantedMs: number | undefined;
  /** −1 unless it shuts down: the metadata offset that all others must reach before it may stop. */
  shutdownOffset: number;
}

/** The number of heartbeats that a broker may miss. */
const MISSED_HEARTBEATS_MAX = 5;
/** The shortest timeout, because a broker may pause for a moment. */
const TIMEOUT_MS_MIN = 2000;
/** By how much an unusually long interval counts less after each heartbeat. */
const INTERVAL_DECAY = 0.9;

export class BrokerSessions {
  /** The controller's own broker; its session does not expire. */
  readonly #ownId: number;
  readonly #timeout: SessionTimeout;
  readonly #sessions = new Map<number, Session>();

  constructor(ownId: number, timeout: SessionTimeout) {
    this.#ownId = ownId;
    this.#timeout = timeout;
  }

  /** Called on a new active controller: begins a new session for each broker. */
  start(brokers: Iterable<KnownBroker>, nowMs: number): void {
    this.#sessions.clear();
    for (const { id, epoch, fenced } of brokers) {
      this.#begin(id, epoch, nowMs).isFenced = fenced;
    }
  }

  stop(): void {
    this.#sessions.clear();
  }

  registered(brokerId: number, epoch: number, nowMs: number): void {
    const known = this.#sessions.get(brokerId);
    if (known?.epoch === epoch) known.lastHeartbeatMs = nowMs;
    else this.#begin(brokerId, epoch, nowMs);
  }

  heartbeat(brokerId: number, epoch: number, nowMs: number): void {
    const known = this.#sessions.get(brokerId);
    const session = known?.epoch === epoch ? known : this.#begin(brokerId, epoch, nowMs);
    // Fenced brokers send heartbeats faster, so those do not count.
    if (session === known && session.isConnected && !session.isFenced) {
      const intervalMs = Math.max(0, nowMs - session.lastHeartbeatMs);
      session.longestIntervalMs = Math.max(
        intervalMs,
        (session.longestIntervalMs ?? 0) * INTERVAL_DECAY,
      );
    }
    session.lastHeartbeatMs = nowMs;
    session.isConnected = true;
    session.isUnresponsive = false;
  }

  /** The connection of its heartbeats was closed. */
  disconnected(brokerId: number, epoch: number): void {
    const session = this.#sessions.get(brokerId);
    if (session?.epoch === epoch) session.isConnected = false;
  }

  /** A probe of the broker timed out. */
  probeTimedOut(brokerId: number, epoch: number): void {
    const session = this.#sessions.get(brokerId);
    if (session?.epoch === epoch && !session.isConnected) session.isUnresponsive = true;
  }

  /** Other brokers get no response from the broker either, which is as good as a probe. */
  missedByPeers(brokerId: number): void {
    const session = this.#sessions.get(brokerId);
    if (session !== undefined) session.isUnresponsive = true;
  }

  forget(brokerId: number): void {
    this.#sessions.delete(brokerId);
  }

  isConnected(brokerId: number, epoch: number): boolean {
    const session = this.#sessions.get(brokerId);
    return session?.epoch === epoch && session.isConnected;
  }

  /**
   * Whether the broker's session prevents another process from registering with its id. Without an open
   * connection it does not: the broker has died, or will send a heartbeat soon.
   */
  isProtected(brokerId: number, epoch: number, nowMs: number): boolean {
    const session = this.#sessions.get(brokerId);
    if (session?.epoch !== epoch || !session.isConnected) return false;
    return brokerId === this.#ownId || nowMs <= this.#endMs(session);
  }

  /** The brokers whose sessions have expired. */
  expired(nowMs: number): { readonly brokerId: number; readonly brokerEpoch: number }[] {
    const found: { readonly brokerId: number; readonly brokerEpoch: number }[] = [];
    for (const [brokerId, session] of this.#sessions) {
      if (!this.#mayEnd(brokerId, session) || nowMs <= this.#endMs(session)) continue;
      found.push({ brokerId, brokerEpoch: session.epoch });
    }
    return found;
  }

  /** Why an expired session has ended, for the log. */
  expiryReason(brokerId: number): string {
    const session = this.#sessions.get(brokerId);
    const { ms } = this.#timeout;
    if (session === undefined || this.#endMs(session) >= session.lastHeartbeatMs + ms) {
      return `the broker sent no heartbeat for ${ms} ms (broker.session.timeout.ms)`;
    }
    return session.isUnresponsive
      ? 'the broker sends no heartbeats and did not respond to a probe'
      : 'the broker missed five heartbeats';
  }

  /** When the first session expires without further heartbeats; infinite if there are no sessions. */
  nextEndMs(): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [brokerId, session] of this.#sessions) {
      if (this.#mayEnd(brokerId, session)) nextMs = Math.min(nextMs, this.#endMs(session));
    }
    return nextMs;
  }

  /** Extends all sessions because this process was suspended, and could not receive heartbeats. */
  extendAll(deafMs: number): void {
    for (const session of this.#sessions.values()) session.lastHeartbeatMs += deafMs;
  }

  hasHeartbeatSince(brokerId: number, sinceMs: number): boolean {
    return (this.#sessions.get(brokerId)?.lastHeartbeatMs ?? Number.NEGATIVE_INFINITY) > sinceMs;
  }

  /** When the broker first asked to shut down; if that is now, `nowMs`. */
  shutdownWantedSince(brokerId: number, nowMs: number): number {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return nowMs;
    session.shutdownWantedMs ??= nowMs;
    return session.shutdownWantedMs;
  }

  /** The broker's next state. Calls `leads` only if the result depends on it. */
  nextState(heartbeat: Heartbeat, broker: KnownBroker, leads: () => boolean): BrokerControlState {
    const session = this.#sessions.get(broker.id);
    const { wantFence, wantShutDown, currentMetadataOffset } = heartbeat;
    if (session !== undefined && session.shutdownOffset >= 0 && !broker.fenced) {
      if (leads()) return 'shutting down';
      return session.shutdownOffset <= this.#lowestOffset() ? 'stopped' : 'shutting down';
    }
    if (broker.fenced) {
      if (wantShutDown) return 'stopped';
      return !wantFence && currentMetadataOffset >= broker.epoch ? 'unfenced' : 'fenced';
    }
    if (wantFence) return wantShutDown ? 'stopped' : 'fenced';
    if (!wantShutDown) return 'unfenced';
    return leads() ? 'shutting down' : 'stopped';
  }

  /** Records the result of a heartbeat. */
  update(brokerId: number, metadataOffset: number, standing: BrokerControlState): void {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return;
    session.metadataOffset = metadataOffset;
    session.isFenced = standing === 'fenced' || standing === 'stopped';
    if (session.isFenced) session.shutdownOffset = -1;
  }

  /** The broker was fenced, so others need not wait for it. */
  fenced(brokerId: number, epoch: number): void {
    const session = this.#sessions.get(brokerId);
    if (session?.epoch === epoch) this.update(brokerId, session.metadataOffset, 'fenced');
  }

  /**
   * The leaders of the broker's partitions have moved, at this metadata offset. Only the first call
   * counts.
   */
  leadersMoved(brokerId: number, offset: number): void {
    const session = this.#sessions.get(brokerId);
    if (session !== undefined && session.shutdownOffset < 0) session.shutdownOffset = offset;
  }

  /** The lowest metadata offset of all brokers that are neither fenced nor shutting down. */
  #lowestOffset(): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const [id, { isFenced, shutdownOffset, metadataOffset }] of this.#sessions) {
      // The controller's own broker has seen all that is committed.
      if (id === this.#ownId) continue;
      if (!isFenced && shutdownOffset < 0) lowest = Math.min(lowest, metadataOffset);
    }
    return lowest;
  }

  #begin(brokerId: number, epoch: number, nowMs: number): Session {
    const session: Session = {
      epoch,
      lastHeartbeatMs: nowMs,
      longestIntervalMs: undefined,
      isUnresponsive: false,
      isConnected: false,
      isFenced: true,
      metadataOffset: -1,
      shutdownWantedMs: undefined,
      shutdownOffset: -1,
    };
    this.#sessions.set(brokerId, session);
    return session;
  }

  #mayEnd(brokerId: number, { isFenced }: Session): boolean {
    return !isFenced && brokerId !== this.#ownId;
  }

  /** A controller that misses the heartbeats of all other brokers is more likely sick than they are. */
  #hearsNobodyAfter(lastHeartbeatMs: number): boolean {
    if (this.#sessions.size < 3 || !this.#sessions.has(this.#ownId)) return false;
    for (const [brokerId, other] of this.#sessions) {
      const isLater = other.lastHeartbeatMs > lastHeartbeatMs + TIMEOUT_MS_MIN / 2;
      if (isLater && this.#mayEnd(brokerId, other)) return false;
    }
    return true;
  }

  #endMs({ lastHeartbeatMs, longestIntervalMs, isUnresponsive }: Session): number {
    const configuredMs = this.#timeout.ms;
    if (this.#timeout.isSet || this.#hearsNobodyAfter(lastHeartbeatMs))
      return lastHeartbeatMs + configuredMs;
    if (isUnresponsive) return lastHeartbeatMs + Math.min(TIMEOUT_MS_MIN, configuredMs);
    if (longestIntervalMs === undefined) return lastHeartbeatMs + configuredMs;
    return (
      lastHeartbeatMs +
      Math.min(configuredMs, Math.max(TIMEOUT_MS_MIN, MISSED_HEARTBEATS_MAX * longestIntervalMs))
    );
  }
}
