/**
 * Runs one seed of the workload `sick-node`. One node of three becomes sick and stays so. After 15
 * seconds, all partitions must be served at their usual latency, and the node must be named. After
 * its cure it must come back by itself. With the fault `load`, nothing may move or be raised.
 */
import { type Admin, Client } from '@odradek/client/any-world';
import { Agreement } from '../checkers/agreement.ts';
import { checkCopies } from '../checkers/copies.ts';
import { Violation } from '../checkers/violation.ts';
import { Cluster } from '../cluster/cluster.ts';
import { CLIENT_PORT, type SimulatedNode } from '../cluster/node.ts';
import { Probes } from '../cluster/probes.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import type { Trace } from '../engine/trace.ts';
import type { Plan } from '../faults/faults.ts';
import { Simulation } from '../machine/simulation.ts';
import { Diagnosis } from '../operations/diagnosis.ts';
import { type Problem, Site } from '../operations/site.ts';
import { Application } from './application.ts';
import { Naming, printedFindings } from './naming.ts';
import { afflict, SICKNESSES, type Sickness } from './sicknesses.ts';

const FAULTS = [...SICKNESSES, 'load'] as const;

export interface SickNodeWorkload {
  readonly name: 'sick-node';
  readonly faults: readonly string[];
}

export const sickNode: SickNodeWorkload = { name: 'sick-node', faults: FAULTS };

interface SickNodeOptions {
  readonly seed: number;
  readonly trace: Trace;
  readonly faultTypes?: readonly string[];
}

const SETTINGS: Readonly<Record<string, string>> = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
  // A clock that is days ahead would find expired records.
  'log.retention.check.interval.ms': '1000',
  'offsets.retention.check.interval.ms': '1000',
};
/** Each node leads one partition. */
const ASSIGNMENTS = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
];
const SERVED_AFTER_MS = 15_000;
const WATCHED_MS = 6000;
/** For the diagnosis, which waits for the sick node. */
const DIAGNOSIS_MS = 4000;
/** Healthy runs stay below a fifth of it. */
const DELAY_MS_MAX = 100;
const DELETION_MS_MAX = 5000;
const PURGED = 'processed';
const LOOK_EVERY_MS = 250;
const EVENTS_MAX = 2_000_000;

export class SickNodeTrial {
  readonly plan: Plan = [];
  readonly probes: Probes = new Probes();
  readonly #site: Site;
  readonly #random: SimulatedRandom;
  readonly #fault: (typeof FAULTS)[number];
  readonly #naming: Naming;
  readonly #diagnosis: Diagnosis;
  /** The first runs all the time. The second starts when the node is sick. */
  readonly #applications: readonly [Application, Application];

  constructor({ seed, trace, faultTypes = FAULTS }: SickNodeOptions) {
    const simulation = new Simulation({ seed, trace });
    const { probes } = this;
    const cluster = new Cluster(simulation, { nodeCount: 3, settings: SETTINGS, probes });
    this.#site = new Site(cluster, probes);
    this.#random = simulation.random.fork('plan');
    this.#fault = this.#random.oneOf(FAULTS.filter((type) => faultTypes.includes(type))) ?? 'load';
    this.#naming = new Naming(cluster);
    this.#diagnosis = new Diagnosis(this.#site);
    const application = (name: string): Application =>
      new Application(cluster, name, ASSIGNMENTS.length);
    this.#applications = [application('orders'), application('refunds')];
  }

  /** Throws the first error, with a description of the run. */
  async run(): Promise<void> {
    const task = (): Promise<void> => Promise.race([this.#play(), this.#watch()]);
    try {
      await this.#site.cluster.simulation.play(task, { eventsMax: EVENTS_MAX });
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const head = error instanceof Violation ? String(error) : error.stack;
      error.stack = `${head}${this.#diagnosis.describe(undefined)}`;
      throw error;
    }
  }

  async #play(): Promise<void> {
    const site = this.#site;
    const { cluster } = site;
    await cluster.start();
    const { bootstrapServers } = cluster;
    const client = new Client(cluster.client('owner'), { bootstrapServers });
    const configs = { 'retention.ms': '3600000' };
    const topics = this.#applications.map(({ name }) => ({
      name,
      assignments: ASSIGNMENTS,
      configs,
    }));
    const admin = client.admin();
    await admin.createTopics([...topics, { name: PURGED, assignments: ASSIGNMENTS }]);
    await client
      .producer()
      .sendAll(ASSIGNMENTS.map((_, partition) => ({ topic: PURGED, partition, value: '' })));
    this.#applications[0].start({ isTransactional: this.#random.chance(0.4) });
    await site.sleep(this.#random.between(2000, 4000));
    if (this.#fault === 'load') await this.#playLoad();
    else await this.#playSickness(this.#fault, admin);
    for (const application of this.#applications) application.stopSending();
    await site.until('all records are acknowledged and consumed', () => this.#missingRecord());
    await site.until('a cured node comes back by itself', () => this.#remainingTrouble());
    const findings = await this.#naming.findings();
    if (findings.length > 0) throw new Violation('no false alarm', printedFindings(findings));
    this.#checkNothingDeleted();
    for (const node of cluster.nodes) await cluster.stopNode(node);
    checkCopies(cluster.brokers, this.probes);
  }

  async #playSickness(sickness: Sickness, admin: Admin): Promise<void> {
    const site = this.#site;
    const { cluster } = site;
    const random = this.#random;
    const node = cluster.node(1 + random.integer(cluster.nodes.length));
    const controller = site.controller?.nodeId;
    const forMs = SERVED_AFTER_MS + WATCHED_MS + DIAGNOSIS_MS;
    const fromMs = site.nowMs + SERVED_AFTER_MS;
    const course = afflict(sickness, { cluster, node, random, forMs });
    site.note(`${sickness} of ${node.name}: ${course.detail}; the controller is ${controller}`);
    // Only a change of the metadata is synced at once. It may time out.
    const changes = [{ name: 'retention.ms', value: '3500000', operation: 'set' }] as const;
    admin.alterConfigs([{ type: 'topic', name: 'orders', changes }]).catch(() => undefined);
    await site.sleep(SERVED_AFTER_MS);
    this.#applications[1].start();
    const deleting = this.#timeDeletion(cluster.node(1 + (node.id % cluster.nodes.length)));
    await site.sleep(WATCHED_MS);
    // The cluster cannot work around what only its clients see.
    if (sickness !== 'cut clients') {
      if (deleting.tookMs > DELETION_MS_MAX)
        throw new Violation(
          'no request waits for a sick replica',
          `DeleteRecords takes ${deleting.tookMs} ms`,
        );
      this.#checkDelays(this.#applications[0], fromMs);
      // It may have begun with the address of the sick node.
      this.#checkDelays(this.#applications[1], site.nowMs - 1500);
    }
    await this.#naming.check(node, sickness, course);
    await site.sleep(Math.max(0, fromMs + WATCHED_MS + DIAGNOSIS_MS - site.nowMs));
  }

  /** Streams applications delete what they have processed, all the time. */
  #timeDeletion(healthy: SimulatedNode): { tookMs: number } {
    const site = this.#site;
    const bootstrapServers = `${healthy.name}:${CLIENT_PORT}`;
    const admin = new Client(site.cluster.client('purger'), { bootstrapServers }).admin();
    const outcome = { tookMs: Infinity };
    const fromMs = site.nowMs;
    const all = ASSIGNMENTS.map((_, partition) => ({ topic: PURGED, partition, beforeOffset: 1 }));
    admin.deleteRecords(all).then(
      () => (outcome.tookMs = site.nowMs - fromMs),
      () => undefined,
    );
    return outcome;
  }

  /** All nodes wait for their processors and disks now and then, and sometimes for long. */
  async #playLoad(): Promise<void> {
    const site = this.#site;
    const random = this.#random;
    const before = this.#epochs();
    const endMs = site.nowMs + SERVED_AFTER_MS + WATCHED_MS;
    const load = async ({ machine }: SimulatedNode): Promise<void> => {
      const pauseMsMax = random.between(30, 120);
      machine.drive.waitMs = (call) => random.between(0, call === 'sync' ? 150 : 2);
      while (site.nowMs < endMs) {
        machine.pause();
        await site.sleep(random.between(0, random.chance(0.01) ? 1000 : pauseMsMax));
        machine.resume();
        await site.sleep(random.between(20, 100));
        const [raised] = this.#naming.alerts();
        if (raised !== undefined)
          throw new Violation('load raises nothing', JSON.stringify(raised));
      }
      machine.drive.waitMs = undefined;
    };
    site.note('load on all nodes');
    await Promise.all(site.cluster.nodes.map(load));
    const after = this.#epochs();
    if (after !== before) throw new Violation('load moves nothing', `${before}, then ${after}`);
  }

  /** They rise with each change of a leader or of the in-sync replicas. */
  #epochs(): string {
    const partitions = this.#site.controller?.state.topics.get('orders')?.partitions ?? [];
    return `epochs ${partitions.map(({ partitionEpoch }) => partitionEpoch).join()}`;
  }

  #checkDelays(application: Application, fromMs: number): void {
    for (const record of application.records) {
      const delayMs = application.delayMsOf(record);
      if (record.sentMs < fromMs || delayMs <= DELAY_MS_MAX) continue;
      throw new Violation(
        'partitions are served at their usual latency 15 seconds after a node became sick',
        `a record of ${application.name} takes ${Math.round(delayMs)} ms: ${JSON.stringify(record)}`,
      );
    }
  }

  #missingRecord(): Problem {
    for (const { name, records } of this.#applications) {
      const missing = records.find((each) => !(each.acknowledgedMs && each.consumedMs));
      if (missing !== undefined) return `${name}: ${JSON.stringify(missing)}`;
    }
    return undefined;
  }

  #remainingTrouble(): Problem {
    const [raised] = this.#naming.alerts();
    if (raised !== undefined) return JSON.stringify(raised);
    const topics = this.#site.controller?.state.topics.values();
    if (topics === undefined) return 'there is no active controller';
    const behind = topics.find(({ partitions }) =>
      partitions.some(({ isr, replicas }) => isr.length < replicas.length),
    );
    return behind && `${behind.name} has a replica that is out of sync`;
  }

  #checkNothingDeleted(): void {
    for (const { name, insides } of this.#site.cluster.nodes) {
      for (const { topic, partition, logStartOffset } of insides?.replicas.all() ?? []) {
        if (logStartOffset === 0 || topic === PURGED) continue;
        const detail = `${topic}-${partition} starts at ${logStartOffset} on ${name}`;
        throw new Violation('a wrong clock deletes nothing', detail);
      }
    }
  }

  async #watch(): Promise<never> {
    const { cluster } = this.#site;
    const agreement = new Agreement(cluster.nodes);
    for (;;) {
      await this.#site.sleep(LOOK_EVERY_MS);
      agreement.look();
      for (const { failure } of this.#applications) if (failure !== undefined) throw failure;
      const cause = cluster.unexpectedStop;
      if (cause !== undefined) throw new Violation('a sick node does not stop', `${cause.stack}`);
    }
  }
}
