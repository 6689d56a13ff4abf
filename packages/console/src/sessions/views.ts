/** Asks the SQL service for the views that the console's user may see. */
import { SqlClient, type ViewStatus } from '@odradek/sql';
import type { HttpLogin } from '@odradek/world/text';
import type { ConsoleOptions } from './options.ts';

/** `undefined` if the console has no SQL service. */
export function askViewsOf({ sql }: ConsoleOptions, auth: HttpLogin | undefined) {
  return (
    sql &&
    ((signal: AbortSignal): Promise<readonly ViewStatus[]> =>
      new SqlClient({ ...sql, auth }).views(signal))
  );
}
