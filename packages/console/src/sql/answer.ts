/** Asks the SQL service as the console's user, and makes of its result what the page shows. */
import { PassThrough } from 'node:stream';
import { HttpError } from '@odradek/rest';
import {
  type Cell,
  jsonTextOf,
  type Progress,
  type Result,
  SqlClient,
  SqlError,
  type SqlType,
  type Summary,
  typeText,
} from '@odradek/sql';
import * as z from 'zod/mini';
import type { Session } from '../sessions/session.ts';

export const sqlQuery = z.object({
  statement: z.string(),
  timeZone: z.string(),
  badRecords: z.enum(['fail', 'skip']),
});

export type SqlStep =
  | ({ readonly type: 'progress' } & Progress)
  | { readonly type: 'failure'; readonly message: string; readonly position: number | undefined }
  | ({ readonly type: 'answer' } & Answer);

export interface Answer {
  readonly command: Result['command'];
  readonly columns: readonly AnswerColumn[];
  readonly rows: readonly (readonly (string | null)[])[];
  /** `undefined` if the query had more rows, and was stopped. */
  readonly summary: Summary | undefined;
}

export interface AnswerColumn {
  readonly name: string;
  readonly type: string;
  readonly role: 'number' | 'time' | 'label';
}

const ROWS_MAX = 1000;
const TEXT_LENGTH_MAX = 2000;
const ANSWER_LENGTH_MAX = 8 * 1024 * 1024;
const numbers = /^(?:tinyint|smallint|integer|u?bigint|hugeint|float|double|decimal)$/;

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
  const steps = new PassThrough({ objectMode: true });
  const onProgress = (progress: Progress): void => {
    if (!steps.writableNeedDrain) steps.write({ type: 'progress', ...progress } satisfies SqlStep);
  };
  sqlClientOf(session)
    .run(statement, { ...options, ...restrictionsOf(session), signal, onProgress })
    .then(answerOf)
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
  const rows: (string | null)[][] = [];
  const described = columns.map(({ name, type }) => ({
    name,
    type: typeText(type),
    role: roleOf(type),
  }));
  await using _batches = batches;
  for (let length = 0, next = await batches.next(); ; next = await batches.next()) {
    if (next.done) return { command, columns: described, rows, summary: next.value };
    for (const cells of next.value) {
      if (rows.length === ROWS_MAX || length > ANSWER_LENGTH_MAX)
        return { command, columns: described, rows, summary: undefined };
      const row = columns.map(({ type }, index) => textOf(cells[index] ?? null, type));
      length += row.reduce((sum, text) => sum + (text?.length ?? 0), 0);
      rows.push(row);
    }
  }
}

function roleOf({ kind }: SqlType): AnswerColumn['role'] {
  if (numbers.test(kind)) return 'number';
  return kind === 'date' || kind.startsWith('timestamp') ? 'time' : 'label';
}

function textOf(cell: Cell, type: SqlType): string | null {
  if (cell === null) return null;
  const text = typeof cell === 'object' ? jsonTextOf(cell, type) : String(cell);
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text;
}
