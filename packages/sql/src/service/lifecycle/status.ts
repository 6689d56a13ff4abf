/** What a view is doing, from the catalog, its group and its offsets. So every service tells the same. */
import type { Admin, GroupDescription } from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import { Limiter } from '@odradek/world';
import { unreadableView } from '../../catalog/plain-views.ts';
import {
  nextOf,
  planOf,
  rejectedTopicOf,
  type StoredView,
  UNKNOWN_PLAN,
  type ViewVersion,
} from '../../catalog/stored-view.ts';
import { sqlErrorOf } from '../../model/failure.ts';
import { type Cause, viewProblemOf } from '../../model/view-problems.ts';
import type { ViewState, ViewStatus } from '../../model/view-status.ts';
import { readProgress, type ViewProgress } from '../../views/runtime/progress.ts';
import { endpointsIn, hasWorker } from './members.ts';
import type { OwnParts } from './parts.ts';
import { NewestSchemas, type Warning } from './removed-fields.ts';
import { visibleNames } from './user-rights.ts';

type Fault = Cause & { readonly message: string };

interface Health {
  readonly state: ViewState;
  readonly fault?: Fault | undefined;
}

const ASKED_AT_ONCE = 8;
/** So long after a view was created or resumed, its workers may still be starting. */
const START_MS_MAX = 10_000;
const NO_WORKER =
  'No worker has this view. If that lasts, check that an SQL service with sql.views.worker.enable is up.';

/** `userAdmin` decides which views are shown. Without a registry, there are no warnings. */
export async function viewStatuses(
  parts: OwnParts,
  userAdmin: Admin,
  registry: RegistryClient | undefined,
): Promise<ViewStatus[]> {
  const { catalog } = parts;
  const { views, unreadableViews } = await catalog.contents();
  const names = await visibleNames(userAdmin, [...views.keys(), ...unreadableViews.keys()]);
  const limiter = new Limiter(() => ASKED_AT_ONCE);
  const schemas = new NewestSchemas(registry, catalog.client, views);
  const statusNamed = async (name: string): Promise<ViewStatus> => {
    const view = views.get(name);
    if (view !== undefined) return limiter.run(() => statusOf(parts, view, schemas));
    return {
      ...{ name, topic: name, kind: unreadableViews.get(name) ?? 'table' },
      ...{ state: 'failed', error: unreadableView(name).message },
      problem: viewProblemOf({ code: 'view.later-release' }),
      ...{ owner: '', inputs: [], group: '', workers: [], statement: '' },
    };
  };
  return Promise.all(names.map(statusNamed));
}

async function statusOf(
  { catalog, platform }: OwnParts,
  view: StoredView,
  schemas: NewestSchemas,
): Promise<ViewStatus> {
  const { admin } = catalog;
  const { name, kind, current, rejectedTopicId } = view;
  const next = nextOf(view);
  const [groups, own, ofNext, checked] = await Promise.allSettled([
    admin.describeGroups([current.applicationId], { skipMissing: true }),
    progressOf(admin, current),
    next && progressOf(admin, next),
    schemas.warningFor(current),
  ]);
  const group = valueOf(groups)?.[0];
  const progress = valueOf(own);
  const unanswered = [groups, own].find((each) => each.status === 'rejected');
  const { state, fault = faultOfReplacement(next) }: Health =
    storedHealth(view) ??
    (unanswered
      ? {
          state: 'unknown',
          fault: { code: 'view.state-unknown', message: sqlErrorOf(unanswered.reason).message },
        }
      : liveHealth(
          view,
          group,
          progress,
          platform.clock.nowMs() - (catalog.changedMsOf(name) ?? 0),
        ));
  const warning = warningOf(checked);
  return {
    ...{ name, kind, owner: current.owner, state },
    error: fault?.message,
    problem: fault && viewProblemOf(fault),
    warning: warning?.message,
    warningProblem: warning && viewProblemOf(warning),
    counts: progress && countsOf(progress),
    replacement: next && { statement: next.statement, lag: valueOf(ofNext)?.lag },
    inputs: current.inputs.map(({ topic }) => topic),
    topic: name,
    rejectedTopic: rejectedTopicId && rejectedTopicOf(name),
    group: current.applicationId,
    workers: endpointsIn(group),
    statement: current.statement,
  };
}

function faultOfReplacement(next: ViewVersion | undefined): Fault | undefined {
  return next?.problem && { ...next.problem, message: `Its replacement: ${next.problem.message}` };
}

function warningOf(checked: PromiseSettledResult<Warning | undefined>): Warning | undefined {
  if (checked.status === 'fulfilled') return checked.value;
  return {
    code: 'view.schemas-unchecked',
    message: `The schemas of its inputs cannot be checked: ${sqlErrorOf(checked.reason).message}`,
  };
}

/** What the catalog alone decides. */
function storedHealth({ phase, isPaused, current }: StoredView): Health | undefined {
  if (phase.type === 'dropping') return { state: 'dropping' };
  if (planOf(current) === undefined)
    return { state: 'failed', fault: { code: 'view.later-release', message: UNKNOWN_PLAN } };
  if (current.problem?.type === 'failed') return { state: 'failed', fault: current.problem };
  if (isPaused) return { state: 'paused' };
  return phase.type === 'switching' ? { state: 'replacing' } : undefined;
}

function liveHealth(
  { kind, phase, current: { problem, revision } }: StoredView,
  group: GroupDescription | undefined,
  progress: ViewProgress | undefined,
  unchangedMs: number,
): Health {
  const isEmpty = group === undefined || group.members.length === 0;
  const isStable = !isEmpty && group.state.toLowerCase() === 'stable';
  const isMember = problem !== undefined && hasWorker(group, problem.worker);
  if (problem?.type === 'stalled' && isMember) return { state: 'stalled', fault: problem };
  const fault = problem?.type === 'retrying' ? problem : undefined;
  if (fault !== undefined && (isMember || !isStable)) return { state: 'retrying', fault };
  if (isEmpty && unchangedMs > START_MS_MAX)
    return { state: 'waiting', fault: { code: 'view.no-worker', message: NO_WORKER } };
  if (!isStable) return { state: 'starting' };
  const isRewriting = kind === 'table' && (progress?.revision ?? 0) < revision;
  return { state: phase.type === 'building' || isRewriting ? 'replacing' : 'running', fault };
}

async function progressOf(admin: Admin, version: ViewVersion): Promise<ViewProgress | undefined> {
  const plan = planOf(version);
  return plan && readProgress(admin, plan, version.applicationId);
}

function countsOf({
  lag,
  internalLag,
  stateBytes,
  lateCount,
  badCount,
  watermarkMs,
}: ViewProgress) {
  return { lag, internalLag, stateBytes, lateCount, badCount, watermarkMs };
}

function valueOf<Value>(result: PromiseSettledResult<Value>): Value | undefined {
  return result.status === 'fulfilled' ? result.value : undefined;
}
