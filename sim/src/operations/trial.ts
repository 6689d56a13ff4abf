/**
 * Runs one seed of the workload `operations`: producers write with acks=all while disks are
 * replaced and damaged, all nodes go down, and the cluster changes its size.
 *
 * Unlike in `../trial.ts`, faults may destroy records; `checkers/survival.ts` knows which. Actions
 * run one after the other, and one that has to wait delays the rest of the plan.
 */

import { Agreement } from '../checkers/agreement.ts';
import { Violation } from '../checkers/violation.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { SimulatedNode } from '../cluster/node.ts';
import { Probes } from '../cluster/probes.ts';
import type { Trace } from '../engine/trace.ts';
import { ACTION_TYPES, type Action, isAction, TWO_DISK_ACTION_TYPES } from '../faults/actions.ts';
import { FaultInjector } from '../faults/fault-injector.ts';
import { type Plan, printedFault } from '../faults/faults.ts';
import { Simulation } from '../machine/simulation.ts';
import { createTopic } from '../requests/questions.ts';
import { TIER_SETTINGS, TIERED_TOPIC } from '../store/store.ts';
import { Diagnosis } from './diagnosis.ts';
import { Disks } from './disks.ts';
import { WrittenPartition } from './partition.ts';
import { BACKGROUND_FAULTS, drawOperations } from './plan.ts';
import { Procedure, type ProcedureParts } from './procedure.ts';
import { Resizing } from './resizing.ts';
import { Site } from './site.ts';
import { goOnWithoutDisks, STEPS } from './steps.ts';
import { WrittenTable } from './table.ts';
import { TWO_DISKS, TwoDisks } from './two-disks.ts';
import { Voters } from './voters.ts';

export interface OperationsWorkload {
  readonly name: string;
  readonly faults: readonly string[];
  readonly actionTypes: readonly Action['type'][];
  readonly isCompacted: boolean;
  readonly hasTwoDisks: boolean;
  readonly isTiered?: boolean;
}

export const operations: OperationsWorkload = {
  name: 'operations',
  faults: [...ACTION_TYPES, ...BACKGROUND_FAULTS],
  actionTypes: ACTION_TYPES,
  isCompacted: false,
  hasTwoDisks: false,
};

export const compactedOperations: OperationsWorkload = {
  ...operations,
  name: 'compacted-operations',
  isCompacted: true,
};

export const twoDiskOperations: OperationsWorkload = {
  name: 'two-disk-operations',
  faults: [...operations.faults, ...TWO_DISK_ACTION_TYPES],
  // Twice, so that half of all actions are its own.
  actionTypes: [...ACTION_TYPES, ...TWO_DISK_ACTION_TYPES, ...TWO_DISK_ACTION_TYPES],
  isCompacted: false,
  hasTwoDisks: true,
};

export const tieredOperations: OperationsWorkload = {
  ...twoDiskOperations,
  name: 'tiered-operations',
  actionTypes: [...ACTION_TYPES, ...TWO_DISK_ACTION_TYPES],
  isTiered: true,
};

interface OperationsOptions {
  readonly workload: OperationsWorkload;
  readonly seed: number;
  readonly trace: Trace;
  readonly nodeCount?: number;
  readonly controllerCount?: number;
  readonly faultMs?: number;
  readonly faultTypes?: readonly string[];
  /** Replaces the plan that the seed determines. */
  readonly plan?: Plan;
}

const SETTINGS: Readonly<Record<string, string>> = {
  'log.check.interval.ms': '5000',
  'log.cleaner.enable': 'false',
  'replica.lag.time.max.ms': '5000',
};

const CLEANER = { 'log.cleaner.enable': 'true', 'log.cleaner.backoff.ms': '1500' };
const COMPACTED = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' };

/** A segment holds about five batches. */
const SEGMENTS = { 'internal.segment.bytes': '2000' };
/** `orders` has the cluster's defaults. `pair` has two replicas, of which one is enough. */
const PARTITIONS = [
  { topic: 'orders', partition: 0 },
  { topic: 'orders', partition: 1 },
  { topic: 'pair', partition: 0 },
];
const FIRST_BATCH_COUNT = 8;
const SPARE_COUNT = 2;
const VOTERS_IN_LOG_SHARE = 0.3;
const FAULTS_MS = 6000;
/** Faults and producers go on this long after the plan's last step. */
const AFTERMATH_MS = 1000;
const WATCH_EVERY_MS = 1000;
const EVENTS_MAX = 1_000_000;

export class OperationsTrial {
  readonly plan: Plan;
  readonly probes: Probes = new Probes();
  readonly #cluster: Cluster;
  readonly #parts: ProcedureParts;
  readonly #partitions: readonly WrittenPartition[];
  readonly #agreement: Agreement;
  readonly #diagnosis: Diagnosis;
  /** Ends the run with the error of any concurrent task. */
  readonly #failure = Promise.withResolvers<never>();
  readonly #topicConfigs: Readonly<Record<string, string>>;
  #isRestoring = false;
  /** Faults and producers have ended. */
  #isOver = false;

  constructor(options: OperationsOptions) {
    const {
      seed,
      trace,
      nodeCount = 1,
      controllerCount = 0,
      faultMs = FAULTS_MS,
      faultTypes,
    } = options;
    const { actionTypes, isCompacted, hasTwoDisks, isTiered = false } = options.workload;
    this.#topicConfigs = {
      ...SEGMENTS,
      ...(isCompacted ? COMPACTED : {}),
      ...(isTiered ? TIERED_TOPIC : {}),
    };
    const simulation = new Simulation({ seed, trace });
    const random = simulation.random.fork('plan');
    const areInLog = random.chance(VOTERS_IN_LOG_SHARE);
    const cluster = new Cluster(simulation, {
      nodeCount,
      controllerCount,
      spareCount: SPARE_COUNT,
      settings: {
        ...SETTINGS,
        ...(isCompacted ? CLEANER : {}),
        ...(hasTwoDisks ? TWO_DISKS : {}),
        ...(isTiered ? TIER_SETTINGS : {}),
        ...(areInLog ? { 'controller.quorum.voters': '' } : {}),
      },
      controllerSettings: { 'controller.quorum.auto.join.enable': String(areInLog) },
      probes: this.probes,
    });
    this.#cluster = cluster;
    this.plan =
      options.plan ??
      drawOperations(random, { nodeCount: cluster.nodes.length, faultMs, actionTypes, faultTypes });
    const site = new Site(cluster, this.probes);
    const voters = new Voters(site, { areInLog });
    this.#partitions = PARTITIONS.map((where) =>
      isCompacted ? new WrittenTable(site, where) : new WrittenPartition(site, where),
    );
    const disks = new Disks(site, voters, this.#partitions);
    this.#parts = {
      site,
      voters,
      disks,
      partitions: this.#partitions,
      resizing: new Resizing(site, this.#partitions),
      twoDisks: new TwoDisks(site, disks, this.#partitions),
    };
    this.#agreement = new Agreement(cluster.nodes);
    this.#diagnosis = new Diagnosis(site);
    cluster.listen({ onFailure: (node) => this.#takeStep(node) });
  }

  /** Throws the first error, with a description of the run. */
  async run(): Promise<void> {
    const task = (): Promise<void> =>
      Promise.race([this.#play(), this.#watch(), this.#failure.promise]);
    try {
      await this.#cluster.simulation.play(task, { eventsMax: EVENTS_MAX });
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const { message, stack } = error;
      const partition = this.#partitions.find(({ name }) => message.includes(name));
      const head = error instanceof Violation ? String(error) : stack;
      error.stack = `${head}${this.#diagnosis.describe(partition)}`;
      throw error;
    }
  }

  async #play(): Promise<void> {
    const { site, voters } = this.#parts;
    await this.#setUp();
    const producing = this.#partitions.map((each) =>
      each.produceUntil(() => this.#isOver).catch(this.#failure.reject),
    );
    this.#cluster.store.beginFaults();
    await this.#inject();
    this.#cluster.store.endFaults();
    this.#isOver = true;
    site.note('faults end');
    for (const node of this.#cluster.present) this.#cluster.keepRunning(node);
    for (const node of this.#cluster.present.filter(({ state }) => state === 'stopping')) {
      await site.stop(node, 'clean');
      site.start(node);
    }
    await Promise.all(producing);
    try {
      await site.untilUp(this.#cluster.present);
      await voters.untilCaughtUp();
      await Promise.all(this.#partitions.map((each) => each.checkServed()));
    } finally {
      // Lost records matter more than whatever else failed.
      for (const { survival } of this.#partitions) survival.check();
    }
    this.#checkNodes();
    // A node's log is examined when its life ends.
    for (const node of this.#cluster.nodes) node.kill();
    const [error] = this.#cluster.internalErrors;
    if (error !== undefined)
      throw new Violation('requests have no internal errors', JSON.stringify(error.fields));
    for (const { fields } of this.#cluster.differences) {
      const name = `${fields['topic']}-${fields['partition']}`;
      if (this.#partitions.some((each) => each.name === name && each.mayDiffer)) continue;
      throw new Violation(
        'no node reports that replicas differ',
        `${name}: ${JSON.stringify(fields)}`,
      );
    }
  }

  async #setUp(): Promise<void> {
    const { site, voters } = this.#parts;
    voters.format();
    await this.#cluster.start();
    const asker = this.#cluster.asker(this.#cluster.client('setup'));
    const replicas = this.#cluster.present
      .filter(({ isBroker }) => isBroker)
      .map(({ id }) => id)
      .slice(-2);
    await createTopic(asker, { name: 'orders', partitionCount: 2, configs: this.#topicConfigs });
    const configs = { ...this.#topicConfigs, 'min.insync.replicas': '1' };
    await createTopic(asker, { name: 'pair', partitionCount: 1, configs, replicas });
    asker.close();
    for (let count = 0; count < FIRST_BATCH_COUNT; count += 1) {
      await Promise.all(this.#partitions.map((each) => each.writeOne()));
    }
    site.note('faults begin');
  }

  async #inject(): Promise<void> {
    const { site } = this.#parts;
    const injector = new FaultInjector(this.#cluster, {
      agreement: this.#agreement,
      probes: this.probes,
      preventsLoss: false,
    });
    let acting = Promise.resolve();
    let lastMs = 0;
    for (const { atMs, nodeId, fault } of this.plan) {
      await site.sleep(atMs - lastMs);
      lastMs = atMs;
      if (isAction(fault)) await acting;
      const node = this.#presentNode(nodeId);
      const planned = { atMs: Math.round(site.nowMs), nodeId: node.id, fault };
      site.history.push(printedFault(planned));
      if (isAction(fault)) acting = this.#act(fault, node).catch(this.#failure.reject);
      else injector.begin([planned]);
    }
    await acting;
    await site.sleep(AFTERMATH_MS);
    injector.end();
  }

  async #act(action: Action, node: SimulatedNode): Promise<void> {
    // Restored nodes disagree until all follow one quorum.
    this.#isRestoring = action.type === 'restore';
    await new Procedure(action, node, this.#parts).run();
    if (this.#isRestoring) this.#agreement.forget();
    this.#isRestoring = false;
  }

  /** A fault for an absent broker hits another node. */
  #presentNode(id: number): SimulatedNode {
    const { present, absent } = this.#cluster;
    const node = this.#cluster.node(id);
    return absent.has(node) ? (present[id % present.length] ?? node) : node;
  }

  async #watch(): Promise<never> {
    for (;;) {
      await this.#parts.site.sleep(WATCH_EVERY_MS);
      this.#checkNodes();
      if (!this.#parts.twoDisks.awaitsDisk)
        await goOnWithoutDisks(this.#parts.site, this.#partitions);
      if (!this.#isOver) await this.#parts.resizing.raiseStarvingThrottle();
    }
  }

  #checkNodes(): void {
    const cause = this.#cluster.unexpectedStop;
    if (cause !== undefined)
      throw new Violation('a node that stops names a step', cause.stack ?? cause.message);
    if (!this.#isRestoring) this.#agreement.look();
  }

  #takeStep(node: SimulatedNode): boolean {
    const reason = node.failure?.message ?? '';
    const step = STEPS.find(({ message }) => message.test(reason));
    if (step === undefined) return false;
    step.take(node);
    this.#parts.voters.lostMetadata(node);
    this.#parts.site.reached(
      'operator took the step that an error named',
      `${node.name}: ${reason}`,
    );
    return true;
  }
}
