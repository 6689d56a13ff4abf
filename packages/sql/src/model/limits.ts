/** What the queries of a service may use. All but `queriesMax` apply to each query. */
export interface Limits {
  readonly timeMsMax: number;
  readonly memoryBytesMax: number;
  readonly spillBytesMax: number;
  /** How many run at a time. A few more wait for their turn. */
  readonly queriesMax: number;
}
