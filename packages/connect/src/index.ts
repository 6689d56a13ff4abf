/** `@odradek/connect`: what the author of a connector, transform, predicate or converter needs. */

export { DateFormat } from './data/date-format.ts';
export { Decimal } from './data/decimal.ts';
export {
  ConfigError,
  DataError,
  PermanentError,
  RetriableError,
  SchemaRefusedError,
  TooLargeError,
} from './data/errors.ts';
export { fromJson, parseJson, toJsonText } from './data/json.ts';
export { setSpelling, spellingOf } from './data/json-numbers.ts';
export type { ConnectRecord, Header, Position, SinkRecord, SourceRecord } from './data/record.ts';
export {
  bySchema,
  type Field,
  type Schema,
  type SchemaType,
  schemas,
  type Typed,
} from './data/schema.ts';
export { toDisplayText } from './data/text.ts';
export {
  asBuffer,
  asInt64,
  fieldOf,
  isNull,
  isStruct,
  type Struct,
  wrongType,
} from './data/values.ts';
export {
  type BadRecord,
  type BlockSinkConnector,
  type BlockSinkTask,
  blockSinkConnector,
  type Gauge,
} from './plugin/block-sink.ts';
export {
  type ConnectorContext,
  type KeptLog,
  type Leftover,
  type LookContext,
  type PartitionOffset,
  type SinkConnector,
  type SinkTask,
  type SinkWriter,
  type SourceConnector,
  type SourceTask,
  type SourceTransaction,
  sinkConnector,
  sourceConnector,
  type ValidationContext,
} from './plugin/connector.ts';
export {
  type Conversion,
  type Converter,
  converter,
  type Plugin,
  type Predicate,
  predicate,
  type Transform,
  transform,
} from './plugin/plugin.ts';
export {
  type Problem,
  type ProblemDefinition,
  type ProblemKind,
  type ProblemReporter,
  problemKind,
  type Severity,
} from './plugin/problem.ts';
export { unprotected } from './plugin/protected-paths.ts';
export {
  type ConfigOf,
  checkConfig,
  type Properties,
  parseConfig,
  type Setting,
  type Settings,
  setting,
} from './plugin/settings.ts';
