/** The server's messages that have several fields. Spec: PostgreSQL's manual, "Message Formats". */
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { Column } from '../model/types.ts';
import type { Writer } from './bytes.ts';
import type { Format } from './values/results.ts';
import { modifierOf, postgresTypeOf } from './values/types.ts';

const COLUMNS_MAX = 32_767;

/** A client has cached the columns of a prepared statement, and they are others now. */
export class ChangedColumnsError extends SqlError {
  constructor() {
    // Drivers know the first sentence, or the routine in `writeError`, and prepare again.
    super(
      sqlStates.notSupported,
      'cached plan must not change result type. The columns have changed: prepare the statement again.',
    );
  }
}

/** `text` is what the error's position refers to. */
export function writeError(
  out: Writer,
  severity: 'ERROR' | 'FATAL',
  error: SqlError,
  text = '',
): void {
  const fields = [`S${severity}`, `V${severity}`, `C${error.code}`, `M${error.message}`];
  // The protocol counts code points, from 1.
  if (error.position !== undefined) {
    fields.push(`P${Array.from(text.slice(0, error.position)).length + 1}`);
  }
  if (error instanceof ChangedColumnsError) fields.push('RRevalidateCachedQuery');
  writeFields(out.begin('E'), fields);
}

export function writeWarning(out: Writer, message: string): void {
  writeFields(out.begin('N'), ['SWARNING', 'VWARNING', 'C01000', `M${message}`]);
}

/** RowDescription, or NoData. */
export function writeColumns(
  out: Writer,
  columns: readonly Column[],
  formats: readonly Format[],
): void {
  if (columns.length === 0) return out.begin('n').end();
  out.begin('T').int16(columnCountOf(columns));
  for (const [index, { name, type }] of columns.entries()) {
    const { oid, size } = postgresTypeOf(type);
    // No table and no column of it: with them, drivers would ask the catalog for more.
    out.string(name).int32(0).int16(0);
    out.int32(oid).int16(size).int32(modifierOf(type));
    out.int16(formats[index] === 'binary' ? 1 : 0);
  }
  out.end();
}

export function columnCountOf({ length }: readonly Column[]): number {
  if (length <= COLUMNS_MAX) return length;
  throw new SqlError(
    sqlStates.limitExceeded,
    `The result has ${length} columns, and PostgreSQL's protocol allows ${COLUMNS_MAX}.`,
  );
}

function writeFields(out: Writer, fields: readonly string[]): void {
  for (const field of fields) out.string(field);
  out.byte(0).end();
}
