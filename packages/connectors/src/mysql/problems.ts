/** The problems that only the change capture of MySQL and MariaDB can have. */
import { problemKind } from '@odradek/connect';

export const notLogged = problemKind({
  code: 'mysql.not-logged',
  severity: 'data-in-doubt',
  meaning:
    "The server's binary log lacks the changes of a captured table, or has them in a form that the connector cannot use.",
  advice:
    'Remove the cause that the message names. Then run odradek connect snapshot for the tables that have changed meanwhile.',
});

export const unloggedChanges = problemKind({
  code: 'mysql.unlogged-changes',
  severity: 'data-in-doubt',
  subject: 'cause or table',
  meaning:
    'The change events of a transaction may not match what the transaction actually changed in the database. This can happen, for example, after a large rollback, or after a stored function that was logged as a statement.',
  advice:
    'Check the copies with odradek connect verify, and run odradek connect snapshot for the tables that differ.',
});

export const cascade = problemKind({
  code: 'mysql.cascade',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    'A cascading foreign key may have deleted or changed rows, and the server does not log such changes.',
  advice:
    'Correct the rows that odradek connect verify names. To prevent this problem, make the application update or delete the rows of the child table itself, instead of relying on the cascade.',
});

export const foreignKeysUnread = problemKind({
  code: 'mysql.foreign-keys-unread',
  severity: 'remark',
  meaning:
    "The connector's database user has no permission to read a table's foreign keys, so the connector cannot detect their cascades.",
  advice:
    'Grant SELECT on the whole table. Otherwise the connector misses changes from cascading foreign keys without a warning.',
});

export const notGranted = problemKind({
  code: 'mysql.not-granted',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "The connector's database user has no permission to read a captured table, or some of its columns.",
  advice: 'Grant SELECT on the table and restart the task, which then reads the table again.',
});

export const snapshotOverlap = problemKind({
  code: 'mysql.snapshot-overlap',
  severity: 'remark',
  subject: 'table',
  meaning: 'A non-transactional table may have changed while the snapshot was reading it.',
  advice: 'Such changes are harmless if the sink upserts rows by key.',
});
