/**
 * Passes the requests of streams groups to the partition that a group belongs to, and has missing
 * internal topics created.
 *
 * The rules are in `machines/groups/streams`.
 * Spec: KIP-1071.
 */
import {
  checkStreamsHeartbeat,
  type DescribedStreamsGroup,
  describeFailure,
  type StreamsHeartbeat,
  type StreamsHeartbeatReply,
  type StreamsStatus,
  streamsRefusal,
  streamsStatus,
} from '@odradek/machines/groups';
import { errorCode } from '@odradek/wire/errors';
import type { GroupPartitionHost } from './group-partition-host.ts';
import type { GroupSettings } from './group-settings.ts';
import { STALE_STORES, type StaleStores } from './stale-stores.ts';
import type { StreamsTopics } from './streams-topics.ts';

/** How many failed topics a status names; of the others it gives the number. */
const FAILURES_TOLD_MAX = 3;

export class StreamsCoordination {
  readonly #settings: GroupSettings;
  readonly #topics: StreamsTopics;
  readonly #staleStores: StaleStores;
  readonly #hostOf: (groupId: string) => GroupPartitionHost | number;

  constructor(
    settings: GroupSettings,
    topics: StreamsTopics,
    staleStores: StaleStores,
    hostOf: (groupId: string) => GroupPartitionHost | number,
  ) {
    this.#settings = settings;
    this.#topics = topics;
    this.#staleStores = staleStores;
    this.#hostOf = hostOf;
  }

  heartbeat(
    request: StreamsHeartbeat & { readonly isJava?: boolean },
    reply: (reply: StreamsHeartbeatReply) => void,
  ): void {
    const fault = checkStreamsHeartbeat(request);
    if (fault !== undefined) {
      reply(fault);
      return;
    }
    const host = this.#hostOf(request.groupId);
    if (typeof host === 'number') {
      reply(streamsRefusal(host, null));
      return;
    }
    const { isJava, memberEpoch, processId, taskOffsets } = request;
    // Odradek's Streams checks its stores against the term itself.
    if (isJava === true && memberEpoch === 0 && processId !== null) {
      const hasStores = taskOffsets !== null && taskOffsets.length > 0;
      if (this.#staleStores.refuses(host, request, { processId, hasStores })) {
        reply(streamsRefusal(errorCode.INVALID_REQUEST, STALE_STORES));
        return;
      }
    }
    const decided = host.groups.streams.heartbeat(request, host.now);
    host.runAndWait(decided.effects, (error) => {
      reply(error === errorCode.NONE ? decided.reply : streamsRefusal(error, null));
    });
  }

  describe(groupId: string): DescribedStreamsGroup {
    const host = this.#hostOf(groupId);
    return typeof host === 'number'
      ? describeFailure(groupId, host)
      : host.groups.streams.describe(groupId);
  }

  /**
   * Creates the missing topics of a member unless its client may not create them. Returns the member's
   * status, with the reason if topics could not be created.
   */
  createTopics(
    groupId: string,
    { status, missingTopics }: StreamsHeartbeatReply,
    unauthorized: readonly string[] = [],
  ): readonly StreamsStatus[] {
    // If the client may not create one of the topics, none is created.
    if (unauthorized.length > 0) {
      return withDetail(status, `Unauthorized to CREATE on topics ${unauthorized.join(', ')}.`);
    }
    // Twice the heartbeat interval, so that the member learns of a failure before the next attempt.
    const backOffMs = 2 * this.#settings.streams.timesOf(groupId).heartbeatIntervalMs;
    this.#topics.create(missingTopics.values(), backOffMs);
    const failures = [...this.#topics.failures(missingTopics.keys())];
    if (failures.length === 0) return status;
    const told = failures
      .slice(0, FAILURES_TOLD_MAX)
      .map(([topic, reason]) => `${topic} (${reason})`)
      .join(', ');
    const more = failures.length - FAILURES_TOLD_MAX;
    return withDetail(status, `Creation failed: ${told}${more > 0 ? ` and ${more} more` : ''}.`);
  }
}

/** Adds a detail to the status for missing internal topics. */
function withDetail(status: readonly StreamsStatus[], detail: string): readonly StreamsStatus[] {
  const { MISSING_INTERNAL_TOPICS: missing } = streamsStatus;
  return status.map((told) =>
    told.statusCode === missing
      ? { ...told, statusDetail: `${told.statusDetail}; ${detail}` }
      : told,
  );
}
