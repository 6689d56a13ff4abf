/** Stores what became of a job that did not complete. Its record is accepted only after that. */
import { RepeatedWarnings } from '@odradek/world';
import * as shapes from '../arguments/shapes.ts';
import type { Client } from '../client.ts';
import { isRetriableError } from '../errors/errors.ts';
import type { ProducerRecord } from '../producer/record.ts';
import type { Producer } from '../serdes/typed-producer.ts';
import type { ShareRecord } from '../share-consumer/record.ts';
import type { WaitOptions } from '../waiting/abort.ts';
import { errorOf, PermanentError } from './errors.ts';
import { type FailureReason, failedRecord } from './failed-job.ts';
import { mayRelease } from './interruptions.ts';
import { attemptOf, copyRecord, idOf, jobHeaders, numberIn, retryRecord } from './job-record.ts';
import type { QueueNames } from './names.ts';
import { BACKOFF_MS, delay, type WorkSettings } from './options.ts';

/** None of its methods rejects. */
export class Outcomes {
  readonly #client: Client;
  readonly #names: QueueNames;
  readonly #settings: WorkSettings;
  readonly #warnings: RepeatedWarnings;
  #producer: Producer | undefined;

  constructor(client: Client, names: QueueNames, settings: WorkSettings) {
    this.#client = client;
    this.#names = names;
    this.#settings = settings;
    this.#warnings = new RepeatedWarnings(client.world.clock, client.world.report);
  }

  /** Retries the job if it has attempts left. */
  async failAttempt(record: ShareRecord, error: Error): Promise<void> {
    const attempt = attemptOf(record);
    const attempts = numberIn(record.headers, jobHeaders.attempts) ?? this.#settings.attempts;
    if (attempt >= attempts || error instanceof PermanentError)
      return this.fail(record, 'error', error);
    const retryInMs = this.#backoffMs(attempt, error);
    const result = await this.#write(record, retryRecord(this.#names, record, retryInMs));
    if (result === 'refused') return this.fail(record, 'error', error);
    if (result === 'written') this.#tell(record, error, retryInMs);
  }

  async fail(record: ShareRecord, reason: FailureReason, error: Error): Promise<void> {
    const result = await this.#write(record, failedRecord(this.#names, record, reason, error));
    if (result === 'unknown') return;
    // The broker then writes a dead letter to the same topic.
    if (result === 'refused' && !record.isAcknowledged) record.reject();
    this.#tell(record, error, undefined);
  }

  /** Leaves the job to any worker, without using an attempt or making it look interrupted. */
  async giveBack(record: ShareRecord): Promise<void> {
    if (!mayRelease(record.deliveryCount)) {
      await this.#write(record, copyRecord(this.#names, record));
    }
    if (!record.isAcknowledged) record.release();
  }

  async close(options: WaitOptions & { readonly timeoutMs: number }): Promise<void> {
    // Jobs whose outcome is not written are delivered again.
    await this.#producer?.close(options).catch(() => undefined);
  }

  /** Acknowledges the record unless the write is refused. */
  async #write(
    record: ShareRecord,
    next: ProducerRecord,
  ): Promise<'written' | 'refused' | 'unknown'> {
    try {
      this.#producer ??= this.#client.producer({ createTopics: false });
      await this.#producer.send(next);
      if (!record.isAcknowledged) record.accept();
      return 'written';
    } catch (error) {
      const fields = { topic: next.topic, id: idOf(record), error: errorOf(error).message };
      this.#warnings.warn('the outcome of a job could not be written', fields);
      if (!isRetriableError(error) && errorOf(error).name !== 'ClosedError') return 'refused';
      if (!record.isAcknowledged) record.release();
      return 'unknown';
    }
  }

  #backoffMs(attempt: number, error: Error): number {
    try {
      const delayMs = this.#settings.backoffMs(attempt, error);
      shapes.check(delayMs, delay, 'its result');
      return Math.ceil(delayMs);
    } catch (mistake) {
      this.#warnings.warn('the function backoffMs failed, so the job is retried after a second', {
        topic: this.#names.topic,
        error: errorOf(mistake).message,
      });
      return BACKOFF_MS;
    }
  }

  #tell(record: ShareRecord, error: Error, retryInMs: number | undefined): void {
    const [id, attempt] = [idOf(record), attemptOf(record)];
    const { onFailure } = this.#settings;
    const { topic } = this.#names;
    if (onFailure === undefined) {
      const message =
        retryInMs === undefined
          ? 'a job has failed, and is kept among the failed jobs'
          : 'an attempt of a job has failed, and the job will be retried';
      return this.#warnings.warn(message, { topic, id, attempt, retryInMs, error: error.message });
    }
    const failure = { id, text: record.value?.toString() ?? '', attempt, error, retryInMs };
    new Promise((resolve) => resolve(onFailure(failure))).catch((mistake: unknown) =>
      this.#warnings.warn('the function onFailure failed', {
        topic,
        error: errorOf(mistake).message,
      }),
    );
  }
}
