/** The problems that only the change capture of PostgreSQL can have. */
import { problemKind } from '@odradek/connect';
import { FULL_IDENTITY } from '../sql/replica-identity.ts';

export const oldKeyMissing = problemKind({
  code: 'postgresql.old-key-missing',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "The columns of the record key are not part of the table's replica identity, so the write-ahead log does not show when an update changes a row's key.",
  advice: `Set ${FULL_IDENTITY} on the table and on each of its partitions, and check the copies with odradek connect verify.`,
});

export const updateLeftOut = problemKind({
  code: 'postgresql.update-left-out',
  severity: 'data-lost',
  subject: 'table',
  meaning:
    'The connector wrote no event for an update. The write-ahead log omits a large value that the update did not change, and the connector could not read that value from the table, because the row no longer exists. Copies of the table are still correct, because a later event removes the row.',
  advice: `To get every update, set ${FULL_IDENTITY}.`,
});
