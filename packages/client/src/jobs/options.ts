/** The options of queues, jobs and workers, and their checks. */
import { exponentialMs, type Random, withJitter } from '@odradek/world';
import * as shapes from '../arguments/shapes.ts';
import { UsageError } from '../errors/errors.ts';
import { unknownOptions } from '../option-names.ts';
import type { StandardSchema } from '../serdes/standard-schema.ts';
import type { Producer } from '../serdes/typed-producer.ts';
import type { WaitOptions } from '../waiting/abort.ts';

export interface QueueOptions<Data = unknown, Input = Data> {
  /** Validates a job's data when it is added, and before it runs. */
  readonly schema?: StandardSchema<Input, Data> | undefined;
  /** For a queue that does not exist yet; 1 by default. */
  readonly partitions?: number | undefined;
  /** For a queue that does not exist yet; the broker's default if missing. */
  readonly replicationFactor?: number | undefined;
}

export interface JobOptions {
  /** Further jobs with this id are dropped until an hour after this one was due. */
  readonly id?: string | undefined;
  /** The job is due this long after the broker received it. */
  readonly delayMs?: number | undefined;
  /** The job is due at this time: a date, or milliseconds since 1970. */
  readonly at?: Date | number | undefined;
  /** Replaces the worker's `attempts` for this job. */
  readonly attempts?: number | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

export interface NewJob<Input> extends JobOptions {
  readonly data: Input;
}

export interface SendOptions extends WaitOptions {
  /** Writes with this producer, and so within its transaction. It must have no serdes. */
  readonly producer?: Producer | undefined;
}

export interface AddOptions extends JobOptions, SendOptions {}

export interface ScheduleOptions<Input>
  extends Pick<NewJob<Input>, 'data' | 'attempts' | 'headers'>,
    WaitOptions {
  /** Such as `0 9 * * 1-5`. */
  readonly cron: string;
  /** Such as `Europe/Prague`; UTC by default. */
  readonly timeZone?: string | undefined;
}

export interface JobFailure {
  readonly id: string;
  /** The job's data as it is stored, which is JSON unless the job is invalid. */
  readonly text: string;
  readonly attempt: number;
  readonly error: Error;
  /** The delay before the next attempt; undefined if the job is now among the failed ones. */
  readonly retryInMs: number | undefined;
}

export interface WorkOptions {
  /** How many jobs this worker runs at a time; 1 by default. */
  readonly concurrency?: number | undefined;
  /** How often a job is tried, the first time included; 5 by default. */
  readonly attempts?: number | undefined;
  /**
   * The delay after the first failed attempt, which doubles with each further one up to an hour;
   * 1,000 by default. A function returns the delay after each attempt.
   */
  readonly backoffMs?: number | ((attempt: number, error: Error) => number) | undefined;
  /** After this long an attempt fails, and its signal is aborted; 15 minutes by default. */
  readonly timeoutMs?: number | undefined;
  /** Finished jobs are deleted from the topic once they are this old; a day by default. */
  readonly historyMs?: number | undefined;
  /** Called after each failed attempt is stored. Without it, failures are logged. */
  readonly onFailure?: ((failure: JobFailure) => unknown) | undefined;
}

export interface StopOptions extends WaitOptions {
  /** How long running jobs may go on; 25 seconds by default. An aborted signal ends that time. */
  readonly timeoutMs?: number | undefined;
}

export interface WorkSettings {
  readonly concurrency: number;
  readonly attempts: number;
  readonly backoffMs: (attempt: number, error: Error) => number;
  readonly timeoutMs: number;
  readonly historyMs: number;
  readonly onFailure: WorkOptions['onFailure'];
}

type Shapes<Options> = { readonly [Name in keyof Options]-?: shapes.Shape };

export const BACKOFF_MS = 1000;
const BACKOFF_MS_MAX = 3_600_000;
const ID_LENGTH_MAX = 200;
/** The broker's bounds. It would refuse the other jobs of the batch too. */
const DELAY_MS_MAX = 100 * 365 * 86_400_000;
const TIME_MS_MIN = Date.UTC(2000, 0);

export const identifier: shapes.Shape = {
  what: `a string of 1 to ${ID_LENGTH_MAX} characters`,
  fits: (value) => typeof value === 'string' && value !== '' && value.length <= ID_LENGTH_MAX,
};
export const delay: shapes.Shape = {
  what: 'milliseconds from 0 to 100 years',
  fits: (value) => typeof value === 'number' && value >= 0 && value <= DELAY_MS_MAX,
};
const time: shapes.Shape = {
  what: 'a time after 1999, as a valid Date or in milliseconds (not seconds)',
  fits: (value) => {
    const ms = value instanceof Date ? value.getTime() : value;
    return typeof ms === 'number' && Number.isFinite(ms) && ms >= TIME_MS_MIN;
  },
};
const anything: shapes.Shape = { what: 'anything', fits: () => true };
const job: Shapes<JobOptions> = {
  id: identifier,
  delayMs: delay,
  at: time,
  attempts: shapes.count,
  headers: shapes.object,
};
const send: Shapes<SendOptions> = {
  signal: shapes.signal,
  producer: shapes.kindOf('a producer', 'send', 'sendAll'),
};
const kinds = {
  'a queue': {
    schema: { what: 'a Standard Schema', fits: (value) => '~standard' in Object(value) },
    partitions: shapes.count,
    replicationFactor: shapes.count,
  } satisfies Shapes<QueueOptions>,
  add: { ...job, ...send } satisfies Shapes<AddOptions>,
  'a job': { ...job, data: anything } satisfies Shapes<NewJob<unknown>>,
  addAll: send,
  cancel: send,
  'a schedule': {
    cron: shapes.text,
    timeZone: shapes.text,
    data: anything,
    attempts: job.attempts,
    headers: job.headers,
    signal: shapes.signal,
  } satisfies Shapes<ScheduleOptions<unknown>>,
  'a worker': {
    concurrency: shapes.count,
    attempts: shapes.count,
    backoffMs: shapes.either(delay, shapes.callback),
    timeoutMs: {
      what: 'a number above 0',
      fits: (value) => shapes.amount.fits(value) && value !== 0,
    },
    historyMs: shapes.amount,
    onFailure: shapes.callback,
  } satisfies Shapes<WorkOptions>,
  stop: { timeoutMs: shapes.amount, signal: shapes.signal } satisfies Shapes<StopOptions>,
};

type Kind = 'a queue' | 'add' | 'a job' | 'addAll' | 'cancel' | 'a schedule' | 'a worker' | 'stop';

/** Unknown options are refused: a job with `delay` instead of `delayMs` would run at once. */
export function checkOptions(kind: Kind, options: object): void {
  if (!shapes.object.fits(options))
    throw shapes.wrongShape(options, shapes.object, `the options of ${kind}`);
  const known: Readonly<Record<string, shapes.Shape>> = kinds[kind];
  for (const name in options) {
    const value: unknown = Reflect.get(options, name);
    if (value === undefined) continue;
    const shape = Object.hasOwn(known, name) ? known[name] : undefined;
    if (shape === undefined) throw unknownOption(kind, name, Object.keys(known));
    if (!shape.fits(value)) throw shapes.wrongShape(value, shape, `the option ${name} of ${kind}`);
  }
}

export function workSettings(options: WorkOptions, random: Random): WorkSettings {
  checkOptions('a worker', options);
  const { backoffMs = BACKOFF_MS } = options;
  const doubling = (firstMs: number) => (attempt: number) =>
    withJitter(
      exponentialMs(attempt - 1, firstMs, Math.max(firstMs, BACKOFF_MS_MAX)),
      random.fraction(),
    );
  return {
    concurrency: options.concurrency ?? 1,
    attempts: options.attempts ?? 5,
    backoffMs: typeof backoffMs === 'number' ? doubling(backoffMs) : backoffMs,
    timeoutMs: options.timeoutMs ?? 15 * 60_000,
    historyMs: options.historyMs ?? 24 * 3_600_000,
    onFailure: options.onFailure,
  };
}

function unknownOption(kind: Kind, name: string, known: readonly string[]): UsageError {
  const meant = unknownOptions({ [name]: true }, known)[0]?.meant;
  const advice = meant === undefined ? `use ${known.join(', ')}` : `did you mean ${meant}?`;
  return new UsageError(`${name} is no option of ${kind}: ${advice}`);
}
