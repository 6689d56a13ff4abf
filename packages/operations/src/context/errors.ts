/** Why an operation has refused or failed. The client's own errors pass through unchanged. */
import { ClientError } from '@odradek/client/any-world';

export type OperationErrorCode =
  /** The cluster did not become ready in time. The last reason is the message. */
  | 'timed-out'
  /** The cluster lacks something that may still come, or has just changed. */
  | 'not-ready'
  /** A broker is Apache Kafka or an older Odradek. */
  | 'unsupported'
  /** There is no such backup, broker or log directory, or no backup has the topic. */
  | 'not-found'
  /** The brokers' disks have no room. */
  | 'no-room'
  /** A replica has a damaged batch, or differs from the others. */
  | 'replica-damaged'
  /** An object of the backup is damaged or missing. */
  | 'backup.damaged'
  | 'backup.unknown-format'
  /** The backups have several topics of that name. */
  | 'backup.ambiguous'
  /** The store has the backups of another cluster. */
  | 'backup.other-cluster'
  /** Retention or compaction is faster than the backup. */
  | 'backup.overtaken'
  | 'backup.too-many-objects'
  /** Another process has removed an object during the backup. */
  | 'backup.object-removed'
  /** An earlier restore must be finished first. */
  | 'restore.unfinished'
  /** A whole cluster cannot be restored into itself. */
  | 'restore.same-cluster'
  | 'restore.no-authorizer'
  /** The topic exists, with other records or partitions. */
  | 'restore.topic-occupied'
  /** The cluster refuses a setting of the topic. */
  | 'restore.config-refused'
  | 'restore.group-active'
  /** Another reassignment is in progress. */
  | 'moves.in-progress'
  /** Partitions have changed since the moves were planned. */
  | 'moves.outdated'
  /** The cluster or somebody else has cancelled a move. */
  | 'moves.given-up'
  /** Too few brokers or log directories can take the replicas. */
  | 'moves.no-destination'
  /** The replication factor would be below what a setting demands. */
  | 'moves.factor-too-low'
  /** Replicas are left after a drain. */
  | 'moves.drain-incomplete'
  | 'offsets.invalid-reset'
  /** A setting of a link, or a pattern for its topics, is wrong. */
  | 'link.invalid'
  /** The link could not sync some topics, groups, ACLs or schemas. */
  | 'link.sync-failed'
  /** A topic that is to be promoted is paused, has failed, or is not linked. */
  | 'link.not-copying'
  /** A group, a connector or a view of this cluster is in the way of a failback or a recovery. */
  | 'link.group-active'
  /** The roles of the two sites, or their settings, do not allow the command. Nothing was changed. */
  | 'site.refused'
  /** The plan has obstacles, and nothing was changed. */
  | 'apply.refused'
  | 'apply.invalid-connector'
  | 'invalid-schema';

/** Programs decide by `code`. `advice` may name options of the command line. */
export class OperationError extends ClientError {
  readonly code: OperationErrorCode;

  constructor(code: OperationErrorCode, message: string, advice = '', cause?: unknown) {
    super(message, { advice, cause, isRetriable: code === 'not-ready' });
    this.name = 'OperationError';
    this.code = code;
  }
}

export function isOperationError(
  error: unknown,
  code: OperationErrorCode,
): error is OperationError {
  return error instanceof OperationError && error.code === code;
}
