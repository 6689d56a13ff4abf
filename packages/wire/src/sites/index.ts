/** `@odradek/wire/sites`: Odradek's own APIs for a pair of sites (decision 67). */
import type { Api } from '../codec/api.ts';
import { alterSite } from './alter-site.ts';
import { checkSite } from './check-site.ts';
import { describeSite } from './describe-site.ts';
import { followSite, markSitePoint, takeSitePoint } from './points.ts';

export * from './alter-site.ts';
export * from './check-site.ts';
export * from './describe-site.ts';
export * from './model.ts';
export * from './points.ts';

export const siteApis: readonly Api[] = [
  describeSite,
  alterSite,
  checkSite,
  takeSitePoint,
  markSitePoint,
  followSite,
];
