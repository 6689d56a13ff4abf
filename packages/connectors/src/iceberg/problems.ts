/** The problems of the Iceberg sink. The subject of each is a topic. */
import { problemKind } from '@odradek/connect';

const subject = 'topic';

export const tableFailed = problemKind({
  code: 'iceberg.table-not-written',
  severity: 'stalled',
  subject,
  meaning:
    'A table cannot be opened or written. The task continues with its other tables. If the cause is known, it is reported as a second problem with its own code.',
  advice: 'The sink keeps trying, and will resume from the offsets that are stored in the table.',
});

export const tableWaits = problemKind({
  code: 'iceberg.no-records',
  severity: 'remark',
  subject,
  meaning:
    "A topic does not exist, or has no record from which the sink could derive the table's columns.",
  advice:
    "The sink begins to write the table when the first record arrives. If the topic should already have records, check the topic's name.",
});

export const tableRewritten = problemKind({
  code: 'iceberg.rewriting',
  severity: 'stalled',
  subject,
  meaning: 'A numeric column needs a different type, so the sink is rewriting the table.',
  advice: 'The sink writes new records again when the rewrite has finished.',
});

export const lagUnknown = problemKind({
  code: 'iceberg.lag-unknown',
  severity: 'remark',
  subject,
  meaning:
    "The sink cannot read the topic's offsets, or cannot commit its own offsets to its consumer group.",
  advice:
    'Check the brokers, and check that the sink has the Read permission on its consumer group.',
});

export const upkeepFailed = problemKind({
  code: 'iceberg.upkeep-failed',
  severity: 'remark',
  subject,
  meaning:
    'The sink cannot merge small files or delete old files. It still writes new records to the table.',
  advice:
    'Check that the sink has permission to list, read and delete files in the store. The sink tries again within a minute.',
});

export const erasing = problemKind({
  code: 'iceberg.erasing',
  severity: 'remark',
  subject,
  meaning:
    'The sink is rewriting files to erase deleted rows or dropped columns. It still writes new records to the table.',
  advice: 'Nothing needs to be done.',
});

export const notErased = problemKind({
  code: 'iceberg.not-erased',
  severity: 'stalled',
  subject,
  meaning:
    "Deleted rows should have been erased from the store by now, but a tag, a branch, a table property or the table's catalog keeps older snapshots. The sink still writes new records to the table.",
  advice:
    "Remove or change the obstacle that the problem's message names. The sink then erases the rows by itself.",
});

export const propertyNotFollowed = problemKind({
  code: 'iceberg.property-not-followed',
  severity: 'remark',
  subject,
  meaning:
    'A table property asks for a file optimization that the sink does not support, such as Bloom filters.',
  advice:
    "The table's rows are still correct. The files get the optimization when another query engine compacts them.",
});

export const exclusionUnmatched = problemKind({
  code: 'iceberg.exclusion-unmatched',
  severity: 'remark',
  subject,
  meaning: 'A name in iceberg.tables.excluded-columns has matched no field since the task began.',
  advice:
    "If the name is misspelled, the field that you meant to exclude is in the table, so correct the name and run odradek iceberg erase. Keep a field's former name in the list for as long as a producer may still use that name.",
});

export const tableStalled = problemKind({
  code: 'iceberg.table-behind',
  severity: 'stalled',
  subject,
  meaning:
    "The sink has written no records to a table for more than two commit intervals, although the table's topic has new records.",
  advice: "Check the store, the catalog and the worker's log.",
});

export const retentionNear = problemKind({
  code: 'iceberg.retention-near',
  severity: 'stalled',
  subject,
  meaning:
    'The topic will soon delete records or tombstones that the sink has not yet written to the table.',
  advice: 'Raise the retention of the topic until the table has caught up.',
});

export const recordsMissed = problemKind({
  code: 'iceberg.records-deleted',
  severity: 'data-lost',
  subject,
  meaning: 'Records were deleted from a topic, usually by retention, before its table got them.',
  advice: 'The sink continues with the oldest record that is left in the topic.',
});

export const rowsInDoubt = problemKind({
  code: 'iceberg.rows-in-doubt',
  severity: 'data-in-doubt',
  subject,
  meaning: 'A table may lack rows of its topic, or contain rows that are not in the topic.',
  advice:
    'Compare the table with its topic by running odradek iceberg verify. If the topic has the change events of a database table, add --source to that command, and then repair the rows by running odradek connect snapshot for the source connector. Alternatively, write the topic to a new table.',
});

export const tableReplaced = problemKind({
  code: 'iceberg.table-replaced',
  severity: 'data-in-doubt',
  subject,
  meaning:
    'The table that the sink was writing to is missing, or was replaced by a different table.',
  advice:
    'A new table has only the records that the topic still has. If you did not drop or move the table, check that all workers see the same directory.',
});

export const tableRewound = problemKind({
  code: 'iceberg.table-rewound',
  severity: 'remark',
  subject,
  meaning:
    'A site failover has lost records that the sink had already written to a table. The sink has rewound the table to its last snapshot without those records, and resumes from there. This remark ends when the task restarts.',
  advice:
    'Nothing needs to be done. The lost rows remain in earlier snapshots until those snapshots expire.',
});
