/**
 * The nodes and clients of a simulated cluster, and operations on them: start, kill, power off,
 * isolate, heal. Each client has its own machine.
 *
 * A node that stops is restarted automatically. `faults.ts` decides which faults happen.
 */

import type { Address, World } from '@odradek/world';
import { AssertionError } from '@odradek/world/assert';
import type { Unsynced } from '../disk/operations.ts';
import { EPOCH_MS, type Skew } from '../engine/clock.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import type { ReportedLine } from '../engine/report.ts';
import type { SimulatedMachine, SimulatedWorld } from '../machine/machine.ts';
import type { Simulation } from '../machine/simulation.ts';
import { SimulatedStore } from '../store/store.ts';
import { CLIENT_PORT, type Member, SimulatedNode } from './node.ts';
import type { Probes } from './probes.ts';
import { RoutedAsker } from './routed-asker.ts';

interface ClusterOptions {
  /** Brokers. They are also the controllers, unless there are dedicated ones. */
  readonly nodeCount?: number;
  /** Dedicated controllers. */
  readonly controllerCount?: number;
  /** Brokers that are absent at first. */
  readonly spareCount?: number;
  readonly settings?: Readonly<Record<string, string>>;
  /** Further settings of the nodes that are controllers. */
  readonly controllerSettings?: Readonly<Record<string, string>>;
  readonly probes: Probes;
  /** The beginning of its machines' names, for a second cluster. */
  readonly site?: string;
  readonly clusterId?: string | undefined;
  /** The time of day at the start, on all machines. Without it, each clock is a little wrong. */
  readonly startMs?: number | undefined;
}

/** Log messages about unexpected errors in a request. */
const INTERNAL_ERRORS: ReadonlySet<string> = new Set([
  'a request could not be handled',
  'log cannot be compacted',
]);
const REPLICAS_DIFFER = 'the replicas of a partition differ';

const SKEW_MS_MAX = 5000;
/** 200 ppm, which is more than ten seconds a day, as with bad clocks. */
const DRIFT_MAX = 0.0002;

/** The time until a stopped node is restarted. */
const START_AGAIN_MS = 1000;

/** Is notified of events of a node, to know what it may have lost. */
interface ClusterListener {
  /** Called at the end of each life, also a clean one, while the node's state is still accessible. */
  onEnd?(node: SimulatedNode): void;
  /** Called when a node has stopped by itself. Returns true if that was expected and is handled. */
  onFailure?(node: SimulatedNode): boolean;
  /** Called just before a node stops uncleanly, while its state is still accessible. */
  onStop?(node: SimulatedNode, powerLost: boolean): void;
  /** `powerLost` means that unsynced data may be lost. */
  onDown?(node: SimulatedNode, powerLost: boolean): void;
  onUp?(node: SimulatedNode): void;
}

export class Cluster {
  readonly simulation: Simulation;
  readonly nodes: readonly SimulatedNode[];
  /** For nodes with `remote.log.storage.url`. */
  readonly store: SimulatedStore;
  /** Internal errors that nodes logged in past lives. */
  readonly internalErrors: ReportedLine[] = [];
  /** Differences between replicas that nodes reported in past lives. */
  readonly differences: ReportedLine[] = [];
  /** The first node that stopped by itself although its disk had no error. */
  unexpectedStop: Error | undefined;
  /** Brokers that were not added yet, or were removed. Nothing starts them. */
  readonly absent: Set<SimulatedNode> = new Set();
  /** Nodes that the operator keeps stopped for now. Nothing starts them. */
  readonly held: Set<SimulatedNode> = new Set();
  readonly #site: string;
  readonly #startMs: number | undefined;
  readonly #probes: Probes;
  readonly #random: SimulatedRandom;
  readonly #clients = new Set<SimulatedMachine>();
  readonly #listeners: ClusterListener[] = [];
  readonly #capacities = new Map<SimulatedNode, number>();

  constructor(simulation: Simulation, options: ClusterOptions) {
    this.simulation = simulation;
    this.#site = options.site ?? '';
    this.#startMs = options.startMs;
    this.#random = simulation.random.fork(`${this.#site}cluster`);
    this.store = new SimulatedStore(simulation.random.fork('store'));
    this.#probes = options.probes;
    const nodes: SimulatedNode[] = [];
    const members = membersOf(options);
    for (const { id, name, roles } of members) {
      nodes.push(
        new SimulatedNode({
          id,
          machine: simulation.machine(name, { skew: this.#skew() }),
          roles,
          members,
          clusterId: options.clusterId,
          store: this.store,
          settings: {
            ...options.settings,
            ...(roles.includes('controller') ? options.controllerSettings : {}),
          },
          onEnd: (lines) => {
            this.#heard(lines);
            for (const { onEnd } of this.#listeners) onEnd?.(this.node(id));
          },
          onFailure: (node) => this.#failed(node),
        }),
      );
    }
    this.nodes = nodes;
    for (const { id, isSpare } of members) if (isSpare === true) this.absent.add(this.node(id));
    for (const node of nodes) this.#capacities.set(node, node.machine.drive.capacityBytes);
  }

  get bootstrap(): readonly Address[] {
    return this.brokers.map(({ name }) => ({ host: name, port: CLIENT_PORT }));
  }

  get present(): readonly SimulatedNode[] {
    return this.nodes.filter((node) => !this.absent.has(node));
  }

  get brokers(): readonly SimulatedNode[] {
    return this.nodes.filter(({ isBroker }) => isBroker);
  }

  get bootstrapServers(): string {
    return this.bootstrap.map(({ host, port }) => `${host}:${port}`).join(',');
  }

  node(id: number): SimulatedNode {
    const node = this.nodes[id - 1];
    if (node === undefined) throw new RangeError(`no node ${id}`);
    return node;
  }

  listen(listener: ClusterListener): void {
    this.#listeners.push(listener);
  }

  /** Starts a process on a client's machine. */
  client(name: string): SimulatedWorld {
    const machine = this.simulation.machine(this.#site + name, { skew: this.#skew() });
    this.#clients.add(machine);
    return machine.boot();
  }

  /** Routes requests from this machine to the right node. `turn` selects the first node to ask. */
  asker(world: World, turn = 0): RoutedAsker {
    return new RoutedAsker(world, this.bootstrap, turn, (id) => this.absent.has(this.node(id)));
  }

  /** Whether records with acks=all are on more than one node. */
  get isReplicated(): boolean {
    return this.brokers.length > 1;
  }

  get clients(): readonly SimulatedMachine[] {
    return [...this.#clients];
  }

  /** Starts all stopped nodes, and waits until they are ready. */
  async start(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.startNode(node)));
  }

  /** Starts a node, and restarts it whenever it stops by itself. */
  keepRunning(node: SimulatedNode): void {
    // `#failed` handles all failures, including this one.
    this.startNode(node).catch(() => undefined);
  }

  async startNode(node: SimulatedNode): Promise<void> {
    if (node.state !== 'off' && node.state !== 'failed') return;
    if (this.absent.has(node) || this.held.has(node)) return;
    const { drive } = node.machine;
    drive.hasFailed = false;
    drive.wasFull = false;
    await node.start();
    for (const { onUp } of this.#listeners) onUp?.(node);
  }

  async stopNode(node: SimulatedNode): Promise<void> {
    if (node.state !== 'up') return;
    this.#down(node, false);
    await node.stop();
  }

  kill(node: SimulatedNode): void {
    if (node.state === 'starting') this.#probes.reached('killed while starting');
    if (node.state === 'stopping') this.#probes.reached('killed while stopping');
    this.#nodeStopped(node, false);
    node.kill();
    this.#down(node, false);
  }

  powerOff(node: SimulatedNode, unsynced?: Unsynced): void {
    if (node.state === 'starting') this.#probes.reached('power lost while starting');
    this.#nodeStopped(node, true);
    node.powerOff(unsynced);
    this.#down(node, true);
  }

  isolate(machine: Pick<SimulatedMachine, 'name'>): void {
    this.simulation.fabric.isolate(machine.name);
  }

  /** Repairs networks and disks, and resumes paused machines. Stopped nodes stay stopped. */
  heal(): void {
    this.simulation.fabric.healAll();
    for (const node of this.nodes) {
      const { drive } = node.machine;
      node.machine.resume();
      drive.slow = undefined;
      drive.failWhen = undefined;
      drive.capacityBytes = this.#capacities.get(node) ?? drive.capacityBytes;
    }
    for (const client of this.#clients) client.resume();
  }

  #heard(lines: readonly ReportedLine[]): void {
    for (const line of lines) if (INTERNAL_ERRORS.has(line.message)) this.internalErrors.push(line);
    this.differences.push(...lines.filter(({ message }) => message === REPLICAS_DIFFER));
  }

  /** Every clock has its own inaccuracy. */
  #skew(): Skew {
    if (this.#startMs !== undefined) return { offsetMs: this.#startMs - EPOCH_MS, drift: 0 };
    return {
      offsetMs: Math.round(this.#random.between(-SKEW_MS_MAX, SKEW_MS_MAX)),
      drift: this.#random.between(-DRIFT_MAX, DRIFT_MAX),
    };
  }

  #failed(node: SimulatedNode): void {
    this.#down(node, false);
    this.#probes.reached('node stopped by itself and was restarted');
    const { hasFailed, wasFull } = node.machine.drive;
    // Starting and stopping need some disk space. With several nodes, one may give up when its disk is full.
    const mayGiveUp = hasFailed || (wasFull && (!node.wasServing || this.nodes.length > 1));
    const isMistake = node.failure instanceof AssertionError;
    const isHandled = this.#listeners.some(({ onFailure }) => onFailure?.(node));
    if (!(mayGiveUp || isHandled) || isMistake) this.unexpectedStop ??= node.failure;
    const task = (): void => {
      if (node.state === 'failed') this.keepRunning(node);
    };
    this.simulation.scheduler.after(START_AGAIN_MS, node.name, 'start again', task);
  }

  #nodeStopped(node: SimulatedNode, powerLost: boolean): void {
    for (const { onStop } of this.#listeners) onStop?.(node, powerLost);
  }

  #down(node: SimulatedNode, powerLost: boolean): void {
    for (const { onDown } of this.#listeners) onDown?.(node, powerLost);
  }
}

function membersOf(options: ClusterOptions): readonly Member[] {
  const { nodeCount = 1, controllerCount = 0, spareCount = 0, site = '' } = options;
  const brokerCount = nodeCount + spareCount;
  const isSeparate = controllerCount > 0;
  const members: Member[] = [];
  for (let id = 1; id <= brokerCount; id += 1) {
    const isSpare = id > nodeCount;
    members.push({
      id,
      isSpare,
      name: `${site}node${id}`,
      roles: isSeparate || isSpare ? ['broker'] : ['broker', 'controller'],
    });
  }
  for (let index = 1; index <= controllerCount; index += 1) {
    members.push({
      id: brokerCount + index,
      name: `${site}controller${index}`,
      roles: ['controller'],
    });
  }
  return members;
}
