/** Warnings whose cause may recur many times a second. */
import type { Clock } from './clock.ts';
import type { Report, ReportFields } from './report.ts';

const PAUSE_MS = 60_000;

/** Logs the first at once, and then one a minute at most, with the number of those in between. */
export class RepeatedWarnings {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #report: Pick<Report, 'warn'>;
  /** Bounded by the callers. */
  readonly #subjects = new Map<string, { readonly nextMs: number; omitted: number }>();

  constructor(clock: Pick<Clock, 'monotonicMs'>, report: Pick<Report, 'warn'>) {
    this.#clock = clock;
    this.#report = report;
  }

  /** Warnings with the same `subject` count as repetitions. There must be few subjects. */
  warn(message: string, fields: ReportFields, subject = message): void {
    const nowMs = this.#clock.monotonicMs();
    const last = this.#subjects.get(subject);
    if (last !== undefined && nowMs < last.nextMs) {
      last.omitted++;
      return;
    }
    this.#subjects.set(subject, { nextMs: nowMs + PAUSE_MS, omitted: 0 });
    this.#report.warn(message, last?.omitted ? { ...fields, omitted: last.omitted } : fields);
  }
}
