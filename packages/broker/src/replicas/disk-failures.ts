/**
 * What is done when a disk operation has failed. If the disk itself has failed, its log directory
 * goes out of service with all its partitions; if one file cannot be used, one partition does. A
 * lack of space or of file handles is waited out.
 *
 * Spec: KIP-112, KIP-858 (lost directories, and replicas whose place is lost).
 */
import { LOST_DIRECTORY } from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import { DiskError, isShortage, troubleOf, type World } from '@odradek/world';
import type { DirectoryReports } from './directory-reports.ts';
import type { Replica } from './replica.ts';
import type { ReplicaDirectory } from './replica-set.ts';

interface DiskFailuresParts {
  readonly directories: readonly ReplicaDirectory[];
  readonly directoryReports: Pick<DirectoryReports, 'add'>;
  /** The replica neither leads nor follows any more. */
  readonly removeRole: (replica: Replica) => void;
}

export class DiskFailures {
  readonly #world: World;
  readonly #parts: DiskFailuresParts;
  /** Called for each directory that goes out of service: other brokers must lead its partitions. */
  onDirectoryFailed: ((directoryId: string) => void) | undefined;
  /** Called when the last directory has failed. */
  onFailure: ((error: Error) => void) | undefined;

  constructor(world: World, parts: DiskFailuresParts) {
    this.#world = world;
    this.#parts = parts;
  }

  /** An operation on the files of the replica has failed. */
  ofReplica(replica: Replica, error: unknown): void {
    const directory = this.#parts.directories.find(({ replicas }) => replicas.has(replica));
    const { partition, topicId } = replica;
    if (directory === undefined || !this.#isFileFailure(directory, error, replica)) return;
    replica.close(errorCode.KAFKA_STORAGE_ERROR);
    this.#parts.removeRole(replica);
    this.#parts.directoryReports.add({ topicId, partition, directoryId: LOST_DIRECTORY });
  }

  /** An operation in the directory has failed that does not concern a single replica. */
  ofDirectory(directory: ReplicaDirectory, error: unknown): void {
    this.#isFileFailure(directory, error);
  }

  /** An operation for a request has failed. False when it was in no log directory. */
  at(error: DiskError): boolean {
    const { path } = error;
    const directory = this.#parts.directories.find((each) => path.startsWith(`${each.path}/`));
    if (directory === undefined) return false;
    for (const replica of directory.replicas) {
      if (!path.startsWith(`${directory.path}/${replica.topic}-${replica.partition}/`)) continue;
      this.ofReplica(replica, error);
      return true;
    }
    this.ofDirectory(directory, error);
    return true;
  }

  /**
   * True when one file cannot be used and the directory can. A shortage is only reported; a failed
   * directory goes out of service here.
   */
  #isFileFailure(directory: ReplicaDirectory, error: unknown, replica?: Replica): boolean {
    if (!(error instanceof DiskError)) throw error;
    if (directory.failed) return false;
    const { topic, partition, log } = replica ?? {};
    const fields = { topic, partition, directory: directory.path, reason: error.message };
    // A log that has not given up by itself goes on when there is room again.
    if (isShortage(error) && log?.failure === undefined) {
      this.#world.report.warn('a disk operation failed for lack of space or file handles', fields);
      return false;
    }
    if (troubleOf(error) === 'file' && directory.logs.isUsable()) {
      this.#world.report.error(
        'a file cannot be used; the rest of its log directory stays online',
        fields,
      );
      return true;
    }
    this.#giveUp(directory, error);
    return false;
  }

  #giveUp(directory: ReplicaDirectory, error: DiskError): void {
    directory.failed = true;
    this.#world.mark?.('log: directory failed');
    this.#world.report.error('log directory failed: its partitions are no longer served', {
      directory: directory.path,
      reason: error.message,
    });
    for (const replica of directory.replicas) {
      replica.close(errorCode.KAFKA_STORAGE_ERROR);
      this.#parts.removeRole(replica);
    }
    this.onDirectoryFailed?.(directory.id);
    if (!this.#parts.directories.every(({ failed }) => failed)) return;
    this.onFailure?.(new Error('all log directories have failed', { cause: error }));
  }
}
