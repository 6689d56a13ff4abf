/** The problems that only the change capture of MySQL and MariaDB can have. */
import { problemKind } from '@odradek/connect';

export const notLogged = problemKind({
  code: 'mysql.not-logged',
  severity: 'data-in-doubt',
  meaning:
    "The server's binary log lacks the changes of a captured table, or has them in a wrong form.",
  advice:
    'Remove the cause that the message names. Then run odradek connect snapshot for the tables that have changed meanwhile.',
});

export const unloggedChanges = problemKind({
  code: 'mysql.unlogged-changes',
  severity: 'data-in-doubt',
  subject: 'cause or table',
  meaning:
    'The events of one transaction may differ from the changes that the transaction made, for example after a large rollback, or after a stored function that was logged as a statement.',
  advice:
    'Check the copies with odradek connect verify, and run odradek connect snapshot for the tables that differ.',
});

export const cascade = problemKind({
  code: 'mysql.cascade',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning: 'A foreign key may have deleted or changed rows, which the server does not log.',
  advice:
    'Correct the rows that odradek connect verify names. To prevent it, let the application change the referring rows itself.',
});

export const foreignKeysUnread = problemKind({
  code: 'mysql.foreign-keys-unread',
  severity: 'remark',
  meaning:
    'The user may not read the foreign keys of a table, so their cascades would go unnoticed.',
  advice: 'Grant SELECT on the whole table, or changes that they cause are missed without notice.',
});

export const notGranted = problemKind({
  code: 'mysql.not-granted',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning: 'The user may not read a captured table, or some of its columns.',
  advice: 'Grant SELECT on it and restart the task, which then reads it again.',
});

export const snapshotOverlap = problemKind({
  code: 'mysql.snapshot-overlap',
  severity: 'remark',
  subject: 'table',
  meaning: 'A table without transactions may have changed while the snapshot was reading it.',
  advice: 'An upsert by key makes that harmless.',
});
