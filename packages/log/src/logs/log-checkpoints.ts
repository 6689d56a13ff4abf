/**
 * The checkpoints of a directory that its logs are opened with: how far each is durable, where it
 * begins, and how far it has been compacted.
 *
 * After a crash they are believed. So they must not say anything of a partition that was deleted
 * when another one gets its name.
 */
import type { PartitionOffset } from '../checkpoint.ts';
import { entriesOf, type OffsetCheckpoints } from '../offset-checkpoints.ts';
import type { Log } from './log.ts';

/** What a log is opened with. */
interface CheckpointedOffsets {
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly cleanedOffset: number;
}

export class LogCheckpoints {
  readonly #checkpoints: OffsetCheckpoints;
  readonly #logs: ReadonlyMap<string, Log>;
  /** Of partitions whose logs have not been opened yet, by the names of their directories. */
  readonly #recoveryPoints: Map<string, number>;
  readonly #logStartOffsets: Map<string, number>;
  /** Of all partitions that were compacted. */
  readonly #cleanedOffsets: Map<string, number>;
  /** Partitions that were removed since the files were written, which may still name them. */
  #removed: Set<string> = new Set();
  #logsWritten: Promise<void> | undefined;
  #cleanedWritten: Promise<void> = Promise.resolve();

  /** `logs` are the open ones, by the names of their directories. */
  constructor(checkpoints: OffsetCheckpoints, logs: ReadonlyMap<string, Log>) {
    this.#checkpoints = checkpoints;
    this.#logs = logs;
    this.#recoveryPoints = checkpoints.read('recoveryPoint');
    this.#logStartOffsets = checkpoints.read('logStart');
    this.#cleanedOffsets = checkpoints.read('cleaner');
  }

  of(name: string): CheckpointedOffsets {
    return {
      recoveryPoint: this.#recoveryPoints.get(name) ?? 0,
      logStartOffset: this.#logStartOffsets.get(name) ?? 0,
      cleanedOffset: this.#cleanedOffsets.get(name) ?? -1,
    };
  }

  /** A partition is created: what the files say of an earlier one of its name is removed first. */
  created(name: string): void {
    const known = [this.#recoveryPoints, this.#logStartOffsets, this.#cleanedOffsets];
    const wasKnown = known.filter((offsets) => offsets.delete(name)).length > 0;
    if (wasKnown || this.#removed.has(name)) this.writeLogs();
  }

  /** Answers whether the partition's log had been compacted. */
  remove(name: string): boolean {
    this.#recoveryPoints.delete(name);
    this.#logStartOffsets.delete(name);
    this.#removed.add(name);
    return this.#cleanedOffsets.delete(name);
  }

  /** Writes how far each log is durable, and where it begins. */
  writeLogs(): void {
    const { recoveryPoints, starts } = this.#offsetsOfLogs();
    this.#checkpoints.write('recoveryPoint', recoveryPoints);
    this.#checkpoints.write('logStart', starts);
    this.#removed = new Set();
  }

  /** The same without holding the event loop. A call while that is under way does not write again. */
  writeLogsInBackground(): Promise<void> {
    const write = async (): Promise<void> => {
      const removed = this.#removed;
      const count = removed.size;
      await this.#checkpoints.writeMeanwhile('recoveryPoint', this.#offsetsOfLogs().recoveryPoints);
      await this.#checkpoints.writeMeanwhile('logStart', this.#offsetsOfLogs().starts);
      // A partition that was removed meanwhile may be in the files.
      if (this.#removed === removed && removed.size === count) removed.clear();
    };
    this.#logsWritten ??= write().finally(() => {
      this.#logsWritten = undefined;
    });
    return this.#logsWritten;
  }

  #offsetsOfLogs(): Record<'recoveryPoints' | 'starts', PartitionOffset[]> {
    const recoveryPoints: PartitionOffset[] = [];
    const starts: PartitionOffset[] = [];
    for (const [name, log] of this.#logs) {
      const { topic, partition } = log;
      this.#recoveryPoints.delete(name);
      this.#logStartOffsets.delete(name);
      recoveryPoints.push({ topic, partition, offset: log.recoveryPoint });
      // Usually the name of the first segment says the same.
      if (log.logStartOffset > log.segments.first.baseOffset) {
        starts.push({ topic, partition, offset: log.logStartOffset });
      }
    }
    recoveryPoints.push(...entriesOf(this.#recoveryPoints));
    starts.push(...entriesOf(this.#logStartOffsets));
    return { recoveryPoints, starts };
  }

  /**
   * Writes how far each log has been compacted. After a start with older offsets some clean
   * segments are compacted again, which loses nothing.
   */
  writeCompactions(): Promise<void> {
    const write = (): Promise<void> => {
      for (const [name, { compactor }] of this.#logs) {
        if (compactor.cleanedOffset < 0) this.#cleanedOffsets.delete(name);
        else this.#cleanedOffsets.set(name, compactor.cleanedOffset);
      }
      return this.#checkpoints.writeMeanwhile('cleaner', entriesOf(this.#cleanedOffsets));
    };
    this.#cleanedWritten = this.#cleanedWritten.catch(() => undefined).then(write);
    return this.#cleanedWritten;
  }

  /** Done when no checkpoint is being written, whether that succeeded or not. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#cleanedWritten, this.#logsWritten]);
  }
}
