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
    'Once the cause is removed, the table catches up by itself. Do so before the topic deletes the records, or leave the topic out. To skip single bad records, set errors.tolerance=all.',
});

export const tableWithoutKey = problemKind({
  code: 'jdbc.table-without-key',
  severity: 'stalled',
  subject: 'topic',
  meaning:
    'The change events of a table have no key, which an upsert needs. The sink continues with the other tables.',
  advice:
    'Give the table a primary key at the source: it is copied with the snapshot that follows. If it only gets inserts, you can instead leave the topic out, and copy it by a second sink with insert.mode=insert.',
});

export const rowsAwaited = problemKind({
  code: 'jdbc.rows-awaited',
  severity: 'stalled',
  subject: 'table',
  meaning:
    'Updates lack an unchanged long value, and the copy does not have the row that they update. These updates wait until the row is deleted, or until the whole row arrives.',
  advice: 'If this lasts, run odradek connect snapshot for the source table.',
});

export const valuesChanged = problemKind({
  code: 'jdbc.values-changed',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning: 'A column has accepted values that it does not store exactly.',
  advice:
    'Unless you want that, give it a type that holds them, and take a snapshot of the source.',
});

export const olderRowsLackValues = problemKind({
  code: 'jdbc.older-rows-lack-values',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'The sink has added a column that has a value in every row of the source, but is null in older rows of the copy. This problem ends when no such row remains.',
  advice: 'Unless a backfill or a snapshot is under way, take a snapshot of the source.',
});

export const columnNotFilled = problemKind({
  code: 'jdbc.column-not-filled',
  severity: 'remark',
  subject: 'table',
  meaning:
    'Records no longer have a field whose column has a default value. Readers of the copy cannot distinguish that default from values that came from the source.',
  advice: 'Drop the column or its default.',
});

export const rowsMissing = problemKind({
  code: 'jdbc.rows-missing',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'A copy may lack rows, because it was dropped or replaced, because the sink started in the middle of the topic, or because a delete or truncate event has removed too many rows.',
  advice: `${VERIFY}. If it differs, take a snapshot of the source, or reset the offsets of this connector.`,
});

export const rowsLeftOver = problemKind({
  code: 'jdbc.rows-left-over',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning: 'A copy may have rows twice, or rows that its source no longer has.',
  advice: `${VERIFY}, if it has a key. If it differs, empty it and take a snapshot of the source.`,
});

export const rowsCollide = problemKind({
  code: 'jdbc.rows-collide',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning: 'Different rows of the source have the same key in the copy, and replace each other.',
  advice: 'Give them different keys or separate copies, and then take a snapshot of the source.',
});

export const keysOutOfOrder = problemKind({
  code: 'jdbc.keys-out-of-order',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    'The key schema has changed in a topic with several partitions. The change moves keys to other partitions, and records in different partitions have no defined order.',
  advice:
    'Set order.table and tasks.max=1, reset the offsets of this connector, and acknowledge this problem. Only the last is needed if the sink had written all records with the former schema before the first with the new one, and never reads them again.',
});

export const fieldSplit = problemKind({
  code: 'jdbc.field-split',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning: 'A table has a column for each name of a renamed field.',
  advice:
    'Drop the column with the newer name, and reset the offsets of this connector. If the topic no longer has those records, copy the values into one column instead, and drop the other.',
});

export const nestedFieldSplit = problemKind({
  code: 'jdbc.nested-field-split',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning:
    'A field in a JSON column was renamed, and some rows use a different name for the field than the sink now writes. This problem ends when no such row remains.',
  advice:
    'Reset the offsets of this connector. Empty the table first if the column is part of its key, or if the sink only inserts. If the topic no longer has those records, rename the member in the JSON of those rows instead.',
});

export const keyValueRenamed = problemKind({
  code: 'jdbc.key-value-renamed',
  severity: 'data-in-doubt',
  subject: 'column',
  meaning:
    'A value of a Protobuf enum in the key was renamed, and some rows have its former name. Records with the new name neither update nor delete those rows. This problem ends when no row has the former name.',
  advice:
    'Once all producers use the new name, pause the connector. Delete each row with the former name that also exists with the new one, or whose key was deleted since, and give the others the new name.',
});

export const versionsUnread = problemKind({
  code: 'jdbc.versions-unread',
  severity: 'remark',
  subject: 'subject',
  meaning:
    'The registry refuses to return the versions of a subject, so the sink may mistake a renamed field for a new field, and does not know the defaults of newer fields.',
  advice: "Let the converter's user read the subject, and restart the task.",
});

export const recordsSkipped = problemKind({
  code: 'jdbc.records-skipped',
  severity: 'data-lost',
  subject: 'table',
  meaning:
    'Updates have found no row, or errors.tolerance=all has skipped change events for a cause that concerns their whole table.',
  advice:
    'Remove the cause, and take a snapshot of the source or reset the offsets of this connector.',
});

export const fieldNotFound = problemKind({
  code: 'jdbc.field-not-found',
  severity: 'remark',
  subject: 'entry',
  meaning: 'An entry of a field list matches no field, or seems to misspell its topic.',
  advice: 'Correct or remove the entry.',
});

export const tlsParameterIgnored = problemKind({
  code: 'jdbc.tls-parameter-ignored',
  severity: 'remark',
  meaning: 'A parameter of connection.url asks for security, and has no effect.',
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
    'The source skips rows because of their ids or timestamps. This problem ends when its cause is gone.',
  advice: 'Check the column by which the table is polled.',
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
  advice: 'Cast the column to text in a query to keep them.',
});
