/** Asks the SQL service as the console's user, and makes of its result what the page shows. */
import { PassThrough } from 'node:stream';
import { HttpError } from '@odradek/rest';
import { type Progress, type Result, SqlClient, SqlError, type Summary } from '@odradek/sql';
import * as z from 'zod/mini';
import type { Session } from '../sessions/session.ts';
import { type AnswerColumn, type AnswerRow, lengthOf, shownColumn, shownRow } from './cells.ts';
import { follow, type LiveStep } from './live.ts';

export const sqlQuery = z.object({
  statement: z.string(),
  timeZone: z.string(),
  badRecords: z.enum(['fail', 'skip']),
});

export type SqlStep =
  | ({ readonly type: 'progress' } & Progress)
  | { readonly type: 'failure'; readonly message: string; readonly position: number | undefined }
  | { readonly type: 'warning'; readonly message: string }
  | LiveStep
  | ({ readonly type: 'answer' } & Answer);

export interface Answer {
  readonly command: Result['command'];
  readonly columns: readonly AnswerColumn[];
  readonly rows: readonly AnswerRow[];
  /** `undefined` if the query had more rows, and was stopped. */
  readonly summary: Summary | undefined;
}

const ROWS_MAX = 1000;
const ANSWER_LENGTH_MAX = 8 * 1024 * 1024;
/** That wait for a page which does not read. */
const WARNINGS_MAX = 100;

export function sqlClientOf({ options, user }: Session): SqlClient {
  if (options.sql !== undefined) return new SqlClient({ ...options.sql, auth: user?.login });
  throw new HttpError(404, 'This console has no SQL service.');
}

/** The console's own masks and its read-only mode hold, whatever the service has. */
export function restrictionsOf({ options }: Session) {
  return { maskedFields: options.maskedFields, isReadOnly: options.isReadOnly };
}

/** The last step is the answer or a failure. */
export function sqlSteps(
  session: Session,
  { statement, ...options }: z.infer<typeof sqlQuery>,
  signal: AbortSignal,
): AsyncIterable<SqlStep> {
  const steps = new PassThrough({ objectMode: true, highWaterMark: 2 });
  const onProgress = (progress: Progress): void => {
    if (!steps.writableNeedDrain) steps.write({ type: 'progress', ...progress } satisfies SqlStep);
  };
  const onWarning = (message: string): void => {
    if (steps.writableLength < WARNINGS_MAX)
      steps.write({ type: 'warning', message } satisfies SqlStep);
  };
  sqlClientOf(session)
    .run(statement, { ...options, ...restrictionsOf(session), signal, onProgress, onWarning })
    .then((result) => (result.command === 'SUBSCRIBE' ? follow(result, steps) : answerOf(result)))
    .then(
      (answer) => steps.end({ type: 'answer', ...answer } satisfies SqlStep),
      (error: unknown) => {
        const message = error instanceof Error ? error.message : String(error);
        const position = error instanceof SqlError ? error.position : undefined;
        steps.end({ type: 'failure', message, position } satisfies SqlStep);
      },
    );
  return steps;
}

export async function answerOf({ command, columns, batches }: Result): Promise<Answer> {
  const rows: AnswerRow[] = [];
  const described = columns.map(shownColumn);
  await using _batches = batches;
  for (let length = 0, next = await batches.next(); ; next = await batches.next()) {
    if (next.done) return { command, columns: described, rows, summary: next.value };
    for (const cells of next.value) {
      if (rows.length === ROWS_MAX || length > ANSWER_LENGTH_MAX)
        return { command, columns: described, rows, summary: undefined };
      const row = shownRow(cells, columns);
      length += lengthOf(row);
      rows.push(row);
    }
  }
}
