/** What a view cannot keep equal to its query is refused when it is created. */
import { SqlError, sqlStates } from '../../model/sql-error.ts';

export function refuse(construct: string, advice = ''): never {
  throw new SqlError(
    sqlStates.notSupported,
    `A continuous query cannot have ${construct}. ${advice}`.trim(),
  );
}
