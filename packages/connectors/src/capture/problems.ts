/** The problems that the change capture of every database can have. */
import { problemKind } from '@odradek/connect';
import { FULL_IDENTITY } from '../sql/replica-identity.ts';

export const surplusRows = problemKind({
  code: 'capture.surplus-rows',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "Rows were removed from a table, or their keys have changed, without delete events. The table's topic and its copies may therefore still contain the old rows. A truncate event of the table ends this problem.",
  advice:
    "For a JDBC sink, delete the rows that odradek connect verify names, and for an Iceberg table those of odradek iceberg verify --source. For other readers, stop the connector and the topic's sinks, delete the table's topic and create it again, resume them, run odradek connect snapshot for the table, and build views and other copies again. Then acknowledge this problem.",
});

export const keysRewritten = problemKind({
  code: 'capture.keys-rewritten',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'PostgreSQL has rewritten a key column, and does not tell whether its values have changed. If they have, the topic and its copies also have the rows under their former keys. A truncate event of the table ends this problem.',
  advice:
    'If the migration has only changed the type, acknowledge this problem. If a USING clause has computed other values, first follow the advice of capture.surplus-rows.',
});

export const snapshotNeeded = problemKind({
  code: 'capture.snapshot-needed',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'Copies may lack rows or values of a table, and the connector takes no snapshot by itself. A snapshot of the table ends this problem.',
  advice: 'Run odradek connect snapshot for the table.',
});

export const tableSetAside = problemKind({
  code: 'capture.table-set-aside',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "The schema registry refuses the schema of a table. The connector skips that table's changes and continues with the other tables. Once the registry accepts the schema, a snapshot makes up for the skipped changes.",
  advice:
    'If its readers can take the new schema, set the compatibility of the subject to NONE; otherwise undo the change. The table then catches up by itself.',
});

export const repeatedRows = problemKind({
  code: 'capture.repeated-rows',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'Rows may have been sent twice, and a copy cannot recognize the duplicates by their keys.',
  advice: 'Check the copies with odradek connect verify, and delete the older rows there.',
});

export const staleColumn = problemKind({
  code: 'capture.stale-column',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning:
    'A column has become a generated column, and change events do not contain generated columns.',
  advice: 'Drop the column in the copies, or generate it there too.',
});

export const logGap = problemKind({
  code: 'capture.log-gap',
  severity: 'data-lost',
  meaning: 'The server no longer had the log at the stored offset, so a new snapshot was taken.',
  advice:
    'Check the copies with odradek connect verify, or empty them and run odradek connect snapshot for their tables. Then acknowledge this problem.',
});

export const usedTopic = problemKind({
  code: 'capture.used-topic',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'A connector without offsets writes to a topic that had records already.',
  advice: 'Check the copies with odradek connect verify.',
});

export const outboxGap = problemKind({
  code: 'capture.outbox-gap',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning: 'An outbox table was not captured for a time, or was replaced.',
  advice: 'Check which events the readers have got, and insert the others again.',
});

export const valueChanged = problemKind({
  code: 'capture.value-changed',
  severity: 'data-lost',
  subject: 'column',
  meaning: 'A value has a part that its event cannot hold, such as the bounds of an array.',
  advice: 'If readers depend on that, change these values in the table.',
});

export const sharedKey = problemKind({
  code: 'capture.shared-key',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning: 'A key column loses a part of its value in events, so two rows may get the same key.',
  advice:
    'Choose another key with message.key.columns, or a time.precision.mode, interval.handling.mode or decimal.handling.mode that keeps it.',
});

export const placeholderSent = problemKind({
  code: 'capture.placeholder-sent',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'PostgreSQL change events contain a placeholder instead of long values that an update did not change.',
  advice: `Set ${FULL_IDENTITY} on the table and on each of its partitions, and run odradek connect snapshot for it. If all readers know the placeholder, as the JDBC sinks do, set unavailable.value.warning=false.`,
});

export const placeholderWritten = problemKind({
  code: 'capture.placeholder-written',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'A sink has written the placeholder for a long value as if it were data.',
  advice: `Set ${FULL_IDENTITY} on the source's table, and take a snapshot of it.`,
});

export const truncateDropped = problemKind({
  code: 'capture.truncate-dropped',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'The transform ExtractNewRecordState has dropped a truncate event.',
  advice: 'Remove those rows, or empty the copy and take a snapshot.',
});

export const notCaptured = problemKind({
  code: 'capture.not-captured',
  severity: 'stalled',
  subject: 'table or list entry',
  meaning: 'The settings ask for a table whose changes the connector does not get.',
  advice: 'If that is intended, leave it out of the lists.',
});

export const ineffectiveList = problemKind({
  code: 'capture.ineffective-list',
  severity: 'data-in-doubt',
  subject: 'setting and entry',
  meaning:
    'A mask or a list in the settings hides nothing, so the connector publishes more data than the settings suggest.',
  advice: 'Correct the setting, or remove it.',
});

export const sharedTopic = problemKind({
  code: 'capture.shared-topic',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'The names of several tables map to the same topic name.',
  advice: 'Capture them with connectors that have different values of topic.prefix.',
});

export const snapshotWaits = problemKind({
  code: 'capture.snapshot-waits',
  severity: 'stalled',
  subject: 'table',
  meaning: 'The snapshot of a table is paused, is blocked, or has failed and is retried.',
  advice: 'It goes on by itself once the cause is gone.',
});

export const signalFailed = problemKind({
  code: 'capture.signal-failed',
  severity: 'remark',
  meaning: 'The last signal, or request for a snapshot, was wrong and has no effect.',
  advice: 'Correct it, and send it again.',
});

export const signalsUnread = problemKind({
  code: 'capture.signals-unread',
  severity: 'stalled',
  meaning: 'The topic of signals cannot be read. Changes are still captured.',
  advice: 'Check signal.kafka.bootstrap.servers and the settings that begin with signal.consumer.',
});

export const heartbeatFailed = problemKind({
  code: 'capture.heartbeat-failed',
  severity: 'remark',
  meaning: 'The statement that runs before each heartbeat failed the last time that it ran.',
  advice: "Correct the statement, or the user's rights.",
});
