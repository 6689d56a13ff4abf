/**
 * Runs the effects of `machines/replication/reconciliation` for the partitions of one fetcher. It
 * decides nothing, and no other code truncates the log of a follower that has a leader.
 */
import {
  applyChange,
  type Discard,
  type FetchTime,
  type ReconciliationEffect,
  type ReconciliationEvent,
  type ReconciliationTask,
  reconcile,
  type TaskResult,
} from '@odradek/machines/replication';
import { errorCode } from '@odradek/wire/errors';
import type { RemotePartState } from '@odradek/wire/records';
import { Limiter, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { PeerChannel } from '../peers/peer-channel.ts';
import { syncAfterCatchUp } from './catch-up-sync.ts';
import type { FollowedPartition } from './followed-partition.ts';
import { compareLastBatch } from './last-batch.ts';
import { type Asking, leaderEpochEnd, leaderOffset } from './leader-offsets.ts';
import { readLeader } from './leader-read.ts';
import { reportNote, reportRefill, reportSetAside } from './reconciliation-reports.ts';
import type { Replica } from './replica.ts';
import { type FollowerMetadata, viewOf } from './replica-view.ts';

export type FollowerEvent = ReconciliationEvent<RemotePartState>;
type Result = TaskResult<RemotePartState>;

interface ReconcilerParts {
  readonly world: World;
  readonly config: NodeConfig;
  readonly metadata: FollowerMetadata;
  readonly channel: Pick<PeerChannel, 'ask'>;
  /** Another connection to the leader, where a request does not wait for a fetch. */
  readonly repairChannel: () => Pick<PeerChannel, 'ask'>;
  readonly counts: { committedRecords: number };
  readonly fetch: (followed: FollowedPartition, when: FetchTime) => void;
  readonly stopFetching: (followed: FollowedPartition) => void;
  readonly backOff: (followed: FollowedPartition) => void;
  /** Gets every error, also that of a task whose result would be stale. */
  readonly failed: (followed: FollowedPartition, error: unknown) => void;
}

const DONE: Result = { type: 'done' };
const UNANSWERED: Result = { type: 'unanswered' };

export class Reconciler {
  readonly #parts: ReconcilerParts;
  /** One read at a time bounds the memory, however many partitions check their leader. */
  readonly #reads = new Limiter(() => 1);

  constructor(parts: ReconcilerParts) {
    this.#parts = parts;
  }

  /** If a task is still under way on return, the promise resolves when its result was handled. */
  handle(followed: FollowedPartition, event: FollowerEvent): Promise<void> | undefined {
    const { replica } = followed;
    const { world, metadata, failed } = this.#parts;
    if (replica.closed) return undefined;
    try {
      const view = viewOf(replica, metadata, world.clock);
      for (const effect of reconcile(replica.reconciliation, event, view)) {
        if (effect.type === 'run') return this.#run(followed, effect.taskId, effect.task);
        this.#apply(followed, effect);
      }
    } catch (error) {
      failed(followed, error);
    }
    return undefined;
  }

  #apply(
    followed: FollowedPartition,
    effect: Exclude<ReconciliationEffect, { type: 'run' }>,
  ): void {
    const { replica } = followed;
    const { log } = replica;
    switch (effect.type) {
      case 'fetch':
        return this.#parts.fetch(followed, effect.when);
      case 'stopFetching':
        return this.#parts.stopFetching(followed);
      case 'backOff':
        return this.#parts.backOff(followed);
      case 'reportFull':
        return replica.onFull?.();
      case 'deleteBefore':
        return log.deleteRecordsBefore(effect.offset);
      case 'extendBasis':
        return log.compactor.basis.extend({ offset: effect.offset, epoch: effect.epoch });
      case 'loseBasis':
        return log.compactor.basis.lose(effect.offset);
      case 'clearBasis':
        return log.compactor.basis.clear();
      case 'note':
        this.#parts.world.mark?.(`follower: ${effect.note}`);
        return reportNote(this.#parts.world.report, replica, effect.note, effect.fields);
    }
  }

  #run(
    followed: FollowedPartition,
    taskId: number,
    task: ReconciliationTask<RemotePartState>,
  ): Promise<void> | undefined {
    const isAwaited = (): boolean => followed.replica.reconciliation.taskId === taskId;
    const ended = (result: Result | void): void =>
      void this.handle(followed, { type: 'ended', taskId, result: result ?? DONE });
    const pending = this.#start(followed, task, isAwaited);
    if (pending !== undefined)
      return pending.then(ended, (error: unknown) => this.#parts.failed(followed, error));
    ended();
    return undefined;
  }

  #start(
    followed: FollowedPartition,
    task: ReconciliationTask<RemotePartState>,
    isAwaited: () => boolean,
  ): void | Promise<Result | void> {
    const { replica } = followed;
    const { world, channel, repairChannel } = this.#parts;
    switch (task.type) {
      case 'settle':
        return settle(replica, isAwaited);
      case 'pause':
        return world.clock.sleep(task.ms).then(() => ({ type: 'paused' }));
      case 'sync':
        return task.isCaughtUp ? syncAfterCatchUp(followed, world.clock) : replica.log.sync();
      case 'compareLastBatch':
        return compareLastBatch(replica, this.#asking(channel));
      case 'askRange':
        return askRange(replica, this.#asking(channel));
      case 'askStart': {
        const asking = this.#asking(task.isUrgent ? channel : repairChannel());
        return leaderOffset(replica, 'earliest', asking).then((offset) =>
          offset < 0 ? UNANSWERED : { type: 'offset', offset },
        );
      }
      case 'askEpochEnd':
        return leaderEpochEnd(replica, task.epoch, this.#asking(channel)).then((offset) =>
          offset === undefined ? UNANSWERED : { type: 'offset', offset },
        );
      case 'readLeader':
        return this.#reads.run(async () =>
          isAwaited()
            ? readLeader(replica, task.offset, this.#asking(repairChannel()))
            : UNANSWERED,
        );
      default:
        return this.#discard(replica, task);
    }
  }

  #discard(replica: Replica, task: Discard<RemotePartState>): void | Promise<void> {
    const { world, counts } = this.#parts;
    switch (task.type) {
      case 'truncate':
        return replica.truncateTo(task.offset);
      case 'setAside': {
        const { offset, highWatermark } = task;
        const fields = { from: replica.endOffset, to: offset, highWatermark };
        return replica.truncateTo(offset, (directory) => {
          applyChange(replica.reconciliation, { type: 'recordsSetAside', offset });
          counts.committedRecords += Math.max(0, highWatermark - offset);
          reportSetAside(world.report, replica, { ...fields, directory });
        });
      }
      case 'refill':
        return replica.setAllAside((path) => reportRefill(world.report, replica, task.cause, path));
      case 'restart':
        return replica.truncateFullyAndStartAt(task.offset);
      case 'startAfterRemote':
        return replica.startAfterRemote(task.remote);
    }
  }

  #asking(channel: Asking['channel']): Asking {
    const { nodeId, brokerEpoch } = this.#parts.metadata;
    const timeoutMs = this.#parts.config.get('replica.socket.timeout.ms');
    return { channel, nodeId, brokerEpoch, timeoutMs };
  }
}

function settle(replica: Replica, isAwaited: () => boolean): void | Promise<void> {
  const { log } = replica;
  if (log.writtenEndOffset < log.endOffset) {
    return new Promise<number>((resolve) => replica.whenWritten(log.endOffset, resolve)).then(
      // After an error the replica is closed.
      (code) => (code === errorCode.NONE && isAwaited() ? settle(replica, isAwaited) : undefined),
    );
  }
  // An epoch that it began as a leader, without records, would hide a divergence before it.
  log.epochs.truncateFromEnd(log.endOffset);
  return replica.truncating;
}

async function askRange(replica: Replica, asking: Asking): Promise<Result> {
  const endOffset = await leaderOffset(replica, 'latest', asking);
  if (endOffset < 0) return UNANSWERED;
  const startOffset = await leaderOffset(replica, 'earliest', asking);
  return startOffset < 0 ? UNANSWERED : { type: 'range', startOffset, endOffset };
}
