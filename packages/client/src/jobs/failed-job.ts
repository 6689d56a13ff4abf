/**
 * The records of a queue's topic of failed jobs: those of workers, the broker's dead letters
 * (KIP-1191), and markers that remove either.
 */
import type { ProducerRecord } from '../producer/record.ts';
import {
  attemptOf,
  type Header,
  idOf,
  jobHeaders,
  keyOf,
  lastingHeaders,
  numberIn,
  ownHeaders,
  referenceOf,
  type StoredJob,
  textIn,
} from './job-record.ts';
import type { QueueNames } from './names.ts';

/**
 * `error`: the handler threw, or took too long. `invalid`: the data is no JSON, or does not fit the
 * schema. `interrupted`: its workers died or lost it again and again. `dropped`: the broker gave it up.
 */
export type FailureReason = 'error' | 'invalid' | 'interrupted' | 'dropped';

export interface FailedJob {
  /** Names this failure for `retry` and `remove`. */
  readonly reference: string;
  readonly id: string;
  /** The job's data as it was stored, which is JSON unless the job is invalid. */
  readonly text: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The attempt that failed last. */
  readonly attempt: number;
  /** Milliseconds since 1970. */
  readonly failedMs: number;
  readonly reason: FailureReason;
  readonly error: { readonly name: string; readonly message: string; readonly stack: string };
}

const headerOf = {
  reference: 'job-reference',
  removed: 'job-removed',
  reason: 'job-failure',
  name: 'job-error-name',
  message: 'job-error-message',
  stack: 'job-error-stack',
} as const;
const LETTER = '__dlq.errors.';
const ERROR_LENGTH_MAX = 4000;
const ownReasons: readonly FailureReason[] = ['error', 'invalid', 'interrupted'];

export function failedRecord(
  names: QueueNames,
  job: StoredJob,
  reason: FailureReason,
  error: Error,
): ProducerRecord {
  const cut = (text: unknown): string =>
    typeof text === 'string' ? text.slice(0, ERROR_LENGTH_MAX) : '';
  const headers: Header[] = [
    ...lastingHeaders(job.headers),
    { key: jobHeaders.attempt, value: `${attemptOf(job)}` },
    { key: headerOf.reference, value: referenceOf(job) },
    { key: headerOf.reason, value: reason },
    { key: headerOf.name, value: cut(error.name) },
    { key: headerOf.message, value: cut(error.message) },
    { key: headerOf.stack, value: cut(error.stack) },
  ];
  return { topic: names.failedTopic, key: keyOf(job), value: job.value, headers };
}

export function removalRecord(names: QueueNames, reference: string): ProducerRecord {
  return { topic: names.failedTopic, headers: [{ key: headerOf.removed, value: reference }] };
}

/** The reference of the job that this record removes, if it is a marker. */
export function removedBy({ headers }: StoredJob): string | undefined {
  return textIn(headers, headerOf.removed);
}

/** A failure that was written twice has the same reference both times. */
export function referenceIn(record: StoredJob): string {
  const own = textIn(record.headers, headerOf.reference);
  if (own !== undefined) return own;
  const origin = originOfLetter(record);
  return origin === undefined ? `${record.offset}` : `${origin.partition}-${origin.offset}`;
}

/** Where the job was in its queue, if the broker wrote this record. */
export function originOfLetter({
  headers,
}: StoredJob): { readonly partition: number; readonly offset: number } | undefined {
  const partition = numberIn(headers, `${LETTER}partition`);
  const offset = numberIn(headers, `${LETTER}offset`);
  return partition === undefined || offset === undefined ? undefined : { partition, offset };
}

/** `job` is the record itself, or for a dead letter what is left of the original. */
export function failedJobOf(record: StoredJob, job: StoredJob): FailedJob {
  const text = (name: string): string | undefined => textIn(record.headers, name);
  return {
    reference: referenceIn(record),
    id: idOf(job),
    text: job.value?.toString() ?? '',
    headers: ownHeaders(job.headers),
    attempt: attemptOf(job),
    failedMs: record.timestamp,
    reason: ownReasons.find((each) => each === text(headerOf.reason)) ?? 'dropped',
    error: {
      name: text(headerOf.name) ?? 'Error',
      message: text(headerOf.message) ?? text(`${LETTER}message`) ?? '',
      stack: text(headerOf.stack) ?? '',
    },
  };
}
