/** The statements about one view, and what they allow it to be. Statements that overlap may count in any order. */

/** `undefined` leaves a property as it is. */
export interface Effect {
  /** `null`: there is no view. */
  readonly query?: string | null;
  readonly isPaused?: boolean;
  /** It may find the view, and then leaves a pause as it is. */
  readonly mayKeepPause?: boolean;
}

interface Attempt extends Effect {
  readonly text: string;
  readonly startMs: number;
  /** After this it can have no effect. */
  endMs: number;
  outcome: 'unknown' | 'acknowledged' | 'refused';
}

export class History {
  readonly #attempts: Attempt[] = [
    { text: 'nothing', query: null, startMs: -1, endMs: -1, outcome: 'acknowledged' },
  ];

  begin(text: string, effect: Effect, startMs: number): Attempt {
    const attempt: Attempt = { ...effect, text, startMs, endMs: Infinity, outcome: 'unknown' };
    this.#attempts.push(attempt);
    return attempt;
  }

  /** Whether a read that began at `sinceMs`, and ends now, may find this value. */
  allows<Key extends 'query' | 'isPaused'>(key: Key, value: Effect[Key], sinceMs: number): boolean {
    const all = this.#attempts.filter(
      (each) => each[key] !== undefined && each.outcome !== 'refused',
    );
    const certain = all.filter(
      ({ outcome, endMs, mayKeepPause }) =>
        outcome === 'acknowledged' && endMs < sinceMs && !(key === 'isPaused' && mayKeepPause),
    );
    return all.some(
      (each) => each[key] === value && !certain.some(({ startMs }) => startMs > each.endMs),
    );
  }

  toString(): string {
    const lineOf = ({ text, startMs, endMs, outcome }: Attempt): string =>
      `\n  ${Math.round(startMs)} to ${Math.round(endMs)}, ${outcome}: ${text}`;
    return this.#attempts.map(lineOf).join('');
  }
}
