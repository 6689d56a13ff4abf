/**
 * Runs seeds twice. If the two traces differ, something besides the seed affects the run, which is
 * an error. Failures are reported with a command that repeats them.
 */

import type { Mark } from '@odradek/world/marks';
import { watchCompositeSignals } from '../heap/composite-signals.ts';
import { Violation } from './checkers/violation.ts';
import type { Probes } from './cluster/probes.ts';
import { Trace } from './engine/trace.ts';
import { type Plan, printedFault } from './faults/faults.ts';
import { OperationsTrial, type OperationsWorkload } from './operations/trial.ts';
import { SickNodeTrial, type SickNodeWorkload } from './sickness/trial.ts';
import { SizedDisksTrial, type SizedDisksWorkload } from './sized-disks/trial.ts';
import { Trial } from './trial.ts';
import type { Workload } from './workloads/workload.ts';

export type AnyWorkload = Workload | OperationsWorkload | SizedDisksWorkload | SickNodeWorkload;

export interface Outcome {
  readonly seed: number;
  readonly workload: string;
  readonly hash: string;
  readonly eventCount: number;
  readonly plan: Plan;
  readonly probes: Probes;
  readonly marks: ReadonlySet<Mark>;
  readonly failure: Error | undefined;
}

export interface TrialRun {
  readonly seed: number;
  readonly workload: AnyWorkload;
  readonly nodeCount?: number;
  readonly controllerCount?: number;
  readonly faultMs?: number;
  readonly faultTypes?: readonly string[];
  readonly plan?: Plan;
  readonly write?: (line: string) => void;
}

export interface FoundCase extends TrialRun {
  /** What was wrong. */
  readonly about: string;
}

/** Runs a seed once. Errors are part of the result. */
export async function runTrial({ write, ...run }: TrialRun): Promise<Outcome> {
  using _signals = watchCompositeSignals();
  const trace = new Trace(write === undefined ? {} : { write });
  const { seed, workload } = run;
  const trial = trialOf(run, trace);
  let failure: Error | undefined;
  try {
    await trial.run();
  } catch (error) {
    failure = error instanceof Error ? error : new Error(String(error));
  }
  return {
    seed,
    workload: workload.name,
    hash: trace.hash,
    eventCount: trace.count,
    plan: trial.plan,
    probes: trial.probes,
    marks: trace.marks,
    failure,
  };
}

function trialOf(run: TrialRun, trace: Trace): Pick<Trial, 'plan' | 'probes' | 'run'> {
  const { workload } = run;
  if ('begin' in workload) return new Trial({ ...run, workload, trace });
  if ('actionTypes' in workload) return new OperationsTrial({ ...run, workload, trace });
  if (workload.name === 'sick-node') return new SickNodeTrial({ ...run, trace });
  return new SizedDisksTrial({ ...run, trace });
}

/** Runs a seed twice. */
export async function runTwice(run: TrialRun): Promise<Outcome> {
  const first = await runTrial(run);
  const second = await runTrial(run);
  if (first.hash === second.hash) return first;
  const parts = await firstDifference(run);
  const failure = new Error(`two runs of one seed differ, first at ${parts}`);
  return { ...first, failure: first.failure ?? failure };
}

/** Runs the seed twice more, and compares the traces in memory. */
async function firstDifference(run: TrialRun): Promise<string> {
  const lines: string[][] = [[], []];
  for (const kept of lines) {
    await runTrial({ ...run, write: (line) => void kept.push(line) });
  }
  const [one = [], other = []] = lines;
  const index = one.findIndex((line, at) => line !== other[at]);
  if (index < 0) return 'a line that two further runs did not show';
  return `line ${index + 1}:\n  ${one[index]}\n  ${other[index] ?? 'nothing'}`;
}

/** Removes all faults that are not needed for the failure. A violation must stay of its kind. */
export async function shrunk(run: TrialRun, plan: Plan, original?: Error): Promise<Plan> {
  let least = plan;
  for (const fault of plan) {
    const without = least.filter((other) => other !== fault);
    const { failure } = await runTrial({ ...run, plan: without });
    const isSame = original === undefined || kindOf(failure) === kindOf(original);
    if (failure !== undefined && isSame) least = without;
  }
  return least;
}

function kindOf(failure: Error | undefined): string | undefined {
  return failure instanceof Violation ? failure.promise.replaceAll(/\d+/g, '') : undefined;
}

export function printedPlan(plan: Plan): string {
  return plan.map((fault) => `  ${printedFault(fault)}`).join('\n');
}
