/** The controller's verdicts, as a broker learns them from the responses to its heartbeats. */
import { isCause, type Verdict } from '@odradek/machines/health';
import type { Clock } from '@odradek/world';

/** As it is sent. */
export type SickBroker = Omit<Verdict, 'cause'> & { readonly cause: string };

/** A new controller needs this long to judge. One of Apache Kafka or an older release never does. */
const KEPT_MS = 8000;

export class SickBrokers {
  verdicts: readonly Verdict[] = [];
  /** When the controller last answered a heartbeat. */
  heardMs: number;
  onChange: (() => void) | undefined;
  readonly #clock: Clock;
  #judgedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.heardMs = clock.monotonicMs();
  }

  heard(sick: readonly SickBroker[] | null | undefined): void {
    this.heardMs = this.#clock.monotonicMs();
    if (sick) this.#judgedMs = this.heardMs;
    else if (this.heardMs - this.#judgedMs < KEPT_MS) return;
    if (this.verdicts.length === 0 && !sick?.length) return;
    this.verdicts = (sick ?? []).filter((each): each is Verdict => isCause(each.cause));
    this.onChange?.();
  }
}
