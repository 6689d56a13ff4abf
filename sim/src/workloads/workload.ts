/**
 * The definition of a workload: what clients do with a cluster during faults, and what must be true
 * afterwards.
 */
import type { Cluster } from '../cluster/cluster.ts';
import type { Probes } from '../cluster/probes.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import type { FaultType } from '../faults/faults.ts';
import type { Topics } from '../witness/topics.ts';
import type { Witness } from '../witness/witness.ts';

/** Small segments, so that logs roll often. */
export const SMALL_SEGMENTS: Readonly<Record<string, string>> = {
  'internal.segment.bytes': '40000',
};

/** The environment of a workload. */
export interface WorkloadContext {
  readonly cluster: Cluster;
  readonly random: SimulatedRandom;
  readonly probes: Probes;
  readonly witness: Witness;
  /** The expected records of each partition. */
  readonly topics: Topics;
  /** True once no new work may be started. */
  readonly isOver: boolean;
  /** Whether this seed's faults include power losses, after which fewer guarantees hold. */
  readonly losesPower: boolean;
}

export interface Workload {
  readonly name: string;
  /** Override the simulation's settings. */
  readonly settings: Readonly<Record<string, string>>;
  readonly faults: readonly FaultType[];
  /**
   * The workload's members have sessions with a coordinator. An isolated coordinator that was
   * replaced may still answer them, so no faults cut single links.
   */
  readonly hasSessions?: boolean;
  /** The time of day at the start. With it, the clocks of all machines agree exactly. */
  startMs?(random: SimulatedRandom): number;
  /** Starts a run. */
  begin(context: WorkloadContext): RunningWorkload;
}

export interface RunningWorkload {
  /** Runs before the faults start. */
  setup(): Promise<void>;
  /** Runs until the context is over, and then finishes its work. */
  run(): Promise<void>;
  /** Runs after the faults and `run` have ended, and again after a clean restart. */
  check(): Promise<void>;
}
