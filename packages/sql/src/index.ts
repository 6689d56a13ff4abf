/** `@odradek/sql`: asks the SQL service of a cluster. It loads neither DuckDB nor the service. */
export {
  type Change,
  type Changes,
  type QueryOptions,
  SqlClient,
  type SqlClientOptions,
  type SubscribeOptions,
} from './client/sql-client.ts';
export { type Argument, type Row, uniqueNames, type Value } from './client/values.ts';
export { jsonTextOf } from './model/cell-json.ts';
export type { Parameter, Progress, Result, StatementOptions, Summary } from './model/session.ts';
export { SqlError, type SqlState, sqlStates } from './model/sql-error.ts';
export { isSubscription, statementsOf, tokensOf } from './model/statements.ts';
export { type Cell, type Column, quotedName, type SqlType, typeText } from './model/types.ts';
export type {
  ViewCounts,
  ViewKind,
  ViewProblem,
  ViewState,
  ViewStatus,
} from './model/view-status.ts';
