/**
 * Collects the records of each partition into objects, one for each directory, and uploads those together.
 * An object is named after its first offset, so records that come again replace what was uploaded.
 */
import { isDeepStrictEqual } from 'node:util';
import type { TopicPartition } from '@odradek/client';
import {
  DataError,
  type PartitionOffset,
  PermanentError,
  type Schema,
  type SinkRecord,
  type SinkTask,
  type SinkWriter,
} from '@odradek/connect';
import { hasContent, type Look, type S3Bucket, StoreError } from '@odradek/object-store/s3';
import { openBucket } from './bucket.ts';
import { CutTimes } from './cut-times.ts';
import type { ObjectFormat, ObjectWriter } from './formats/format.ts';
import { keyAt, neighboursOf } from './neighbours.ts';
import { partitioner, timeOf } from './partitioner.ts';
import { overlap, replacedUnread, unconditional } from './problems.ts';
import { demandRepetition, hasProvenance, headersOf, lastOffsetOf } from './provenance.ts';
import type { SinkConfig } from './sink-settings.ts';

/** What the heap needs besides the encoded bytes, roughly. */
const RECORD_BYTES = 100;
const OBJECT_BYTES = 1000;

interface PendingObject {
  readonly key: string;
  /** The key up to the offset. */
  readonly prefix: string;
  readonly firstTimestamp: string;
  readonly writer: ObjectWriter;
  stored?: Look;
}

interface Pending {
  readonly first: PartitionOffset;
  readonly firstTimeMs: number;
  readonly openedMs: number;
  readonly schema: Schema | undefined;
  /** By directory, in the order of their first offsets. */
  readonly objects: Map<string, PendingObject>;
  lastOffset: number;
  /** Where the objects ended that these replace. */
  endsAt?: number | undefined;
  /** Where the next object of an earlier run starts. */
  limit?: number | undefined;
  count: number;
  bytes: number;
}

const idOf = ({ topic, partition }: TopicPartition): string => `${topic}+${partition}`;

export class Uploader implements SinkWriter {
  readonly #task: SinkTask<SinkConfig>;
  readonly #format: ObjectFormat;
  readonly #bucket: S3Bucket;
  readonly #directoryOf: ReturnType<typeof partitioner>;
  readonly #cutTimes: CutTimes;
  readonly #pending = new Map<string, Pending>();
  /** The partitions that have passed the objects of earlier runs. */
  readonly #atEnd = new Set<string>();
  #bytes = 0;

  constructor(task: SinkTask<SinkConfig>, format: ObjectFormat) {
    this.#task = task;
    this.#format = format;
    this.#cutTimes = new CutTimes(task);
    this.#bucket = openBucket(task);
    this.#directoryOf = partitioner(task.config);
  }

  async write(records: readonly SinkRecord[]): Promise<void> {
    const { config } = this.#task;
    for (const record of records) {
      if (record.value === null && config['behavior.on.null.values'] === 'ignore') continue;
      const timeMs = this.#orReject(record, () => timeOf(record, config));
      if (timeMs === undefined) continue;
      const before = this.#pending.get(idOf(record.origin));
      if (before !== undefined && this.#endsBefore(before, record, timeMs))
        await this.#upload(before);
      const pending = this.#orReject(record, () => this.#add(record, timeMs));
      if (pending?.count === 1) await this.#findEnd(pending);
      if (pending !== undefined && this.#isFull(pending)) await this.#upload(pending);
      if (this.#bytes > config['buffer.memory'])
        await this.#upload(
          [...this.#pending.values()].reduce((a, b) => (a.bytes > b.bytes ? a : b)),
        );
    }
  }

  async flush(): Promise<readonly PartitionOffset[]> {
    for (const pending of this.#pending.values()) {
      if (
        pending.endsAt === undefined &&
        isPast(Date.now() - pending.openedMs, this.#task.config['rotate.schedule.interval.ms'])
      )
        await this.#upload(pending);
    }
    return Array.from(this.#pending.values(), ({ first }) => first);
  }

  revoke(partitions: readonly TopicPartition[]): void {
    for (const id of partitions.map(idOf)) {
      this.#drop(id);
      this.#atEnd.delete(id);
    }
  }

  #drop(id: string): void {
    this.#bytes -= this.#pending.get(id)?.bytes ?? 0;
    this.#pending.delete(id);
  }

  #endsBefore(pending: Pending, { origin, valueSchema }: SinkRecord, timeMs: number): boolean {
    if (!isDeepStrictEqual(pending.schema, valueSchema)) return true;
    if (origin.offset >= (pending.limit ?? Number.POSITIVE_INFINITY)) return true;
    if (pending.endsAt !== undefined) return origin.offset > pending.endsAt;
    return isPast(timeMs - pending.firstTimeMs, this.#task.config['rotate.interval.ms']);
  }

  #isFull({ endsAt, lastOffset, count }: Pending): boolean {
    return endsAt === undefined ? count === this.#task.config['flush.size'] : lastOffset >= endsAt;
  }

  #add(record: SinkRecord, timeMs: number): Pending {
    const { origin, topic, value, valueSchema: schema } = record;
    if (value === null) throw new DataError('the value is null: see behavior.on.null.values');
    const id = idOf(origin);
    const pending: Pending = this.#pending.get(id) ?? {
      first: origin,
      firstTimeMs: timeMs,
      openedMs: Date.now(),
      schema,
      objects: new Map(),
      lastOffset: origin.offset,
      count: 0,
      bytes: 0,
    };
    const directory = `${topic}/${this.#directoryOf(record, timeMs)}`;
    const known = pending.objects.get(directory);
    const object = known ?? this.#newObject(directory, record);
    const bytes = object.writer.add(value) + (known === undefined ? OBJECT_BYTES : RECORD_BYTES);
    this.#cutTimes.note(record);
    pending.objects.set(directory, object);
    pending.lastOffset = origin.offset;
    pending.count++;
    pending.bytes += bytes;
    this.#bytes += bytes;
    this.#pending.set(id, pending);
    return pending;
  }

  #newObject(directory: string, { origin, valueSchema, timestamp }: SinkRecord): PendingObject {
    const { config } = this.#task;
    const format = config['format.class'];
    const compression =
      config[format === 'json' ? 's3.compression.type' : (`${format}.codec` as const)];
    const suffix = compression === 'none' ? '' : `.${compression.replace('gzip', 'gz')}`;
    const extension = { json: `.json${suffix}`, avro: '.avro', parquet: `${suffix}.parquet` }[
      format
    ];
    const prefix = `${config['topics.dir']}${directory}/${idOf(origin)}+`;
    return {
      prefix,
      key: keyAt(prefix, origin.offset) + extension,
      firstTimestamp: String(timestamp),
      writer: this.#format.create(
        valueSchema,
        compression,
        config['json.decimal.format'],
        config['parquet.time.format'],
      ),
    };
  }

  async #findEnd(pending: Pending): Promise<void> {
    for (const object of pending.objects.values()) {
      object.stored = await this.#bucket.look(object.key);
      pending.endsAt = lastOffsetOf(object.stored, object.firstTimestamp);
      const isNew = object.stored.isDenied !== true && !hasProvenance(object.stored);
      if (isNew && !this.#atEnd.has(idOf(pending.first))) await this.#avoidOverlap(pending, object);
    }
  }

  async #avoidOverlap(pending: Pending, { key, prefix }: PendingObject): Promise<void> {
    const { config, setProblem } = this.#task;
    const place = { offset: pending.first.offset, flushSize: config['flush.size'] };
    const { covering, next } = await neighboursOf(this.#bucket, prefix, place);
    const other = covering ?? next;
    if (other === undefined) this.#atEnd.add(idOf(pending.first));
    // The objects of other directories are unknown, and a crash can leave some of a group behind.
    else if (config['partitioner.class'] !== 'partition')
      setProblem(
        overlap(),
        `${key} starts among the objects of an earlier run, such as ${other.key}, so records may be there twice`,
      );
    else if (covering === undefined) pending.limit = other.offset;
    else
      throw new PermanentError(
        `offset ${place.offset} is in ${covering.key} already, and would be stored twice. Delete that object, set the offset to the start of an object${next === undefined ? '' : `, such as ${next.offset}`}, or set another topics.dir`,
      );
  }

  async #upload({ objects, first, lastOffset }: Pending): Promise<void> {
    const { config, name } = this.#task;
    const headers = Object.entries({
      'x-amz-server-side-encryption': config['s3.ssea.name'],
      'x-amz-server-side-encryption-aws-kms-key-id': config['s3.sse.kms.key.id'],
      'x-amz-acl': config['s3.acl.canned'],
    }).filter(([, value]) => value !== '');
    // One after the other: the source relies on their order.
    for (const { key, firstTimestamp, writer, stored: known } of objects.values()) {
      const stored = known ?? (await this.#bucket.look(key));
      const own = { key, connector: name, firstTimestamp, lastOffset };
      const body = await writer.finish();
      demandRepetition(stored, own, body);
      if (hasContent(stored, body)) continue;
      await this.#put(key, body, stored, { ...Object.fromEntries(headers), ...headersOf(own) });
    }
    this.#drop(idOf(first));
  }

  async #put(
    key: string,
    body: Buffer,
    { condition, isDenied }: Look,
    headers: Readonly<Record<string, string>>,
  ): Promise<void> {
    const { config, setProblem } = this.#task;
    const options = { headers, partBytes: config['s3.part.size'] };
    try {
      await this.#bucket.put(key, body, { ...options, condition });
    } catch (error) {
      if (!isDenied || !(error instanceof StoreError) || error.code !== 'PreconditionFailed')
        throw error;
      // Failing would stop a sink that may only write at each crash.
      await this.#bucket.put(key, body, options);
      setProblem(
        replacedUnread(),
        `${key} existed and was replaced unread, which is right only if its records came again after a crash`,
      );
    }
    if (!this.#bucket.hasConditions)
      setProblem(
        unconditional(),
        'the store refuses or ignores conditional writes, so an upload that arrives late can replace a newer object',
      );
  }

  #orReject<Result>(record: SinkRecord, work: () => Result): Result | undefined {
    try {
      return work();
    } catch (error) {
      this.#task.reject(record, error);
      return undefined;
    }
  }
}

function isPast(elapsedMs: number, limitMs: number): boolean {
  return limitMs > 0 && elapsedMs >= limitMs;
}
