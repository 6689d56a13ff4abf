/**
 * Runs a range of seeds and prints the results: for each failure the command that repeats it and
 * the minimal faults, and at the end the probes and marks that were never reached.
 */

import { Probes } from './cluster/probes.ts';
import {
  type AnyWorkload,
  type FoundCase,
  type Outcome,
  printedPlan,
  runTrial,
  runTwice,
  shrunk,
  type TrialRun,
} from './explore.ts';
import { keeperOf, MarkCounts } from './marks.ts';
import { printedShape, type Shape } from './shapes.ts';

export interface ExplorerOptions {
  readonly from: number;
  readonly to: number;
  readonly workloads: readonly AnyWorkload[];
  /** Further runs with their own workloads and clusters. */
  readonly further?: readonly FurtherRun[];
  /** Known failures of the past, which run last. */
  readonly cases: readonly FoundCase[];
  readonly shapeOf: (seed: number) => Shape;
  /** Runs each seed only once, without comparing traces. */
  readonly once: boolean;
  /** Prints each event. Each seed then runs only once. */
  readonly trace: boolean;
  readonly probes: boolean;
  /** Prints how many runs have reached each mark, and the marks that none has. */
  readonly marks?: boolean;
  /** A mark counts as a failure if neither these runs nor other tests reach it. */
  readonly keepsMarks?: boolean;
  /** Whether to search for the minimal faults, which takes many more runs. */
  readonly shrink: boolean;
  readonly print: (line: string) => void;
}

export interface FurtherRun {
  readonly seed: number;
  readonly workload: AnyWorkload;
  readonly shape: Shape;
}

/** Prints the progress after this many seeds. */
const PROGRESS_EVERY = 10;

export class Explorer {
  readonly #options: ExplorerOptions;
  readonly #probes = new Probes();
  readonly #marks = new MarkCounts();
  #failureCount = 0;
  #eventCount = 0;
  #escaped: Error | undefined;

  constructor(options: ExplorerOptions) {
    this.#options = options;
  }

  /** An unhandled rejection, which would end a real process. */
  escaped(reason: unknown): void {
    this.#escaped ??= reason instanceof Error ? reason : new Error(String(reason));
  }

  /** Returns the number of failed seeds. */
  async run(): Promise<number> {
    const { from, to, print } = this.#options;
    const { workloads, shapeOf, further = [] } = this.#options;
    for (let seed = from; seed <= to; seed += 1) {
      const workload = workloads[seed % workloads.length];
      if (workload !== undefined) await this.#play({ seed, workload, shape: shapeOf(seed) });
      const done = seed - from + 1;
      if (done % PROGRESS_EVERY === 0 && seed < to) {
        print(`${done} of ${to - from + 1} seeds, ${this.#failureCount} failed`);
      }
    }
    for (const each of further) await this.#play(each);
    for (const each of this.#options.cases) await this.#playCase(each);
    if (this.#options.keepsMarks) this.#checkMarks();
    this.#printSummary();
    return this.#failureCount;
  }

  async #play({ seed, workload, shape }: FurtherRun): Promise<void> {
    const { from, to, once, trace, print } = this.#options;
    const run: TrialRun = { seed, workload, ...shape };
    const outcome = await (trace || once
      ? runTrial({ ...run, ...(trace ? { write: print } : {}) })
      : runTwice(run));
    if (from === to) {
      print(`seed ${seed} ${workload.name}: ${outcome.eventCount} events, hash ${outcome.hash}`);
      print(printedPlan(outcome.plan));
    }
    const options = `--seed ${seed} --workload ${workload.name}${printedShape(shape)}`;
    this.#marks.add(outcome.marks, options);
    const failure = this.#failureOf(outcome);
    if (failure === undefined) return;
    print(`seed ${seed} failed: ${failure.stack ?? failure.message}`);
    print(`repeat: npm run sim -- ${options}`);
    if (trace || !this.#options.shrink) return;
    const least = await shrunk(run, outcome.plan, failure);
    print(`with these faults only:\n${printedPlan(least)}`);
    this.#escaped = undefined;
  }

  async #playCase({ about, ...run }: FoundCase): Promise<void> {
    const outcome = await (this.#options.once ? runTrial(run) : runTwice(run));
    this.#marks.add(outcome.marks, `found: ${run.workload.name}, seed ${run.seed}`);
    const failure = this.#failureOf(outcome);
    if (failure === undefined) return;
    const { print } = this.#options;
    print(`again: ${about}: ${failure.stack ?? failure.message}`);
    print(`sim/src/found.ts: ${run.workload.name}, seed ${run.seed}`);
  }

  #failureOf({ probes, eventCount, failure }: Outcome): Error | undefined {
    this.#probes.add(probes);
    this.#eventCount += eventCount;
    // Other errors may only be a consequence of the unhandled rejection.
    const found = this.#escaped ?? failure;
    this.#escaped = undefined;
    if (found !== undefined) this.#failureCount += 1;
    return found;
  }

  #checkMarks(): void {
    for (const mark of this.#marks.unreached) {
      if (keeperOf(mark) !== '--found') continue;
      this.#failureCount += 1;
      this.#options.print(`no run reaches the mark "${mark}": see "Marks" in sim/README.md`);
    }
  }

  #printMarks(): void {
    const { print } = this.#options;
    for (const line of this.#marks.lines) print(line);
    for (const mark of this.#marks.unreached)
      print(`not reached: ${mark} (left to ${keeperOf(mark)})`);
  }

  #printSummary(): void {
    const { from, to, further = [], cases, probes, print } = this.#options;
    const count = to - from + 1 + further.length;
    const more = cases.length > 0 ? ` and ${cases.length} cases` : '';
    print(`${count} seeds${more}, ${this.#failureCount} failed, ${this.#eventCount} events`);
    if (this.#options.marks) this.#printMarks();
    if (!probes) return;
    for (const line of this.#probes.lines) print(line);
    const missed = this.#probes.neverReached;
    if (missed.length > 0) print(`never reached: ${missed.join('; ')}`);
  }
}
