/**
 * The lag of the groups that this node coordinates. It counts offsets up to the high watermark, like
 * the command line tools. For partitions that other nodes lead, those are asked before each scrape.
 *
 * The names are those of kafka_exporter, and for seconds that of kafka-lag-exporter.
 */
import type { Clock } from '@odradek/world';
import type { GroupCoordinator } from '../coordination/group-coordinator.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { MetricFamily, Sample } from '../metrics/registry.ts';
import { askEndOffsets } from '../peers/end-offsets.ts';
import type { Peers } from '../peers/peers.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import { OffsetHistory } from './offset-history.ts';

interface LagParts {
  readonly groups: GroupCoordinator;
  readonly replicas: ReplicaSet;
  readonly metadata: Metadata;
  readonly peers: Peers;
}

interface Watched {
  readonly topic: string;
  readonly partition: number;
  readonly history: OffsetHistory;
  /** Whether its end is known from the last scrape. */
  isKnown: boolean;
}

/** A partition that a group reads, and in which it has not committed. */
interface Uncommitted {
  readonly consumergroup: string;
  readonly topic: string;
  readonly partition: number;
  /** The end of the partition when that was first seen. The group may have started there. */
  firstEnd: number | undefined;
}

export class LagMetrics {
  readonly #clock: Clock;
  readonly #parts: LagParts;
  #watched = new Map<string, Watched>();
  #uncommitted = new Map<string, Uncommitted>();

  constructor(clock: Clock, parts: LagParts) {
    this.#clock = clock;
    this.#parts = parts;
  }

  *families(): Generator<MetricFamily> {
    yield {
      name: 'kafka_consumergroup_current_offset',
      type: 'gauge',
      help: 'The offset that a group has committed for a partition.',
      samples: () =>
        this.#parts.groups.committedOffsets().map(({ groupId, topic, partition, offset }) => ({
          value: offset,
          labels: { consumergroup: groupId, topic, partition },
        })),
    };
    yield {
      name: 'kafka_consumergroup_lag',
      type: 'gauge',
      help: 'Offsets between what a group has committed and the high watermark of a partition.',
      prepare: () => this.#findEnds(),
      samples: () => this.#lags(),
    };
    yield {
      name: 'kafka_consumergroup_lag_sum',
      type: 'gauge',
      help: 'The lag of a group in all partitions of a topic.',
      samples: () => this.#sums(),
    };
    yield {
      name: 'kafka_consumergroup_group_lag_seconds',
      type: 'gauge',
      help: "For how long a group's next record has waited, estimated from the offsets at earlier scrapes.",
      samples: () =>
        this.#lags().map(({ labels, history, offset }) => ({
          value: Math.round(history.ageMs(offset, this.#clock.monotonicMs())) / 1000,
          labels: { ...labels, group: labels.consumergroup },
        })),
    };
    yield {
      name: 'odradek_consumergroup_offsets_without_commit',
      type: 'gauge',
      help: "Offsets that were written to a partition while a group was reading it without ever having committed there. The value is the maximum over the topic's partitions.",
      samples: () => this.#withoutCommit(),
    };
    yield {
      name: 'odradek_consumer_missed_offsets',
      type: 'gauge',
      help: 'Offsets that were deleted before a consumer asked for them. Reported until ten minutes after the consumer last missed offsets.',
      samples: () =>
        this.#parts.replicas.overtaken.recent().map(({ reader, replica, offsetCount }) => ({
          value: offsetCount,
          labels: { topic: replica.topic, partition: replica.partition, reader },
        })),
    };
  }

  #withoutCommit(): Iterable<Sample> {
    const most = new Map<string, Sample>();
    for (const [consumergroup, topics] of this.#parts.groups.subscriptions())
      for (const topic of topics)
        most.set(`${topic} ${consumergroup}`, { value: 0, labels: { consumergroup, topic } });
    for (const each of this.#uncommitted.values()) {
      const { consumergroup, topic, partition } = each;
      const watched = this.#watched.get(`${partition} ${topic}`);
      if (watched?.isKnown !== true) continue;
      const { endOffset } = watched.history;
      each.firstEnd = Math.min(each.firstEnd ?? endOffset, endOffset);
      const key = `${topic} ${consumergroup}`;
      const value = Math.max(endOffset - each.firstEnd, most.get(key)?.value ?? 0);
      most.set(key, { value, labels: { consumergroup, topic } });
    }
    return most.values();
  }

  #findUncommitted(): void {
    const { groups, metadata } = this.#parts;
    const before = this.#uncommitted;
    const committed = new Set(
      groups
        .committedOffsets()
        .map(({ groupId, topic, partition }) => `${partition} ${topic} ${groupId}`),
    );
    this.#uncommitted = new Map();
    for (const [consumergroup, topics] of groups.subscriptions()) {
      for (const topic of topics) {
        for (const partition of metadata.state.topics.get(topic)?.partitions.keys() ?? []) {
          const key = `${partition} ${topic} ${consumergroup}`;
          if (committed.has(key)) continue;
          const firstEnd = before.get(key)?.firstEnd;
          this.#uncommitted.set(key, { consumergroup, topic, partition, firstEnd });
        }
      }
    }
  }

  *#lags() {
    for (const { groupId, topic, partition, offset } of this.#parts.groups.committedOffsets()) {
      const watched = this.#watched.get(`${partition} ${topic}`);
      if (watched?.isKnown !== true || offset < 0) continue;
      const { history } = watched;
      const labels = { consumergroup: groupId, topic, partition };
      yield { value: Math.max(0, history.endOffset - offset), labels, history, offset };
    }
  }

  #sums(): Iterable<Sample> {
    const sums = new Map<string, Sample>();
    for (const {
      value,
      labels: { consumergroup, topic },
    } of this.#lags()) {
      const key = `${topic} ${consumergroup}`;
      sums.set(key, {
        value: value + (sums.get(key)?.value ?? 0),
        labels: { consumergroup, topic },
      });
    }
    return sums.values();
  }

  async #findEnds(): Promise<void> {
    const { groups, metadata } = this.#parts;
    const before = this.#watched;
    this.#watched = new Map();
    this.#findUncommitted();
    for (const { topic, partition } of [
      ...groups.committedOffsets(),
      ...this.#uncommitted.values(),
    ]) {
      const key = `${partition} ${topic}`;
      this.#watched.set(
        key,
        before.get(key) ?? { topic, partition, history: new OffsetHistory(), isKnown: false },
      );
    }
    const byLeader = Map.groupBy(
      this.#watched.values(),
      ({ topic, partition }) =>
        metadata.state.topics.get(topic)?.partitions[partition]?.leader ?? -1,
    );
    await Promise.all([...byLeader].map(([leader, watched]) => this.#update(leader, watched)));
  }

  async #update(leader: number, all: readonly Watched[]): Promise<void> {
    const { metadata, replicas, peers } = this.#parts;
    const isElsewhere = leader >= 0 && leader !== metadata.nodeId;
    const told = isElsewhere
      ? await askEndOffsets(peers, leader, all).catch(() => undefined)
      : undefined;
    for (const watched of all) {
      const { topic, partition, history } = watched;
      const own = replicas.byName(topic, partition)?.highWatermark;
      // A follower may be behind what its leader has told before.
      const local = own !== undefined && isElsewhere ? Math.max(own, history.endOffset) : own;
      const end = told?.get(`${partition} ${topic}`) ?? local;
      watched.isKnown = end !== undefined;
      if (end !== undefined) history.add(end, this.#clock.monotonicMs());
    }
  }
}
