/**
 * The instances that wait to join a streams group, by their topology. A group runs one topology at a
 * time, and another one replaces it once more instances have that one. Kafka has nothing like it.
 *
 * This is not in the log: waiting instances ask again each second.
 */
import type { KeyAndText } from './topology.ts';

/** The tag of clients that keep asking, and that leave when their topology is replaced. */
export const WAITING_TAG = 'odradek.waits';
const ABSENCE_MS_MAX = 5000;
const COUNT_MAX = 1000;

export function canWait(tags: readonly KeyAndText[] | null): boolean {
  return tags?.some(({ key }) => key === WAITING_TAG) ?? false;
}

export class WaitingInstances {
  readonly #byId = new Map<string, { readonly topology: string; readonly untilMs: number }>();

  get isEmpty(): boolean {
    return this.#byId.size === 0;
  }

  add(memberId: string, topology: string, nowMs: number): void {
    if (this.#byId.size < COUNT_MAX || this.#byId.has(memberId))
      this.#byId.set(memberId, { topology, untilMs: nowMs + ABSENCE_MS_MAX });
  }

  delete(memberId: string): void {
    this.#byId.delete(memberId);
  }

  /** The topology of most instances. In a tie the current one stays, so that a restart changes nothing. */
  leading(current: string, memberIds: Iterable<string>, nowMs: number): string {
    const counts = new Map([[current, 0]]);
    const count = (topology: string) => counts.set(topology, (counts.get(topology) ?? 0) + 1);
    for (const [memberId, { topology, untilMs }] of this.#byId) {
      if (untilMs < nowMs) this.#byId.delete(memberId);
      else count(topology);
    }
    // A member that has crashed may be waiting already, as another version.
    for (const memberId of memberIds) if (!this.#byId.has(memberId)) count(current);
    return [...counts].reduce((most, each) => (each[1] > most[1] ? each : most))[0];
  }
}
