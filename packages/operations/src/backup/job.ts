/** What the steps of a backup or a restore share. */
import { Limiter, type ObjectStore } from '@odradek/world';
import { type ClusterContext, type Context, warn } from '../context/context.ts';
import { isOperationError } from '../context/errors.ts';
import { Archive } from './archive.ts';
import type { Part } from './manifest.ts';

export interface JobOptions {
  /** For each request with its retries, and for a partition that makes no progress. Five minutes by default. */
  readonly timeoutMs?: number | undefined;
  /** The parts of the cluster that are left out. */
  readonly without?: Iterable<Part> | undefined;
  /** The topics that are left out. */
  readonly isExcluded?: ((topic: string) => boolean) | undefined;
}

export interface Job extends ClusterContext {
  readonly archive: Archive;
  /** The options of each request. */
  readonly ask: { readonly signal: AbortSignal; readonly timeoutMs: number };
  readonly without: ReadonlySet<Part>;
  readonly isExcluded: (topic: string) => boolean;
  readonly limiter: Limiter;
}

const TIMEOUT_MS = 300_000;
export const TASKS_MAX = 8;
const SLOW_MS = 10_000;
/** Short, since a broker or topic that has gone is asked for until then. */
export const ATTEMPT_MS = 5000;

/** Joins a cluster and a store, for backups and restores. The caller closes the store. */
export function backupJob(
  context: ClusterContext,
  store: ObjectStore,
  { timeoutMs = TIMEOUT_MS, without, isExcluded = () => false }: JobOptions = {},
): Job {
  return {
    ...context,
    archive: new Archive(context, store),
    ask: { signal: context.signal, timeoutMs },
    without: new Set(without),
    isExcluded,
    limiter: new Limiter(() => TASKS_MAX),
  };
}

/** Each of the tasks that run together has its own connections. */
export function laneOf(slot: number): string {
  return `backup-${slot}`;
}

/** For a request that the client repeats by itself, in silence. */
export function tellIfSlow<Result>(
  { world, onEvent }: Context,
  subject: string,
  request: Promise<Result>,
): Promise<Result> {
  const reason = `${subject} does not respond. odradek doctor may name the cause`;
  const timer = world.clock.after(SLOW_MS, () => onEvent({ type: 'waiting', reason }));
  return request.finally(() => timer.cancel());
}

/** Undefined, with a warning, if the document is damaged. */
export async function unlessDamaged<Document>(
  context: Context,
  read: Promise<Document>,
): Promise<Document | undefined> {
  try {
    return await read;
  } catch (error) {
    if (!isOperationError(error, 'backup.damaged')) throw error;
    warn(context, 'backup.damaged', error.message);
    return undefined;
  }
}
