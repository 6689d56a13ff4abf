/**
 * Which brokers are sick, and whether the cluster works around them. A suspicion must last before it
 * counts, and a broker must be well for a while before it counts as cured.
 */
import { type BrokerView, type Suspect, suspectsAmong } from './suspects.ts';
import { isOfLink, isOwnSlowness, NO_PEER } from './symptoms.ts';

export interface Verdict extends Suspect {
  /** False if half of the brokers or more are sick: the rest could not do their work. */
  readonly isAvoided: boolean;
}

/** Time for the heartbeats of the other brokers, which may have the same symptom. */
const CONFIRM_MS = 1500;
/** With a single bad link, a second one may still show which end is sick. */
const CONFIRM_LINK_MS = 3000;
/** After a lapse, only the symptoms of that outage itself must have time to end. */
const CONFIRM_LAPSED_MS = 1000;
const CURE_MS = 20_000;
const CURE_MS_MAX = 640_000;

interface Case {
  suspect: Suspect;
  lastSuspectedMs: number;
  /** Doubles with each relapse: a broker may look well only because it has no work. */
  readonly cureMs: number;
}

export class Verdicts {
  readonly #controllerId: number;
  readonly #suspectedSinceMs = new Map<number, number>();
  readonly #sick = new Map<number, Case>();
  readonly #cured = new Map<number, Case>();

  constructor(controllerId: number) {
    this.#controllerId = controllerId;
  }

  /** False if `judge` would find nothing without a new symptom. */
  get hasCases(): boolean {
    return this.#sick.size > 0 || this.#suspectedSinceMs.size > 0;
  }

  /**
   * Takes over the verdicts of the last controller, which expire unless their symptoms are reported again.
   * A verdict on a single link is dropped, since that controller may have caused the fault itself.
   */
  inherit(verdicts: readonly Verdict[], nowMs: number): void {
    for (const { isAvoided: _, ...suspect } of verdicts) {
      if (suspect.peerId === NO_PEER && !this.#sick.has(suspect.brokerId))
        this.#sick.set(suspect.brokerId, { suspect, lastSuspectedMs: nowMs, cureMs: CURE_MS });
    }
  }

  judge(brokers: readonly BrokerView[], nowMs: number): Verdict[] {
    const isSick = (id: number): boolean => this.#sick.has(id);
    const isActive = (id: number): boolean =>
      brokers.some((each) => each.id === id && each.isActive);
    const isOut = (id: number): boolean => isSick(id) || !isActive(id);
    const suspects = suspectsAmong(brokers, { isOut, controllerId: this.#controllerId });
    const suspected = new Set(suspects.map(({ brokerId }) => brokerId));
    for (const id of this.#suspectedSinceMs.keys())
      if (!suspected.has(id)) this.#suspectedSinceMs.delete(id);
    for (const suspect of suspects) {
      const broker = brokers.find(({ id }) => id === suspect.brokerId);
      this.#suspect(suspect, confirmMsOf(suspect, broker), nowMs);
    }

    const isMinority = (): boolean => {
      const counted = brokers.filter(({ id }) => isActive(id) || isSick(id));
      return this.#sick.size < counted.length / 2;
    };
    for (const [id, found] of this.#sick) {
      if (suspected.has(id)) continue;
      // One that has no symptoms any more makes way at once if the cluster needs it.
      const isNeeded = !isMinority() && isActive(id);
      if (isNeeded || nowMs - found.lastSuspectedMs >= found.cureMs) this.#cure(id, found);
    }
    const isAvoided = isMinority();
    return Array.from(this.#sick.values(), ({ suspect }) => ({ ...suspect, isAvoided }));
  }

  #suspect(suspect: Suspect, confirmMs: number, nowMs: number): void {
    const { brokerId } = suspect;
    const known = this.#sick.get(brokerId);
    if (known !== undefined) {
      // To the others, a broker that is stalled for seconds looks like a bad link.
      const isEffect = isOwnSlowness(known.suspect.cause) && isOfLink(suspect.cause);
      if (!isEffect) known.suspect = suspect;
      known.lastSuspectedMs = nowMs;
      return;
    }
    const sinceMs = this.#suspectedSinceMs.get(brokerId) ?? nowMs;
    this.#suspectedSinceMs.set(brokerId, sinceMs);
    if (nowMs - sinceMs < confirmMs) return;
    const before = this.#cured.get(brokerId);
    const isRelapse = before !== undefined && nowMs - before.lastSuspectedMs < 2 * CURE_MS_MAX;
    const cureMs = isRelapse ? Math.min(2 * before.cureMs, CURE_MS_MAX) : CURE_MS;
    this.#sick.set(brokerId, { suspect, lastSuspectedMs: nowMs, cureMs });
  }

  #cure(brokerId: number, found: Case): void {
    this.#sick.delete(brokerId);
    this.#cured.set(brokerId, found);
  }
}

function confirmMsOf({ peerId }: Suspect, broker: BrokerView | undefined): number {
  // Nothing has to move for a fenced broker, and it should not come back for a moment.
  if (broker?.isActive !== true) return 0;
  if (broker.backMs !== undefined) return CONFIRM_LAPSED_MS;
  return peerId === NO_PEER ? CONFIRM_MS : CONFIRM_LINK_MS;
}
