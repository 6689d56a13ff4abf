/** Replays what the sink wrote. For each partition, the offset is an object and a count of its values. */
import { hash } from 'node:crypto';
import {
  ConfigError,
  type ConfigOf,
  DataError,
  type Position,
  type SourceRecord,
  type SourceTask,
  setting,
  sourceConnector,
  toJsonText,
} from '@odradek/connect';
import type { S3Bucket } from '@odradek/object-store/s3';
import { pause } from '@odradek/world/node';
import { nothingToRead } from '../tasks/problems.ts';
import { bucketSettings, checkBucket, openBucket } from './bucket.ts';
import { formats } from './formats/all.ts';
import { lateObjects } from './problems.ts';
import { ReadObjects } from './read-objects.ts';

const BATCH_SIZE = 1000;
/** Of one partition in one round. */
const OBJECTS_MAX = 5000;
const objectName = /\/([\w.-]+)\+(\d+)\+(\d+)(?:\.\w+)?\.(json|avro|parquet)(?:\.gz)?$/;

const settings = {
  ...bucketSettings,
  topic: setting.string(
    'The topic to write to. `${topic}` is replaced by the name of the topic that the records originally came from.',
  ),
  'topics.regex': setting.pattern(
    'Only records whose original topic matches this regular expression are read.',
    '.*',
  ),
  'keep.partitions': setting.boolean(
    'Whether each record is written to the partition with its original number. The topic must then have at least as many partitions as the original topic.',
    false,
  ),
  's3.poll.interval.ms': setting.positive('How often to look for new objects.', 60_000),
};

type Task = SourceTask<ConfigOf<typeof settings>>;

interface StoredObject {
  readonly key: string;
  readonly format: keyof typeof formats;
  readonly startOffset: number;
  /** Stands for its content. */
  readonly tag: string;
}

interface Progress {
  readonly sourcePartition: { readonly topic: string; readonly partition: number };
  readonly done: ReadObjects;
  /** When the newest object of the last listing, and of the current one, was written. */
  seenMs: number;
  newestMs: number;
  /** The highest start offset that may be read next, and the highest that was ever listed. */
  to: number;
  listed: number;
  objects: StoredObject[];
}

export const s3Source = sourceConnector({
  name: 'odradek.S3SourceConnector',
  summary: 'Reads the record values that the S3 sink has stored, and writes them back to topics.',
  settings,
  supportsExactlyOnce: true,
  otherSettings: [],
  validate: (config, context) => checkBucket(config, context, { mustList: true }),

  async *read(task) {
    const bucket = openBucket(task);
    const partitions = new Map<string, Progress>();
    for (;;) {
      await findObjects(task, bucket, partitions);
      task.setProblem(
        nothingToRead(),
        partitions.size > 0
          ? undefined
          : `no object in ${placeOf(task)} is named TOPIC+PARTITION+OFFSET with a topic of topics.regex`,
      );
      let hasMore = false;
      for (const progress of partitions.values()) {
        for (const object of inOrder(progress.objects.splice(0)))
          yield* replay(task, await bucket.get(object.key), object, progress);
        // A listing can show a new object and miss an older one in another directory. The next shows both.
        hasMore ||= progress.to < progress.listed;
        progress.to = progress.listed;
        progress.seenMs = progress.newestMs;
      }
      if (!(await pause(hasMore ? 0 : task.config['s3.poll.interval.ms'], task.signal))) return;
    }
  },
});

async function findObjects(
  task: Task,
  bucket: S3Bucket,
  partitions: Map<string, Progress>,
): Promise<void> {
  for await (const { key, version, modifiedMs } of bucket.list(task.config['topics.dir'])) {
    const [, topic, partition, start, format] = objectName.exec(key) ?? [];
    if (topic === undefined || !task.config['topics.regex'].matches(topic)) continue;
    const id = `${topic}+${partition}`;
    const progress = partitions.get(id) ?? (await storedProgress(task, topic, Number(partition)));
    partitions.set(id, progress);
    const startOffset = Number(start);
    progress.listed = Math.max(progress.listed, startOffset);
    progress.newestMs = Math.max(progress.newestMs, modifiedMs);
    if (startOffset < progress.done.from) {
      if (modifiedMs > progress.seenMs)
        task.setProblem(
          lateObjects(id),
          `objects of ${id} before offset ${progress.done.from} were written after the source had passed them, and are not read`,
        );
      continue;
    }
    const tag = tagOf(version);
    if (startOffset > progress.to || progress.done.has(startOffset, tag)) continue;
    progress.objects.push({ key, startOffset, tag, format: format as StoredObject['format'] });
    if (progress.objects.length < 2 * OBJECTS_MAX) continue;
    progress.objects = inOrder(progress.objects).slice(0, OBJECTS_MAX);
    progress.to = progress.objects.at(-1)?.startOffset ?? -1;
  }
}

async function storedProgress(task: Task, topic: string, partition: number): Promise<Progress> {
  const sourcePartition = { topic, partition };
  const stored = await task.offsetOf(sourcePartition);
  const place = stored?.['place'] ?? placeOf(task);
  if (place !== placeOf(task))
    throw new ConfigError(
      `the stored offsets are of ${place}, not of ${placeOf(task)}. Reset the connector's offsets; or if the objects were moved, remove "place" from them`,
    );
  const seenMs = Number(stored?.['seenMs'] ?? Infinity);
  const done = new ReadObjects(stored);
  return { sourcePartition, done, seenMs, newestMs: 0, to: -1, listed: -1, objects: [] };
}

function placeOf({ config }: Task): string {
  return `${config['s3.bucket.name']}/${config['topics.dir']}`;
}

async function* replay(
  task: Task,
  bytes: Buffer,
  { key, format, startOffset, tag }: StoredObject,
  { sourcePartition, done, newestMs }: Progress,
): AsyncGenerator<readonly SourceRecord[]> {
  const { config } = task;
  const topic = config.topic.replaceAll('${topic}', sourcePartition.topic);
  const partition = config['keep.partitions'] ? sourcePartition.partition : undefined;
  let skipped = 0;
  let before: Position = {};
  const batch: SourceRecord[] = [];
  let read = 0;
  try {
    const { schema: valueSchema, values } = await (await formats[format]()).read(bytes);
    for await (const value of values) {
      if (read === 0) {
        skipped = done.begin(startOffset, tagOf(toJsonText(value)));
        before = { ...done.position, place: placeOf(task), seenMs: newestMs };
      }
      if (++read > skipped)
        batch.push({
          topic,
          partition,
          value,
          valueSchema,
          sourcePartition,
          sourceOffset: { startOffset, read, ...before },
        });
      if (batch.length === BATCH_SIZE) yield batch.splice(0);
    }
  } catch (error) {
    throw new DataError(
      `cannot read value ${read + 1} of ${key}: ${error instanceof Error ? error.message : error}`,
    );
  }
  done.add(startOffset, tag, read);
  yield batch;
}

function tagOf(text: string): string {
  return hash('sha256', text, 'base64url').slice(0, 8);
}

function inOrder(objects: readonly StoredObject[]): StoredObject[] {
  return objects.toSorted((a, b) => a.startOffset - b.startOffset);
}
