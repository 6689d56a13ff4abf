/**
 * Periodic leader elections by the active controller. Preferred elections return the leadership to the
 * first replica, which keeps the load balanced. Unclean elections give partitions without a leader one
 * that may lack records, if the topic allows it.
 *
 * The cluster machine decides which elections succeed.
 * Spec: `auto.leader.rebalance.enable`, `leader.imbalance.check.interval.seconds`,
 * `unclean.leader.election.interval.ms`; KIP-460, KIP-966.
 */
import type { Immutable } from '@odradek/machines';
import {
  type ClusterState,
  isActive,
  NO_LEADER,
  type Partition,
  type TopicPartition,
} from '@odradek/machines/cluster';
import type { Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { ControlledCluster } from './broker-watch.ts';

type State = Immutable<ClusterState>;
type Election = 'preferred' | 'unclean';

/** The most elections in one command; the rest follows soon. */
const ELECTIONS_MAX = 1000;
const SOON_MS = 10;

export class PeriodicElections {
  readonly #world: World;
  readonly #config: NodeConfig;
  readonly #metadata: ControlledCluster;
  readonly #timers = new Map<Election, Timer>();
  #stopListening: () => void = () => undefined;

  constructor(
    world: World,
    { config, metadata }: { readonly config: NodeConfig; readonly metadata: ControlledCluster },
  ) {
    this.#world = world;
    this.#config = config;
    this.#metadata = metadata;
  }

  /** Call it once the metadata is loaded. */
  start(): void {
    this.#stopListening = this.#metadata.onController(() => this.#controllerChanged());
    this.#controllerChanged();
  }

  stop(): void {
    this.#stopListening();
    this.#cancel();
  }

  #controllerChanged(): void {
    this.#cancel();
    if (!this.#metadata.isActiveController) return;
    if (this.#config.static.get('auto.leader.rebalance.enable')) this.#later('preferred');
    this.#later('unclean');
  }

  #cancel(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  #later(election: Election, delayMs: number = this.#intervalMs(election)): void {
    const timer = this.#world.clock.after(delayMs, () => {
      if (this.#timers.get(election) === timer) void this.#elect(election, timer);
    });
    this.#timers.set(election, timer);
  }

  #intervalMs(election: Election): number {
    return election === 'preferred'
      ? this.#config.get('leader.imbalance.check.interval.seconds') * 1000
      : this.#config.get('unclean.leader.election.interval.ms');
  }

  async #elect(election: Election, timer: Timer): Promise<void> {
    const { state } = this.#metadata;
    const mayBeUnclean = (topic: string): boolean => this.#mayBeUnclean(topic);
    const partitions =
      election === 'preferred' ? misplaced(this.#metadata) : leaderless(state, mayBeUnclean);
    let isMore = partitions.length === ELECTIONS_MAX;
    if (partitions.length > 0) {
      try {
        await this.#metadata.submit({ type: 'electLeaders', election, partitions });
        this.#world.report.info('leaders elected', { election, partitions: partitions.length });
      } catch {
        // Another node is the active controller now and continues.
        isMore = false;
      }
    }
    if (this.#timers.get(election) !== timer) return;
    if (isMore) this.#later(election, SOON_MS);
    else this.#later(election);
  }

  #mayBeUnclean(topic: string): boolean {
    return this.#config.topic(topic).get('unclean.leader.election.enable');
  }
}

/** Partitions whose first replica is in sync but is not the leader. */
function misplaced({ state, isAvoided }: ControlledCluster): TopicPartition[] {
  return some(
    state,
    ({ replicas: [first = NO_LEADER], isr, leader }) =>
      leader !== first && isr.includes(first) && isActive(state, first) && !isAvoided?.(first),
  );
}

function leaderless(state: State, mayBeUnclean: (topic: string) => boolean): TopicPartition[] {
  return some(
    state,
    ({ leader, replicas }, topic) =>
      leader === NO_LEADER && replicas.some((id) => isActive(state, id)) && mayBeUnclean(topic),
  );
}

function some(
  state: State,
  isWanted: (partition: Immutable<Partition>, topic: string) => boolean,
): TopicPartition[] {
  const found: TopicPartition[] = [];
  for (const { name, partitions } of state.topics.values()) {
    for (const [index, partition] of partitions.entries()) {
      if (!isWanted(partition, name)) continue;
      found.push({ topic: name, partition: index });
      if (found.length === ELECTIONS_MAX) return found;
    }
  }
  return found;
}
