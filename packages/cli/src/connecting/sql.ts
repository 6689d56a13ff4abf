/** Finds the SQL service for commands that need it only in a cluster with views. */
import type { DiagnoseOptions } from '@odradek/monitoring';
import type { SqlClient } from '@odradek/sql';
import { UsageMistake } from '../process/failure.ts';
import type { ConnectionChoice } from './client.ts';
import { serviceOf } from './service.ts';

const URL_DEFAULT = 'http://localhost:8432';

export const sqlOption = {
  sql: {
    type: 'string',
    value: 'URL',
    description: `the SQL service, for views (default: sql.url, or ${URL_DEFAULT})`,
  },
} as const;

/** Throws a `UsageMistake`. */
export async function sqlServiceOf(
  choice: ConnectionChoice & { readonly sql?: string | undefined },
): Promise<SqlClient> {
  const { url, tls, login } = serviceOf(
    { ...choice, url: choice.sql },
    {
      option: 'sql',
      setting: 'sql.url',
      urlDefault: URL_DEFAULT,
      unknown: 'views need the SQL service of this cluster, which is unknown',
    },
  );
  if (/^\w+:\/\/[^/]*@/.test(url))
    throw new UsageMistake('a login belongs into a profile or --command-config, not into the URL');
  const { SqlClient } = await import('@odradek/sql');
  return new SqlClient({ url, tls, auth: login });
}

/** For a diagnosis that leaves views out if their service is unknown. */
export async function askViewsIfKnown(choice: ConnectionChoice): Promise<DiagnoseOptions['views']> {
  const service = await sqlServiceOf(choice).catch((error: unknown) => {
    if (!(error instanceof UsageMistake)) throw error;
    return undefined;
  });
  return service && ((signal) => service.views(signal));
}
