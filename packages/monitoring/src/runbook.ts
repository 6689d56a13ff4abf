/** What a problem means, and what to do about it. */
export interface Runbook {
  readonly severity: 'critical' | 'warning';
  readonly meaning: string;
  /** Commands and settings are in backticks. The doctor fills in the words in capitals there. */
  readonly steps: readonly string[];
}
