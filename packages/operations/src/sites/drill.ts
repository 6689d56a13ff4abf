/** Tells what a failover would lose or break now. It changes nothing. */
import type { Admin, SiteDescription } from '@odradek/client/any-world';
import { ruleTopicOf } from '@odradek/wire/delays';
import { SITE_LINK } from '@odradek/wire/sites';
import { some } from '@odradek/world/text';
import { keyOf } from '../partition-key.ts';
import { describeOther, describeSite, refused, reversed, type SiteContext } from './context.ts';
import { differencesOf } from './differences.ts';
import { type Loss, lossesOf } from './losses.ts';
import { findingOf, type SiteFinding } from './problems.ts';

export interface Drill {
  /** The site that would take over. */
  readonly site: SiteDescription;
  /** Why it cannot be asked, if it cannot. */
  readonly other: SiteDescription | string;
  /** Without the other site, only what the link has last heard of. */
  readonly losses: readonly Loss[];
  readonly findings: readonly SiteFinding[];
}

export const POINT_AGE_MS_MAX = 60_000;

/** Against either site. */
export async function drillSites(context: SiteContext): Promise<Drill> {
  const site = await describeSite(context);
  const other = await describeOther(context, site);
  if (site.role !== 'active') return drillOf(context, site, other);
  if (typeof other === 'string')
    throw refused(
      `the other site could not take over, since it cannot be asked: ${other}`,
      'odradek site describe tells what this site does meanwhile.',
    );
  return drillOf(reversed(context), other, site);
}

export async function drillOf(
  context: SiteContext,
  site: SiteDescription,
  other: SiteDescription | string,
): Promise<Drill> {
  const { admin, signal } = context;
  const active = typeof other === 'string' ? undefined : context.other;
  const findings = [
    ...(await findingsOfSite(admin, site, signal)),
    ...(typeof other === 'string' || other.role !== 'active' ? [] : findingsOfRole(other)),
    ...(await differencesOf(admin, active, site.aclCount, signal)),
  ];
  const isComparable = site.role === 'standby' && site.pointAgeMs !== undefined;
  if (!isComparable) return { site, other, findings, losses: [] };
  const losses =
    active === undefined
      ? await heardLosses(admin, site, signal)
      : await lossesOf(active, site, signal);
  return { site, other, findings, losses };
}

/** What one site can tell by itself, in any role. */
export async function readinessOf(
  admin: Admin,
  site: SiteDescription,
  signal: AbortSignal | undefined,
): Promise<SiteFinding[]> {
  const differences =
    site.role === 'standby' ? await differencesOf(admin, undefined, site.aclCount, signal) : [];
  return [...(await findingsOfSite(admin, site, signal)), ...differences];
}

async function findingsOfSite(
  admin: Admin,
  site: SiteDescription,
  signal: AbortSignal | undefined,
): Promise<SiteFinding[]> {
  if (site.role !== 'standby') return findingsOfRole(site);
  const [link] = await admin.links.describe(SITE_LINK, { signal });
  const partitions = link?.topics.flatMap((topic) => topic.partitions) ?? [];
  const diverged = partitions.filter(({ divergedOffset }) => divergedOffset !== undefined);
  const findings = findingsOfRole(site);
  const stuck =
    findings.length === 0
      ? undefined
      : partitions.find(
          ({ problem, divergedOffset }) => problem !== undefined && divergedOffset === undefined,
        );
  const problems = [
    ...(link?.sync?.problems ?? []),
    ...(stuck ? [`${keyOf(stuck)}: ${stuck.problem}`] : []),
  ];
  if (problems[0] !== undefined) findings.push(findingOf('site.cannot-follow', problems[0]));
  if (diverged[0] !== undefined)
    findings.push(
      findingOf('site.diverged', `${some(diverged.map(keyOf))}: ${diverged[0].problem}`),
    );
  return findings;
}

function findingsOfRole({
  role,
  pointAgeMs,
  isAlone,
  leaseMs,
  contactProblem,
}: SiteDescription): SiteFinding[] {
  const contact = contactProblem === null ? '' : `: ${contactProblem}`;
  if (role === 'unpaired') return [];
  if (role === 'replaced')
    return [findingOf('site.replaced', 'the other site has taken over, and has no standby')];
  if (role !== 'active' && role !== 'standby')
    return [findingOf('site.unfinished', `the site has the role ${role}`)];
  if (role === 'active' && isAlone)
    return [findingOf('site.alone', `the active site does not wait for the other one${contact}`)];
  if (role === 'active' && leaseMs === 0)
    return [
      findingOf(
        'site.services-held',
        `connectors, views and tables wait, since the other site may have taken over${contact}`,
      ),
    ];
  if (pointAgeMs === undefined)
    return [findingOf('site.no-point', 'the standby has no recovery point')];
  if (pointAgeMs <= POINT_AGE_MS_MAX) return [];
  return [findingOf('site.behind', `the recovery point is ${Math.round(pointAgeMs / 1000)} s old`)];
}

async function heardLosses(
  admin: Admin,
  { topics }: SiteDescription,
  signal: AbortSignal,
): Promise<Loss[]> {
  const [link] = await admin.links.describe(SITE_LINK, { signal });
  const ends = new Map(topics.map(({ name, endOffsets }) => [name, endOffsets]));
  return (link?.topics ?? [])
    .flatMap(({ name, partitions }) => (ruleTopicOf(name).startsWith('__') ? [] : partitions))
    .flatMap(({ topic, partition, sourceEndOffset = 0, copiedOffset = 0 }) => {
      const fromOffset = ends.get(topic)?.[partition] ?? 0;
      const count = Math.max(sourceEndOffset, copiedOffset) - fromOffset;
      return count > 0 ? { topic, partition, fromOffset, count } : [];
    });
}
