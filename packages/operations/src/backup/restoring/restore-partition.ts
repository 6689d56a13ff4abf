/** Writes the copy of one partition, from wherever an earlier attempt has stopped. */
import { SpecialTime } from '@odradek/client/any-world';
import { batchBaseOffset, batchCrc } from '@odradek/wire/records';
import { batchesIn } from '@odradek/wire/stored-batches';
import { OperationError } from '../../context/errors.ts';
import type { Progress } from '../../context/progress.ts';
import { type Job, tellIfSlow } from '../job.ts';
import { type LogSource, restoredLog } from './restored-log.ts';

export interface PartitionTarget extends LogSource {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

/** The broker checks a request in one turn of its event loop. */
const REQUEST_BYTES = 1024 * 1024;
const RETRY_MS = 200;

export function occupiedTopic(reason: string): OperationError {
  return new OperationError(
    'restore.topic-occupied',
    reason,
    'Stop its clients and delete the topic, leave it out with --exclude, or restore it under another name with --topic and --as.',
  );
}

export async function restorePartition(
  job: Job,
  target: PartitionTarget,
  { lane, progress }: { readonly lane: string; readonly progress: Progress },
): Promise<void> {
  const { admin, archive, ask } = job;
  const { clock } = job.world;
  let advancedMs = clock.monotonicMs();
  const writeFrom = async (offset: number): Promise<boolean> => {
    for await (const batches of restoredLog(archive, target, offset)) {
      for (const records of requestsOf(batches)) {
        const appending = admin.backup.appendBatches(target, records, { ...ask, lane });
        if (!(await tellIfSlow(job, `${target.topic}-${target.partition}`, appending)))
          return false;
        progress.read(records.length);
        advancedMs = clock.monotonicMs();
      }
    }
    return true;
  };
  // After a lost response, the log ends behind its high watermark until the followers have caught up.
  while (!(await writeFrom(await restoredEndOffset(job, target)))) {
    if (clock.monotonicMs() - advancedMs >= ask.timeoutMs)
      throw new OperationError(
        'timed-out',
        `${target.topic}-${target.partition} does not commit its records`,
        'Run odradek doctor.',
      );
    await clock.sleep(RETRY_MS, ask.signal);
  }
}

/**
 * Throws if the partition has other records. Its last batch tells, since a broker takes restored
 * batches only at their own offsets.
 */
export async function restoredEndOffset(job: Job, target: PartitionTarget): Promise<number> {
  const { admin, archive, ask } = job;
  const { clock } = job.world;
  const { topic, partition, copy } = target;
  const [latest] = await tellIfSlow(
    job,
    `${topic}-${partition}`,
    admin.listOffsets([{ topic, partition, timestamp: SpecialTime.latest }], ask),
  );
  const endOffset = latest?.offset ?? 0;
  if (endOffset === 0) return 0;
  const offset = endOffset - 1;
  const position = { ...target, offset, leaderEpoch: -1, bytesMax: 1 };
  const dueMs = clock.monotonicMs() + ask.timeoutMs;
  let read = await admin.backup.readBatches(position, ask);
  // A fetch returns nothing while the batch is loaded from tiered storage.
  while (read.type === 'batches' && read.records.length === 0 && read.lastStableOffset > offset) {
    if (clock.monotonicMs() >= dueMs)
      throw new OperationError(
        'timed-out',
        `${topic}-${partition} returns no records`,
        'Run odradek doctor.',
      );
    read = await admin.backup.readBatches(position, ask);
  }
  if (read.type === 'outOfRange' && endOffset === copy.startOffset) return endOffset;
  const [found] = read.type === 'batches' ? batchesIn(read.records) : [];
  if (found !== undefined) {
    const expected = (await restoredLog(archive, target, batchBaseOffset(found, 0)).next())
      .value?.[0];
    if (expected !== undefined && batchCrc(found, 0) === batchCrc(expected, 0)) return endOffset;
  }
  throw occupiedTopic(`${topic}-${partition} has records that are not from this backup`);
}

function* requestsOf(batches: readonly Buffer[]): Generator<Buffer, void> {
  let from = 0;
  let size = 0;
  for (const [index, batch] of batches.entries()) {
    size += batch.length;
    if (size < REQUEST_BYTES && index < batches.length - 1) continue;
    yield Buffer.concat(batches.slice(from, index + 1));
    from = index + 1;
    size = 0;
  }
}
