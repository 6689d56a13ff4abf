/**
 * The high watermark checkpoints of the log directories: after a start, a replica begins with the
 * high watermark in its checkpoint.
 *
 * Spec: Kafka's `replication-offset-checkpoint`.
 */
import type { DiskFailures } from './disk-failures.ts';
import type { ReplicaDirectory } from './replica-set.ts';

export class WatermarkCheckpoints {
  readonly #directories: readonly ReplicaDirectory[];
  readonly #failures: Pick<DiskFailures, 'ofDirectory'>;
  /** The checkpoints of each directory, while the node starts. */
  #found: Map<ReplicaDirectory, Map<string, number>> | undefined = new Map();
  #writing: Promise<void> | undefined;
  #queued: Promise<void> | undefined;

  constructor(
    directories: readonly ReplicaDirectory[],
    failures: Pick<DiskFailures, 'ofDirectory'>,
  ) {
    this.#directories = directories;
    this.#failures = failures;
  }

  /** The high watermark before this node started; 0 for a partition that was created since. */
  of(directory: ReplicaDirectory, name: string): number {
    return this.#foundIn(directory)?.get(name) ?? 0;
  }

  /** A replica is gone. Checkpoints go by name, and another topic may get that. */
  forget(directory: ReplicaDirectory, name: string): void {
    this.#foundIn(directory)?.delete(name);
    void this.writeLowered();
  }

  /** Writes soon, once for many calls. After a crash, a stored value that is too high would apply to other records. */
  writeLowered(): Promise<void> {
    this.#queued ??= Promise.resolve(this.#writing).then(() => {
      this.#queued = undefined;
      // After a failed start, the replicas that were not opened would lose their checkpoints.
      return this.#found === undefined ? this.write() : undefined;
    });
    return this.#queued;
  }

  /** All partitions are open, and the old checkpoints are not needed any more. */
  started(): void {
    this.#found = undefined;
  }

  /** Writes the current high watermarks. A call while that is under way does not write again. */
  write(): Promise<void> {
    this.#writing ??= Promise.all(
      this.#directories.map((directory) => this.#writeIn(directory)),
    ).then(() => {
      this.#writing = undefined;
    });
    return this.#writing;
  }

  /** Writes the high watermarks as they are now, after a write that may be under way. */
  async writeLast(): Promise<void> {
    await this.#writing;
    await this.write();
  }

  #foundIn(directory: ReplicaDirectory): Map<string, number> | undefined {
    if (this.#found?.has(directory) === false)
      this.#found.set(directory, directory.logs.readCheckpoint('highWatermark'));
    return this.#found?.get(directory);
  }

  async #writeIn(directory: ReplicaDirectory): Promise<void> {
    if (directory.failed) return;
    const offsets = Array.from(
      directory.replicas,
      ({ topic, partition, highWatermark: offset }) => ({ topic, partition, offset }),
    );
    try {
      await directory.logs.writeCheckpoint('highWatermark', offsets);
    } catch (error) {
      this.#failures.ofDirectory(directory, error);
    }
  }
}
