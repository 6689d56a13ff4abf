/** The ways in which a running broker can be sick. The names are in messages, metrics and logs. */

const causes = {
  'no-connection': 'does not exchange requests with other brokers',
  'no-controller': 'runs, but has lost its contact with the controller',
  'no-descriptors': 'has no free file descriptors for new clients',
  'slow-disk': 'has a slow or hanging disk',
  'slow-network': 'has a slow or lossy network to other brokers',
  'slow-processor': 'gets too little processor time',
  'wrong-clock': 'has a clock that disagrees with the other brokers',
} as const;

export type Cause = keyof typeof causes;

export const NO_PEER = -1;

/** What a broker observes of itself, or of its link to another one. */
export interface Symptom {
  readonly cause: Cause;
  /** The other end of the link; `NO_PEER` for the broker's own symptoms. */
  readonly peerId: number;
  /** A multiple of the limit for this cause. Below 1 it only serves to compare brokers. */
  readonly level: number;
}

/** A later release may send further causes. */
export function withKnownCauses<Sent extends { readonly cause: string }>(
  all: readonly Sent[],
): (Sent & { readonly cause: Cause })[] {
  return all.filter((each): each is Sent & { readonly cause: Cause } => isCause(each.cause));
}

export function isCause(text: string): text is Cause {
  return Object.hasOwn(causes, text);
}

export function causeInWords(cause: Cause): string {
  return causes[cause];
}

export function isOwnSlowness(cause: Cause): boolean {
  return cause === 'slow-disk' || cause === 'slow-processor';
}

export function isOfLink(cause: Cause): boolean {
  return cause === 'no-connection' || cause === 'slow-network';
}

/** With the other causes a broker still copies its leaders in time, and its copies are worth keeping in sync. */
export function holdsBackReplication(cause: Cause): boolean {
  return cause !== 'wrong-clock' && cause !== 'no-descriptors';
}

/** The middle value, or the higher of two; 0 of none. */
export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
}
