/** `@odradek/sql`: asks the SQL service of a cluster. */
export { SqlError, type SqlState } from './model/sql-error.ts';
export type { Cell, Column, SqlType } from './model/types.ts';
