/** The keys of one lookup in a view, and the rows that it may find. */
export const LOOK_UP_KEYS_MAX = 100;
export const LOOK_UP_ROWS_MAX = 10_000;

/** What the queries of a service may use. All but the two counts apply to each query. */
export interface Limits {
  readonly timeMsMax: number;
  readonly memoryBytesMax: number;
  readonly spillBytesMax: number;
  /** How many run at a time. A few more wait for their turn. */
  readonly queriesMax: number;
  /** How many subscriptions run at a time, 16 by default. More are refused. */
  readonly subscriptionsMax?: number | undefined;
}
