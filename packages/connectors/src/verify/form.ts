import type { Schema } from '@odradek/connect';

/** Gives equal texts for a cell and for an event's field if they mean the same. */
export interface Form {
  /** May throw for a cell that no event could have caused. */
  ofCell(text: string): string;
  /** For a value that is not null. Undefined if it has no certain meaning in such a column. */
  ofValue(value: unknown, schema: Schema | undefined): string | undefined;
}
