/**
 * A member of a consumer group, for tests. It behaves as a real client does: it gives up partitions
 * before it takes new ones, and may be slow to do either.
 */

import type { ConsumerHeartbeat } from '../consumer/requests.ts';
import { type TopicPartitions, toPartitions } from '../modern/partitions.ts';
import { type PartitionsReply } from '../modern/replies.ts';
import type { Trial } from './trial.ts';

export type Wishes = Partial<
  Pick<
    ConsumerHeartbeat,
    'subscribedTopicNames' | 'subscribedTopicRegex' | 'instanceId' | 'serverAssignor' | 'groupId'
  >
>;

/** Sends one heartbeat. Fields that are not given are null or -1. */
export function beat(
  trial: Trial,
  request: Partial<ConsumerHeartbeat> & { readonly memberId: string },
): PartitionsReply {
  const complete: ConsumerHeartbeat = {
    groupId: 'g',
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: -1,
    subscribedTopicNames: null,
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: null,
    clientId: 'client',
    clientHost: '/127.0.0.1',
    mayDescribe: () => true,
    ...request,
  };
  const { reply, effects } = trial.groups.consumers.heartbeat(complete, trial.now);
  trial.run(effects);
  return reply;
}

export class TrialConsumer {
  readonly memberId: string;
  epoch = 0;
  /** The partitions that it reads now; no other member may have them. */
  owned: readonly TopicPartitions[] = [];
  /** The assignment that it was last told; undefined once it has taken it over. */
  assigned: readonly TopicPartitions[] | undefined;
  /** An answer was lost: the next request has all fields, and asks for the assignment. */
  isInDoubt = false;
  readonly #trial: Trial;
  #wishes: Wishes;

  constructor(trial: Trial, memberId: string, wishes: Wishes = { subscribedTopicNames: ['t'] }) {
    this.#trial = trial;
    this.memberId = memberId;
    this.#wishes = wishes;
  }

  /** Joins without partitions. */
  join(): PartitionsReply {
    this.owned = [];
    this.assigned = undefined;
    const reply = beat(this.#trial, {
      ...this.#wishes,
      memberId: this.memberId,
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      topicPartitions: [],
    });
    return this.#heard(reply);
  }

  /** Sends a heartbeat, with its partitions if they have just changed. */
  beat(said: Partial<ConsumerHeartbeat> = {}): PartitionsReply {
    const { groupId, instanceId } = this.#wishes;
    const everything = { ...this.#wishes, rebalanceTimeoutMs: 60_000, topicPartitions: this.owned };
    const reply = beat(this.#trial, {
      ...(this.isInDoubt ? everything : {}),
      memberId: this.memberId,
      memberEpoch: this.epoch,
      ...(groupId === undefined ? {} : { groupId }),
      ...(instanceId === undefined ? {} : { instanceId }),
      ...said,
    });
    return this.#heard(reply);
  }

  /**
   * Gives up partitions that are not in its assignment; takes new ones if there were none to give
   * up.
   */
  settle(): void {
    if (this.assigned === undefined) return;
    const target = toPartitions(this.assigned);
    const kept = this.owned.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.filter((partition) => target.get(topicId)?.has(partition) === true),
    }));
    const mustGiveUp = count(kept) < count(this.owned);
    this.owned = mustGiveUp
      ? kept.filter(({ partitions }) => partitions.length > 0)
      : this.assigned;
    if (!mustGiveUp) this.assigned = undefined;
    this.beat({ topicPartitions: this.owned });
  }

  /** Replaces its subscription, and says so at once. */
  subscribe({ subscribedTopicNames = [], subscribedTopicRegex = '' }: Wishes): PartitionsReply {
    const subscription = { subscribedTopicNames, subscribedTopicRegex };
    this.#wishes = { ...this.#wishes, ...subscription };
    return this.beat(subscription);
  }

  leave(memberEpoch = -1): PartitionsReply {
    this.owned = [];
    this.assigned = undefined;
    return this.beat({ memberEpoch });
  }

  /** Its partitions of one topic, as it reads them. */
  partitionsOf(topicId: string): readonly number[] {
    return this.owned.find((topic) => topic.topicId === topicId)?.partitions ?? [];
  }

  #heard(reply: PartitionsReply): PartitionsReply {
    this.isInDoubt = false;
    if (reply.errorCode !== 0) return reply;
    this.epoch = reply.memberEpoch;
    if (reply.assignment !== null) this.assigned = reply.assignment;
    return reply;
  }
}

/** Lets all members send heartbeats and take over assignments, until nothing changes. */
export function settleAll(trial: Trial, consumers: readonly TrialConsumer[], rounds = 20): void {
  for (let round = 0; round < rounds; round++) {
    for (const consumer of consumers) {
      consumer.beat();
      consumer.settle();
    }
    trial.pass(1);
  }
}

function count(topics: readonly TopicPartitions[]): number {
  return topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
}
