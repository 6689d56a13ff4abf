/**
 * A machine of the cluster with its node, over several lives with the same drive.
 *
 * `cluster.ts` restarts nodes that stop.
 */

import { Broker, type BrokerInsides, standaloneSettings } from '@odradek/broker';
import { startDelays } from '@odradek/broker/delays';
import { linksWith } from '@odradek/broker/links';
import { tierOn } from '@odradek/broker/tier';
import { linkSetupOf } from '@odradek/operations/link-setup';
import type { Unsynced } from '../disk/operations.ts';
import type { ReportedLine } from '../engine/report.ts';
import type { SimulatedMachine, SimulatedWorld } from '../machine/machine.ts';
import type { SimulatedStore } from '../store/store.ts';

export const CLIENT_PORT = 9092;
export const CONTROLLER_PORT = 9093;
export const DATA = '/data';
/** Only where `log.dirs` names it. */
export const SECOND_DISK = '/more';
export const CLUSTER_ID = 'c2ltdWxhdGVkY2x1c3Rlcg';

type Role = 'broker' | 'controller';

/** A node of the cluster, from the view of the others. */
export interface Member {
  readonly id: number;
  readonly name: string;
  readonly roles: readonly Role[];
  /** A broker that may be added later. */
  readonly isSpare?: boolean;
}

interface NodeOptions {
  readonly id: number;
  readonly machine: SimulatedMachine;
  readonly roles: readonly Role[];
  /** All nodes of the cluster, including this one. */
  readonly members: readonly Member[];
  readonly store?: SimulatedStore;
  /** Override the settings of a standalone node. */
  readonly clusterId?: string | undefined;
  readonly settings: Readonly<Record<string, string>>;
  /** Gets the log lines of each life at its end. */
  readonly onEnd: (lines: readonly ReportedLine[]) => void;
  /** Called when the node stops by itself, or fails to start. */
  readonly onFailure: (node: SimulatedNode) => void;
}

/** `failed`: it stopped by itself, and its process has ended. */
type NodeState = 'off' | 'starting' | 'up' | 'stopping' | 'failed';

export class SimulatedNode {
  readonly id: number;
  readonly machine: SimulatedMachine;
  readonly roles: readonly Role[];
  /** For the next start. */
  store: SimulatedStore | undefined;
  #settings: ReadonlyMap<string, string>;
  readonly #clusterId: string;
  readonly #onEnd: (lines: readonly ReportedLine[]) => void;
  readonly #onFailure: (node: SimulatedNode) => void;
  #state: NodeState = 'off';
  #world: SimulatedWorld | undefined;
  #broker: Broker | undefined;
  #failure: Error | undefined;
  /** Whether it was between its start and its stop when its last life ended. */
  wasServing = false;
  #lifeCount = 0;
  #lines: () => readonly ReportedLine[] = () => [];

  constructor(options: NodeOptions) {
    this.id = options.id;
    this.machine = options.machine;
    this.roles = options.roles;
    this.#clusterId = options.clusterId ?? CLUSTER_ID;
    this.store = options.store;
    this.#onEnd = options.onEnd;
    this.#onFailure = options.onFailure;
    this.#settings = settingsOf(options);
    makeDirectories(this.machine, this.#settings);
  }

  get name(): string {
    return this.machine.name;
  }

  get state(): NodeState {
    return this.#state;
  }

  /** Why it stopped by itself, if it did. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** The number of starts. State observed in one life may not apply to the next. */
  get lifeCount(): number {
    return this.#lifeCount;
  }

  /** The log lines of the current or last life. */
  get lines(): readonly ReportedLine[] {
    return this.#lines();
  }

  get isBroker(): boolean {
    return this.roles.includes('broker');
  }

  get isController(): boolean {
    return this.roles.includes('controller');
  }

  /** The node's internal state, for checks that send no requests. */
  get insides(): BrokerInsides | undefined {
    return this.#broker?.insides;
  }

  get settings(): ReadonlyMap<string, string> {
    return this.#settings;
  }

  /** For the next start. */
  configure(name: string, value: string | undefined): void {
    const settings = new Map(this.#settings);
    if (value === undefined) settings.delete(name);
    else settings.set(name, value);
    this.#settings = settings;
  }

  /**
   * Starts the node, and resolves when it is ready. Rejects if it fails to start. Never settles if
   * it is killed in the meantime.
   */
  async start(): Promise<void> {
    if (this.#state !== 'off' && this.#state !== 'failed') throw new Error(`${this.name} is on`);
    this.#lifeCount += 1;
    this.#state = 'starting';
    this.#failure = undefined;
    this.wasServing = false;
    const world = this.machine.boot();
    this.#world = world;
    this.#lines = () => world.report.lines;
    const { store } = this;
    try {
      const broker = await Broker.open(world, this.#settings, {
        hostName: this.name,
        clusterId: this.#clusterId,
        openDelays: async () => startDelays,
        openLinks: async () =>
          linksWith((link, settings) =>
            linkSetupOf(link, settings, { client: { requestTimeoutMs: 5000 } }),
          ),
        ...(store && { openTier: async () => tierOn(store.open(world.clock)) }),
      });
      this.#broker = broker;
      broker.onFailure = (failure) => this.#giveUp(world, failure);
      await broker.start();
      if (this.#world !== world) return;
      this.#state = 'up';
      this.wasServing = true;
    } catch (error) {
      // Killed during this call, so there is no caller left.
      if (this.#world !== world) return new Promise(() => undefined);
      this.#giveUp(world, error instanceof Error ? error : new Error(String(error)));
      throw error;
    }
  }

  /** Stops the node cleanly. If that fails, its process still ends. */
  async stop(): Promise<void> {
    const world = this.#world;
    if (this.#state !== 'up' || world === undefined) return;
    this.#state = 'stopping';
    this.wasServing = false;
    try {
      await this.#broker?.stop();
    } catch (error) {
      return this.#giveUp(world, error instanceof Error ? error : new Error(String(error)));
    }
    if (this.#world !== world) return;
    this.machine.kill();
    this.#over('off');
  }

  kill(): void {
    if (!this.machine.isRunning) return;
    this.machine.kill();
    this.#over('off');
  }

  /** A stopped machine may also lose unsynced data. */
  powerOff(unsynced?: Unsynced): void {
    this.machine.powerOff(unsynced);
    this.#over('off');
  }

  #giveUp(world: SimulatedWorld, failure: Error): void {
    if (this.#world !== world) return;
    world.report.error('the node gave up', { reason: failure.message });
    this.#failure = failure;
    this.machine.kill();
    this.#over('failed');
    this.#onFailure(this);
  }

  #over(state: NodeState): void {
    if (this.#world !== undefined) this.#onEnd(this.#world.report.lines);
    this.#world = undefined;
    this.#broker = undefined;
    this.#state = state;
  }
}

function settingsOf({ id, machine, ...options }: NodeOptions): ReadonlyMap<string, string> {
  const { roles, members, settings } = options;
  const all = standaloneSettings({
    port: CLIENT_PORT,
    controllerPort: CONTROLLER_PORT,
    dataDirectory: DATA,
  });
  const ports = { broker: ['PLAINTEXT', CLIENT_PORT], controller: ['CONTROLLER', CONTROLLER_PORT] };
  const listeners = roles.map((role) => {
    const [listener, port] = ports[role];
    return `${listener}://${machine.name}:${port}`;
  });
  all.set('node.id', String(id));
  all.set('process.roles', roles.join(','));
  all.set('listeners', listeners.join(','));
  all.set('controller.quorum.bootstrap.servers', `${machine.name}:${CONTROLLER_PORT}`);
  if (members.length > 1) for (const [key, value] of ofSeveral(members)) all.set(key, value);
  for (const [setting, value] of Object.entries(settings)) all.set(setting, value);
  return all;
}

/** The settings for a node in a cluster. */
function ofSeveral(members: readonly Member[]): ReadonlyMap<string, string> {
  const controllers = members.filter(({ roles }) => roles.includes('controller'));
  const addresses = controllers.map(({ name }) => `${name}:${CONTROLLER_PORT}`);
  const voters = controllers.map(({ id, name }) => `${id}@${name}:${CONTROLLER_PORT}`);
  const brokerCount = members.filter(
    ({ roles, isSpare }) => roles.includes('broker') && isSpare !== true,
  ).length;
  const copies = String(Math.min(brokerCount, 3));
  const inSync = brokerCount > 2 ? '2' : '1';
  return new Map([
    ['controller.quorum.bootstrap.servers', addresses.join(',')],
    ['controller.quorum.voters', voters.join(',')],
    ['broker.heartbeat.interval.ms', '500'],
    ['default.replication.factor', copies],
    ['min.insync.replicas', inSync],
    ['offsets.topic.replication.factor', copies],
    ['transaction.state.log.replication.factor', copies],
    ['transaction.state.log.min.isr', inSync],
    ['share.coordinator.state.topic.replication.factor', copies],
    ['share.coordinator.state.topic.min.isr', inSync],
  ]);
}

/** Log directories are created by an operator, before the first start. */
function makeDirectories({ drive }: SimulatedMachine, settings: ReadonlyMap<string, string>): void {
  for (const path of (settings.get('log.dirs') ?? DATA).split(',')) {
    drive.apply({ type: 'makeDirectory', path });
  }
  drive.apply({ type: 'syncDirectory', path: '/' });
}
