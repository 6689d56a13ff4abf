/** Keeps a `PeerCheck` running for each active broker; in a large cluster, for those next to this one. */
import { isActive } from '@odradek/machines/cluster';
import type { Symptom } from '@odradek/machines/health';
import type { CheckHealthResponse } from '@odradek/wire';
import type { Clock } from '@odradek/world';
import type { Metadata } from '../metadata/metadata.ts';
import type { Peers } from '../peers/peers.ts';
import { PeerCheck } from './peer-check.ts';
import type { Stalls } from './stalls.ts';

interface PeerChecksParts {
  readonly clock: Clock;
  readonly metadata: Pick<Metadata, 'nodeId' | 'state'>;
  readonly peers: Pick<Peers, 'broker'>;
  readonly stalls: Stalls;
  readonly heard: (brokerId: number, response: CheckHealthResponse) => void;
}

/** On each side, in the order of ids. */
const NEIGHBOURS_MAX = 4;

export class PeerChecks {
  readonly #parts: PeerChecksParts;
  readonly #checks = new Map<number, PeerCheck>();
  #wasActive = false;

  constructor(parts: PeerChecksParts) {
    this.#parts = parts;
  }

  get count(): number {
    return this.#running().length;
  }

  /** Those of which it is unknown whether their processes still run. */
  get silentCount(): number {
    const isSilent = (check: PeerCheck): boolean =>
      !check.isRefused && check.symptom()?.cause === 'no-connection';
    return this.#running().filter(isSilent).length;
  }

  get haveOutcomes(): boolean {
    return this.#running().every(({ hasOutcome }) => hasOutcome);
  }

  /** A link that either end fills with its data may be slow. */
  symptoms({ isLoaded }: { readonly isLoaded: boolean }): Symptom[] {
    return this.#running().flatMap((check) => {
      const symptom = check.symptom();
      const isExcused = symptom?.cause === 'slow-network' && (isLoaded || check.isPeerLoaded);
      return symptom === undefined || isExcused ? [] : [symptom];
    });
  }

  /** Follows the metadata. */
  update(): void {
    const { state, nodeId } = this.#parts.metadata;
    const wanted = this.#neighbours();
    for (const [id, check] of this.#checks) {
      const isSameProcess = state.brokers.get(id)?.epoch === check.brokerEpoch;
      if (!isSameProcess || !wanted.includes(id)) check.stop();
      if (!isSameProcess) this.#checks.delete(id);
    }
    for (const id of wanted) (this.#checks.get(id) ?? this.#add(id)).start();
    // The outage for which this broker was fenced is over, but its connections may not be back yet.
    const isBack = isActive(state, nodeId) && !this.#wasActive;
    if (isBack) for (const check of this.#checks.values()) check.forgetSilence();
    this.#wasActive = isActive(state, nodeId);
  }

  stop(): void {
    for (const check of this.#checks.values()) check.stop();
  }

  #running(): PeerCheck[] {
    return [...this.#checks.values()].filter(({ isRunning }) => isRunning);
  }

  #neighbours(): number[] {
    const { state, nodeId } = this.#parts.metadata;
    const ids = [...state.brokers.keys()].filter((id) => isActive(state, id)).sort((a, b) => a - b);
    const ring = [...ids.filter((id) => id > nodeId), ...ids.filter((id) => id < nodeId)];
    return ring.filter((_, at) => at < NEIGHBOURS_MAX || at >= ring.length - NEIGHBOURS_MAX);
  }

  #add(id: number): PeerCheck {
    const { clock, metadata, peers, stalls, heard } = this.#parts;
    const epoch = metadata.state.brokers.get(id)?.epoch ?? -1;
    const check = new PeerCheck(
      { id, epoch },
      {
        clock,
        stalls,
        nodeId: metadata.nodeId,
        channel: () => peers.broker(id, 'health'),
        heard: (response) => heard(id, response),
      },
    );
    this.#checks.set(id, check);
    return check;
  }
}
