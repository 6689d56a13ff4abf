/** All advice to log whole rows uses these words, since following it blindly can stop an application. */

/** PostgreSQL 18 refuses the updates of a table whose identity has a column that is not published. */
export const FULL_IDENTITY =
  'REPLICA IDENTITY FULL (in PostgreSQL 18 and later, only if the table has no generated columns)';
