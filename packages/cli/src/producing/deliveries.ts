/**
 * Tracks unacknowledged records, and how many were written, for the message after an error or
 * interruption.
 */
import {
  ClientError,
  type Producer,
  type ProducerRecord,
  RecordTooLargeError,
} from '@odradek/client';
import { CommandFailure } from '../process/failure.ts';

/** Callers wait beyond this size, so that a long file does not fill the memory. */
const BYTES_MAX = 8 * 1024 * 1024;
/** Larger records are likely to be refused, so the next line waits for the result. */
const LARGE_BYTES = 512 * 1024;

export class Deliveries {
  readonly #producer: Producer;
  #bytes = 0;
  #underWay = 0;
  #count = 0;
  #written = 0;
  #failure: Error | undefined;
  /** The first record that failed. Its line is further on if empty lines were skipped. */
  #failed = { count: Number.POSITIVE_INFINITY, line: 0 };
  #changed: (() => void) | undefined;

  constructor(producer: Producer) {
    this.#producer = producer;
  }

  /** The number of acknowledged records. */
  get written(): number {
    return this.#written;
  }

  /** The number of a line that failed although later ones were written. */
  get gap(): number | undefined {
    return this.#written >= this.#failed.count ? this.#failed.line : undefined;
  }

  /** The number of unacknowledged records. */
  get underWay(): number {
    return this.#underWay;
  }

  /** Returns a promise if the next record has to wait. Throws the error of an earlier record. */
  add(record: ProducerRecord, size: number, line: number): Promise<void> | undefined {
    if (this.#failure !== undefined) throw this.#failure;
    this.#bytes += size;
    this.#underWay += 1;
    this.#count += 1;
    const count = this.#count;
    const settled = (): void => {
      this.#bytes -= size;
      this.#underWay -= 1;
      this.#changed?.();
    };
    this.#producer.send(record).then(
      () => {
        this.#written += 1;
        settled();
      },
      (error: unknown) => {
        this.#failure ??= failureOf(error, line);
        if (count < this.#failed.count) this.#failed = { count, line };
        settled();
      },
    );
    if (size >= LARGE_BYTES) return this.settle();
    return this.#bytes < BYTES_MAX ? undefined : this.#until(() => this.#bytes < BYTES_MAX / 2);
  }

  /** Resolves when all records are acknowledged. Throws the first error. */
  async settle(): Promise<void> {
    await this.#until(() => this.#underWay === 0);
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
  }

  async #until(isSo: () => boolean): Promise<void> {
    while (!isSo()) {
      await new Promise<void>((resolve) => {
        this.#changed = resolve;
      });
    }
  }
}

/** Adds the line number, and replaces the client's option names by Kafka's config names. */
export function failureOf(error: unknown, line: number): Error {
  if (!(error instanceof ClientError))
    return error instanceof Error ? error : new Error(`${error}`);
  if (!(error instanceof RecordTooLargeError))
    return new CommandFailure(`line ${line}: ${error.message}`, error.advice);
  return new CommandFailure(
    `line ${line}: a record of ${error.size} bytes is above max.request.size of ${error.requestBytesMax}`,
    'Raise it with --command-property max.request.size=BYTES, and max.message.bytes of the topic.',
  );
}
