/** A job as a record: its key and headers, and the records that add, retry and cancel it. */
import { Buffer } from 'node:buffer';
import { delayHeaders } from '@odradek/wire/delays';
import type { Content, RecordHeader } from '@odradek/wire/records';
import type { Random } from '@odradek/world';
import * as shapes from '../arguments/shapes.ts';
import { UsageError } from '../errors/errors.ts';
import type { ProducerRecord } from '../producer/record.ts';
import type { QueueNames } from './names.ts';
import type { JobOptions, ScheduleOptions } from './options.ts';

/** What is read of a job's record. */
export interface StoredJob {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

type Place = Pick<StoredJob, 'partition' | 'offset' | 'timestamp'>;

export interface Header {
  readonly key: string;
  readonly value: Content | null;
}

export const jobHeaders = {
  /** Which attempt this record is; the first if missing. */
  attempt: 'job-attempt',
  attempts: 'job-attempts',
  schedule: 'job-schedule',
} as const;

/** Leaves room for an error and its stack below the usual limit of a record, 1 MiB. */
const JOB_BYTES_MAX = 1_000_000;
const UTF8_BYTES_MAX = 3;
/** A schedule replaces all that waits under its key, so no job may share that. */
const ID_KEY = 'id:';
const SCHEDULE_KEY = 'schedule:';
const FAILURE_ID = 'failure:';
const reserved = /^(?:job-|deliver-|due-at$|__dlq\.errors\.)/;

/** A job without an id, a delay and headers is only its value. */
export function newJobRecord(
  names: QueueNames,
  value: Content,
  options: JobOptions,
  random: Random,
): ProducerRecord {
  const { id, delayMs, at } = options;
  const headers = givenHeaders(options);
  checkSize(value, headers);
  if (id === undefined && delayMs === undefined && at === undefined)
    return { topic: names.topic, value, headers };
  if (delayMs !== undefined && at !== undefined)
    throw new UsageError('a job has both delayMs and at: give only one of them');
  const key = ID_KEY + (id ?? random.uuid());
  const all = headers ?? [];
  if (id !== undefined) all.push({ key: delayHeaders.id, value: key });
  if (delayMs !== undefined) all.push(wholeMs(delayHeaders.after, delayMs));
  if (at !== undefined) all.push(wholeMs(delayHeaders.at, Number(at)));
  return { topic: names.delayedTopic, key, value, headers: all };
}

export function scheduleRecord(
  names: QueueNames,
  name: string,
  value: Content,
  options: ScheduleOptions<unknown>,
): ProducerRecord {
  const headers = givenHeaders(options) ?? [];
  checkSize(value, headers);
  headers.push({ key: jobHeaders.schedule, value: name });
  headers.push({ key: delayHeaders.cron, value: options.cron });
  if (options.timeZone !== undefined)
    headers.push({ key: delayHeaders.zone, value: options.timeZone });
  return { topic: names.delayedTopic, key: SCHEDULE_KEY + name, value, headers };
}

export function cancelRecord(
  names: QueueNames,
  what: 'job' | 'schedule',
  id: string,
): ProducerRecord {
  const key = (what === 'job' ? ID_KEY : SCHEDULE_KEY) + id;
  return { topic: names.delayedTopic, key, headers: [{ key: delayHeaders.cancel, value: 'true' }] };
}

/** The same job for the end of the queue. */
export function copyRecord(names: QueueNames, job: StoredJob): ProducerRecord {
  return { topic: names.topic, key: keyOf(job), value: job.value, headers: job.headers };
}

export function retryRecord(names: QueueNames, job: StoredJob, delayMs: number): ProducerRecord {
  const headers: Header[] = lastingHeaders(job.headers);
  headers.push({ key: jobHeaders.attempt, value: `${attemptOf(job) + 1}` });
  headers.push(wholeMs(delayHeaders.after, delayMs));
  return { topic: names.delayedTopic, key: keyOf(job), value: job.value, headers };
}

/**
 * A failed job with all its attempts again. The id names the record of its failure, so the brokers
 * drop the copies of callers that retry it at the same time, or again after an interruption.
 */
export function restartRecord(names: QueueNames, job: StoredJob, failure: Place): ProducerRecord {
  const headers: Header[] = lastingHeaders(job.headers);
  headers.push({ key: delayHeaders.id, value: FAILURE_ID + referenceOf(failure) });
  return { topic: names.delayedTopic, key: keyOf(job), value: job.value, headers };
}

/** The key of the later records of a job, which keeps its id. */
export function keyOf(job: StoredJob): string {
  return ID_KEY + idOf(job);
}

export function idOf(job: StoredJob): string {
  const key = job.key?.toString();
  if (key?.startsWith(ID_KEY)) return key.slice(ID_KEY.length);
  if (key?.startsWith(SCHEDULE_KEY)) return `${key.slice(SCHEDULE_KEY.length)}@${dueMsOf(job)}`;
  return referenceOf(job);
}

/** The id of a job that was just written. */
export function idOfAdded({ key }: ProducerRecord, stored: Place): string {
  return typeof key === 'string' ? key.slice(ID_KEY.length) : referenceOf(stored);
}

/** Names one record. It has the timestamp, since offsets are used again after a restore, a failover or a deletion. */
export function referenceOf({ partition, offset, timestamp }: Place): string {
  return `${partition}-${offset}-${Math.abs(timestamp).toString(36)}`;
}

export function attemptOf(job: StoredJob): number {
  return numberIn(job.headers, jobHeaders.attempt) || 1;
}

export function dueMsOf(job: StoredJob): number {
  return numberIn(job.headers, delayHeaders.due) ?? job.timestamp;
}

/** The headers that stay with a job from one attempt to the next. */
export function lastingHeaders(headers: readonly RecordHeader[]): RecordHeader[] {
  return headers.filter(
    ({ key }) => !reserved.test(key) || key === jobHeaders.attempts || key === jobHeaders.schedule,
  );
}

/** The application's own headers, as text. */
export function ownHeaders(headers: readonly RecordHeader[]): Record<string, string> {
  const own = headers.filter(({ key }) => !reserved.test(key));
  return Object.fromEntries(own.map(({ key, value }) => [key, textOf(value)]));
}

export function textIn(headers: readonly RecordHeader[], name: string): string | undefined {
  const header = headers.findLast(({ key }) => key === name);
  return header === undefined ? undefined : textOf(header.value);
}

/** Undefined unless it is a whole number of at least 0, since any producer may have written it. */
export function numberIn(headers: readonly RecordHeader[], name: string): number | undefined {
  const text = textIn(headers, name);
  return text !== undefined && /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

function textOf(bytes: Uint8Array | null): string {
  return bytes === null ? '' : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
}

function wholeMs(key: string, ms: number): Header {
  return { key, value: `${Math.ceil(ms)}` };
}

function givenHeaders({ headers, attempts }: JobOptions): Header[] | undefined {
  if (headers === undefined && attempts === undefined) return undefined;
  const all = Object.entries(headers ?? {}).map(([key, value]): Header => {
    shapes.check(value, shapes.text, `the header ${key}`);
    if (reserved.test(key))
      throw new UsageError(`the header ${key} is reserved for the queue: choose another name`);
    return { key, value };
  });
  if (attempts !== undefined) all.push({ key: jobHeaders.attempts, value: `${attempts}` });
  return all;
}

function checkSize(value: Content, headers: readonly Header[] | undefined): void {
  if (headers === undefined && value.length * UTF8_BYTES_MAX <= JOB_BYTES_MAX) return;
  let size = Buffer.byteLength(value);
  for (const each of headers ?? [])
    size += Buffer.byteLength(each.key) + Buffer.byteLength(each.value ?? '');
  if (size <= JOB_BYTES_MAX) return;
  throw new UsageError(
    `a job has ${size} bytes, and may have ${JOB_BYTES_MAX}: store the data elsewhere, and add a reference to it`,
  );
}
