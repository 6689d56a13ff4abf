/** A queue of jobs as applications see it. */
import type { Content } from '@odradek/wire/records';
import * as shapes from '../arguments/shapes.ts';
import type { Client } from '../client.ts';
import { asError, ClosedError, UsageError } from '../errors/errors.ts';
import type { ProducerRecord } from '../producer/record.ts';
import { json } from '../serdes/built-in.ts';
import { checked } from '../serdes/standard-schema.ts';
import type { Producer } from '../serdes/typed-producer.ts';
import { orAborted, type WaitOptions } from '../waiting/abort.ts';
import { countUnfinished, countWorkers, type QueueCounts } from './counts.ts';
import { FailedJobs } from './failed-jobs.ts';
import type { JobHandler } from './job.ts';
import { cancelRecord, idOfAdded, newJobRecord, scheduleRecord } from './job-record.ts';
import { namesOf, type QueueNames } from './names.ts';
import {
  type AddOptions,
  checkOptions,
  identifier,
  type JobOptions,
  type NewJob,
  type QueueOptions,
  type ScheduleOptions,
  type SendOptions,
  type StopOptions,
  type WorkOptions,
  workSettings,
} from './options.ts';
import { setUpQueue } from './setup.ts';
import { Worker } from './worker.ts';

/** A worker that takes one job gets the job's whole batch. */
const BATCH_BYTES_MAX = 32 * 1024;
const noOptions: AddOptions = {};
const plainJson = json();

/**
 * Adds jobs, and starts workers for them. The first call that needs them creates the queue's topics.
 *
 * ```ts
 * const emails = new Queue<{ to: string }>(client, 'emails');
 * await emails.add({ to: 'ann@example.com' }, { delayMs: 60_000 });
 * await using worker = await emails.work((job) => send(job.data.to), { concurrency: 8 });
 * ```
 */
export class Queue<Data = unknown, Input = Data> {
  readonly name: string;
  readonly names: QueueNames;
  readonly failed: FailedJobs;
  readonly #client: Client;
  readonly #options: QueueOptions<Data, Input>;
  readonly #workers = new Set<Worker>();
  #settingUp: Promise<void> | undefined;
  #isSetUp = false;
  #producer: Producer | undefined;
  #isClosed = false;

  constructor(client: Client, name: string, options: QueueOptions<Data, Input> = {}) {
    shapes.check(client, shapes.kindOf('a Client', 'shareConsumer', 'closeFirst'), 'client');
    checkOptions('a queue', options);
    this.name = name;
    this.names = namesOf(name);
    this.failed = new FailedJobs(client, this.names);
    this.#client = client;
    this.#options = options;
  }

  /** Resolves with the job's id once the brokers have stored the job. */
  async add(data: Input, options: AddOptions = noOptions): Promise<string> {
    if (options !== noOptions) checkOptions('add', options);
    this.#checkOpen();
    const { signal } = options;
    const made = this.#recordOf(data, options);
    const stored = await this.#send(made, options, (producer, record) =>
      producer.send(record, signal && { signal }),
    );
    return idOfAdded(made instanceof Promise ? await made : made, stored);
  }

  /**
   * Adds many jobs faster than `add`. If one is invalid, none is added. After another error some may
   * have been, unless they are part of a transaction.
   */
  async addAll(jobs: Iterable<NewJob<Input>>, options: SendOptions = {}): Promise<void> {
    shapes.check(jobs, shapes.iterable, 'jobs');
    checkOptions('addAll', options);
    this.#checkOpen();
    const { signal } = options;
    await this.#send(this.#recordsOf(jobs), options, (producer, records) =>
      producer.sendAll(records, { signal }),
    );
  }

  /** Cancels a job that waits for its time or for a retry. One that is due already still runs. */
  async cancel(id: string, options: SendOptions = {}): Promise<void> {
    shapes.check(id, shapes.text, 'the id of a job');
    checkOptions('cancel', options);
    const { signal } = options;
    await this.#send(cancelRecord(this.names, 'job', id), options, (producer, record) =>
      producer.send(record, { signal }),
    );
  }

  /** Adds a job at each time of a cron expression. It replaces the schedule of the same name. */
  async schedule(name: string, options: ScheduleOptions<Input>): Promise<void> {
    shapes.check(name, identifier, 'the name of a schedule');
    checkOptions('a schedule', options);
    this.#checkOpen();
    shapes.check(options.cron, shapes.text, 'the option cron of a schedule');
    const made = Promise.resolve(this.#encode(options.data)).then((value) =>
      scheduleRecord(this.names, name, value, options),
    );
    await this.#sendAlone(made, options);
  }

  /** Ends a schedule. Jobs that it has added stay. */
  async unschedule(name: string, options: WaitOptions = {}): Promise<void> {
    shapes.check(name, identifier, 'the name of a schedule');
    shapes.check(options, shapes.waitOptions, 'options');
    await this.#sendAlone(cancelRecord(this.names, 'schedule', name), options);
  }

  /** Starts a worker, which runs until it is stopped, or the queue or the client is closed. */
  async work(handler: JobHandler<Data>, options: WorkOptions = {}): Promise<Worker> {
    shapes.check(handler, shapes.callback, 'the handler');
    const client = this.#client;
    const settings = workSettings(options, client.world.random);
    this.#checkOpen();
    const partitionCount = await setUpQueue(client, this.names, this.#options, 'working');
    this.#checkOpen();
    this.#isSetUp = true;
    const { schema } = this.#options;
    const worker: Worker = new Worker(client, settings, {
      names: this.names,
      partitionCount,
      validate: schema && ((data) => checked(schema, data)),
      // Without a schema, the type of the data is the application's claim.
      handler: handler as JobHandler<unknown>,
      onStopped: () => this.#workers.delete(worker),
    });
    this.#workers.add(worker);
    return worker;
  }

  /** Throws if the queue does not exist. */
  async counts(options: WaitOptions = {}): Promise<QueueCounts> {
    shapes.check(options, shapes.waitOptions, 'options');
    const admin = this.#client.admin();
    const [unfinished, failed, workers] = await Promise.all([
      countUnfinished(admin, this.names, options),
      this.failed.count(options),
      countWorkers(admin, this.names, options),
    ]);
    return { unfinished, failed, workers };
  }

  /** Stops the workers that this object started, and closes its producer. */
  async close(options: StopOptions = {}): Promise<void> {
    checkOptions('stop', options);
    // Handlers may add jobs until they end.
    do await Promise.all([...this.#workers].map((worker) => worker.stop(options)));
    while (this.#workers.size > 0);
    this.#isClosed = true;
    await this.#producer?.close({ signal: options.signal });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Calls keep their order and their transaction, also if one waits for its schema or for the set-up. */
  #send<Made, Result>(
    made: Made | Promise<Made>,
    options: SendOptions,
    send: (producer: Producer, made: Made) => Promise<Result>,
  ): Promise<Result> {
    const producer = this.#producerFor(options);
    const { turns } = producer;
    if (this.#isSetUp && turns.pending === undefined && !(made instanceof Promise))
      return send(producer, made);
    const sending = turns.take(this.#afterSetUp(made, options), (value) => send(producer, value));
    return orAborted(sending, options.signal);
  }

  /** The broker refuses an invalid schedule with its whole batch, so no job may be in that. */
  #sendAlone(made: ProducerRecord | Promise<ProducerRecord>, { signal }: WaitOptions) {
    const { turns } = this.#producerFor({});
    const sending = turns.hold(this.#afterSetUp(made, { signal }), async (record) => {
      await using producer = this.#client.producer({ createTopics: false });
      await producer.send(record, { signal });
    });
    return orAborted(sending, signal);
  }

  #recordOf(data: Input, options: JobOptions): ProducerRecord | Promise<ProducerRecord> {
    const { random } = this.#client.world;
    const encoded = this.#encode(data);
    if (!(encoded instanceof Promise)) return newJobRecord(this.names, encoded, options, random);
    return encoded.then((value) => newJobRecord(this.names, value, options, random));
  }

  async #recordsOf(jobs: Iterable<NewJob<Input>>): Promise<ProducerRecord[]> {
    const records: ProducerRecord[] = [];
    for (const job of jobs) {
      checkOptions('a job', job);
      const made = this.#recordOf(job.data, job);
      records.push(made instanceof Promise ? await made : made);
    }
    return records;
  }

  /** The schema sees what a worker will see: a date, for example, has become a string. */
  #encode(data: Input): Content | Promise<Content> {
    const { schema } = this.#options;
    try {
      const text = plainJson.serialize(data, { topic: this.names.topic, part: 'value' });
      if (schema === undefined || typeof text !== 'string') return text;
      const result = checked(schema, JSON.parse(text));
      if (!(result instanceof Promise)) return text;
      return result.then(
        () => text,
        (error: unknown) => Promise.reject(this.#invalid(error)),
      );
    } catch (error) {
      throw this.#invalid(error);
    }
  }

  #invalid(error: unknown): UsageError {
    return new UsageError(
      `the data of a job for ${this.name} is invalid: ${asError(error).message}`,
    );
  }

  /** Invalid data creates no topics. */
  async #afterSetUp<Made>(made: Made | Promise<Made>, { signal }: WaitOptions): Promise<Made> {
    const value = await made;
    if (this.#isSetUp) return value;
    this.#settingUp ??= setUpQueue(this.#client, this.names, this.#options, 'adding')
      .then(() => {
        this.#isSetUp = true;
      })
      .finally(() => {
        this.#settingUp = undefined;
      });
    await orAborted(this.#settingUp, signal);
    return value;
  }

  #producerFor({ producer }: SendOptions): Producer {
    this.#checkOpen();
    if (producer !== undefined) return producer;
    // A topic that the broker creates by itself would have its default retention.
    this.#producer ??= this.#client.producer({
      createTopics: false,
      batchBytesMax: BATCH_BYTES_MAX,
    });
    return this.#producer;
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new ClosedError(`the queue ${this.name}`);
  }
}
