/** Brings the copy of one partition up to a cut, and notices when the log no longer continues it. */
import { isDeepStrictEqual } from 'node:util';
import { SpecialTime, type StoredBatches } from '@odradek/client/any-world';
import {
  BATCH_HEADER_SIZE,
  batchBaseOffset,
  batchLeaderEpoch,
  batchMaxTimestamp,
  batchRecordCount,
  crc32c,
  removeBatchProducer,
} from '@odradek/wire/records';
import { batchesIn, endOffsetOf, filtered, isIntact, isLegacy } from '@odradek/wire/stored-batches';
import { warn } from '../../context/context.ts';
import { OperationError } from '../../context/errors.ts';
import type { Progress } from '../../context/progress.ts';
import type { Job } from '../job.ts';
import { type Anchor, hasPolicy, type PartitionCopy, settingOf, sizeOf } from '../manifest.ts';
import { committedTest } from './committed-batches.ts';
import type { Bounds, TopicCut } from './cut.ts';

interface CopyTask extends Bounds {
  readonly topic: TopicCut;
  readonly cutMs: number;
  readonly lane: string;
  readonly progress: Progress;
}

/** What was read behind the copy, and is not stored yet. */
interface Pending {
  readonly batches: Buffer[];
  size: number;
  endOffset: number;
  anchor: Anchor | null;
}

const FETCH_BYTES = 4 * 1024 * 1024;
const CHUNK_BYTES = 6 * 1024 * 1024;
const TELL_WAIT_MS = 5000;

export class PartitionCopier {
  /** Always a prefix of the log whose chunks are stored. */
  copy: PartitionCopy;
  readonly #job: Job;
  readonly #backupId: string;
  readonly #partition: number;
  /** Of the cut that it has last reached; undefined while the copy is from another backup. */
  #cutMs: number | undefined;
  #leaderEpoch = -1;

  constructor(job: Job, backupId: string, partition: number, earlier: PartitionCopy | undefined) {
    this.#job = job;
    this.#backupId = backupId;
    this.#partition = partition;
    this.copy = earlier ?? emptyCopy(0);
  }

  /** Returns the reason if records below the cut have gone before they were read. Then it takes a later cut. */
  async copyUpTo(task: CopyTask): Promise<string | undefined> {
    const { startOffset } = task;
    if (await this.#isContinued(task)) {
      const chunks = this.copy.chunks.filter(({ endOffset }) => endOffset > startOffset);
      this.copy = { ...this.copy, startOffset, chunks };
    } else this.#startAt(startOffset);
    const disturbance = await this.#copyRest(task);
    this.#cutMs = task.cutMs;
    return disturbance && `${this.#nameIn(task)} ${disturbance}`;
  }

  async #isContinued(task: CopyTask): Promise<boolean> {
    const { startOffset, endOffset, anchor, chunks, fullSize } = this.copy;
    if (anchor === null || endOffset <= task.startOffset || startOffset > task.startOffset)
      return false;
    const isCompacted = hasPolicy(task.topic, 'compact');
    if (endOffset <= task.endOffset) {
      // Within one backup, leader epochs show a truncation.
      if (this.#cutMs !== undefined) return true;
      // Otherwise the copy would keep each value that a key ever had.
      if (isCompacted && sizeOf(chunks) > 2 * fullSize + CHUNK_BYTES) return false;
      const read = await this.#read(task, anchor.offset, 1);
      if (read.type !== 'batches') return false;
      const [batch] = batchesIn(read.records);
      if (batch !== undefined && isDeepStrictEqual(anchorOf(batch), anchor)) return true;
      if (isCompacted) return false;
    }
    warn(
      this.#job,
      'backup.log-truncated',
      `${this.#nameIn(task)} no longer has the record at offset ${endOffset - 1} that was backed up, as after an unclean election or compaction. It is copied again; earlier backups keep what it had`,
    );
    return false;
  }

  async #copyRest(task: CopyTask): Promise<string | undefined> {
    const isFull = this.copy.endOffset === this.copy.startOffset;
    const { endOffset, anchor } = this.copy;
    const pending: Pending = { batches: [], size: 0, endOffset, anchor };
    let disturbance: string | undefined;
    while (pending.endOffset < task.endOffset) {
      const read = await this.#read(task, pending.endOffset, FETCH_BYTES);
      if (read.type === 'deleted') {
        this.#leaderEpoch = -1;
        return 'was deleted';
      }
      if (read.type !== 'batches') return this.#startAgain(task, pending.endOffset);
      const hasGaps = this.#take(task, read, pending);
      // Whatever the policy is now: it may have been another one since the last backup.
      if (hasGaps && !isFull && this.#mayLackTombstones(task)) {
        this.#startAt(this.copy.startOffset);
        return this.#copyRest(task);
      }
      // The only value that a key has now may lie behind the cut.
      if (hasGaps && hasPolicy(task.topic, 'compact') && read.highWatermark > task.endOffset)
        disturbance = 'was compacted while it was written to';
      task.progress.read(read.records.length);
      if (pending.size >= CHUNK_BYTES || pending.endOffset >= task.endOffset) {
        await this.#store(task, pending);
        if (isFull) this.copy = { ...this.copy, fullSize: sizeOf(this.copy.chunks) };
      }
    }
    return disturbance;
  }

  /** Then the copy would bring deleted keys back. */
  #mayLackTombstones({ topic }: CopyTask): boolean {
    return (
      this.#cutMs === undefined ||
      this.#job.world.clock.nowMs() - this.#cutMs >= Number(settingOf(topic, 'delete.retention.ms'))
    );
  }

  /** Returns whether offsets lack their records. */
  #take(task: CopyTask, read: StoredBatches, pending: Pending): boolean {
    const isCommitted = committedTest(read);
    let hasGaps = false;
    for (const batch of batchesIn(read.records)) {
      const isOld = isLegacy(batch);
      if (pending.endOffset >= task.endOffset) break;
      if (!isOld && batchBaseOffset(batch, 0) >= task.endOffset) {
        pending.endOffset = task.endOffset;
        return true;
      }
      if (!isIntact(batch))
        throw new OperationError(
          'replica-damaged',
          `${this.#nameIn(task)} is damaged at offset ${pending.endOffset}`,
          'See docs/operate/damaged-data.md.',
        );
      const endOffset = endOffsetOf(batch);
      hasGaps ||= isOld || batchRecordCount(batch, 0) < endOffset - pending.endOffset;
      pending.endOffset = endOffset;
      pending.anchor = anchorOf(batch);
      this.#leaderEpoch = isOld ? -1 : batchLeaderEpoch(batch, 0);
      if (!isCommitted(batch)) continue;
      const kept = isOld ? filtered(batch, () => true) : batch;
      if (kept === undefined) continue;
      removeBatchProducer(kept, 0);
      // A copy, so that a few committed records do not keep whole responses in memory.
      pending.batches.push(read.aborted.length > 0 ? Buffer.from(kept) : kept);
      pending.size += kept.length;
    }
    return hasGaps;
  }

  async #store({ topic }: CopyTask, pending: Pending): Promise<void> {
    const batches = pending.batches.splice(0);
    const last = batches.at(-1);
    const chunks = [...this.copy.chunks];
    pending.size = 0;
    if (last !== undefined) {
      const stored = await this.#job.archive.writeChunk(
        this.#backupId,
        topic.name,
        Buffer.concat(batches),
      );
      const times = batches.map((batch) => batchMaxTimestamp(batch, 0)).filter((ms) => ms >= 0);
      const oldestMs = times.length === 0 ? null : times.reduce((a, b) => Math.min(a, b));
      chunks.push({ ...stored, endOffset: endOffsetOf(last), oldestMs });
    }
    this.copy = { ...this.copy, chunks, endOffset: pending.endOffset, anchor: pending.anchor };
  }

  /** Waits until there is something to read: transactions below the cut must end first. */
  async #read(
    task: CopyTask,
    offset: number,
    bytesMax: number,
  ): ReturnType<Job['admin']['backup']['readBatches']> {
    const { admin, ask, world, onEvent } = this.#job;
    const { topic, lane } = task;
    const position = {
      topic: topic.name,
      topicId: topic.id,
      partition: this.#partition,
      offset,
      leaderEpoch: this.#leaderEpoch,
      bytesMax,
    };
    const beganMs = world.clock.monotonicMs();
    for (let isTold = false; ;) {
      const read = await admin.backup.readBatches(position, { ...ask, lane });
      if (read.type !== 'batches' || read.records.length > 0) return read;
      const isOpen = read.lastStableOffset <= offset && offset < read.highWatermark;
      const isTiered = settingOf(topic, 'remote.storage.enable') === 'true';
      const cause = isOpen
        ? 'has an open transaction'
        : `returns no records${isTiered ? ' from tiered storage' : ''}`;
      const reason = `${this.#nameIn(task)} ${cause} at offset ${offset}`;
      const waitedMs = world.clock.monotonicMs() - beganMs;
      if (waitedMs >= ask.timeoutMs)
        throw new OperationError(
          'timed-out',
          reason,
          'Run odradek doctor, raise --timeout, or leave the topic out with --exclude.',
        );
      if (isTold || waitedMs < TELL_WAIT_MS) continue;
      onEvent({ type: 'waiting', reason });
      isTold = true;
    }
  }

  /** Copies what is left, so that the next round has little to read, and is ahead of retention. */
  async #startAgain(task: CopyTask, offset: number): Promise<string> {
    const { admin, ask } = this.#job;
    const question = {
      topic: task.topic.name,
      partition: this.#partition,
      timestamp: SpecialTime.earliest,
    };
    const startOffset = (await admin.listOffsets([question], ask))[0]?.offset ?? 0;
    this.#startAt(startOffset);
    if (startOffset > offset) await this.#copyRest(task);
    return 'lost records before they were read, by retention, deletion or truncation';
  }

  #startAt(offset: number): void {
    this.copy = emptyCopy(offset);
    this.#leaderEpoch = -1;
  }

  #nameIn({ topic }: CopyTask): string {
    return `${topic.name}-${this.#partition}`;
  }
}

function emptyCopy(offset: number): PartitionCopy {
  return { startOffset: offset, endOffset: offset, chunks: [], anchor: null, fullSize: 0 };
}

/** The header has the batch's checksum, and its leader epoch. */
function anchorOf(batch: Buffer): Anchor {
  return { offset: endOffsetOf(batch) - 1, crc32c: crc32c(batch.subarray(0, BATCH_HEADER_SIZE)) };
}
