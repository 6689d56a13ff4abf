/** The limits of one gateway that its callers can meet. The manual lists them. */
const MIB = 1024 * 1024;

export const limits = {
  connections: 20_000,
  /** Callers with different credentials. */
  sessions: 1000,
  consumers: 500,
  queues: 500,
  /** Topics that are read by cursor or pushed, counted for each user and format. */
  feeds: 500,
  subscriptions: 100,
  eventStreams: 10_000,
  produceStreams: 256,
  /** In one request, and in all that wait for the brokers. Small ones take far more memory than their bodies. */
  requestRecords: 100_000,
  waitingRecords: 500_000,
  /** In one cursor, which must fit into a header. */
  partitions: 1000,
  /** Of one response with records, unless a single record is larger. */
  responseBytes: 4 * MIB,
  /** Of one record in a produce stream, as of any body. */
  recordBytes: 4 * MIB,
  subscriptionBytes: 4 * MIB,
  /** The memory for idempotency keys. */
  keyBytes: 256 * MIB,
  waitMs: 60_000,
  /** A viewer that takes no data for so long is disconnected. */
  stalledMs: 30_000,
  consumerIdleMs: 300_000,
  ticketSeconds: 3600,
} as const;

export const listenerOptions = {
  connectionsMax: limits.connections,
  hasStreamedRequests: true,
} as const;
