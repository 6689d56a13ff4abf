/** What the service and an engine process tell each other. An engine works on one task at a time. */
import type { PlainView, PlainViews, UsedView } from '../catalog/plain-views.ts';
import type { CatalogChange } from '../catalog/stored-catalog.ts';
import type { ViewShape } from '../catalog/stored-view.ts';
import type { Access } from '../model/access.ts';
import type { Limits } from '../model/limits.ts';
import type {
  ConnectionFacts,
  Description,
  Parameter,
  Progress,
  Result,
  Snapshot,
  Summary,
} from '../model/session.ts';
import type { Failure } from '../model/sql-error.ts';
import type { Cell, Column } from '../model/types.ts';
import type { Plan } from '../views/plan/plan.ts';
import type { Row } from '../views/values/value.ts';

export interface Task {
  readonly goal: 'description' | 'rows' | 'parquet';
  readonly statement: string;
  readonly parameters: readonly Parameter[];
  readonly timeZone: string;
  readonly badRecords: 'fail' | 'skip';
  readonly resumable?: boolean | undefined;
  readonly cursor?: string | undefined;
  readonly user: string;
  readonly snapshot?: Snapshot | undefined;
  readonly connection?: ConnectionFacts | undefined;
  /** The session's name for the database. */
  readonly database: string | undefined;
  readonly access: Access;
  /** The columns of `CREATE TABLE`, by topic. */
  readonly declared: ReadonlyMap<string, readonly Column[]>;
  readonly views: ReadonlyMap<string, ViewShape>;
  readonly plainViews: PlainViews;
  /** Of the view that the statement replaces. */
  readonly formerPlan: Plan | undefined;
  readonly maskRules: readonly string[];
  readonly limits: Limits;
  /** For this task alone. It exists, and is the only place where DuckDB may write. */
  readonly directory: string;
}

/** The rows of a materialized view that have these keys. `undefined` if its workers cannot tell. */
export type LookUp = (view: string, keys: readonly Row[]) => Promise<readonly Row[] | undefined>;

/** What the service needs to store a view. */
export interface PlannedView {
  readonly plan: Plan;
  /** The inputs of which retention has deleted records. */
  readonly cutTopics: readonly string[];
  readonly warnings: readonly string[];
  readonly plainViews?: readonly UsedView[];
}

/** What the service needs to store a plain view. */
export type CheckedView = Pick<PlainView, 'columns' | 'inputs'>;

/** The records of an `INSERT`, in a file of the task's directory. */
export interface Staged {
  readonly topic: string;
  readonly directory: string;
  readonly byteCount: number;
  /** The size of the largest record. */
  readonly recordBytesMax: number;
}

/** `more` follows each part of a result that was passed on. `found` answers `look up`. */
export type ToEngine =
  | ({ readonly type: 'task' } & Task)
  | { readonly type: 'more' }
  | { readonly type: 'found'; readonly rows: readonly Row[] | undefined };

export type FromEngine =
  | { readonly type: 'ready' }
  | { readonly type: 'topic'; readonly topic: string }
  | { readonly type: 'look up'; readonly view: string; readonly keys: readonly Row[] }
  | ({ readonly type: 'progress' } & Progress)
  | Output
  | Ending;

/** The parts of a result, in this order. */
export type Output =
  | { readonly type: 'snapshot'; readonly snapshot: Snapshot }
  | ({ readonly type: 'head'; readonly command: Result['command'] } & Description)
  | { readonly type: 'change'; readonly change: CatalogChange }
  | ({ readonly type: 'plan' } & PlannedView)
  | ({ readonly type: 'staged' } & Staged)
  | ({ readonly type: 'checked' } & CheckedView)
  | {
      readonly type: 'rows';
      readonly rows: readonly (readonly Cell[])[];
      readonly cursor?: string | undefined;
    }
  | { readonly type: 'warning'; readonly message: string }
  | { readonly type: 'bytes'; readonly bytes: Uint8Array };

export type Ending =
  | { readonly type: 'done'; readonly summary: Summary; readonly isReusable: boolean }
  | { readonly type: 'failed'; readonly failure: Failure; readonly isReusable: boolean };
