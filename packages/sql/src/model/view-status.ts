/** What `GET /views` and `SHOW VIEWS` tell of a view. It survives `JSON.stringify`, which leaves out what is unknown. */
import type { Severity } from '@odradek/world/problems';

/** A `table` is a materialized view. */
export type ViewKind = 'table' | 'stream';

/**
 * | state | meaning |
 * |---|---|
 * | `running` | workers have all its tasks |
 * | `replacing` | `CREATE OR REPLACE` has not finished, and nothing else is amiss |
 * | `starting` | workers are sharing out its tasks |
 * | `waiting` | no worker has it |
 * | `stalled` | a worker has it, but cannot work |
 * | `retrying` | it has failed, and the workers try again |
 * | `failed` | it has failed, and waits for `RESUME` or a new version |
 * | `unknown` | the cluster did not tell |
 */
export type ViewState =
  | 'running'
  | 'replacing'
  | 'starting'
  | 'waiting'
  | 'stalled'
  | 'retrying'
  | 'failed'
  | 'paused'
  | 'dropping'
  | 'unknown';

export interface ViewStatus {
  readonly name: string;
  readonly kind: ViewKind;
  /** The user who wrote its present version. */
  readonly owner: string;
  readonly state: ViewState;
  /** A view that runs may have one too: that of a single worker, or of its replacement. */
  readonly error?: string | undefined;
  /** What the `error` is. A service of release 0.4.0 has only the text. */
  readonly problem?: ViewProblem | undefined;
  /** What may make its rows other than expected, although it works. */
  readonly warning?: string | undefined;
  /** The same for the `warning`. */
  readonly warningProblem?: ViewProblem | undefined;
  readonly counts?: ViewCounts | undefined;
  /** The version that is to take over. */
  readonly replacement?:
    | { readonly statement: string; readonly lag?: number | undefined }
    | undefined;
  readonly inputs: readonly string[];
  readonly topic: string;
  readonly rejectedTopic?: string | undefined;
  /** Also the prefix of its internal topics. */
  readonly group: string;
  /** The `host:port` of each worker that has it. */
  readonly workers: readonly string[];
  readonly statement: string;
}

export interface ViewProblem {
  /** Such as `view.field-missing`. */
  readonly code: string;
  readonly severity: Severity;
  readonly advice: string;
  /** Such as `{ topic: 'orders', field: 'price' }`. The list of problems names them for each code. */
  readonly details: Readonly<Record<string, string | number>>;
}

/** As of the last commit. */
export interface ViewCounts {
  /** The offsets of its inputs that are not processed. */
  readonly lag: number;
  /** The same for the topics between its stages. */
  readonly internalLag: number;
  readonly stateBytes: number;
  readonly lateCount: number;
  readonly badCount: number;
  readonly watermarkMs?: number | undefined;
}

/** As statements write them. */
export const kindWords = { table: 'MATERIALIZED VIEW', stream: 'STREAM' } as const;
