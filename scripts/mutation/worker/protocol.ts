/** The messages between the command and its worker processes. */

/** A worker gets this first. */
export interface Setup {
  /** Stryker's output, by the URL of its source. */
  readonly sources: Readonly<Record<string, string>>;
  /** Absolute paths. */
  readonly testFiles: readonly string[];
}

export type Request =
  /** Runs each test without a mutant. Only as a worker's first request. */
  | { readonly type: 'survey' }
  /** Runs the tests in this order, until one fails. */
  | { readonly type: 'trial'; readonly mutantId: number; readonly tests: readonly PlannedTest[] };

/** A test, and what it took without a mutant. */
export interface TestProfile {
  readonly file: string;
  readonly index: number;
  readonly name: string;
  readonly cpuMs: number;
  /** How long it waited with nothing to do. Unlike its duration, that hardly grows with load. */
  readonly idleMs: number;
  /** For the modules that its file is the first to import, and those before. */
  readonly loadCpuMs: number;
}

export interface PlannedTest extends TestProfile {
  /** How often it reached the mutant's place. */
  readonly hitCount: number;
}

export interface Survey {
  /** `hits` is indexed by the id of the mutant. */
  readonly tests: readonly (TestProfile & { readonly hits: Uint32Array })[];
  /** Mutants in code that runs once, when its module is loaded. */
  readonly staticIds: ReadonlySet<number>;
}

export interface Kill {
  readonly by: 'failure' | 'hit limit' | 'CPU limit' | 'idle limit' | 'crash';
  /** The name of the test, if it is known. */
  readonly test?: string;
  readonly detail?: string;
}

export interface Response {
  readonly survey?: Survey;
  readonly kill?: Kill;
  /** Work of an earlier test may go on in it, or it has grown too large. */
  readonly isSpent: boolean;
  /** Of the process so far. */
  readonly cpuMs: number;
}

/** Precedes the process's CPU time on standard error, when the watchdog ends it. */
export const CPU_LIMIT_MARK = 'CPU limit reached at ms: ';
