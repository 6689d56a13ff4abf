/** Makes an empty cluster the standby of another one, and ends that. */
import type { Admin, LinkEntries, SiteDescription } from '@odradek/client/any-world';
import { isOwnTopicOfSite } from '@odradek/machines/cluster';
import { describeSite as describeSiteApi } from '@odradek/wire/sites';
import { some } from '@odradek/world/text';
import { OperationError } from '../context/errors.ts';
import { unusedLinkSettings } from '../links/settings.ts';
import { untilMetadataIsCurrent } from '../moves/current-metadata.ts';
import { describeClusterSettings, describeTopicRoles } from '../topics/roles.ts';
import { describeOther, describeSite, refused, reversed, type SiteContext } from './context.ts';
import { differencesOf } from './differences.ts';
import type { SiteFinding } from './problems.ts';
import { untilProtected } from './rejoin.ts';

/** How the brokers of each site reach the other one: `bootstrap.servers`, a login, and any setting of a link. */
export interface PairSettings {
  readonly toActive: LinkEntries;
  readonly toStandby: LinkEntries;
  /** As whom the active site logs in at the standby. That user keeps its password there. */
  readonly userAtStandby?: string | undefined;
  readonly userAtActive?: string | undefined;
}

export interface PairPlan {
  /** If so, only their settings change. */
  readonly arePaired: boolean;
  /** Those that the standby's services have created for themselves. */
  readonly deletedTopics: readonly string[];
  /** The servers of the standby that the active site has had so far. */
  readonly droppedStandby?: string | undefined;
  readonly findings: readonly SiteFinding[];
}

const POINT_EVERY_MS = 500;

/** `admin` reaches the future standby, and `other` the active site. Throws if they cannot be paired. */
export async function planPair(context: SiteContext): Promise<PairPlan> {
  const { admin, other, signal } = context;
  const [ownId, otherId] = [
    await checkedClusterId(admin, 'this', signal),
    await checkedClusterId(other, 'the other', signal),
  ];
  if (ownId === otherId)
    throw refused(
      `both addresses lead to a cluster with the id ${ownId}`,
      'Each site must be a cluster with an id of its own.',
    );
  const [site, active] = [
    await admin.site.describe({ signal }),
    await other.site.describe({ signal }),
  ];
  const findings = await differencesOf(admin, other, 0, signal);
  if (site.role !== 'unpaired' && site.pairId === active.pairId)
    return { arePaired: true, deletedTopics: [], findings };
  if (site.role !== 'unpaired')
    throw refused(
      'this cluster belongs to another pair of sites, or to one that has ended',
      'A new standby must be an empty cluster: stop its nodes, and delete their data.',
    );
  if (active.role !== 'unpaired' && active.role !== 'active')
    throw refused(
      `the other site has the role ${active.role}`,
      'Only an active site can get a standby.',
    );
  const ofRights = findings.find(({ code }) => code === 'site.rights-differ');
  if (ofRights !== undefined) throw refused(ofRights.message, ofRights.advice);
  const deletedTopics = await topicsOfServices(admin, signal);
  const droppedStandby = active.role === 'active' ? active.otherServers : undefined;
  return { arePaired: false, deletedTopics, droppedStandby, findings };
}

/** Resolves when the standby has its first recovery point. An earlier standby of the active site is dropped. */
export async function pairSites(context: SiteContext, settings: PairSettings): Promise<void> {
  const { admin, other, signal, world } = context;
  const { arePaired } = await planPair(context);
  const active = await other.site.describe({ signal });
  const pair = { pairId: arePaired ? active.pairId : world.random.uuid(), term: active.term };
  const changeOf = (given: LinkEntries, user: string | undefined) => {
    const unused = unusedLinkSettings(given);
    const used = Object.entries(given).filter(([name]) => !unused.includes(name));
    const entries = {
      'mirror.metadata.refresh.interval.ms': String(POINT_EVERY_MS),
      ...Object.fromEntries(used),
    };
    return { ...pair, settings: entries, keptUsers: user === undefined ? [] : [user] };
  };
  const [ofActive, ofStandby] = [
    changeOf(settings.toStandby, settings.userAtActive),
    changeOf(settings.toActive, settings.userAtStandby),
  ];
  await other.site.alter('pair-as-active', ofActive, { signal });
  await untilMetadataIsCurrent(reversed(context));
  await admin.site.alter('pair-as-standby', ofStandby, { signal });
  await untilMetadataIsCurrent(context);
  if ((await describeSite(context)).role === 'standby') await untilProtected(context);
}

/** For the active site. The standby stays as it is, and can take over only if this site is gone. */
export async function unpairSite(context: SiteContext): Promise<void> {
  const site = await describeSite(context);
  if (site.role !== 'active')
    throw refused(
      `this site has the role ${site.role}`,
      'Run the command against the active site.',
    );
  await context.admin.site.alter('unpair', site, { signal: context.signal });
  await untilMetadataIsCurrent(context);
}

/** The operator's word that the other site has not taken over. It also undoes an interrupted switchover. */
export async function goOnAlone(context: SiteContext): Promise<SiteDescription> {
  const site = await describeSite(context);
  const other = await describeOther(context, site);
  if (
    site.role === 'standby' ||
    site.role === 'replaced' ||
    (typeof other !== 'string' && other.term > site.term)
  )
    throw refused(
      'the other site is the active one',
      'odradek site switch-over or odradek site fail-over makes this one active.',
    );
  await context.admin.site.alter('go-on', site, { signal: context.signal });
  await untilMetadataIsCurrent(context);
  return describeSite(context);
}

/** Another broker would take writes at a standby, or hold back no commits. */
async function checkedClusterId(admin: Admin, which: string, signal: AbortSignal): Promise<string> {
  const { clusterId, brokers } = await admin.describeCluster({ signal });
  for (const { id } of brokers) {
    const { apis } = await admin.describeVersions(id, { signal });
    if (apis.some(({ key }) => key === describeSiteApi.key)) continue;
    throw new OperationError(
      'unsupported',
      `broker ${id} of ${which} cluster cannot be paired: it is Apache Kafka or an older Odradek`,
      'Upgrade all nodes of both sites first. odradek links create copies the topics of any Kafka.',
    );
  }
  return clusterId;
}

/** Throws if the cluster has anything that a user has made. */
async function topicsOfServices(admin: Admin, signal: AbortSignal): Promise<string[]> {
  const [all, roles, settings] = [
    await admin.describeTopics(undefined, { signal }),
    await describeTopicRoles(admin, { signal }),
    await describeClusterSettings(admin, { signal }),
  ];
  const names = all.flatMap(({ name, isInternal }) =>
    isInternal || isOwnTopicOfSite(name) ? [] : name,
  );
  const used = [
    ...names.filter(
      (name) => !/^(schemas|connect-.*|sql-catalog|gateway-keys)$/.test(roles.roleOf(name)),
    ),
    ...(settings['connect.has.connectors'] === 'true' ? ['connectors'] : []),
  ];
  if (used.length === 0) return names;
  throw refused(
    `this cluster has ${some(used)}`,
    'A standby must be empty. Delete them, or run the command against the empty cluster.',
  );
}
