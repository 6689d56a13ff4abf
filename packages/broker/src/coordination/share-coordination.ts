/**
 * Passes the requests of share groups to the partition that a group belongs to, and has the state of
 * their share partitions created and deleted.
 *
 * The rules are in `machines/groups/share`.
 * Spec: KIP-932.
 */
import {
  checkShareHeartbeat,
  type DescribedShareGroup,
  describeFailure,
  type PartitionsReply,
  partitionsRefusal,
  type SharedTopic,
  type ShareGroup,
  type ShareHeartbeat,
  type ShareInitialization,
  type ShareStateValue,
  type TopicPartitions,
} from '@odradek/machines/groups';
import { errorCode } from '@odradek/wire/errors';
import type { GroupPartitionHost } from './group-partition-host.ts';
import { forEachShared, type SharedOutcome } from './share-initialization.ts';
import type { ShareStatePersister } from './share-state-persister.ts';

/** The group's settings determine where a partition starts. */
const NO_START_OFFSET = -1;

export class ShareCoordination {
  readonly #state: ShareStatePersister;
  readonly #hostOf: (groupId: string) => GroupPartitionHost | number;

  constructor(
    state: ShareStatePersister,
    hostOf: (groupId: string) => GroupPartitionHost | number,
  ) {
    this.#state = state;
    this.#hostOf = hostOf;
  }

  heartbeat(request: ShareHeartbeat, reply: (reply: PartitionsReply) => void): void {
    const fault = checkShareHeartbeat(request);
    if (fault !== undefined) {
      reply(fault);
      return;
    }
    const host = this.#hostOf(request.groupId);
    if (typeof host === 'number') {
      reply(partitionsRefusal(host, null));
      return;
    }
    const decided = host.groups.shares.heartbeat(request, host.now);
    host.runAndWait(decided.effects, (error) => {
      reply(error === errorCode.NONE ? decided.reply : partitionsRefusal(error, null));
    });
  }

  describe(groupId: string): DescribedShareGroup {
    const host = this.#hostOf(groupId);
    return typeof host === 'number'
      ? describeFailure(groupId, host)
      : host.groups.shares.describe(groupId);
  }

  /** The group with its members and share partitions, or an error. Read only. */
  group(groupId: string): ShareGroup | number {
    const host = this.#hostOf(groupId);
    if (typeof host === 'number') return host;
    return host.groups.shares.get(groupId) ?? errorCode.GROUP_ID_NOT_FOUND;
  }

  /** Creates the state of partitions that members need, and records which ones succeeded. */
  initialize({ groupId, stateEpoch, topics, grown }: ShareInitialization): void {
    forEachShared(
      groupId,
      topics,
      (key, reply) => {
        const startOffset = grown.has(key.topicId) ? 0 : NO_START_OFFSET;
        this.#state.initialize(key, { stateEpoch, startOffset }, reply);
      },
      ({ succeeded, failed }) => this.#initialized(groupId, { succeeded, failed }),
    );
  }

  /**
   * Creates the state of partitions again, each with a new start offset, in an empty group. `reply` gets
   * an error, or the result for each partition.
   */
  alter(
    groupId: string,
    topics: ReadonlyMap<string, SharedTopic & { readonly offsets: ReadonlyMap<number, number> }>,
    reply: (errorCode: number, outcome?: SharedOutcome) => void,
  ): void {
    const host = this.#hostOf(groupId);
    if (typeof host === 'number') {
      reply(host);
      return;
    }
    const decided = host.groups.shareStates.beginAltering(groupId, topics, host.now);
    const { errorCode: refused, stateEpoch } = decided.reply;
    host.runAndWait(decided.effects, (error) => {
      if (error !== errorCode.NONE || refused !== errorCode.NONE) {
        reply(error === errorCode.NONE ? refused : error);
        return;
      }
      const asked = Array.from(topics, ([topicId, { partitions }]) => ({
        topicId,
        partitions: [...partitions],
      }));
      forEachShared(
        groupId,
        asked,
        (key, done) => {
          const startOffset = topics.get(key.topicId)?.offsets.get(key.partition);
          const state = { stateEpoch, startOffset: startOffset ?? NO_START_OFFSET };
          this.#state.initialize(key, state, done);
        },
        (outcome) => {
          // Failed partitions remain in the state of being initialized: the operator will try again.
          this.#altered(groupId, outcome.succeeded, (error) => reply(error, outcome));
        },
      );
    });
  }

  /** Records the state of a group's partitions. */
  setShared(groupId: string, value: ShareStateValue, reply: (errorCode: number) => void): void {
    const host = this.#hostOf(groupId);
    if (typeof host === 'number') reply(host);
    else host.runAndWait(host.groups.shareStates.setShared(groupId, value, host.now), reply);
  }

  /** Deletes the state of partitions. */
  deleteState(
    groupId: string,
    topics: readonly TopicPartitions[],
    reply: (outcome: SharedOutcome) => void,
  ): void {
    forEachShared(groupId, topics, (key, done) => this.#state.delete(key, done), reply);
  }

  /** Deletes the state of a group's partitions before the group itself. Replies 0 or an error. */
  beginDeleting(groupId: string, host: GroupPartitionHost, reply: (error: number) => void): void {
    const decided = host.groups.shareStates.beginDeleting(groupId, host.now);
    host.runAndWait(decided.effects, (error) => {
      if (error !== errorCode.NONE) reply(error);
      else this.deleteState(groupId, decided.reply, (outcome) => reply(outcome.errorCode));
    });
  }

  /**
   * Replies when the record is committed. A later coordinator that lacks it would initialize the partitions
   * again, and so discard their start offsets.
   */
  #altered(
    groupId: string,
    topics: readonly TopicPartitions[],
    reply: (errorCode: number) => void,
  ): void {
    const host = this.#hostOf(groupId);
    if (typeof host === 'number') reply(host);
    else host.runAndWait(host.groups.shareStates.initialized(groupId, topics, host.now), reply);
  }

  #initialized(
    groupId: string,
    { succeeded, failed }: Pick<SharedOutcome, 'succeeded' | 'failed'>,
  ): void {
    const host = this.#hostOf(groupId);
    if (typeof host === 'number') return;
    if (succeeded.length > 0) {
      host.run(host.groups.shareStates.initialized(groupId, succeeded, host.now));
    }
    if (failed.length > 0) {
      host.run(host.groups.shareStates.notInitialized(groupId, failed, host.now));
    }
  }
}
