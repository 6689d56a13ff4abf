/** A job as its handler sees it. */
import type { JobAbortedError } from './errors.ts';
import {
  attemptOf,
  dueMsOf,
  idOf,
  jobHeaders,
  ownHeaders,
  type StoredJob,
  textIn,
} from './job-record.ts';

export interface Job<Data> {
  /** The same in all attempts, and unique within its queue unless the application repeats it. */
  readonly id: string;
  readonly data: Data;
  /** 1 for the first attempt. */
  readonly attempt: number;
  /** When this attempt was due, in milliseconds since 1970. */
  readonly dueMs: number;
  /** The name of the schedule that added the job. */
  readonly schedule: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  /** Aborted with a `JobAbortedError` when the handler should give up. */
  readonly signal: AbortSignal;
}

/** The job is completed when this returns or resolves. An error fails the attempt. */
export type JobHandler<Data> = (job: Job<Data>) => unknown;

/** Computes its fields on demand, since most handlers read only `data`. */
export class RunningJob<Data> implements Job<Data> {
  readonly data: Data;
  readonly #record: StoredJob;
  #controller: AbortController | undefined;

  constructor(record: StoredJob, data: Data) {
    this.data = data;
    this.#record = record;
  }

  get id(): string {
    return idOf(this.#record);
  }

  get attempt(): number {
    return attemptOf(this.#record);
  }

  get dueMs(): number {
    return dueMsOf(this.#record);
  }

  get schedule(): string | undefined {
    return textIn(this.#record.headers, jobHeaders.schedule);
  }

  get headers(): Readonly<Record<string, string>> {
    return ownHeaders(this.#record.headers);
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  abort(reason: JobAbortedError): void {
    this.#controller ??= new AbortController();
    this.#controller.abort(reason);
  }
}
