/** The problems that only the change capture of PostgreSQL can have. */
import { problemKind } from '@odradek/connect';
import { FULL_IDENTITY } from '../sql/replica-identity.ts';

export const oldKeyMissing = problemKind({
  code: 'postgresql.old-key-missing',
  severity: 'data-in-doubt',
  subject: 'table',
  meaning:
    "The key is not part of the table's replica identity, so the log does not show when the key changes.",
  advice: `Set ${FULL_IDENTITY} on the table and on each of its partitions, and check the copies with odradek connect verify.`,
});

export const updateLeftOut = problemKind({
  code: 'postgresql.update-left-out',
  severity: 'data-lost',
  subject: 'table',
  meaning:
    "The connector wrote no event for an update, because one of the row's large values is neither in the log nor in the table. Copies of the table are still correct.",
  advice: `To get every update, set ${FULL_IDENTITY}.`,
});
