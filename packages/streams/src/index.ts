/**
 * Kafka Streams in TypeScript: streams and tables over Kafka's topics, processors, windows, joins, and
 * a driver for tests.
 */

export type { Database, OpenDatabase, Table } from './disk/database.ts';
export type { GlobalKTable } from './dsl/global-k-table.ts';
export type { Optimization } from './dsl/graph/graph.ts';
export type { CogroupedKStream } from './dsl/grouping/cogrouped-k-stream.ts';
export type { KGroupedStream } from './dsl/grouping/k-grouped-stream.ts';
export type { KGroupedTable } from './dsl/grouping/k-grouped-table.ts';
export type { SessionWindowedKStream } from './dsl/grouping/session-windowed-k-stream.ts';
export type { TimeWindowedKStream } from './dsl/grouping/time-windowed-k-stream.ts';
export type {
  SessionWindowedCogroupedKStream,
  TimeWindowedCogroupedKStream,
} from './dsl/grouping/windowed-cogrouped-k-stream.ts';
export type { KStream } from './dsl/k-stream.ts';
export type { KTable } from './dsl/k-table.ts';
export type {
  Consumed,
  Grouped,
  Joined,
  JoinedByForeignKey,
  JoinedTable,
  Materialized,
  MaterializedWindows,
  Named,
  Printed,
  ProcessorOptions,
  Produced,
  Repartitioned,
  StreamJoined,
  WithHistory,
} from './dsl/options.ts';
export type { Matched, PatternStreams } from './dsl/pattern-matches.ts';
export { type BuildOptions, type ConsumedTable, StreamsBuilder } from './dsl/streams-builder.ts';
export type { Suppressed } from './dsl/suppressed.ts';
export {
  DamagedStoreError,
  InfrastructureError,
  ProcessingError,
  TopologyError,
} from './errors.ts';
export { prometheusText, type StreamsMetric } from './metrics/metric.ts';
export type { EmitStrategy } from './operators/aggregations/windowed-table.ts';
export type { AsyncFunction } from './operators/async.ts';
export type { Match, StepType, TimedOutMatch } from './pattern/match-types.ts';
export { type Pattern, type PatternStart, pattern } from './pattern/pattern.ts';
export {
  type Position,
  type Query,
  QueryError,
  type QueryResult,
  type QueryRow,
} from './queries/query.ts';
export type { StoreLocation } from './queries/store-locator.ts';
export { count } from './records/counts.ts';
export type { Headers } from './records/headers.ts';
export type { Stall } from './runtime/health.ts';
export { KafkaStreams } from './runtime/kafka-streams.ts';
export type {
  LocalStore,
  PartitionLag,
  PartitionPosition,
  TaskRole,
} from './runtime/local-state.ts';
export type { Endpoint, RestoreProgress, StreamsOptions, StreamsState } from './runtime/options.ts';
export { type DeployedApplication, describeDeployed } from './runtime/versions/deployed.ts';
export type { RuleFinding, StateChange } from './runtime/versions/state-change.ts';
export type { FailedRecord, Store, StoreDefinition } from './stores/definition.ts';
export type { KeyRange } from './stores/key-range.ts';
export {
  type KeyValueStore,
  type KeyValueStoreOptions,
  keyValueStore,
} from './stores/key-value-store.ts';
export {
  type KeyValueStoreWithHeaders,
  keyValueStoreWithHeaders,
  type ValueWithHeaders,
} from './stores/key-value-store-with-headers.ts';
export { type Session, type SessionStore, sessionStore } from './stores/session-store.ts';
export {
  type KeyValueOptions,
  type Timestamped,
  type TimestampedKeyValueStore,
  timestampedKeyValueStore,
} from './stores/timestamped-key-value-store.ts';
export {
  type VersionedKeyValueOptions,
  type VersionedKeyValueStore,
  versionedKeyValueStore,
} from './stores/versioned-key-value-store.ts';
export {
  type StoredWindow,
  type WindowStore,
  type WindowStoreOptions,
  windowStore,
} from './stores/window-store.ts';
export type { RecordInterceptor } from './task/environment.ts';
export type {
  ErrorHandler,
  ErrorOptions,
  ErrorResponse,
  FailureStage,
  RecordFailure,
} from './task/failures.ts';
export { MockProcessorContext } from './test-driver/mock-processor-context.ts';
export { type TestInputTopic, type TestRecord } from './test-driver/test-input-topic.ts';
export type {
  OutputRecord,
  TestOutputTopic,
  WrittenRecord,
} from './test-driver/test-output-topic.ts';
export { type TestDriverOptions, TopologyTestDriver } from './test-driver/topology-test-driver.ts';
export type { Duration } from './time/duration.ts';
export { LocalDayWindows } from './time/local-day-windows.ts';
export {
  sessionWindowed,
  timeWindowed,
  type Windowed,
  type WindowedSerde,
} from './time/windowed.ts';
export {
  JoinWindows,
  SessionWindows,
  SlidingWindows,
  TimeWindows,
  UnlimitedWindows,
} from './time/windows.ts';
export type {
  OffsetReset,
  RecordContent,
  StreamPartitioner,
  TimestampExtractor,
  TopicNameExtractor,
} from './topology/nodes.ts';
export type { AsyncLimits, Cancellable, Punctuation } from './topology/operator.ts';
export type { NodeDescription, TopologyDescription } from './topology/picture.ts';
export type {
  ForwardedRecord,
  Processor,
  ProcessorContext,
  ProcessorSupplier,
  ProcessorWrapper,
  RecordMetadata,
  StreamRecord,
  ValueTransformerSupplier,
} from './topology/processor.ts';
export {
  type GlobalStoreOptions,
  type SinkOptions,
  type SourceOptions,
  type StoreSettings,
  Topology,
} from './topology/topology.ts';
