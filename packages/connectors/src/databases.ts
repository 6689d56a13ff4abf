/** The plugins for databases. Their drivers are loaded when a task starts. */
import type { Plugin } from '@odradek/connect';
import { binaryDataConverter } from './capture/binary-data-converter.ts';
import { eventRouter } from './capture/event-router.ts';
import { extractNewRecordState } from './capture/extract-new-record-state.ts';
import { tableRouter } from './capture/table-router.ts';
import { debeziumJdbcSink } from './jdbc/debezium-sink.ts';
import { jdbcSink } from './jdbc/sink.ts';
import { jdbcSource } from './jdbc/source.ts';
import { mongoSink } from './mongodb/sink.ts';
import { mongoSource } from './mongodb/source.ts';
import { mysqlSource } from './mysql/source.ts';
import { opensearchSink } from './opensearch/sink.ts';
import { postgresSource } from './postgresql/source.ts';
import { redisSink } from './redis/sink.ts';
import { redisSource } from './redis/source.ts';

export const databasePlugins: readonly Plugin[] = [
  postgresSource,
  mysqlSource,
  extractNewRecordState,
  eventRouter,
  tableRouter,
  binaryDataConverter,
  jdbcSource,
  jdbcSink,
  debeziumJdbcSink,
  opensearchSink,
  redisSource,
  redisSink,
  mongoSource,
  mongoSink,
];
