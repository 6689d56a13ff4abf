/** The problems of PostgreSQL's publications and of its replication connection. */
import { problemKind } from '@odradek/connect';
import { FULL_IDENTITY } from '../sql/replica-identity.ts';

const GIVE_IDENTITY = `Give the table a primary key, or set ${FULL_IDENTITY}.`;

export const insertsOnly = problemKind({
  code: 'postgresql.inserts-only',
  severity: 'remark',
  subject: 'table',
  meaning: 'Only the inserts of a table are captured, since it has no usable replica identity.',
  advice: `Capturing only inserts is enough while the table gets no updates or deletes. ${GIVE_IDENTITY}`,
});

export const updatesMissed = problemKind({
  code: 'postgresql.updates-missed',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "Rows of a table were updated or deleted, but the connector captures only that table's inserts.",
  advice: GIVE_IDENTITY,
});

export const heldBack = problemKind({
  code: 'postgresql.table-without-identity',
  severity: 'stalled',
  subject: 'table',
  meaning:
    "A table has no usable replica identity, and none of its changes are captured. Either the table is locked, or it is not owned by the connector's database user, or the replication slot lacks the second publication (SLOT_inserts) that captures only inserts.",
  advice: GIVE_IDENTITY,
});

export const writesRefused = problemKind({
  code: 'postgresql.writes-refused',
  severity: 'remark',
  subject: 'table',
  meaning:
    'An existing publication has a table without a usable replica identity, so PostgreSQL refuses updates and deletes on that table.',
  advice: GIVE_IDENTITY,
});

export const cannotPublish = problemKind({
  code: 'postgresql.cannot-publish',
  severity: 'stalled',
  subject: 'table',
  meaning: 'A table cannot be added to the publication. The connector retries every ten seconds.',
  advice: "The connector's user must own the table and the publication.",
});

export const tableLocked = problemKind({
  code: 'postgresql.table-locked',
  severity: 'stalled',
  subject: 'table',
  meaning:
    'A table cannot be added to the publication while another session has a lock on it, as a migration does.',
  advice:
    'The table is captured about half a minute after the lock has ended. If the lock persists, find the session that holds it in pg_locks.',
});

export const viaRootIgnored = problemKind({
  code: 'postgresql.partition-root-ignored',
  severity: 'stalled',
  meaning: '`publish.via.partition.root` has no effect on an existing publication.',
  advice:
    'Use another publication.name, or set publish_via_partition_root on the existing publication.',
});

export const operationsLeftOut = problemKind({
  code: 'postgresql.operations-left-out',
  severity: 'data-in-doubt',
  meaning:
    'The publication omits one kind of operation, such as updates or deletes. Correcting the publication does not bring back the changes that were omitted.',
  advice:
    "Change the publication's option publish, or the connector's setting skipped.operations. Then check copies with odradek connect verify.",
});

export const unloggedPartition = problemKind({
  code: 'postgresql.unlogged-partition',
  severity: 'stalled',
  subject: 'partition',
  meaning:
    "Changes to an unlogged partition are not in PostgreSQL's write-ahead log, so they are not captured.",
  advice: 'The connector takes a snapshot once you make the partition logged.',
});

export const replicationSilent = problemKind({
  code: 'postgresql.replication-silent',
  severity: 'stalled',
  meaning: 'The server has sent nothing on the replication connection for 40 seconds.',
  advice: 'The task reconnects after five minutes, or when it is restarted.',
});
