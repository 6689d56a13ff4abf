/**
 * Gives partitions without an in-sync or eligible replica a leader again, on the active controller.
 * It collects the log ends that brokers send with their heartbeats, elects the replica that
 * `recoveryOf` chooses, and says for whom it waits.
 *
 * Brokers report instead of being asked, because a controller may have no access to their listeners.
 * Spec: KIP-966 (unclean recovery).
 */
import type { Immutable } from '@odradek/machines';
import {
  type DesignatedLeader,
  isActive,
  isDirectoryOnline,
  type LogEnd,
  NO_LEADER,
  type Partition,
  type Recovery,
  type ReplicaStanding,
  recoveryOf,
  type Topic,
  type TopicPartition,
} from '@odradek/machines/cluster';
import type { Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { MachineLogFailure } from '../hosting/machine-log.ts';
import type { BrokerHeartbeat, ControlledCluster } from './broker-watch.ts';

export interface ReportedLogEnd extends LogEnd {
  readonly topicId: string;
  readonly partition: number;
  /** The partition's leader epoch when the report was made. In another one it is outdated. */
  readonly leaderEpoch: number;
}

interface BrokerReports {
  readonly brokerEpoch: number;
  /** Undefined for a broker that sends none. */
  readonly logEnds: readonly ReportedLogEnd[] | undefined;
  /** By topic id and partition. Built on first use: many a report is replaced before that. */
  byTopic?: ReadonlyMap<string, readonly (ReportedLogEnd | undefined)[]>;
}

interface Placed {
  readonly topic: Immutable<Topic>;
  readonly index: number;
  readonly partition: Immutable<Partition>;
}

/** Partitions that wait for the same. */
interface Waiting {
  readonly type: Exclude<Recovery['type'], 'elect'>;
  readonly brokers: Set<number>;
  count: number;
  /** Of the first ones. */
  readonly names: string[];
}

interface LeaderRecoveryParts {
  readonly config: NodeConfig;
  readonly metadata: ControlledCluster;
}

/** In one command; the rest follows in the next. */
const ELECTIONS_MAX = 1000;
/** The partitions that are looked at without a pause. After an outage, all lack a leader. */
const LOOKS_MAX = 10_000;
const CHECK_DELAY_MS = 10;
/** The nodes of a cluster that starts need a moment, which is not worth a warning. */
const FIRST_WARNING_MS = 5000;
const WARNING_INTERVAL_MS = 30_000;
/** How long an operator's election waits for the reports of brokers that are online. */
const PENDING_MS_MAX = 3000;
const PENDING_CHECK_MS = 50;
const NAMES_MAX = 10;
/** Each set of awaited brokers has its own warning; further ones share one. */
const CAUSES_MAX = 32;

export class LeaderRecovery {
  readonly #world: World;
  readonly #parts: LeaderRecoveryParts;
  readonly #reports = new Map<number, BrokerReports>();
  /** The search that is under way. */
  #search: Generator<DesignatedLeader | undefined, undefined> | undefined;
  /** Something has changed since that search began. */
  #isSearchDue = false;
  #checkTimer: Timer | undefined;
  #warningTimer: Timer | undefined;

  constructor(world: World, parts: LeaderRecoveryParts) {
    this.#world = world;
    this.#parts = parts;
  }

  /** Call it for each heartbeat, once the broker's next state is decided. */
  reported({ brokerId, brokerEpoch, logEnds }: BrokerHeartbeat): void {
    this.#reports.set(brokerId, { brokerEpoch, logEnds: logEnds ?? undefined });
    if (logEnds?.length !== 0) this.check();
  }

  /** Looks for partitions to recover, soon. */
  check(): void {
    this.#isSearchDue = true;
    this.#electSoon();
  }

  #electSoon(): void {
    this.#checkTimer ??= this.#world.clock.after(CHECK_DELAY_MS, () => {
      this.#checkTimer = undefined;
      this.#elect();
    });
  }

  /** The best leaders that are online, for an unclean election that an operator asks for. */
  async availableLeaders(asked: readonly TopicPartition[] | null): Promise<DesignatedLeader[]> {
    const names = asked && new Set(asked.map(({ topic, partition }) => `${topic}-${partition}`));
    const wanted = () => this.#leaderless().filter((each) => names?.has(nameOf(each)) ?? true);
    const isPending = (placed: Placed): boolean =>
      placed.partition.replicas.some((id) => this.#standing(placed, id) === 'pending');
    for (let ms = 0; ms < PENDING_MS_MAX && wanted().some(isPending); ms += PENDING_CHECK_MS) {
      await this.#world.clock.sleep(PENDING_CHECK_MS);
    }
    return [...wanted()].flatMap((placed) => {
      const standingOf = (id: number): ReplicaStanding => {
        const standing = this.#standing(placed, id);
        return standing === 'pending' ? 'offline' : standing;
      };
      const recovery = recoveryOf(placed.partition, standingOf, 'availability');
      return recovery.type === 'elect' ? [this.#announce(placed, recovery)] : [];
    });
  }

  /** This node is no longer the active controller. */
  reset(): void {
    this.#checkTimer?.cancel();
    this.#warningTimer?.cancel();
    this.#checkTimer = undefined;
    this.#warningTimer = undefined;
    this.#search = undefined;
    this.#reports.clear();
  }

  #elect(): void {
    if (this.#search === undefined) this.#isSearchDue = false;
    this.#search ??= this.#designations();
    const designated: DesignatedLeader[] = [];
    for (let count = 0; count < LOOKS_MAX && designated.length < ELECTIONS_MAX; count++) {
      const { done, value } = this.#search.next();
      if (value !== undefined) designated.push(value);
      if (done !== true) continue;
      this.#search = undefined;
      break;
    }
    if (this.#search !== undefined || this.#isSearchDue) this.#electSoon();
    if (designated.length === 0) return;
    this.#parts.metadata
      .submit({ type: 'electLeaders', election: 'unclean', partitions: designated, designated })
      .catch((error: unknown) => {
        // The next active controller gets the same reports.
        if (!(error instanceof MachineLogFailure)) throw error;
      });
  }

  /** Yields once for each partition that it looks at. */
  *#designations(): Generator<DesignatedLeader | undefined, undefined> {
    for (const placed of this.#leaderless()) {
      const recovery = this.#recoveryOf(placed);
      if (recovery.type !== 'elect') this.#warnAfter(FIRST_WARNING_MS);
      yield recovery.type === 'elect' ? this.#announce(placed, recovery) : undefined;
    }
    // A leader whose log is newer than restored metadata needs a higher epoch.
    for (const [id, { logEnds }] of this.#reports) {
      for (const { topicId, partition: index, lastEpoch } of logEnds ?? []) {
        const topic = this.#parts.metadata.decidedState.topicsById.get(topicId);
        const partition = topic?.partitions[index];
        const isBehind = partition?.leader === id && lastEpoch > partition.leaderEpoch;
        if (isBehind) this.#world.mark?.('recovery: leader epoch raised for a newer log');
        yield topic !== undefined && isBehind
          ? { topic: topic.name, partition: index, leader: id, lastEpoch }
          : undefined;
        // After a pause, a newer report may have replaced this one.
        if (this.#reports.get(id)?.logEnds !== logEnds) break;
      }
    }
  }

  #recoveryOf(placed: Placed): Recovery {
    const settings = this.#parts.config.topic(placed.topic.name);
    const priority = settings.get('unclean.leader.election.enable') ? 'availability' : 'durability';
    return recoveryOf(placed.partition, (id) => this.#standing(placed, id), priority);
  }

  #announce(
    placed: Placed,
    { leader, uncompared }: { readonly leader: number; readonly uncompared: readonly number[] },
  ): DesignatedLeader {
    const designated = { topic: placed.topic.name, partition: placed.index, leader };
    let lastEpoch = -1;
    let directoryId: string | undefined;
    const logs: string[] = [];
    for (const id of placed.partition.replicas) {
      const end = this.#standing(placed, id);
      if (typeof end === 'string') {
        logs.push(`${id}: ${end}`);
        continue;
      }
      logs.push(`${id}: epoch ${end.lastEpoch}, end offset ${end.endOffset}`);
      lastEpoch = Math.max(lastEpoch, end.lastEpoch);
      if (id === leader) directoryId = end.directoryId;
    }
    this.#world.report.warn(
      uncompared.length === 0
        ? 'no replica was known to be complete; electing the one with the most complete log'
        : 'electing a leader without comparing all logs; acknowledged records may be lost',
      { ...designated, logs: logs.join('; ') },
    );
    this.#world.mark?.('recovery: most complete log elected');
    return { ...designated, lastEpoch, directoryId };
  }

  #standing({ topic, index, partition }: Placed, id: number): ReplicaStanding {
    const state = this.#parts.metadata.decidedState;
    const broker = state.brokers.get(id);
    if (broker === undefined || !isActive(state, id)) return 'offline';
    const reports = this.#reports.get(id);
    if (reports?.brokerEpoch !== broker.epoch) return 'pending';
    reports.byTopic ??= byTopicOf(reports.logEnds ?? []);
    const end = reports.byTopic.get(topic.id)?.[index];
    const isCurrent = end?.leaderEpoch === partition.leaderEpoch;
    const assigned = partition.directories[partition.replicas.indexOf(id)] ?? '';
    if (!isDirectoryOnline(end?.directoryId ?? assigned, broker.logDirs)) return 'offline';
    if (isCurrent) return end;
    return reports.logEnds === undefined ? 'unknown' : 'pending';
  }

  /** The state may change between two of them. */
  *#leaderless(): Generator<Placed> {
    const { metadata } = this.#parts;
    for (const id of metadata.decidedState.topicsById.keys()) {
      let topic = metadata.decidedState.topicsById.get(id);
      for (let index = 0; topic !== undefined && index < topic.partitions.length; index++) {
        const partition = topic.partitions[index];
        if (partition?.leader !== NO_LEADER) continue;
        yield { topic, index, partition };
        topic = metadata.decidedState.topicsById.get(id);
      }
    }
  }

  #warnAfter(delayMs: number): void {
    this.#warningTimer ??= this.#world.clock.after(delayMs, () =>
      this.#collectWaiting(this.#leaderless(), new Map()),
    );
  }

  #collectWaiting(leaderless: Generator<Placed>, byCause: Map<string, Waiting>): void {
    for (let count = 0; count < LOOKS_MAX; count++) {
      const step = leaderless.next();
      if (step.done === true) {
        this.#warningTimer = undefined;
        for (const waiting of byCause.values()) this.#warn(waiting);
        if (byCause.size > 0) this.#warnAfter(WARNING_INTERVAL_MS);
        return;
      }
      const recovery = this.#recoveryOf(step.value);
      if (recovery.type === 'elect') continue;
      let cause = `${recovery.type} ${listOf(recovery.brokers)}`;
      if (!byCause.has(cause) && byCause.size >= CAUSES_MAX) cause = recovery.type;
      const waiting = byCause.get(cause) ?? {
        type: recovery.type,
        brokers: new Set(),
        count: 0,
        names: [],
      };
      byCause.set(cause, waiting);
      for (const id of recovery.brokers) waiting.brokers.add(id);
      if (waiting.count++ < NAMES_MAX) waiting.names.push(nameOf(step.value));
    }
    this.#warningTimer = this.#world.clock.after(CHECK_DELAY_MS, () =>
      this.#collectWaiting(leaderless, byCause),
    );
  }

  #warn({ type, brokers, count, names }: Waiting): void {
    const fields = { brokers: listOf([...brokers]), count, partitions: names.join() };
    if (type === 'disksGone') {
      this.#world.report.warn(
        'partitions have no leader: their last records may be on disks that are gone',
        {
          ...fields,
          advice:
            'start these brokers with their former disks. To continue without the records that only ' +
            'those have: odradek cluster recover --execute',
        },
      );
      return;
    }
    const { nodeId, decidedState } = this.#parts.metadata;
    // This process runs, so nobody needs to start it or to go on without it.
    if (fields.brokers === String(nodeId) && !isActive(decidedState, nodeId)) {
      const message = 'partitions have no leader while the broker of this node starts or stops';
      this.#world.report.warn(message, fields);
      return;
    }
    this.#world.report.warn('partitions have no leader, and wait for the logs of other brokers', {
      ...fields,
      advice:
        'start these brokers with their disks. To continue without their logs, and lose the records ' +
        'that only they have: odradek cluster recover --execute',
    });
  }
}

function byTopicOf(logEnds: readonly ReportedLogEnd[]): Map<string, ReportedLogEnd[]> {
  const byTopic = new Map<string, ReportedLogEnd[]>();
  for (const end of logEnds) {
    const ofTopic = byTopic.get(end.topicId) ?? [];
    if (ofTopic.length === 0) byTopic.set(end.topicId, ofTopic);
    ofTopic[end.partition] = end;
  }
  return byTopic;
}

function nameOf({ topic, index }: Placed): string {
  return `${topic.name}-${index}`;
}

function listOf(brokers: readonly number[]): string {
  return brokers.toSorted((a, b) => a - b).join();
}
