/**
 * The fields of ShareGroupHeartbeat and ShareGroupDescribe, without versions and bytes.
 *
 * Spec: KIP-932.
 */

import { errorCode } from '@odradek/wire/errors';
import { JOINING, LEAVING } from '../modern/member-state.ts';
import type { TopicPartitions } from '../modern/partitions.ts';
import {
  type DescribedModernGroup,
  type NamedPartitions,
  type PartitionsReply,
  partitionsRefusal,
} from '../modern/replies.ts';
import { isBlank } from '../modern/texts.ts';

export interface ShareHeartbeat {
  readonly groupId: string;
  readonly memberId: string;
  /** 0 to join, -1 to leave. */
  readonly memberEpoch: number;
  readonly rackId: string | null;
  /** Null when unchanged. */
  readonly subscribedTopicNames: readonly string[] | null;
  readonly clientId: string;
  readonly clientHost: string;
}

/** Checks a heartbeat by itself, before its group is looked up. */
export function checkShareHeartbeat(request: ShareHeartbeat): PartitionsReply | undefined {
  const fault = faultOf(request);
  return fault === undefined ? undefined : partitionsRefusal(errorCode.INVALID_REQUEST, fault);
}

function faultOf(request: ShareHeartbeat): string | undefined {
  if (isBlank(request.memberId)) return "MemberId can't be empty.";
  if (isBlank(request.groupId)) return "GroupId can't be empty.";
  if (isBlank(request.rackId)) return "RackId can't be empty.";
  if (request.memberEpoch === JOINING && (request.subscribedTopicNames ?? []).length === 0) {
    return 'SubscribedTopicNames must be set in first request.';
  }
  return request.memberEpoch < LEAVING ? 'MemberEpoch is invalid.' : undefined;
}

/** Partitions whose state the broker is to make, in the epoch of their group. */
export interface ShareInitialization {
  readonly groupId: string;
  readonly stateEpoch: number;
  readonly topics: readonly TopicPartitions[];
  /** The ids of topics that the group already reads. Their new partitions start at offset 0, so that no record is skipped. */
  readonly grown: ReadonlySet<string>;
}

export type DescribedShareGroup = DescribedModernGroup & ShareDescription;

/** What only share groups are described with. */
export interface ShareDescription {
  readonly assignorName: string;
  readonly members: readonly DescribedShareMember[];
}

interface DescribedShareMember {
  readonly memberId: string;
  readonly rackId: string | null;
  readonly memberEpoch: number;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
  readonly assignment: { readonly topicPartitions: readonly NamedPartitions[] };
}
