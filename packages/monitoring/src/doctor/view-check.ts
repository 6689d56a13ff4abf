/** Checks materialized views and streams. Only an SQL service can tell their states. */
import { ClientError } from '@odradek/client';
import { hasViews, VIEW_PREFIX } from '@odradek/operations/topics';
import { some } from '@odradek/world/text';
import {
  type Affected,
  nameOf,
  offsetsAt,
  type Patient,
  SECOND_LOOK_MS,
  type Symptoms,
  textOf,
} from './check.ts';

/** As `SqlClient.views` of `@odradek/sql` returns it. */
export interface View {
  readonly name: string;
  readonly kind: 'table' | 'stream';
  readonly state: string;
  readonly error?: string | undefined;
  /** A service of release 0.4.0 has no codes, so only the state decides what is a finding. */
  readonly problem?: Problem | undefined;
  readonly warning?: string | undefined;
  readonly warningProblem?: Problem | undefined;
  readonly counts?: { readonly lateCount: number; readonly badCount: number } | undefined;
  readonly rejectedTopic?: string | undefined;
  readonly group: string;
}

interface Problem {
  readonly code: string;
  readonly advice: string;
}

export type AskViews = (signal: AbortSignal) => Promise<readonly View[]>;

const ASK_MS = 15_000;
/** A worker needs some seconds to start, and to join the group of a new view. */
const WAITING_LOOKS_MAX = 8;
const LATELY_MS = 3_600_000;
const ERROR_LENGTH_MAX = 300;

/** `undefined` in a cluster without views, where a request would only start its SQL service. */
export async function describeViews(
  patient: Patient,
  ask: AskViews | undefined,
): Promise<readonly View[] | undefined> {
  const { admin, how, partitions } = patient;
  if (ask === undefined || !partitions.some(({ topic }) => topic === '_sql-catalog'))
    return undefined;
  if (!(await hasViews(admin, await patient.groups(), how))) return undefined;
  const look = () =>
    ask(AbortSignal.any([AbortSignal.timeout(ASK_MS), ...(how.signal ? [how.signal] : [])])).catch(
      (cause: unknown) => {
        throw new ClientError(cause instanceof Error ? cause.message : String(cause), { cause });
      },
    );
  let views = await look();
  for (let count = 1; count < WAITING_LOOKS_MAX && views.some(isWaiting); count++) {
    await patient.clock.sleep(SECOND_LOOK_MS, how.signal);
    views = await look();
  }
  return views;
}

/** The groups of which progress is expected. Those of other views are paused, or have a finding of their own. */
export function workingGroupsOf(views: readonly View[] = []): ReadonlySet<string> {
  return new Set(views.filter(isWorking).map(({ group }) => group));
}

/** `ofGroups` are the symptoms of all groups, which tell whether those of views make progress. */
export async function checkViews(
  patient: Patient,
  views: readonly View[],
  ofGroups: Promise<Symptoms>,
): Promise<Symptoms> {
  const inState = (...states: string[]) => views.filter(({ state }) => states.includes(state));
  const lossy = views.filter(({ counts }) => counts && counts.lateCount + counts.badCount > 0);
  const lately = await lossyLately(patient, lossy);
  const { GroupStuck = [], GroupBehind = [], GroupHasNoOffset = [] } = await ofGroups;
  const slow = [...GroupStuck, ...GroupBehind, ...GroupHasNoOffset];
  const behind = views.filter(isWorking).flatMap((view): string | Affected | [] => {
    const first = slow.find((each) => groupOf(each) === view.group);
    if (first !== undefined) return textOf(first).replace(view.group, view.name);
    return view.state === 'replacing' && view.error !== undefined ? withError(view) : [];
  });
  const troubled = inState('running').filter(({ error }) => error !== undefined);
  return {
    ViewFailed: inState('failed', 'retrying').map(withError),
    ViewStalled: inState('stalled').map(withError),
    ViewHasNoWorker: inState('waiting').map(({ name, problem }) => ({
      text: name,
      names: {},
      code: problem?.code,
    })),
    ViewsUnknown: inState('unknown').map(withError),
    ViewBehind: behind,
    ViewLeavesOutRecords: lately.map(({ name, counts, rejectedTopic }) => ({
      text: `${name}: ${counts?.lateCount} late and ${counts?.badCount} bad records so far`,
      names: { QUERY: `FROM "${rejectedTopic}"` },
    })),
    ViewMissesFields: views.flatMap(({ name, warning, warningProblem: problem }) =>
      warning === undefined
        ? []
        : { text: `${name}: ${warning}`, names: {}, code: problem?.code, advice: problem?.advice },
    ),
    remarks: [
      ...remarkOn('These views are paused, and their lag is not checked', inState('paused')),
      ...remarkOn('These views are starting, and their lag is not checked', inState('starting')),
      ...remarkOn('One worker of these views fails, and `SHOW VIEWS` tells why', troubled),
      ...remarkOn(
        'These views have left out late or bad records, but none in the last hour',
        lossy.filter((view) => !lately.includes(view)),
      ),
    ],
  };
}

/** The advice for groups would damage a view. Only offsets beyond the end have no finding among those of views. */
export function withoutViews({ remarks = [], GroupAhead = [], ...others }: Symptoms): Symptoms {
  const kept = Object.entries(others).map(
    ([problem, all]) =>
      [problem, all.filter((each) => !groupOf(each).startsWith(VIEW_PREFIX))] as const,
  );
  return { ...Object.fromEntries(kept), GroupAhead, remarks };
}

/** Counts never fall, so by them alone one record would be a finding for ever. */
async function lossyLately(patient: Patient, lossy: readonly View[]): Promise<View[]> {
  const topics = new Set(lossy.map(({ rejectedTopic }) => rejectedTopic));
  const partitions = patient.partitions.filter(({ topic }) => topics.has(topic));
  const found = await offsetsAt({ ...patient, partitions }, patient.nowMs - LATELY_MS);
  // Without an answer, the records may be recent.
  return lossy.filter(
    ({ rejectedTopic: topic = '' }) => found.get(nameOf({ topic, partition: 0 })) !== -1,
  );
}

function withError({ name, kind, state, error = '', problem }: View): Affected {
  const [cause] = error.slice(0, ERROR_LENGTH_MAX).split('\n');
  const words = kind === 'table' ? 'MATERIALIZED VIEW' : 'STREAM';
  return {
    text: `${name} (${state}): ${cause}`,
    names: { STATEMENT: `ALTER ${words} "${name}" RESUME` },
    code: problem?.code,
    advice: problem?.advice,
  };
}

function remarkOn(what: string, views: readonly View[]): string[] {
  return views.length === 0 ? [] : [`${what}: ${some(views.map(({ name }) => name))}.`];
}

function groupOf(affected: string | Affected): string {
  if (typeof affected === 'string') return '';
  return String(affected.names['GROUP'] ?? affected.names['APPLICATION'] ?? '');
}

function isWaiting({ state }: View): boolean {
  return state === 'waiting';
}

function isWorking({ state }: View): boolean {
  return state === 'running' || state === 'replacing';
}
