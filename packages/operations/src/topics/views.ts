/** What the brokers alone tell of SQL views, so that no SQL service is started in a cluster without any. */
import type { Admin } from '@odradek/client/any-world';
import { describeClusterSettings } from './roles.ts';

/** Of the groups and internal topics of views. */
export const VIEW_PREFIX = '_sql-view-';
/** Nodes set it while the catalog has views. `odradek sql-server` does not. */
export const VIEWS_FLAG = 'sql.has.views';

export async function hasViews(
  admin: Admin,
  groups: readonly { readonly id: string }[],
  how: Parameters<typeof describeClusterSettings>[1],
): Promise<boolean> {
  if (groups.some(({ id }) => id.startsWith(VIEW_PREFIX))) return true;
  return (await describeClusterSettings(admin, how))[VIEWS_FLAG] === 'true';
}
