/** The controller's verdicts, as a broker learns them from the responses to its heartbeats. */
import { type Verdict, withKnownCauses } from '@odradek/machines/health';
import type { Clock } from '@odradek/world';

/** As it is sent. */
export type SickBroker = Omit<Verdict, 'cause'> & { readonly cause: string };

export class SickBrokers {
  verdicts: readonly Verdict[] = [];
  /** When the controller last answered a heartbeat. */
  heardMs: number;
  onChange: (() => void) | undefined;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.heardMs = clock.monotonicMs();
  }

  /** A controller of Apache Kafka or an older release names none, so nobody stays avoided under it. */
  heard(sick: readonly SickBroker[]): void {
    this.heardMs = this.#clock.monotonicMs();
    if (this.verdicts.length === 0 && sick.length === 0) return;
    this.verdicts = withKnownCauses(sick);
    this.onChange?.();
  }
}

/** A healthy cluster's heartbeats have none of our own fields. */
export function nullIfEmpty<Item>(items: readonly Item[]): readonly Item[] | null {
  return items.length > 0 ? items : null;
}
