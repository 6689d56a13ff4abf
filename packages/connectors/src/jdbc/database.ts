/** What the JDBC connectors need of a database. Names are always quoted, and values are parameters. */
import type { Schema } from '@odradek/connect';
import type { Column, Rows } from '../sql/columns.ts';
import type { Kind } from './kinds.ts';
import type { SqlType } from './sql-type.ts';

/** With its schema or database in front, if that is given. */
export type TableName = readonly string[];

/** The comment of the tables that a sink has created, and may alter. Users may set or remove it. */
export const OWN_TABLE_COMMENT = 'Managed by Odradek Connect';

export interface Table {
  /** Another one if the table is created again, where the database tells that from altering it. */
  readonly id?: string | undefined;
  /** Whether it has `OWN_TABLE_COMMENT`. */
  readonly isOwn: boolean;
  readonly columns: readonly TableColumn[];
}

export interface TableColumn {
  readonly name: string;
  /** As the database spells it, without a length. */
  readonly typeName: string;
  readonly type: SqlType;
  /** The whole type, where a change of the column has to repeat it. */
  readonly declaration?: string;
  /** It takes some different texts for equal, such as `ab` and `AB`. */
  readonly mergesText?: boolean;
  /** `computed` takes no value at all, and `identity` none in an update. */
  readonly generated?: 'computed' | 'identity' | undefined;
  /** It may take null for the current time, as `TIMESTAMP NOT NULL` of MariaDB does. */
  readonly fillsNull?: boolean;
  /** It is part of the primary key. */
  readonly isPrimary: boolean;
  readonly allowsNull: boolean;
  /** It allows no null, and the database has no value for it. */
  readonly isRequired: boolean;
  /** One other than null. */
  readonly hasDefault: boolean;
}

/** What a column is to become. */
export interface ColumnChange {
  readonly column: TableColumn;
  /** Undefined if it keeps its type. */
  readonly declaration: string | undefined;
  readonly allowsNull: boolean;
  /** As a literal. */
  readonly default: string | undefined;
}

export interface ResultColumn extends Column {
  /** A time without a zone. */
  readonly isLocalTime?: boolean;
  /** A decimal that Java's driver calls NUMERIC. That of MySQL calls all of them DECIMAL. */
  readonly isNumeric?: boolean;
}

export interface Write {
  readonly mode: 'insert' | 'upsert' | 'update' | 'delete';
  readonly table: TableName;
  readonly keys: readonly TableColumn[];
  readonly others: readonly TableColumn[];
  /** Each has the keys first. */
  readonly rows: readonly (readonly unknown[])[];
  /** For an update: whether `write` has to count the rows that it finds. */
  readonly isCounted?: boolean;
}

export interface Database extends Disposable {
  /** Whether a call of `write` is one statement, and so needs no transaction around it. */
  readonly writesAtomically?: boolean;
  /** Whether a key may be in a write twice, and the order of its rows can change the result. */
  readonly needsEveryRow?: boolean;
  /** Whether a column stores a value as it is, whatever its type. */
  readonly keepsAnyValue?: boolean;
  /** Whether a table may have columns whose names differ only in case. */
  readonly hasCaseSensitiveColumns?: boolean;
  quote(name: string): string;
  typeOf(kind: Kind, use: { readonly isKey: boolean; readonly scale: number }): string;
  /** The type that the column had at its source, if this database has that. */
  exactTypeOf(schema: Schema): string | undefined;
  /** Reads a result of `typeOf` or `exactTypeOf`. */
  parseType(declaration: string): SqlType;
  /** The statement that creates a table with `OWN_TABLE_COMMENT`. `table` is quoted. */
  creation(table: string, definitions: string): string;
  /** The clauses of `ALTER TABLE` for a change, if the database can change columns. */
  alteration?(change: ColumnChange): string;
  /** For the default of a column, which cannot be a parameter. */
  literal(value: unknown): string;
  /** The condition that a time is before the current second, less a delay, which may be negative. */
  isPast(column: string, delaySeconds: number): string;
  /** Whether the error is the fault of a row. */
  isRefusal(error: unknown): boolean;
  /** The constraint that a refused row has broken, if it is one of these. */
  brokenConstraint(error: unknown): 'not null' | 'foreign key' | undefined;
  run(sql: string): Promise<unknown>;
  /** Returns the number of rows found if `isCounted`. */
  write(write: Write): Promise<number>;
  /** What to select instead of `ALIAS.*`, if that would lose digits. */
  exactColumns?(from: string, alias: string): Promise<string>;
  select(
    sql: string,
    rowsMax: number,
  ): AsyncIterable<{ columns: readonly ResultColumn[]; rows: Rows }>;
  /** Undefined if there is no such table. */
  describe(table: TableName): Promise<Table | undefined>;
  /** Whether a unique index has no other columns than these. Only where an upsert works without one. */
  hasUniqueIndex?(table: TableName, columns: readonly string[]): Promise<boolean>;
  /** Whether row security lets this kind of write find no row at all, which is no error. */
  hidesAllRows?(table: TableName, mode: 'update' | 'delete'): Promise<boolean>;
  /** Whether a table may keep its identity when it is truncated. */
  readonly truncatesUnseen?: boolean;
  /** The tables whose rows a foreign key deletes or changes with those of this one. */
  cascadesFrom(table: TableName): Promise<readonly string[]>;
  tables(): Promise<readonly ListedTable[]>;
}

interface ListedTable {
  readonly name: TableName;
  readonly isView: boolean;
  /** Its name without the schema would mean another table, or none. */
  readonly needsSchema?: boolean;
  /** Changes when the table is recreated or rebuilt, if the database tells that. */
  readonly identity?: string | undefined;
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

/** No key of the table fits the records from both before and after such a change. */
export const FORMER_KEY_ADVICE =
  "If the key of a captured table has changed and records with the former one are left, keep the new key and skip them: stop the connector, move its group's offsets to the end with odradek groups reset-offsets, empty its tables, resume, and run odradek connect snapshot for each";
