/** Checks a site of a pair. */
import { readinessOf, type SiteFinding } from '@odradek/operations/sites';
import { servesClients } from '@odradek/wire/sites';
import type { Affected, Patient, Symptoms } from './check.ts';

type Checks = Readonly<Record<string, Promise<Symptoms | undefined>>>;

/** What runs only at the active site. */
const ofActiveSite: ReadonlySet<string> = new Set([
  'groups',
  'transactions',
  'links',
  'connectors',
  'Iceberg tables',
  'views',
  'the schema registry',
]);

/** Adds the check of the site, and drops those that do not apply in its role. */
export function withSiteCheck({ admin, how }: Patient, checks: Checks): Checks {
  const status = admin.site.status(how);
  const ifActive = async (check: Checks[string]): Checks[string] => {
    check.catch(() => undefined);
    const isActive = await status.then(
      ({ role }) => servesClients(role),
      () => true,
    );
    return isActive ? check : undefined;
  };
  const site = async (): Checks[string] => {
    if ((await status).role === 'unpaired') return undefined;
    const described = await admin.site.describe(how);
    return symptomsOf(await readinessOf(admin, described, how.signal), described.role);
  };
  const entries = Object.entries(checks).map(([name, check]) => [
    name,
    ofActiveSite.has(name) ? ifActive(check) : check,
  ]);
  return { ...Object.fromEntries(entries), site: site() };
}

function symptomsOf(findings: readonly SiteFinding[], role: string): Symptoms {
  const isWaiting = ({ code }: SiteFinding): boolean =>
    code === 'site.services-held' || code === 'site.unfinished';
  const affectedOf = ({ message, code, advice }: SiteFinding): Affected => ({
    text: message,
    code,
    advice,
    names: {},
  });
  return {
    SiteWaits: findings.filter(isWaiting).map(affectedOf),
    SiteNotProtected: findings.filter((each) => !isWaiting(each)).map(affectedOf),
    remarks:
      role === 'standby' ? ['This site is the standby, and runs no groups or services.'] : [],
  };
}
