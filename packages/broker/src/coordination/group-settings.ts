/**
 * The settings of groups, read from the configuration at each use, and the functions that the group
 * machines need from the broker.
 */
import type {
  ConsumerGroupOptions,
  GroupOptions,
  GroupTimes,
  KnownTopics,
  ShareGroupOptions,
  StreamsGroupOptions,
} from '@odradek/machines/groups';
import type { NodeConfig } from '../config/node-config.ts';
import { compileExpression } from '../config/regular-expression.ts';
import {
  readAssignment,
  readSubscription,
  subscribedTopics,
  writeAssignment,
} from './consumer-protocol.ts';

/** How long a new member without an id may stay in a rebalance; fixed in Kafka, too. */
const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60 * 1000;

export class GroupSettings implements GroupOptions {
  readonly #config: NodeConfig;
  readonly newMemberJoinTimeoutMs: number = NEW_MEMBER_JOIN_TIMEOUT_MS;
  readonly subscribedTopics: GroupOptions['subscribedTopics'] = subscribedTopics;
  readonly topics: KnownTopics;
  readonly consumer: ConsumerGroupOptions;
  readonly share: ShareGroupOptions;
  readonly streams: StreamsGroupOptions;

  constructor(config: NodeConfig, topics: KnownTopics) {
    this.#config = config;
    this.topics = topics;
    this.consumer = consumerOptions(config);
    this.share = shareOptions(config);
    this.streams = streamsOptions(config);
  }

  get initialRebalanceDelayMs(): number {
    return this.#config.get('group.initial.rebalance.delay.ms');
  }

  get sizeMax(): number {
    return this.#config.get('group.max.size');
  }

  get offsetMetadataMax(): number {
    return this.#config.get('offset.metadata.max.bytes');
  }

  get offsetsRetentionMs(): number {
    return this.#config.get('offsets.retention.minutes') * 60 * 1000;
  }

  allowsSession(timeoutMs: number): boolean {
    return (
      timeoutMs >= this.#config.get('group.min.session.timeout.ms') &&
      timeoutMs <= this.#config.get('group.max.session.timeout.ms')
    );
  }
}

function consumerOptions(config: NodeConfig): ConsumerGroupOptions {
  return {
    get sizeMax() {
      return config.get('group.consumer.max.size');
    },
    get assignors() {
      return config.get('group.consumer.assignors').map(assignorName);
    },
    get migration() {
      const policy = config.get('group.consumer.migration.policy').toUpperCase();
      return {
        upgrades: policy === 'BIDIRECTIONAL' || policy === 'UPGRADE',
        downgrades: policy === 'BIDIRECTIONAL' || policy === 'DOWNGRADE',
      };
    },
    get patternRefreshMs() {
      return config.get('group.consumer.regex.refresh.interval.ms');
    },
    timesOf: (groupId): GroupTimes => {
      const group = config.group(groupId);
      return {
        sessionTimeoutMs: group.get('consumer.session.timeout.ms'),
        heartbeatIntervalMs: group.get('consumer.heartbeat.interval.ms'),
        assignmentIntervalMs: group.get('consumer.assignment.interval.ms'),
      };
    },
    patternFault: (pattern) => compileExpression(pattern).fault,
    subscriptionOf: readSubscription,
    assignmentOf: readAssignment,
    toAssignment: writeAssignment,
  };
}

function shareOptions(config: NodeConfig): ShareGroupOptions {
  return {
    get sizeMax() {
      return config.get('group.share.max.size');
    },
    get initializeRetryMs() {
      return config.get('group.share.initialize.retry.interval.ms');
    },
    timesOf: (groupId): GroupTimes => {
      const group = config.group(groupId);
      return {
        sessionTimeoutMs: group.get('share.session.timeout.ms'),
        heartbeatIntervalMs: group.get('share.heartbeat.interval.ms'),
        assignmentIntervalMs: group.get('share.assignment.interval.ms'),
      };
    },
  };
}

function streamsOptions(config: NodeConfig): StreamsGroupOptions {
  return {
    get sizeMax() {
      return config.get('group.streams.max.size');
    },
    timesOf: (groupId): GroupTimes => {
      const group = config.group(groupId);
      return {
        sessionTimeoutMs: group.get('streams.session.timeout.ms'),
        heartbeatIntervalMs: group.get('streams.heartbeat.interval.ms'),
        assignmentIntervalMs: group.get('streams.assignment.interval.ms'),
      };
    },
    initialDelayMsOf: (groupId) => config.group(groupId).get('streams.initial.rebalance.delay.ms'),
    standbyReplicasOf: (groupId) => config.group(groupId).get('streams.num.standby.replicas'),
    requiredTagsOf: (groupId) => config.group(groupId).get('streams.rack.aware.assignment.tags'),
  };
}

/** Kafka's own assignors may also be configured by their class names. */
function assignorName(configured: string): string {
  const { name } = /\.(?<name>Uniform|Range)Assignor$/.exec(configured)?.groups ?? {};
  return name?.toLowerCase() ?? configured;
}
