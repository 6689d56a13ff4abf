/**
 * Runs code that only observes: metrics, health checks, and the timers that feed them. Its failure
 * must not end what it observes, so the sample is left out, with a warning. A failed assertion is
 * thrown on: it says that the process itself is wrong.
 */
import { AssertionError } from './assert.ts';
import type { Clock } from './clock.ts';
import { RepeatedWarnings } from './repeated-warnings.ts';
import type { Report } from './report.ts';

/** Each `source` names what is read, for the log. Warnings are limited for each. */
export class Sampler {
  readonly #warnings: RepeatedWarnings;

  constructor(clock: Pick<Clock, 'monotonicMs'>, report: Pick<Report, 'warn'>) {
    this.#warnings = new RepeatedWarnings(clock, report);
  }

  take<Value>(source: string, read: () => Value): Value | undefined {
    try {
      return read();
    } catch (error) {
      return this.#leaveOut(source, error);
    }
  }

  async takeLater<Value>(source: string, read: () => Promise<Value>): Promise<Value | undefined> {
    try {
      return await read();
    } catch (error) {
      return this.#leaveOut(source, error);
    }
  }

  /** Ends at the first failure. */
  *takeEach<Value>(source: string, read: () => Iterable<Value>): Generator<Value> {
    try {
      yield* read();
    } catch (error) {
      this.#leaveOut(source, error);
    }
  }

  #leaveOut(source: string, error: unknown): undefined {
    if (error instanceof AssertionError) throw error;
    const fields = { source, error: String(error) };
    this.#warnings.warn('a measurement has failed, and is left out', fields, source);
  }
}
