/**
 * Runs one seed, which determines the cluster, the workload, the faults and the checks:
 *
 * 1. start and set up;
 * 2. inject faults while the workload runs and the witness checks;
 * 3. stop the faults, and wait for recovery;
 * 4. check;
 * 5. stop cleanly, start, and check again;
 * 6. stop, and load the metadata from disk in two ways.
 */
import { Agreement } from './checkers/agreement.ts';
import { checkCopies } from './checkers/copies.ts';
import type { PartitionRecords } from './checkers/records.ts';
import { checkReplay, checkSnapshotNames } from './checkers/replay.ts';
import { Violation } from './checkers/violation.ts';
import { Cluster } from './cluster/cluster.ts';
import type { SimulatedNode } from './cluster/node.ts';
import { Probes } from './cluster/probes.ts';
import type { ReportedLine } from './engine/report.ts';
import type { Trace } from './engine/trace.ts';
import { FaultInjector } from './faults/fault-injector.ts';
import {
  CLUSTER_FAULTS,
  drawPlan,
  type FaultType,
  LINK_FAULTS,
  type Plan,
  POWER_FAULTS,
} from './faults/faults.ts';
import { Simulation } from './machine/simulation.ts';
import { Topics } from './witness/topics.ts';
import { Witness } from './witness/witness.ts';
import type { RunningWorkload, Workload, WorkloadContext } from './workloads/workload.ts';

interface TrialOptions {
  readonly seed: number;
  readonly workload: Workload;
  readonly trace: Trace;
  /** 1 by default. */
  readonly nodeCount?: number;
  /** Additional nodes that are only controllers. */
  readonly controllerCount?: number | undefined;
  /** The duration of faults; 20 seconds by default. */
  readonly faultMs?: number | undefined;
  /** Only faults of these types are planned. */
  readonly faultTypes?: readonly string[] | undefined;
  /** Replaces the plan that the seed determines. */
  readonly plan?: Plan;
}

const START_MS_MAX = 60_000;
const FAULTS_FROM_MS = 1000;
const FAULTS_MS = 20_000;
/**
 * The part of the time in which faults may start, so that the consequences of the last one are
 * seen.
 */
const FAULTS_PART = 0.9;
const FAULTS_COUNT_MAX = 8;
/** The interval of checks of the nodes' internal state. */
const WATCH_EVERY_MS = 250;
/** The maximum time for recovery after the last fault. */
const RECOVERY_MS_MAX = 300_000;
/** The maximum time until all replicas are in sync again. */
const WHOLE_MS_MAX = 60_000;
const LOOK_EVERY_MS = 3000;
const PAUSE_MS = 100;
const EVENTS_MAX = 2_000_000;

/** Small limits, to reach rare cases sooner. */
const SMALL: Readonly<Record<string, string>> = {
  'num.partitions': '2',
  'offsets.topic.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '100',
  'log.cleaner.enable': 'false',
};

const ALONE: Readonly<Record<string, string>> = {
  ...SMALL,
  'offsets.topic.replication.factor': '1',
};

export class Trial {
  readonly plan: Plan;
  readonly probes: Probes = new Probes();
  readonly #workload: Workload;
  readonly #simulation: Simulation;
  readonly #cluster: Cluster;
  readonly #topics: Topics;
  readonly #faultInjector: FaultInjector;
  readonly #losesPower: boolean;
  readonly #agreement: Agreement;
  readonly #faultMs: number;
  /** The first inconsistency between nodes. */
  #disagreement: Error | undefined;
  #isOver = false;
  #watchingTopics: Promise<void> = Promise.resolve();

  constructor(options: TrialOptions) {
    const { seed, workload, trace, plan, nodeCount = 1, controllerCount = 0 } = options;
    this.#workload = workload;
    this.#faultMs = options.faultMs ?? FAULTS_MS;
    this.#simulation = new Simulation({ seed, trace });
    const random = this.#simulation.random.fork('plan');
    this.#losesPower = workload.faults.includes('power off') && random.chance(0.5);
    this.#cluster = new Cluster(this.#simulation, {
      nodeCount,
      controllerCount,
      settings: { ...(nodeCount === 1 ? ALONE : SMALL), ...workload.settings },
      probes: this.probes,
      startMs: workload.startMs?.(random),
    });
    this.plan =
      plan ??
      drawPlan(random, {
        types: faultsOf(workload, {
          losesPower: this.#losesPower,
          isAlone: nodeCount === 1,
        }).filter((type) => options.faultTypes?.includes(type) ?? true),
        nodeCount: this.#cluster.nodes.length,
        fromMs: FAULTS_FROM_MS,
        untilMs: Math.round(this.#faultMs * FAULTS_PART),
        count: 1 + random.integer(FAULTS_COUNT_MAX),
      });
    const { isReplicated } = this.#cluster;
    this.#topics = new Topics(this.probes, { isReplicated });
    this.#agreement = new Agreement(this.#cluster.nodes);
    this.#faultInjector = new FaultInjector(this.#cluster, {
      agreement: this.#agreement,
      probes: this.probes,
      preventsLoss: isReplicated && !workload.faults.includes('power off'),
    });
    this.#cluster.listen({
      onStop: (node, powerLost) => {
        this.#agreement.beforeStop(node, powerLost);
        this.#fell(node, powerLost);
      },
      onUp: () => this.#nodeStarted(),
    });
  }

  /** Throws the first error. */
  async run(): Promise<void> {
    const { witness, running } = await this.#setUp();
    this.#watchingTopics = this.#watchTopics(witness);
    if (this.#cluster.nodes.length > 1) this.#watch();
    const working = running.run();
    // Awaited below.
    working.catch(() => undefined);
    this.#faultInjector.begin(this.plan);
    await this.#forMs(this.#faultMs, working);
    this.#isOver = true;
    this.#faultInjector.end();
    await this.#play('recovery', RECOVERY_MS_MAX, async () => {
      await this.#startAll(witness);
      await working;
      await this.#watchingTopics;
      await this.#check(witness, running);
    });
    await this.#play('restart', RECOVERY_MS_MAX, async () => {
      for (const node of this.#cluster.nodes) await this.#cluster.stopNode(node);
      await this.#cluster.start();
      await this.#check(witness, running);
      for (const node of this.#cluster.nodes) await this.#cluster.stopNode(node);
    });
    for (const node of this.#cluster.nodes) await checkReplay(node, this.probes);
    checkSnapshotNames(this.#cluster.nodes);
    checkCopies(this.#cluster.brokers, this.probes);
    const [error] = this.#cluster.internalErrors;
    if (error !== undefined)
      throw new Violation('requests have no internal errors', printedFields(error));
    const [difference] = this.#cluster.differences;
    if (difference !== undefined)
      throw new Violation('no node reports that replicas differ', printedFields(difference));
    const { unexpectedStop: cause } = this.#cluster;
    if (cause !== undefined)
      throw new Violation('nodes only stop after disk errors', cause.message);
  }

  async #setUp(): Promise<{ witness: Witness; running: RunningWorkload }> {
    await this.#play('start', START_MS_MAX, () => this.#cluster.start());
    const witness = new Witness(this.#cluster);
    const running = this.#workload.begin(this.#context(witness));
    await this.#play('setup', START_MS_MAX, () => running.setup());
    return { witness, running };
  }

  #context(witness: Witness): WorkloadContext {
    const isOver = (): boolean => this.#isOver;
    return {
      cluster: this.#cluster,
      random: this.#simulation.random.fork(`workload ${this.#workload.name}`),
      probes: this.probes,
      witness,
      topics: this.#topics,
      losesPower: this.#losesPower,
      get isOver() {
        return isOver();
      },
    };
  }

  #lost = new Set<PartitionRecords>();

  /** Unsynced records without another replica may be lost. */
  #fell(node: SimulatedNode, powerLost: boolean): void {
    for (const { topic, partition, records } of this.#topics.partitions) {
      const mayLose = this.#cluster.isReplicated
        ? this.#agreement.mayLose(node, powerLost, topic, partition)
        : powerLost;
      if (!mayLose) continue;
      this.#lost.add(records);
      records.powerLost();
    }
  }

  /** Records that were acknowledged before the power loss may be reported only now. */
  #nodeStarted(): void {
    for (const records of this.#lost) records.powerLost();
    this.#lost.clear();
  }

  /** Checks the nodes' state regularly, and keeps the first error. */
  #watch(): void {
    this.#simulation.scheduler.after(WATCH_EVERY_MS, 'watch', 'look', () => {
      try {
        this.#agreement.look();
        this.#watch();
      } catch (error) {
        this.#disagreement = error instanceof Error ? error : new Error(String(error));
      }
    });
  }

  async #watchTopics(witness: Witness): Promise<void> {
    while (!this.#isOver) {
      await witness.world.clock.sleep(LOOK_EVERY_MS);
      await this.#topics.examine(witness);
    }
  }

  /** There are no faults any more, so all nodes must start. */
  async #startAll(witness: Witness): Promise<void> {
    const { nodes } = this.#cluster;
    // Starts all together, because one may need another.
    for (;;) {
      for (const node of nodes) if (node.state === 'off') this.#cluster.keepRunning(node);
      if (nodes.every(({ state }) => state === 'up')) return;
      await witness.world.clock.sleep(PAUSE_MS);
    }
  }

  /** Waits until all replicas are in sync, and all partitions have leaders. */
  async #recovered(witness: Witness): Promise<void> {
    const { clock } = witness.world;
    const dueMs = clock.monotonicMs() + WHOLE_MS_MAX;
    for (;;) {
      this.#agreement.look();
      const { problem } = this.#agreement;
      if (problem === undefined) return;
      if (clock.monotonicMs() > dueMs) throw new Violation('the cluster recovers', problem);
      await clock.sleep(PAUSE_MS);
    }
  }

  async #check(witness: Witness, running: RunningWorkload): Promise<void> {
    if (this.#cluster.nodes.length > 1) await this.#recovered(witness);
    while (!(await this.#topics.examine(witness))) await witness.world.clock.sleep(PAUSE_MS);
    for (const { records } of this.#topics.partitions) records.checkNothingMissing();
    await running.check();
  }

  /** Runs for this time, unless the workload fails. */
  async #forMs(ms: number, working: Promise<void>): Promise<void> {
    let failure: { readonly error: unknown } | undefined;
    const watched = Promise.all([working, this.#watchingTopics]);
    watched.catch((error: unknown) => {
      failure = { error };
    });
    const untilMs = this.#simulation.scheduler.nowMs + ms;
    const until = (): boolean => failure !== undefined || this.#disagreement !== undefined;
    await this.#simulation.run({ untilMs, until, eventsMax: EVENTS_MAX });
    if (this.#disagreement !== undefined) throw this.#disagreement;
    if (failure !== undefined) throw failure.error;
  }

  async #play(what: string, msMax: number, task: () => Promise<void>): Promise<void> {
    const untilMs = this.#simulation.scheduler.nowMs + msMax;
    let isDone = false;
    const done = async (): Promise<void> => {
      await task();
      isDone = true;
    };
    try {
      await this.#simulation.play(done, { untilMs, eventsMax: EVENTS_MAX });
      if (this.#disagreement !== undefined) throw this.#disagreement;
    } catch (error) {
      if (this.#disagreement !== undefined) throw this.#disagreement;
      if (isDone || error instanceof Violation) throw error;
      const states = this.#cluster.nodes.map(({ name, state, failure }) =>
        failure === undefined ? `${name} is ${state}` : `${name} gave up: ${failure.message}`,
      );
      throw new Error(`${what}: ${String(error)} (${states.join(', ')})`, { cause: error });
    }
  }
}

/** The fault types for a workload. With several nodes, there are more. */
function faultsOf(
  workload: Workload,
  { losesPower, isAlone }: { readonly losesPower: boolean; readonly isAlone: boolean },
): readonly FaultType[] {
  const types = workload.faults.filter((type) => losesPower || !isPowerFault(type));
  if (isAlone) return types;
  return [...types, ...CLUSTER_FAULTS, ...(workload.hasSessions === true ? [] : LINK_FAULTS)];
}

function isPowerFault(type: FaultType): boolean {
  return POWER_FAULTS.includes(type);
}

function printedFields({ fields }: ReportedLine): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(' ');
}
