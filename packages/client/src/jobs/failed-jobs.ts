/** Lists, retries and removes the failed jobs of a queue. */
import * as shapes from '../arguments/shapes.ts';
import type { Client } from '../client.ts';
import { isBrokerError, UsageError } from '../errors/errors.ts';
import type { ProducerRecord } from '../producer/record.ts';
import type { WaitOptions } from '../waiting/abort.ts';
import {
  type FailedJob,
  failedJobOf,
  originOfLetter,
  referenceIn,
  removalRecord,
  removedBy,
} from './failed-job.ts';
import { restartRecord, type StoredJob } from './job-record.ts';
import type { QueueNames } from './names.ts';

/** The references of failed jobs, or all of them. */
export type FailedSelection = readonly string[] | 'all';

interface Index {
  /** The offset of each job's record, by reference. */
  readonly offsets: Map<string, number>;
  /** Of the first record that is not in the index, because that is full or the topic ends. */
  readonly endOffset: number;
}

/** Later jobs appear when older ones are removed. */
const JOBS_MAX = 1_000_000;
const STEP_JOBS_MAX = 500;
const STEP_BYTES_MAX = 4_000_000;
const selection = shapes.either(shapes.listOf(shapes.text), shapes.oneOf('all'));

/** The jobs that have used up their attempts, or cannot run. They stay until they are retried or removed. */
export class FailedJobs {
  readonly #client: Client;
  readonly #names: QueueNames;

  constructor(client: Client, names: QueueNames) {
    this.#client = client;
    this.#names = names;
  }

  async count(options: WaitOptions = {}): Promise<number> {
    return (await this.#index(options)).offsets.size;
  }

  /** The oldest first. */
  async *list(options: WaitOptions = {}): AsyncGenerator<FailedJob, void, undefined> {
    const { offsets } = await this.#index(options);
    for await (const record of this.#recordsAt(offsets, options))
      yield failedJobOf(record, await this.#jobIn(record, options));
  }

  /** Adds them to the queue again, with their ids and all attempts. Returns their number. */
  retry(which: FailedSelection, options: WaitOptions = {}): Promise<number> {
    return this.#takeOut(which, 'retry', options);
  }

  /** Returns their number. */
  remove(which: FailedSelection, options: WaitOptions = {}): Promise<number> {
    return this.#takeOut(which, 'remove', options);
  }

  async #takeOut(
    which: FailedSelection,
    action: 'retry' | 'remove',
    options: WaitOptions,
  ): Promise<number> {
    shapes.check(which, selection, 'the failed jobs');
    const names = this.#names;
    const index = await this.#index(options);
    const chosen = this.#chosen(index, which);
    if (chosen.size === 0) return 0;
    await using producer = this.#client.producer({ createTopics: false });
    for await (const records of inSteps(this.#recordsAt(chosen, options))) {
      if (action === 'retry') {
        const again: ProducerRecord[] = [];
        for (const record of records)
          again.push(restartRecord(names, await this.#jobIn(record, options), record));
        // Before the markers: an interruption may leave a job in both places, but never in neither.
        await producer.sendAll(again, options);
      }
      const markers = records.map((record) => removalRecord(names, referenceIn(record)));
      await producer.sendAll(markers, options);
    }
    await this.#trim(index, chosen, options);
    return chosen.size;
  }

  #chosen({ offsets }: Index, which: FailedSelection): ReadonlyMap<string, number> {
    if (which === 'all') return offsets;
    return new Map(
      which.map((reference) => {
        const offset = offsets.get(reference);
        if (offset !== undefined) return [reference, offset];
        throw new UsageError(
          `${this.#names.failedTopic} has no failed job with the reference ${JSON.stringify(reference)}, so nothing was changed: list the failed jobs again`,
        );
      }),
    );
  }

  /** Deletes the records before the oldest job that remains. */
  async #trim(
    { offsets, endOffset }: Index,
    removed: ReadonlyMap<string, number>,
    options: WaitOptions,
  ): Promise<void> {
    let beforeOffset = endOffset;
    for (const [reference, offset] of offsets)
      if (!removed.has(reference)) beforeOffset = Math.min(beforeOffset, offset);
    const topic = this.#names.failedTopic;
    try {
      await this.#client.admin().deleteRecords([{ topic, partition: 0, beforeOffset }], options);
    } catch (error) {
      if (!isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      this.#client.world.report.warn(
        'removed jobs are no longer listed, but stay on disk without the permission Delete on their topic',
        { topic },
      );
    }
  }

  async #index(options: WaitOptions): Promise<Index> {
    shapes.check(options, shapes.waitOptions, 'options');
    const offsets = new Map<string, number>();
    let endOffset = 0;
    let isFull = false;
    for await (const record of this.#records(options)) {
      const removed = removedBy(record);
      isFull ||= removed === undefined && offsets.size >= JOBS_MAX;
      if (removed !== undefined) offsets.delete(removed);
      else if (!isFull) offsets.set(referenceIn(record), record.offset);
      if (!isFull) endOffset = record.offset + 1;
    }
    return { offsets, endOffset };
  }

  async *#recordsAt(
    offsets: ReadonlyMap<string, number>,
    options: WaitOptions,
  ): AsyncGenerator<StoredJob, void, undefined> {
    const left = new Set(offsets.values());
    if (left.size === 0) return;
    for await (const record of this.#records(options)) {
      if (left.delete(record.offset)) yield record;
      if (left.size === 0) return;
    }
  }

  async *#records({ signal }: WaitOptions): AsyncGenerator<StoredJob, void, undefined> {
    try {
      yield* this.#client.replay({ topics: this.#names.failedTopic, signal });
    } catch (error) {
      // A queue that was never used has no topics.
      if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
    }
  }

  /** The broker's dead letters lack the job's headers, so the original is read while it exists. */
  async #jobIn(record: StoredJob, options: WaitOptions): Promise<StoredJob> {
    const origin = originOfLetter(record);
    if (origin === undefined) return record;
    const { timestamp, key, value } = record;
    const copy = { ...origin, timestamp, key, value, headers: [] };
    const admin = this.#client.admin();
    const { topic } = this.#names;
    try {
      const topicId = (await admin.describeTopics([topic], options))[0]?.id ?? '';
      for (const view of await admin.readBlock({ topic, topicId, ...origin }, options)) {
        if (view.offset !== origin.offset) continue;
        // In a topic that was recreated, another job is at that offset.
        if (value !== null && view.value?.equals(value) !== true) break;
        const { timestamp: addedMs, headers } = view;
        return { ...origin, timestamp: addedMs, key: view.key, value: view.value, headers };
      }
    } catch (error) {
      const gone = [
        'OFFSET_OUT_OF_RANGE',
        'UNKNOWN_TOPIC_OR_PARTITION',
        'TOPIC_AUTHORIZATION_FAILED',
      ] as const;
      if (!gone.some((name) => isBrokerError(error, name))) throw error;
    }
    return copy;
  }
}

async function* inSteps(
  records: AsyncIterable<StoredJob>,
): AsyncGenerator<readonly StoredJob[], void, undefined> {
  let step: StoredJob[] = [];
  let bytes = 0;
  for await (const record of records) {
    step.push(record);
    bytes += record.value?.length ?? 0;
    if (step.length < STEP_JOBS_MAX && bytes < STEP_BYTES_MAX) continue;
    yield step;
    step = [];
    bytes = 0;
  }
  if (step.length > 0) yield step;
}
