/**
 * Defines suites, and counts the results of their checks: passed, failed, known failure, or skipped
 * because something is missing on this machine.
 */

import type { NodeKind } from './brokers/nodes.ts';
import { type LaterChecks, shortReason } from './later.ts';
import type { Selection } from './selection.ts';

export interface Suite {
  readonly name: string;
  /** What it means if the suite passes, in one line. */
  readonly proves: string;
  /**
   * The packages and other paths that it tests, for `npm run affected`. What its own files import,
   * and what `layers.ts` lets these packages import, counts too.
   */
  readonly inputs: readonly string[];
  /**
   * What `.ci/run` runs, if that is not the whole suite in one process: for each process, the words
   * of `--only` with commas between them. An empty list leaves the suite to the proofs.
   */
  readonly ciParts?: readonly string[];
  /** Does more with `--all`, as in `npm run proofs`. */
  readonly hasLongRun?: boolean;
  /** Divides a long run of seeds into several proofs, so that an interruption loses only one of them. */
  readonly proofSeeds?: { readonly count: number; readonly countPerProof: number };
  run(score: Score, options: SuiteOptions): Promise<void>;
}

export interface SuiteOptions {
  /** The broker under test: ours, or Apache Kafka to check the tests. */
  readonly target: NodeKind;
  /** Selects clients, classes or other parts. A word that selects nothing fails the run. */
  readonly only: Selection;
  /** The words of `--only`, unchecked, to pass on to another program. */
  readonly words: readonly string[];
  /** Includes long tests. */
  readonly all: boolean;
  /** Updates the list of known failures, and the recorded answers of Apache Kafka. */
  readonly record: boolean;
  /** For suites with random actions: how many, and their seed. */
  readonly actions: number | undefined;
  readonly seed: number | undefined;
}

export class Score {
  readonly #write: (line: string) => void;
  readonly #known: LaterChecks;
  passed = 0;
  failed = 0;
  readonly failures: string[] = [];
  readonly notRun: string[] = [];
  /** Known failures with their reasons. */
  readonly later: Map<string, string> = new Map<string, string>();
  /** The shortened reasons of all failures. */
  readonly reasons: Map<string, string> = new Map<string, string>();

  constructor(write: (line: string) => void, known: LaterChecks = new Map<string, string>()) {
    this.#write = write;
    this.#known = known;
  }

  pass(check: string): void {
    this.passed++;
    const news = this.#known.has(check) ? ' (passes now: it can leave later.tsv)' : '';
    this.#write(`  ok      ${check}${news}`);
  }

  fail(check: string, why: string): void {
    const reason = this.#known.get(check);
    this.reasons.set(check, reason ?? shortReason(why));
    if (reason !== undefined) {
      this.later.set(check, reason);
      this.#write(`  later   ${check}: ${reason}`);
      return;
    }
    this.failed++;
    this.failures.push(`${check}: ${why}`);
    this.#write(`  FAILED  ${check}: ${why}`);
  }

  /** Counts a check that cannot run on this machine. */
  skip(check: string, missing: string): void {
    this.notRun.push(`${check}: ${missing}`);
    this.#write(`  not run ${check}: ${missing}`);
  }

  say(line: string): void {
    this.#write(`  ${line}`);
  }

  /** Runs a check, which fails by throwing. */
  async check(name: string, body: () => Promise<void>): Promise<void> {
    try {
      await body();
      this.pass(name);
    } catch (error) {
      this.fail(name, error instanceof Error ? error.message : String(error));
    }
  }
}
