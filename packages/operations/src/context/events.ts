/** What operations report while they run. */
import type { BalanceMove, DirectoryMove } from '@odradek/machines/balance';

export type OperationEvent =
  | ({ readonly type: 'warning' } & Warning)
  /** The operation cannot go on yet. */
  | { readonly type: 'waiting'; readonly reason: string }
  /** Retention or compaction has overtaken a backup, which copies up to later offsets. */
  | { readonly type: 'catching-up'; readonly reason: string }
  /** Every two seconds while records are read or written. */
  | ({ readonly type: 'progress' } & RecordProgress)
  /** A drain is about to execute these moves. It may plan more afterwards. */
  | { readonly type: 'moves-planned'; readonly moves: readonly BalanceMove[] }
  | { readonly type: 'directory-moves-planned'; readonly moves: readonly DirectoryMove[] }
  /** With a `count` of 0 before the first move, and again after each group of moves. */
  | {
      readonly type: 'moved';
      readonly between: 'brokers' | 'directories';
      readonly count: number;
      readonly total: number;
    }
  /** Partitions have changed during a drain, so the rest is planned again. */
  | { readonly type: 'plan-outdated' }
  /** A step of `applyPlan` is done. */
  | { readonly type: 'applied'; readonly title: string };

export interface RecordProgress {
  readonly activity: 'copied' | 'restored' | 'checked';
  /** The number of finished partitions, of `total`. */
  readonly partitions: number;
  readonly total: number;
  readonly bytes: number;
}

/** Something that the operation's result lacks, or that somebody should look at. */
export interface Warning {
  readonly code: WarningCode;
  readonly message: string;
}

export type WarningCode =
  /** An object in the store is damaged or missing, and is passed over. */
  | 'backup.damaged'
  /** The backup lacks a part of the cluster. */
  | 'backup.omission'
  /** Records were deleted or compacted before any backup had them. */
  | 'backup.records-missed'
  /** A partition no longer has records that an earlier backup has. */
  | 'backup.log-truncated'
  | 'backup.checkpoint-failed'
  /** The cluster's metrics and the doctor do not know of the backup. */
  | 'backup.mark-failed'
  /** Unused objects stay in the store for now. */
  | 'backup.objects-kept'
  /** The last backup of a topic is deleted. */
  | 'backup.last-copy-deleted'
  /** A transaction may be restored in part. */
  | 'restore.busy-topics'
  /** The time is after the backup's end, or before all records of a topic. */
  | 'restore.time-outside'
  /** A topic was deleted, recreated, restored or changed around that time. */
  | 'restore.topic-changed'
  /** Users, ACLs, quotas or settings are those after that time. */
  | 'restore.state-changed'
  /** Groups go back to earlier offsets, and process records again. */
  | 'restore.groups-rewound'
  /** SQL views do not go on in the restored cluster. */
  | 'restore.views-stopped'
  /** A topic gets a setting that it did not have. */
  | 'restore.config-set'
  | 'restore.few-replicas'
  | 'restore.passwords-kept'
  | 'link.settings-unused'
  /** Groups had read records that are discarded. */
  | 'link.groups-rewound'
  /** A failback has linked its topics, but its link cannot sync all else. */
  | 'link.sync-incomplete'
  /** A promotion goes ahead without something that the link does not carry over. */
  | 'link.left-out'
  /** A throttle was set before the moves, or could not be removed after them. */
  | 'moves.throttle-left';
