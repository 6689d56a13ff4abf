/** The problems of the JDBC sinks and of the JDBC source. */
import { problemKind } from '@odradek/connect';

const VERIFY = 'Compare the copy with odradek connect verify';

export const tableSetAside = problemKind({
  code: 'jdbc.table-set-aside',
  severity: 'stalled',
  subject: 'table',
  meaning:
    'A record cannot be written to its table. That record and the later records of its partition wait in the topic, while the sink continues with the other partitions.',
  advice:
    "Once the cause is removed, the table catches up by itself. Remove the cause before retention deletes the waiting records, or remove the topic from the sink's topics. To skip single bad records, set errors.tolerance=all.",
});

export const tableWithoutKey = problemKind({
  code: 'jdbc.table-without-key',
  severity: 'stalled',
  subject: 'topic',
  meaning:
    'The change events of a table have no key, which an upsert needs. The sink continues with the other tables.',
  advice:
    'Give the table a primary key in the source database. The source connector then takes a snapshot, which copies the table. If the table only gets inserts, you can instead remove its topic from this sink, and copy the topic with a second sink that has insert.mode=insert.',
});

export const rowsAwaited = problemKind({
  code: 'jdbc.rows-awaited',
  severity: 'stalled',
  subject: 'table',
  meaning:
    "Some update events omit a large value that did not change, and the target table does not have the row from which the sink could take that value. The sink holds back these updates until it receives either a delete event for the row or an event with all of the row's values.",
  advice: 'If the problem persists, run odradek connect snapshot for the source table.',
});

export const valuesChanged = problemKind({
  code: 'jdbc.values-changed',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning:
    'The sink has written values that a column of the target table cannot store exactly, and the database changed those values instead of rejecting them.',
  advice:
    'Unless the loss is acceptable, give the column a type that stores the values exactly, and take a snapshot of the source.',
});

export const olderRowsLackValues = problemKind({
  code: 'jdbc.older-rows-lack-values',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'The sink has added a column to the target table, and the rows that were already there have null in that column. In the source table, every row has a value in that column. This problem ends when no row of the target table has null there.',
  advice:
    'Take a snapshot of the source, unless a snapshot, or an update that fills the column in every source row, is already running.',
});

export const columnNotFilled = problemKind({
  code: 'jdbc.column-not-filled',
  severity: 'remark',
  subject: 'table',
  meaning:
    "The topic's records no longer have a field for one of the target table's columns. In that column, new rows get the column's default value, and existing rows keep their old values. Readers of the copy cannot distinguish that default from values that came from the source.",
  advice: "Drop the column from the target table, or remove the column's default value.",
});

export const rowsMissing = problemKind({
  code: 'jdbc.rows-missing',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "The sink's copy of a table may lack rows. Either the copy was dropped or replaced, or the sink started in the middle of the topic, or a delete or truncate event removed too many rows.",
  advice: `${VERIFY}. If the copy differs from its source, take a snapshot of the source, or reset the offsets of this connector.`,
});

export const rowsLeftOver = problemKind({
  code: 'jdbc.rows-left-over',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'A target table may contain duplicate rows, or rows that its source table no longer has.',
  advice: `${VERIFY}, if the table has a key. If the copy differs from its source, empty the copy and take a snapshot of the source.`,
});

export const rowsCollide = problemKind({
  code: 'jdbc.rows-collide',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'Different source rows have the same key in the target table, so they overwrite each other there.',
  advice:
    'Give the colliding rows different keys or write them to separate tables, and then take a snapshot of the source.',
});

export const keysOutOfOrder = problemKind({
  code: 'jdbc.keys-out-of-order',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    'The key schema has changed in a topic with several partitions. The change moves keys to other partitions, and records in different partitions have no defined order.',
  advice:
    'Set order.table to the name of a helper table, and set tasks.max=1. Then reset the offsets of this connector, and acknowledge this problem. You only need to acknowledge the problem if two things are true: the sink wrote all records with the old key schema before any with the new schema, and it will never read the old records again.',
});

export const fieldSplit = problemKind({
  code: 'jdbc.field-split',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning:
    'A field was renamed, and the target table now has one column for the old name and another for the new name.',
  advice:
    'Drop the column with the newer name, and reset the offsets of this connector. If the topic no longer has the records to replay, copy the values into one of the two columns instead, and drop the other column.',
});

export const nestedFieldSplit = problemKind({
  code: 'jdbc.nested-field-split',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning:
    'A field in a JSON column was renamed, and some rows use a different name for the field than the sink now writes. This problem ends when no such row remains.',
  advice:
    "Reset the offsets of this connector. Before the reset, empty the target table if the JSON column is part of the table's key, or if the sink inserts rows instead of upserting them. If the topic no longer has the records to replay, rename the field in the JSON of the affected rows instead.",
});

export const keyValueRenamed = problemKind({
  code: 'jdbc.key-value-renamed',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning:
    'A value of a Protobuf enum in the key was renamed, and some rows have its former name. Records with the new name neither update nor delete those rows. This problem ends when no row has the former name.',
  advice:
    'Once all producers use the new name, pause the connector. Delete each row with the former enum name if the same row also exists with the new name, or if its key has been deleted since the rename. In the remaining rows, change the former name to the new name.',
});

export const versionsUnread = problemKind({
  code: 'jdbc.versions-unread',
  severity: 'remark',
  subject: 'subject',
  meaning:
    'The schema registry refuses to return the schema versions of a subject. Without them, the sink may mistake a renamed field for a new field. The sink also does not know the default values of fields that newer versions have added.',
  advice:
    "In the schema registry, give the converter's user permission to read the subject. Then restart the task.",
});

export const recordsSkipped = problemKind({
  code: 'jdbc.records-skipped',
  severity: 'data-lost',
  subject: 'table',
  meaning:
    'The sink has skipped records. Either they were updates that matched no row in the target table, or they were change events that failed with an error that affects the whole table. The sink skips such failed events only with errors.tolerance=all.',
  advice:
    'Remove the cause. Then either take a snapshot of the source, or reset the offsets of this connector.',
});

export const fieldNotFound = problemKind({
  code: 'jdbc.field-not-found',
  severity: 'remark',
  subject: 'entry',
  meaning:
    'An entry in a setting such as `field.include.list` matches no field, or seems to contain a misspelled topic name.',
  advice: 'Correct or remove the entry.',
});

export const tlsParameterIgnored = problemKind({
  code: 'jdbc.tls-parameter-ignored',
  severity: 'remark',
  meaning: 'A security parameter in connection.url has no effect.',
  advice: 'Correct connection.url.',
});

export const tablesUnclear = problemKind({
  code: 'jdbc.tables-unclear',
  severity: 'stalled',
  meaning: 'The source finds no table to read, or finds two tables that would share a topic.',
  advice: 'Name the tables in table.whitelist, with their schemas if necessary.',
});

export const rowsNotPolled = problemKind({
  code: 'jdbc.rows-not-polled',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'The source connector skips some rows because of the values in their incrementing or timestamp column. This problem ends when its cause is gone.',
  advice:
    'Check the values in the incrementing or timestamp column by which the source finds new rows.',
});

export const offsetOutdated = problemKind({
  code: 'jdbc.offset-outdated',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'The source continues from its stored offset, although its table, query, database or topic has changed.',
  advice: 'To send all rows again, stop the connector and delete its offsets.',
});

export const sentAsNull = problemKind({
  code: 'jdbc.sent-as-null',
  severity: 'data-lost',
  subject: 'column',
  meaning: "The source has sent null for values that Connect's types cannot represent.",
  advice: 'To keep these values, poll with a query that casts the column to text.',
});
