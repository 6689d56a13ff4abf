/** The problems that the change capture of every database can have. */
import { problemKind } from '@odradek/connect';
import { FULL_IDENTITY } from '../sql/replica-identity.ts';

export const surplusRows = problemKind({
  code: 'capture.surplus-rows',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "Rows were removed from a table, or their keys have changed, without delete events. The table's topic and its copies may therefore still contain the old rows. This problem ends when the connector sends a truncate event for the table.",
  advice:
    "For a JDBC sink, delete the rows that odradek connect verify names. For an Iceberg table, delete the rows that odradek iceberg verify --source names. For any other consumer of the topic, stop the connector and the topic's sinks, delete the table's topic and create it again. Next, resume the connector and the sinks, run odradek connect snapshot for the table, and rebuild any views and other copies. Then acknowledge this problem.",
});

export const keysRewritten = problemKind({
  code: 'capture.keys-rewritten',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "PostgreSQL has rewritten a key column, and the connector cannot tell whether the column's values have changed. If the values have changed, the topic and its copies also have the rows under their former keys. This problem ends when the connector sends a truncate event for the table.",
  advice:
    "If the ALTER TABLE statement changed only the column's type, acknowledge this problem. If the statement computed new values with a USING clause, first follow the advice for capture.surplus-rows.",
});

export const snapshotNeeded = problemKind({
  code: 'capture.snapshot-needed',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'Downstream copies of a table may lack rows or values, and the connector takes no snapshot by itself. A snapshot of the table ends this problem.',
  advice: 'Run odradek connect snapshot for the table.',
});

export const tableSetAside = problemKind({
  code: 'capture.table-set-aside',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "The schema registry refuses the schema of a table. The connector skips that table's changes and continues with the other tables. Once the registry accepts the schema, a snapshot makes up for the skipped changes.",
  advice:
    "If the topic's consumers can read the new schema, set the compatibility of the subject to NONE in the schema registry. Otherwise, undo the change to the table. The table then catches up by itself.",
});

export const repeatedRows = problemKind({
  code: 'capture.repeated-rows',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'The connector may have sent rows twice, and sinks cannot recognize the duplicates by their keys, for example because the table has no key.',
  advice:
    'Check the copies with odradek connect verify, and delete the older duplicates from each copy.',
});

export const staleColumn = problemKind({
  code: 'capture.stale-column',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning:
    'A column has become a generated column, and change events do not contain generated columns.',
  advice:
    'In each downstream copy of the table, drop the column or make it a generated column too.',
});

export const logGap = problemKind({
  code: 'capture.log-gap',
  severity: 'data-lost',
  meaning:
    'The database server no longer had its transaction log at the stored offset, so a new snapshot was taken.',
  advice:
    'Check the copies with odradek connect verify, or empty them and run odradek connect snapshot for their tables. Then acknowledge this problem.',
});

export const usedTopic = problemKind({
  code: 'capture.used-topic',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    'A connector that started without stored offsets is writing to a topic that already had records.',
  advice: 'Check the copies with odradek connect verify.',
});

export const outboxGap = problemKind({
  code: 'capture.outbox-gap',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning: 'An outbox table was not captured for a time, or was replaced.',
  advice:
    'Check which events the consumers have received, and insert the missing events into the outbox table again.',
});

export const valueChanged = problemKind({
  code: 'capture.value-changed',
  severity: 'data-lost',
  subject: 'column',
  meaning:
    "A change event cannot represent part of a column's value, such as the bounds of an array.",
  advice:
    'If consumers need the part that is lost, change the values in the source table to a form that change events can represent.',
});

export const sharedKey = problemKind({
  code: 'capture.shared-key',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "Change events represent a key column's values with less precision than the database does, so two different rows may get the same key.",
  advice:
    'Choose another key with message.key.columns, or set time.precision.mode, interval.handling.mode or decimal.handling.mode to a mode that keeps the whole value.',
});

export const placeholderSent = problemKind({
  code: 'capture.placeholder-sent',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'When an update leaves a large value unchanged, PostgreSQL does not log that value, so the change event contains a placeholder instead.',
  advice: `Set ${FULL_IDENTITY} on the table and on each of its partitions, and run odradek connect snapshot for the table. If all consumers recognize the placeholder, as the JDBC sinks do, set unavailable.value.warning=false.`,
});

export const placeholderWritten = problemKind({
  code: 'capture.placeholder-written',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    'A change event contained a placeholder for a large value that had not changed, and a sink has stored that placeholder as if it were the real value.',
  advice: `Set ${FULL_IDENTITY} on the source's table, and take a snapshot of it.`,
});

export const truncateDropped = problemKind({
  code: 'capture.truncate-dropped',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'The transform ExtractNewRecordState has dropped a truncate event.',
  advice:
    'Remove the truncated rows from the downstream copy, or empty the copy and take a snapshot.',
});

export const notCaptured = problemKind({
  code: 'capture.not-captured',
  severity: 'stalled',
  subject: 'table or list entry',
  meaning:
    "The connector's settings select a table, but the connector does not receive that table's changes.",
  advice:
    "If you do not want to capture the table, change the connector's table lists so that they leave it out.",
});

export const ineffectiveList = problemKind({
  code: 'capture.ineffective-list',
  severity: 'data-in-doubt',
  subject: 'setting and entry',
  meaning:
    "A mask, include list or exclude list in the connector's settings hides nothing, so the connector publishes more data than the settings suggest.",
  advice: 'Correct the setting, or remove it.',
});

export const sharedTopic = problemKind({
  code: 'capture.shared-topic',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'The names of several tables map to the same topic name.',
  advice:
    'Capture these tables with separate connectors that have different values of topic.prefix.',
});

export const snapshotWaits = problemKind({
  code: 'capture.snapshot-waits',
  severity: 'stalled',
  subject: 'table',
  meaning: 'The snapshot of a table is paused, is blocked, or has failed and is retried.',
  advice: 'The snapshot resumes automatically once the cause is gone.',
});

export const signalFailed = problemKind({
  code: 'capture.signal-failed',
  severity: 'remark',
  meaning:
    'The last signal or snapshot request that was sent to the connector was invalid, and had no effect.',
  advice: 'Correct the signal or request, and send it again.',
});

export const signalsUnread = problemKind({
  code: 'capture.signals-unread',
  severity: 'stalled',
  meaning: 'The connector cannot read its signal topic. Changes are still captured.',
  advice: 'Check signal.kafka.bootstrap.servers and the settings that begin with signal.consumer.',
});

export const heartbeatFailed = problemKind({
  code: 'capture.heartbeat-failed',
  severity: 'remark',
  meaning: 'The statement that runs before each heartbeat failed the last time that it ran.',
  advice: "Correct the statement, or the permissions of the connector's database user.",
});
