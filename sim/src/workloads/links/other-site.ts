/** A second cluster beside the trial's, east, with faults of its own and of the network between the two. */
import { siteOf } from '@odradek/machines/cluster';
import { Agreement } from '../../checkers/agreement.ts';
import { Violation } from '../../checkers/violation.ts';
import { Cluster } from '../../cluster/cluster.ts';
import { FaultInjector } from '../../faults/fault-injector.ts';
import { CLUSTER_FAULTS, drawPlan } from '../../faults/faults.ts';
import type { Workload, WorkloadContext } from '../workload.ts';

const FAULTS_MS = 25_000;
const FAULT_MS_MAX = 12_000;
/** By then, the last fault has ended. */
export const FAULTS_END_MS = FAULTS_MS + FAULT_MS_MAX;
const WATCH_EVERY_MS = 250;

export class OtherSite {
  readonly cluster: Cluster;
  readonly #context: WorkloadContext;
  readonly #types: Workload['faults'];
  readonly #agreement: Agreement;
  readonly #faults: FaultInjector;
  #disagreement: unknown;
  #isCutOff = false;
  #isFrozen = false;

  constructor(
    context: WorkloadContext,
    {
      settings,
      faults,
      clusterId,
    }: Pick<Workload, 'settings' | 'faults'> & { readonly clusterId?: string },
  ) {
    const { cluster, random, probes } = context;
    this.#context = context;
    this.cluster = new Cluster(cluster.simulation, {
      site: 'east-',
      clusterId,
      nodeCount: random.chance(0.3) ? 1 : 3,
      settings,
      probes,
    });
    const { isReplicated, nodes } = this.cluster;
    this.#types = isReplicated ? [...faults, ...CLUSTER_FAULTS] : faults;
    this.#agreement = new Agreement(nodes);
    this.#faults = new FaultInjector(this.cluster, {
      agreement: this.#agreement,
      probes,
      preventsLoss: isReplicated,
    });
    this.cluster.listen({
      onStop: (node, powerLost) => this.#agreement.beforeStop(node, powerLost),
    });
  }

  /** Whether a running node takes its site for the active one. */
  get hasStaleBroker(): boolean {
    return this.cluster.nodes.some(
      ({ insides }) => insides !== undefined && siteOf(insides.metadata.state).role === 'active',
    );
  }

  beginFaults(): void {
    const { random } = this.#context;
    const { scheduler } = this.cluster.simulation;
    const times = { fromMs: scheduler.nowMs, untilMs: scheduler.nowMs + FAULTS_MS };
    this.#faults.begin(
      drawPlan(random, {
        types: this.#types,
        nodeCount: this.cluster.nodes.length,
        count: 1 + random.integer(6),
        ...times,
      }),
    );
    for (let count = random.integer(3); count > 0; count--)
      scheduler.after(
        random.integer(FAULTS_MS),
        'fault',
        'separate the sites',
        () => void this.separate(random.integer(5000)),
      );
    scheduler.after(FAULTS_END_MS, 'fault', 'end at east', () => this.endFaults());
    const watch = (): void => {
      try {
        this.#agreement.look();
        // The end of any other fault heals all links.
        if (this.#isCutOff) this.#cut();
        scheduler.after(WATCH_EVERY_MS, 'watch', 'look at east', watch);
      } catch (error) {
        this.#disagreement = error;
      }
    };
    watch();
  }

  endFaults(): void {
    this.#faults.end();
    for (const node of this.cluster.nodes) this.cluster.keepRunning(node);
  }

  /** Resolves a moment before the sites reach each other again. */
  async separate(ms: number): Promise<void> {
    const { fabric, scheduler } = this.cluster.simulation;
    this.#cut();
    await this.#context.witness.world.clock.sleep(ms);
    scheduler.after(100, 'fault', 'heal', () => fabric.healAll());
  }

  /** From the other site, until `bringBack`. Clients still reach it. */
  cutOff(): void {
    this.#isCutOff = true;
    this.#cut();
  }

  /** Until `bringBack`. */
  kill({ losesPower }: { readonly losesPower: boolean }): void {
    const { cluster } = this;
    for (const node of cluster.nodes) {
      cluster.held.add(node);
      if (losesPower) cluster.powerOff(node);
      else cluster.kill(node);
    }
  }

  /** Until `bringBack`. Its connections stay open, and it then handles the requests that have waited. */
  freeze(): void {
    this.#faults.end();
    this.#isFrozen = true;
    for (const { machine } of this.cluster.nodes) machine.pause();
  }

  bringBack(): void {
    const { cluster } = this;
    if (this.#isFrozen) for (const { machine } of cluster.nodes) machine.resume();
    this.#isFrozen = false;
    if (this.#isCutOff) cluster.simulation.fabric.healAll();
    this.#isCutOff = false;
    cluster.held.clear();
    for (const node of cluster.nodes) cluster.keepRunning(node);
  }

  check(): void {
    if (this.#disagreement !== undefined) throw this.#disagreement;
    const { unexpectedStop, internalErrors } = this.cluster;
    const [lines] = [this.cluster, this.#context.cluster]
      .flatMap(({ nodes }) => nodes.flatMap((node) => node.lines))
      .filter(({ message }) => message.includes('unexpected error'));
    const fault = unexpectedStop?.message ?? (internalErrors[0] ?? lines)?.fields;
    if (fault !== undefined)
      throw new Violation('nodes have no internal errors', JSON.stringify(fault));
  }

  #cut(): void {
    const { fabric } = this.cluster.simulation;
    for (const { name: here } of this.#context.cluster.nodes) {
      for (const { name: there } of this.cluster.nodes) {
        fabric.cut(here, there);
        fabric.cut(there, here);
      }
    }
  }
}
