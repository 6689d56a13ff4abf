/** What the JDBC connectors need of a database. Names are always quoted, and values are parameters. */
import type { Column, Rows } from '../sql/columns.ts';
import type { Kind } from './values.ts';

/** With its schema or database in front, if that is given. */
export type TableName = readonly string[];

export interface TableColumn {
  readonly name: string;
  /** As the database spells it. */
  readonly type: string;
}

export interface Write {
  readonly mode: 'insert' | 'upsert' | 'update' | 'delete';
  readonly table: TableName;
  readonly keys: readonly TableColumn[];
  readonly others: readonly TableColumn[];
  /** Each has the keys first. */
  readonly rows: readonly (readonly unknown[])[];
}

export interface Database extends Disposable {
  /** Whether a call of `write` is one statement, and so needs no transaction around it. */
  readonly writesAtomically?: boolean;
  quote(name: string): string;
  typeOf(kind: Kind, use: { readonly isKey: boolean; readonly scale: number }): string;
  /** For the default of a column, which cannot be a parameter. */
  literal(value: unknown): string;
  /** The condition that a time is before the current second, less a delay. */
  isPast(column: string, delaySeconds: number): string;
  /** Whether the error is the fault of a row. */
  isRefusal(error: unknown): boolean;
  run(sql: string): Promise<unknown>;
  write(write: Write): Promise<void>;
  select(sql: string, rowsMax: number): AsyncIterable<{ columns: readonly Column[]; rows: Rows }>;
  /** None if there is no such table. */
  columnsOf(table: TableName): Promise<readonly TableColumn[]>;
  tables(): Promise<readonly TableName[]>;
}

/** Exactly, or else in any case. */
export function findColumn<Named extends { readonly name: string }>(
  columns: readonly Named[],
  wanted: string,
): Named | undefined {
  return (
    columns.find(({ name }) => name === wanted) ??
    columns.find(({ name }) => name.toLowerCase() === wanted.toLowerCase())
  );
}

/** Drivers put their codes on errors. */
export function codeOf(error: unknown, property: string): string {
  return String(Reflect.get(Object(error), property));
}
