/**
 * Lets retention and compaction delete only what the whole cluster means to: not by settings that may
 * be outdated, and not by defaults that the brokers of the other replicas do not have.
 */
import type { CleanupConfig } from '@odradek/log';
import type { World } from '@odradek/world';
import { CLEANUP_SETTINGS, PeerCleanup, type PeerCleanupParts } from '../replicas/peer-cleanup.ts';
import type { Replica } from '../replicas/replica.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';

interface CleanupParts extends PeerCleanupParts {
  readonly membership: { readonly hasCurrentMetadata: boolean };
  readonly health: { readonly isClockTrusted: boolean };
  readonly replicas: Pick<ReplicaSet, 'diskFailures'>;
}

/** How long the other brokers' consent to a compaction holds, beyond the cleaner's next look. */
const CONSENT_MS = 60_000;

export class Cleanup {
  readonly #world: World;
  readonly #parts: CleanupParts;
  readonly #peers: PeerCleanup;
  readonly #consentMs = new WeakMap<Replica, number>();
  readonly #lackConsent = new Set<Replica>();
  #wasPaused = false;

  constructor(world: World, parts: CleanupParts) {
    this.#world = world;
    this.#parts = parts;
    this.#peers = new PeerCleanup(world.report, parts);
  }

  applyRetention(replicas: Iterable<Replica>): void {
    if (this.#wasPaused && this.#isPaused()) return;
    const due: Replica[] = [];
    for (const replica of replicas) {
      this.#unlessBusy(replica, () => {
        const isDue =
          replica.isLeader &&
          replica.log.hasExpiredSegments(replica.expirableOffset, replica.remote?.retained());
        if (isDue && this.#isPaused()) return;
        if (isDue && this.#peers.mayDiffer(replica, CLEANUP_SETTINGS)) due.push(replica);
        else this.#retain(replica);
      });
    }
    if (due.length === 0) return;
    void this.#peers.whenAgreed(due, (replica, agreed) => {
      if (!this.#isPaused()) this.#unlessBusy(replica, () => this.#retain(replica, agreed));
    });
  }

  /** For a log whose compaction is due. If other brokers must be asked, a later call has their word. */
  mayCompact(replica: Replica): boolean {
    if (this.#isPaused()) return false;
    if (!this.#peers.mayDiffer(replica, ['cleanup.policy'])) return true;
    const { clock } = this.#world;
    const ageMs = clock.monotonicMs() - (this.#consentMs.get(replica) ?? -Infinity);
    if (ageMs <= CONSENT_MS + this.#parts.config.get('log.cleaner.backoff.ms')) return true;
    if (this.#lackConsent.size === 0) clock.after(0, () => void this.#askForConsent());
    this.#lackConsent.add(replica);
    return false;
  }

  #retain(replica: Replica, agreed?: CleanupConfig): void {
    const { topic, partition, logStartOffset: from } = replica;
    replica.applyRetention(agreed);
    const to = replica.logStartOffset;
    if (to > from)
      this.#world.report.info('retention deleted records', { topic, partition, from, to });
  }

  async #askForConsent(): Promise<void> {
    await this.#peers.whenAgreed([...this.#lackConsent], (replica, { cleanupCompact }) => {
      if (cleanupCompact) this.#consentMs.set(replica, this.#world.clock.monotonicMs());
    });
    this.#lackConsent.clear();
  }

  #isPaused(): boolean {
    const { membership, health } = this.#parts;
    const isPaused = !membership.hasCurrentMetadata || !health.isClockTrusted;
    const { report } = this.#world;
    if (isPaused && !this.#wasPaused) {
      const awaited = membership.hasCurrentMetadata
        ? 'most brokers to agree on the time of day'
        : 'steady contact with the controller, since the settings of topics may have changed';
      report.warn(`retention and compaction wait for ${awaited}; the logs grow meanwhile`);
    } else if (this.#wasPaused && !isPaused) report.info('retention and compaction go on');
    this.#wasPaused = isPaused;
    return isPaused;
  }

  /** If the log is being compacted, `compaction.ts` applies the retention afterwards. */
  #unlessBusy(replica: Replica, task: () => void): void {
    if (replica.closed || replica.log.compactor.isRunning) return;
    try {
      task();
    } catch (error) {
      this.#parts.replicas.diskFailures.ofReplica(replica, error);
    }
  }
}
