/**
 * The status of a streams group, in the answers to its members: why it cannot assign tasks, or not
 * yet.
 *
 * Spec: KIP-1071 (the Status of StreamsGroupHeartbeat).
 */
export const streamsStatus = {
  /** The member's topology is older than the group's. */
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  /** They are being created, or cannot be: the detail says which. */
  MISSING_INTERNAL_TOPICS: 3,
  /** A member has asked all members to shut down. */
  SHUTDOWN_APPLICATION: 4,
  /** More members may join soon. */
  ASSIGNMENT_DELAYED: 5,
  /** The member lacks a tag of `streams.rack.aware.assignment.tags`. Clients know it since version 1. */
  MISSING_CLIENT_TAGS: 6,
  /** Not Kafka's, and only for members that can wait: they are to leave. See `waiting-instances.ts`. */
  REPLACED_TOPOLOGY: 100,
} as const;

export type StreamsStatusCode = (typeof streamsStatus)[keyof typeof streamsStatus];

export interface StreamsStatus {
  readonly statusCode: StreamsStatusCode;
  readonly statusDetail: string;
}

/** The first three names, and the number of the others. */
export function summarize(names: Iterable<string>): string {
  const all = [...names];
  const shown = all.slice(0, 3).join(', ');
  return all.length <= 3 ? shown : `${shown} and ${all.length - 3} additional topics`;
}
