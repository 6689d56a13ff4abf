/** The lines with which `POST /query` answers. An empty line only shows that the service is alive. */
import type { Progress, Result, Summary } from './session.ts';
import type { Failure } from './sql-error.ts';
import type { Cell } from './types.ts';

/** The last one is `summary` or `error`. */
export type QueryEvent =
  | ({ readonly type: 'columns' } & Pick<Result, 'command' | 'columns'>)
  | ({ readonly type: 'progress' } & Progress)
  | {
      readonly type: 'rows';
      readonly rows: readonly (readonly Cell[])[];
      readonly cursor?: string | undefined;
    }
  | { readonly type: 'warning'; readonly message: string }
  | { readonly type: 'parquet'; readonly base64: string }
  | ({ readonly type: 'summary' } & Summary)
  | ({ readonly type: 'error' } & Failure);

export const HEARTBEAT_MS = 10_000;
