import { sinkConnector } from '@odradek/connect';
import { checkConnection, otherConnectionSettings } from './connection.ts';
import { openSink } from './open-sink.ts';
import { sinkSettings, validateSink } from './sink-settings.ts';

export const jdbcSink = sinkConnector({
  name: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  aliases: ['io.aiven.connect.jdbc.JdbcSinkConnector'],
  summary: 'Inserts, updates and deletes rows in PostgreSQL, MySQL, MariaDB or SQLite.',
  settings: sinkSettings,
  unsupported: {
    'timestamp.fields.list': { reason: 'use the transform TimestampConverter', unless: [''] },
    'topics.to.tables.mapping': {
      reason: 'rename the topics with the transform RegexRouter instead',
      unless: [''],
    },
    'table.name.normalize': {
      reason: 'rename the topics with the transform RegexRouter instead',
      unless: ['false'],
    },
  },
  otherSettings: otherConnectionSettings,
  validate: (config, { signal, properties }) =>
    validateSink(config, properties) ?? checkConnection(config, 'write', signal),
  open: (task) => openSink(task),
});
