/** `@odradek/connect`: what the author of a connector, transform, predicate or converter needs. */
export { Decimal } from './data/decimal.ts';
export { ConfigError, DataError, RetriableError } from './data/errors.ts';
export type { ConnectRecord, Header, Position, SinkRecord, SourceRecord } from './data/record.ts';
export { type Field, type Schema, type SchemaType, schemas, type Typed } from './data/schema.ts';
export {
  type ConnectorContext,
  type SinkConnector,
  type SinkTask,
  type SinkWriter,
  type SourceConnector,
  type SourceTask,
  sinkConnector,
  sourceConnector,
} from './plugin/connector.ts';
export {
  type Converter,
  converter,
  type Plugin,
  type Predicate,
  predicate,
  type Transform,
  transform,
} from './plugin/plugin.ts';
export {
  type ConfigOf,
  checkConfig,
  parseConfig,
  type Setting,
  type Settings,
  setting,
} from './plugin/settings.ts';
