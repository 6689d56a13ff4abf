/**
 * The results of acknowledgements: for the listener, and for those who wait in `commit`. The broker
 * accepts or refuses all that one request says about a partition.
 */
import type { AbortSignalLike } from '@odradek/world';
import { keyOf, type TopicPartition } from '../cluster/topic-partition.ts';
import { type ClientError, throwFailures } from '../errors/errors.ts';
import { orAborted } from '../waiting/abort.ts';
import { type AcknowledgementBatch, AcknowledgeState, type Acquired } from './acquired.ts';

export type AcknowledgementType = 'accept' | 'release' | 'reject';

export interface AcknowledgedRange {
  readonly type: AcknowledgementType;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Which delivery of these records was acknowledged. */
  readonly deliveryCount: number;
}

export interface AcknowledgementResult extends TopicPartition {
  readonly ranges: readonly AcknowledgedRange[];
  /** Why the broker did not take it; the records come again, to whomever. */
  readonly error: ClientError | undefined;
  /**
   * Milliseconds from sending this until the broker's answer, which may have waited for records that it
   * brings along; undefined for what was not sent, since it was too late.
   */
  readonly latencyMs: number | undefined;
}

/** What is known once a broker has answered, or never will. */
export type Outcome = Pick<AcknowledgementResult, 'error' | 'latencyMs'>;

export type AcknowledgementListener = (result: AcknowledgementResult) => void;

const types: Readonly<Record<number, AcknowledgementType>> = {
  [AcknowledgeState.accept - 1]: 'accept',
  [AcknowledgeState.release - 1]: 'release',
  [AcknowledgeState.reject - 1]: 'reject',
};

/** Without gaps, which are no records, and renewals, whose callers wait for the outcome. */
export function resultOf(
  acquired: Acquired,
  batches: readonly AcknowledgementBatch[],
  { error, latencyMs }: Outcome,
): AcknowledgementResult {
  const ranges = batches.flatMap(({ firstOffset, lastOffset, acknowledgeTypes }) => {
    const type = types[acknowledgeTypes[0] ?? 0];
    if (type === undefined) return [];
    return [
      { type, firstOffset, lastOffset, deliveryCount: acquired.deliveryCountOf(firstOffset) },
    ];
  });
  return { topic: acquired.topic, partition: acquired.partition, ranges, error, latencyMs };
}

/** What a caller waits for. */
type Awaited = 'acknowledgements' | 'renewals';

interface Waiting {
  readonly what: Awaited;
  readonly left: Set<Acquired>;
  readonly count: number;
  readonly failures: Map<string, ClientError>;
  readonly done: () => void;
}

/** Callers that wait until their acknowledgements are answered. */
export class Commits {
  readonly #waiting = new Set<Waiting>();

  /** Resolves when none of these are pending any more. Throws what was refused meanwhile. */
  async settled(
    what: Awaited,
    acquired: Iterable<Acquired>,
    signal?: AbortSignalLike,
  ): Promise<void> {
    const left = new Set(acquired);
    if (left.size === 0) return;
    const { promise, resolve: done } = Promise.withResolvers<void>();
    const waiting: Waiting = { what, left, count: left.size, failures: new Map(), done };
    this.#waiting.add(waiting);
    try {
      await orAborted(promise, signal);
    } finally {
      this.#waiting.delete(waiting);
    }
    throwFailures(waiting.failures, waiting.count);
  }

  /** Some acknowledgements were answered; `isDone` when no more are pending. */
  note(
    what: Awaited,
    acquired: Acquired,
    { error, isDone }: { readonly error: ClientError | undefined; readonly isDone: boolean },
  ): void {
    for (const { what: awaited, left, failures, done } of this.#waiting) {
      if (!left.has(acquired)) continue;
      const key = keyOf(acquired.topic, acquired.partition);
      if (error !== undefined && awaited === what) failures.set(key, error);
      if (isDone && left.delete(acquired) && left.size === 0) done();
    }
  }
}
