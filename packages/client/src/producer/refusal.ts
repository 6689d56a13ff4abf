/**
 * Why a broker refused a batch. It refuses batches as a whole, but may name the invalid records;
 * the others then get a different error.
 *
 * Spec: KIP-467 (errors of single records).
 */
import { type Decoded, errorCode } from '@odradek/wire';
import { BrokerError, SharedBatchError } from '../errors/errors.ts';
import type { produce } from '../net/calls.ts';
import type { ProducerBatch } from './batch.ts';

type Answer = Decoded<typeof produce.response>;
export type PartitionAnswer = Answer['responses'][number]['partitionResponses'][number];

export class Refusal {
  /** The error for the whole batch. */
  readonly error: Error;
  /** Errors by index in the batch; empty if the broker named no records. */
  readonly #refused: ReadonlyMap<number, Error>;

  constructor(error: Error, refused: ReadonlyMap<number, Error> = new Map()) {
    this.error = error;
    this.#refused = refused;
  }

  /** The error of this record of the batch. */
  errorOf(place: number): Error {
    if (this.#refused.size === 0) return this.error;
    return this.#refused.get(place) ?? new SharedBatchError(this.error);
  }

  /** The first invalid record from `start` to before `end`; else `start`. */
  firstRefused(start: number, end: number): number {
    let first = end;
    for (const place of this.#refused.keys()) {
      if (place >= start && place < first) first = place;
    }
    return first < end ? first : start;
  }
}

/** Whether the records may have been written although the attempt failed. */
export function isResultUnknown(error: Error): boolean {
  if (!(error instanceof BrokerError)) return true;
  const { REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND } = errorCode;
  return error.code === REQUEST_TIMED_OUT || error.code === NOT_ENOUGH_REPLICAS_AFTER_APPEND;
}

/** For the message of an error, so that nobody takes it for proof that the records are absent. */
export function doubtAbout({ mayBeWritten }: ProducerBatch): string {
  return mayBeWritten ? ' (an earlier attempt may have written the batch)' : '';
}

/** Creates the refusal from an answer with an error code. */
export function refusalOf(where: string, batch: ProducerBatch, answer: PartitionAnswer): Refusal {
  const { errorCode: code, errorMessage, recordErrors } = answer;
  const about = `writing to ${where}${doubtAbout(batch)}`;
  if (code === errorCode.MESSAGE_TOO_LARGE && batch.recordCount === 1) {
    const said = errorMessage ?? 'it is larger than max.message.bytes of the topic';
    const detail = `a record of ${batch.plainSize} bytes: ${said}`;
    return new Refusal(new BrokerError(code, about, detail));
  }
  const refused = new Map<number, Error>();
  for (const { batchIndex, batchIndexErrorMessage } of recordErrors) {
    const said = batchIndexErrorMessage ?? errorMessage;
    refused.set(batchIndex, new BrokerError(code, about, said));
  }
  const [first] = refused.values();
  return new Refusal(first ?? new BrokerError(code, about, errorMessage), refused);
}

/** Whether the broker expects other sequence numbers, or no longer knows the producer. */
export function isSequenceError(code: number): boolean {
  return (
    code === errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER ||
    code === errorCode.UNKNOWN_PRODUCER_ID ||
    code === errorCode.INVALID_PRODUCER_EPOCH
  );
}
