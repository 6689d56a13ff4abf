/**
 * The batches that producers were refused, by reason. Many applications never look at the result of a
 * send, and with acks=0 there is none, so only the broker can tell.
 */
import { errorCode, errorName } from '@odradek/wire/errors';
import type { World } from '@odradek/world';

type RefusalReason = keyof typeof codesOf | 'other';

interface Refusal {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

interface RecentRefusals {
  readonly topic: string;
  readonly reason: RefusalReason;
  batchCount: number;
  lastMs: number;
}

const codesOf = {
  timestamp: [errorCode.INVALID_TIMESTAMP],
  'too-large': [errorCode.MESSAGE_TOO_LARGE, errorCode.RECORD_LIST_TOO_LARGE],
  invalid: [
    errorCode.INVALID_RECORD,
    errorCode.CORRUPT_MESSAGE,
    errorCode.INVALID_REQUIRED_ACKS,
    errorCode.UNSUPPORTED_COMPRESSION_TYPE,
    errorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  ],
  'read-only': [errorCode.POLICY_VIOLATION, errorCode.INVALID_TOPIC_EXCEPTION],
  'too-few-replicas': [errorCode.NOT_ENOUGH_REPLICAS, errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND],
  storage: [errorCode.KAFKA_STORAGE_ERROR],
  timeout: [errorCode.REQUEST_TIMED_OUT],
  'not-leader': [
    errorCode.NOT_LEADER_OR_FOLLOWER,
    errorCode.UNKNOWN_TOPIC_OR_PARTITION,
    errorCode.UNKNOWN_TOPIC_ID,
  ],
} as const;

const reasons = new Map(
  Object.entries(codesOf).flatMap(([reason, codes]) =>
    codes.map((code): [number, RefusalReason] => [code, reason as RefusalReason]),
  ),
);
/** The same batch would be refused again. */
const final: ReadonlySet<RefusalReason> = new Set([
  'timestamp',
  'too-large',
  'invalid',
  'read-only',
]);

/** Of the producers with which brokers deliver delayed records. */
export const DELAYS_CLIENT_ID = 'delayed-delivery';

const KEPT_MS = 600_000;
const RECENT_MAX = 100;

export class RefusedWrites {
  readonly #world: Pick<World, 'clock' | 'report'>;
  readonly #recent = new Map<string, RecentRefusals>();
  /** All reasons are there from the start: Prometheus does not see the rise with which a series begins. */
  readonly counts = new Map<RefusalReason, number>(
    [...reasons.values(), 'other' as const].map((reason) => [reason, 0]),
  );

  constructor(world: Pick<World, 'clock' | 'report'>) {
    this.#world = world;
  }

  note(topic: string, clientId: string, refusal: Refusal): void {
    const reason = reasonOf(refusal);
    this.counts.set(reason, (this.counts.get(reason) ?? 0) + 1);
    // A delayed record is not lost when it is refused, and its forwarder reports that itself.
    if (!final.has(reason) || clientId === DELAYS_CLIENT_ID) return;
    const lastMs = this.#world.clock.monotonicMs();
    const key = `${reason} ${topic}`;
    const known = this.#recent.get(key);
    if (known !== undefined && lastMs - known.lastMs < KEPT_MS) {
      known.batchCount++;
      known.lastMs = lastMs;
    } else if (this.recent().length < RECENT_MAX) {
      this.#recent.set(key, { topic, reason, batchCount: 1, lastMs });
      // Not the message, which may quote a record.
      const error = errorName(refusal.errorCode);
      this.#world.report.warn('records of a producer are refused', {
        topic,
        clientId,
        reason,
        error,
      });
    }
  }

  /** Refusals that no retry helps, for ten minutes after the last. */
  recent(): readonly RecentRefusals[] {
    const oldestMs = this.#world.clock.monotonicMs() - KEPT_MS;
    for (const [key, { lastMs }] of this.#recent) if (lastMs <= oldestMs) this.#recent.delete(key);
    return [...this.#recent.values()];
  }
}

function reasonOf({ errorCode: code, errorMessage }: Refusal): RefusalReason {
  // With a message, it stands for a transaction whose coordinator is changing.
  if (code === errorCode.NOT_ENOUGH_REPLICAS && errorMessage) return 'other';
  return reasons.get(code) ?? 'other';
}
