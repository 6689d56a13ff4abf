/**
 * Passes the acknowledgements of one request to their shared partitions, and reports the outcome when
 * all are stored or refused.
 *
 * Spec: KIP-932; KIP-1222 (renew); the checks are those of Kafka's validateAcknowledgementBatches.
 */
import {
  type AcknowledgementBatch,
  acknowledgeType,
  type ShareStateOutcome,
} from '@odradek/machines/shares';
import { hasUnseenTag, type UnknownTag } from '@odradek/wire';
import { errorCode } from '@odradek/wire/errors';
import type { Metadata } from '../metadata/metadata.ts';
import { failed } from './shared-partition.ts';
import type { SharedPartitions } from './shared-partitions.ts';

type TaggedBatch = AcknowledgementBatch & { readonly unknownTags?: readonly UnknownTag[] };

interface AcknowledgeRequest {
  readonly groupId: string;
  readonly memberId: string;
  /** Whether the request allows renewals, possible since version 2. */
  readonly mayRenew: boolean;
  /** The highest acknowledgement type in the request's version. */
  readonly typeMax: number;
  readonly topics: readonly {
    readonly topicId: string;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly acknowledgementBatches: readonly TaggedBatch[];
    }[];
  }[];
}

export interface AcknowledgeOutcome extends ShareStateOutcome {
  readonly topicId: string;
  readonly partition: number;
}

const fine: ShareStateOutcome = { errorCode: errorCode.NONE, errorMessage: null };

/** The highest acknowledgement type in a version. */
export function acknowledgeTypeMax(apiVersion: number): number {
  return apiVersion >= 2 ? acknowledgeType.renew : acknowledgeType.reject;
}

export function acknowledgeAll(
  parts: {
    readonly metadata: Pick<Metadata, 'state'>;
    readonly partitions: SharedPartitions;
    /** Returns 0 if the member may read the topic, otherwise an error code. */
    readonly refusal: (topic: string) => number;
  },
  request: AcknowledgeRequest,
  done: (outcomes: readonly AcknowledgeOutcome[]) => void,
): void {
  const { groupId, memberId } = request;
  const outcomes: AcknowledgeOutcome[] = [];
  let pending = 1;
  const settle = (): void => {
    pending--;
    if (pending === 0) done(outcomes);
  };
  for (const { topicId, partitions } of request.topics) {
    const topic = parts.metadata.state.topicsById.get(topicId);
    for (const { partitionIndex: partition, acknowledgementBatches: batches } of partitions) {
      const note = (outcome: ShareStateOutcome): void => {
        const { errorCode: error, errorMessage: message } = outcome;
        outcomes.push({ topicId, partition, errorCode: error, errorMessage: message });
      };
      const error = refuse(topic, partition, batches, request, parts.refusal);
      if (error !== errorCode.NONE) {
        note(failed(error));
      } else if (batches.length === 0) {
        note(fine);
      } else {
        const shared = parts.partitions.find(groupId, topicId, partition);
        if (shared === undefined) {
          note(failed(errorCode.UNKNOWN_TOPIC_OR_PARTITION));
          continue;
        }
        pending++;
        // Apart from the others, whose refusal must not cost these records an attempt.
        const unseen = batches.filter(isUnseen);
        if (unseen.length > 0) shared.giveBack(memberId, unseen);
        const seen = unseen.length > 0 ? batches.filter((batch) => !isUnseen(batch)) : batches;
        shared.acknowledge(memberId, seen, (outcome) => {
          note(outcome);
          settle();
        });
      }
    }
  }
  settle();
}

function isUnseen({ unknownTags, acknowledgeTypes }: TaggedBatch): boolean {
  return (
    hasUnseenTag(unknownTags) && acknowledgeTypes.every((type) => type === acknowledgeType.release)
  );
}

function refuse(
  topic: { readonly name: string; readonly partitions: { readonly length: number } } | undefined,
  partition: number,
  batches: readonly AcknowledgementBatch[],
  request: AcknowledgeRequest,
  refusal: (topic: string) => number,
): number {
  if (topic === undefined) return errorCode.UNKNOWN_TOPIC_ID;
  if (!areValid(batches, request)) return errorCode.INVALID_REQUEST;
  const notAllowed = refusal(topic.name);
  if (notAllowed !== errorCode.NONE) return notAllowed;
  const exists = partition >= 0 && partition < topic.partitions.length;
  return exists ? errorCode.NONE : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

function areValid(
  batches: readonly AcknowledgementBatch[],
  { typeMax, mayRenew }: AcknowledgeRequest,
): boolean {
  let before = -1;
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    const count = acknowledgeTypes.length;
    if (firstOffset > lastOffset || firstOffset < before || count === 0) return false;
    if (count > 1 && lastOffset - firstOffset !== count - 1) return false;
    for (const type of acknowledgeTypes) {
      if (type < 0 || type > typeMax) return false;
      if (type === acknowledgeType.renew && !mayRenew) return false;
    }
    before = lastOffset;
  }
  return true;
}
