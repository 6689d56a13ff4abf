/** Makes this site the active one: at its recovery point, or after the other site has handed over all it has. */
import { ClientError, type SiteDescription } from '@odradek/client/any-world';
import { LEASE_MS, SERVICES_STOP_MS } from '@odradek/wire/sites';
import { some } from '@odradek/world/text';
import { deadlineIn, patiently } from '../context/waiting.ts';
import { hasMembers, hasOffsets } from '../links/group-offsets.ts';
import { untilMetadataIsCurrent } from '../moves/current-metadata.ts';
import { VIEW_PREFIX } from '../topics/views.ts';
import {
  describeOther,
  describeSite,
  NOT_PAIRED,
  notReady,
  refused,
  reversed,
  type SiteContext,
} from './context.ts';
import { type Drill, drillOf, drillSites } from './drill.ts';
import { type Loss, shortfallsOf } from './losses.ts';
import type { SiteFinding } from './problems.ts';
import {
  planRejoin,
  type Rejoined,
  type RejoinPlan,
  rejoinSite,
  untilProtected,
} from './rejoin.ts';

const STEP_MS_MAX = 60_000;
/** For so long, clients wait for the last records to be copied. Then the other site serves them again. */
const LAST_POINT_MS_MAX = 30_000;
const REPEAT = 'Repeat the command.';

/** Throws if a failover cannot be meant. */
export async function planFailOver(context: SiteContext): Promise<Drill> {
  const site = await describeSite(context);
  const other = await describeOther(context, site);
  if (site.role === 'draining' || site.role === 'closed')
    throw refused(
      'this site is handing over to the other one',
      'odradek site go-on makes it serve clients again.',
    );
  if (other === NOT_PAIRED && site.role !== 'active' && (await haveSameTopics(context)))
    throw refused(
      'the other site goes on without this one, whose connectors would write old records beside it',
      'If the other site is to be given up, stop it first. Otherwise delete the data of this cluster.',
    );
  const hasAll = site.role !== 'standby' || site.pointAgeMs !== undefined;
  if ((!hasAll || site.role === 'replaced') && typeof other !== 'string' && other.role === 'active')
    throw refused(
      'the other site is active, and this one has no recovery point of it',
      'odradek site switch-over copies its records first.',
    );
  return drillOf(context, site, other);
}

/** Not so if a new cluster has the addresses of the site that was lost. */
async function haveSameTopics({ admin, other, signal }: SiteContext): Promise<boolean> {
  const own = new Set((await admin.describeTopics(undefined, { signal })).map(({ id }) => id));
  return (await other.describeTopics(undefined, { signal })).some(({ id }) => own.has(id));
}

export interface TakenOver {
  /** The records from before the recovery point that this site had copied, and has lost since. */
  readonly shortfalls: readonly Loss[];
}

/** Resolves when clients are served here. Whatever came after the recovery point is lost. */
export async function failOverSite(
  context: SiteContext,
  shown?: Drill,
): Promise<Drill & TakenOver> {
  const { admin, signal } = context;
  const plan = shown ?? (await planFailOver(context));
  const { role, pairId, term } = plan.site;
  const next = { pairId, term: role === 'standby' || role === 'replaced' ? term + 1 : term };
  await admin.site.alter('fail-over', next, { signal });
  const shortfalls = await finishTakeover(context, next);
  // The point may have advanced since the plan.
  const site = await describeInTerm(context, next);
  const ends = new Map(site.topics.map(({ name, endOffsets }) => [name, endOffsets]));
  const losses = plan.losses.flatMap((loss) => {
    const fromOffset = ends.get(loss.topic)?.[loss.partition] ?? 0;
    const count = loss.fromOffset + loss.count - fromOffset;
    return count > 0 ? { ...loss, fromOffset, count } : [];
  });
  return { ...plan, site, losses, shortfalls };
}

export interface SwitchOverPlan {
  readonly isActive: boolean;
  /** If this site was replaced, whether or not it knows that yet. */
  readonly rejoin: RejoinPlan | undefined;
  readonly findings: readonly SiteFinding[];
}

export async function planSwitchOver(context: SiteContext): Promise<SwitchOverPlan> {
  const site = await describeSite(context);
  const other = await reachOther(context, site);
  const rejoin = isReplaced(site, other) ? await planRejoin(context) : undefined;
  const isActive = site.role === 'active' && rejoin === undefined;
  const { findings = [] } = isActive ? {} : await drillSites(context);
  const isMended = ({ code }: SiteFinding): boolean =>
    code === 'site.replaced' || code === 'site.alone';
  return { isActive, rejoin, findings: findings.filter((each) => !isMended(each)) };
}

/**
 * Loses nothing of the active site, which becomes the standby. A site that was replaced rejoins first, and
 * the result is what it has set aside for that.
 */
export async function switchOverSite(context: SiteContext): Promise<Rejoined & TakenOver> {
  const { admin, signal } = context;
  const before = await describeSite(context);
  const mustRejoin =
    isReplaced(before, await reachOther(context, before)) ||
    (before.role === 'standby' && before.pointAgeMs === undefined);
  const rejoined = mustRejoin
    ? await rejoinSite(context)
    : { losses: [], deletedTopics: [], tieredTopics: [] };
  const site = await describeSite(context);
  if (site.role === 'draining' || site.role === 'closed')
    throw refused(
      'this site is handing over to the other one',
      'Repeat that switchover against the other site, or run odradek site go-on here.',
    );
  const next = { pairId: site.pairId, term: site.role === 'standby' ? site.term + 1 : site.term };
  if (site.role === 'standby') {
    if (!mustRejoin) await untilProtected(context);
    await handOver(context, site);
    await admin.site.alter('switch-over', next, { signal });
  }
  const shortfalls = await finishTakeover(context, next);
  // After a failover, the other site keeps its last records until its operator has seen them.
  if ((await describeInTerm(context, next)).takeover?.isPlanned === true)
    await rejoinSite(reversed(context));
  return { ...rejoined, shortfalls };
}

async function reachOther(context: SiteContext, site: SiteDescription): Promise<SiteDescription> {
  const other = await describeOther(context, site);
  if (typeof other !== 'string') return other;
  throw refused(
    `the other site cannot be asked: ${other}`,
    'If it is lost, odradek site fail-over does without it.',
  );
}

function isReplaced(site: SiteDescription, other: SiteDescription): boolean {
  return other.term > site.term || site.role === 'replaced';
}

/** Stops the services and the clients of the other site, and waits until this one has all their records. */
async function handOver(context: SiteContext, site: SiteDescription): Promise<void> {
  const { other, signal } = context;
  try {
    await other.site.alter('drain', site, { signal });
    if ((await other.site.describe({ signal })).role !== 'closed')
      await untilServicesStopped(reversed(context));
    await other.site.alter('close', site, { signal });
    const closed = await patiently(
      quiet(context),
      deadlineIn(context, LAST_POINT_MS_MAX, ''),
      async () => {
        const described = await other.site.describe({ signal });
        if (described.role !== 'closed') throw notReady('the other site has not closed');
        return described;
      },
    );
    const advice = 'The other site stays active, and has lost nothing.';
    await patiently(context, deadlineIn(context, LAST_POINT_MS_MAX, advice), async () => {
      if ((await describeSite(context)).finalOffset < closed.metadataOffset)
        throw notReady('the last records of the other site are copied');
    });
  } catch (error) {
    // Not with the signal, which may be the cause.
    await other.site.alter('go-on', site).catch(ifClientError);
    throw error;
  }
}

/**
 * They commit their offsets when they stop, so sinks write nothing twice. One that is cut off from its brokers
 * goes on until its lease ends. Meanwhile consumers get no records, so they commit too.
 */
async function untilServicesStopped(context: SiteContext): Promise<void> {
  const { admin, signal, world, onEvent } = context;
  onEvent({
    type: 'waiting',
    reason: 'the connectors, views and consumers of the other site finish their work',
  });
  await untilMetadataIsCurrent(context);
  await world.clock.sleep(LEASE_MS, signal);
  await patiently(quiet(context), deadlineIn(context, SERVICES_STOP_MS, ''), async () => {
    for (const group of await admin.listGroups({ signal })) {
      const isOfService = group.protocolType === 'connect' || group.id.startsWith(VIEW_PREFIX);
      if (isOfService && (await hasMembers(admin, group, signal)))
        throw notReady(`${group.id} has members`);
    }
  }).catch(ifClientError);
}

async function finishTakeover(
  context: SiteContext,
  pair: Pick<SiteDescription, 'pairId' | 'term'>,
): Promise<Loss[]> {
  const { admin, signal } = context;
  while (!(await admin.site.alter('open-topics', pair, { signal }))) signal.throwIfAborted();
  await untilMetadataIsCurrent(context);
  const site = await describeInTerm(context, pair);
  let shortfalls: Loss[] = [];
  if (site.role === 'taking-over') {
    const isPlanned = site.takeover?.isPlanned === true;
    await patiently(context, deadlineIn(context, STEP_MS_MAX, REPEAT), async () => {
      shortfalls = await shortfallsOf(admin, site, signal);
      await checkGroupsAreFree(context, isPlanned);
    });
    if (!isPlanned) await untilLeaseIsOver(context, pair);
  }
  await admin.site.alter('activate', pair, { signal });
  await untilMetadataIsCurrent(context);
  return shortfalls;
}

/** A broker that is behind still describes the site as it was before the takeover. */
function describeInTerm(
  context: SiteContext,
  { term }: Pick<SiteDescription, 'term'>,
): Promise<SiteDescription> {
  return patiently(context, deadlineIn(context, STEP_MS_MAX, REPEAT), async () => {
    const site = await describeSite(context);
    if (site.term < term) throw notReady('the brokers learn of the takeover');
    return site;
  });
}

/** After a failover the coordinators end all sessions. After a switchover, consumers go on, but the other site's services do not. */
async function checkGroupsAreFree(
  { admin, signal }: SiteContext,
  isPlanned: boolean,
): Promise<void> {
  const busy: string[] = [];
  for (const group of await admin.listGroups({ signal })) {
    if (!(await hasMembers(admin, group, signal))) continue;
    if (!isPlanned) busy.push(group.id);
    else if (!hasOffsets(group)) await admin.removeGroupMembers(group.id, undefined, { signal });
  }
  if (busy.length > 0) throw notReady(`the members of these groups are removed: ${some(busy)}`);
}

/** The services of the other site may write until its last lease has ended. */
async function untilLeaseIsOver(
  context: SiteContext,
  pair: Pick<SiteDescription, 'pairId' | 'term'>,
): Promise<void> {
  const { admin, signal, world, onEvent } = context;
  const { leaseAgeMs } = await admin.site.check({ ...pair, wantsLease: false }, { signal });
  const leftMs = LEASE_MS + SERVICES_STOP_MS - leaseAgeMs;
  if (leftMs <= 0) return;
  onEvent({
    type: 'waiting',
    reason: `the connectors, views and tables of the other site may write for ${Math.ceil(leftMs / 1000)} more seconds`,
  });
  await world.clock.sleep(leftMs, signal);
}

function quiet(context: SiteContext): SiteContext {
  return { ...context, onEvent: () => undefined };
}

function ifClientError(error: unknown): void {
  if (!(error instanceof ClientError)) throw error;
}
