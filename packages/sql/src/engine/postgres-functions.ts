/** Defines the macros for the calls of PostgreSQL's functions in one text. */
import type { Parameter } from '../model/session.ts';
import { SqlError } from '../model/sql-error.ts';
import { macrosFor } from '../postgres/functions/index.ts';
import type { Database } from './database.ts';
import type { Text } from './text.ts';

/** Returns the text that calls them. */
export async function withPostgresFunctions(
  database: Database,
  text: Text,
  parameters: readonly Parameter[],
): Promise<Text> {
  const isAscii = Buffer.byteLength(text.value) === text.value.length;
  const byteAt = (index: number) =>
    isAscii ? index : Buffer.byteLength(text.value.slice(0, index));
  try {
    const { edits, macros } = macrosFor(text.value, parameters);
    if (macros.length === 0) return text;
    await database.run(macros.join(';'));
    return text.edited(
      edits.map((edit) => ({ ...edit, start: byteAt(edit.start), end: byteAt(edit.end) })),
    );
  } catch (error) {
    if (!(error instanceof SqlError) || error.position === undefined) throw error;
    throw new SqlError(error.code, error.message, text.originalIndex(byteAt(error.position)));
  }
}
