/** What the steps of a backup or a restore share. */
import { type Admin, ClientError } from '@odradek/client';
import { pause } from '@odradek/world/node';
import type { Context } from '../process/context.ts';
import { CommandFailure } from '../process/failure.ts';
import { type Archive, DamagedBackup } from './archive.ts';
import type { Part } from './manifest.ts';

export interface Job {
  readonly admin: Admin;
  readonly archive: Archive;
  readonly context: Context;
  /** For each request with its retries, and for a partition that makes no progress. */
  readonly ask: { readonly signal: AbortSignal; readonly timeoutMs: number };
  readonly without: ReadonlySet<Part>;
  readonly isExcluded: (topic: string) => boolean;
}

const LANES = 8;
const NAMES_MAX = 10;
const RETRY_MS = 500;
const SLOW_MS = 10_000;
/** Short, since a broker or topic that has gone is asked for until then. */
export const ATTEMPT_MS = 5000;

/** Each lane has its own connections. After a failure no task begins, and those under way are awaited. */
export async function inLanes<Item>(
  items: Iterable<Item>,
  task: (item: Item, lane: string) => Promise<unknown>,
): Promise<void> {
  const queue = [...items].values();
  const errors: unknown[] = [];
  const work = async (lane: string): Promise<void> => {
    for (const item of queue) {
      if (errors.length > 0) return;
      await task(item, lane).catch((error: unknown) => errors.push(error));
    }
  };
  await Promise.all(Array.from({ length: LANES }, (_, index) => work(`backup-${index}`)));
  if (errors.length > 0) throw errors[0];
}

/** Repeats `attempt` while it returns a reason or fails for a passing one, and prints each new reason. */
export async function patiently<Result extends object>(
  { ask, context }: Job,
  attempt: () => Promise<Result | string>,
  advice: string,
): Promise<Result> {
  const dueMs = performance.now() + ask.timeoutMs;
  for (let told = ''; ; await pause(RETRY_MS, ask.signal)) {
    const outcome = await attempt().catch(reasonIfTemporary);
    if (typeof outcome !== 'string') return outcome;
    if (performance.now() >= dueMs) throw new CommandFailure(outcome, advice);
    if (outcome !== told) context.printError(`waiting: ${outcome}`);
    told = outcome;
  }
}

function reasonIfTemporary(error: unknown): string {
  if (error instanceof ClientError && (error.isRetriable || error.name === 'TimeoutError'))
    return error.message;
  throw error;
}

/** For a request that the client repeats by itself, in silence. */
export function tellIfSlow<Result>(
  { context }: Job,
  subject: string,
  request: Promise<Result>,
): Promise<Result> {
  const text = `waiting: ${subject} does not respond. odradek doctor may name the cause`;
  const timer = setTimeout(() => context.printError(text), SLOW_MS);
  return request.finally(() => clearTimeout(timer));
}

export function namesText(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  return names.slice(0, NAMES_MAX).join(', ') + more;
}

export function warn({ context }: Pick<Job, 'context'>, text: string): void {
  context.printError(`warning: ${text}`);
}

export async function unlessDamaged<Document>(
  job: Pick<Job, 'context'>,
  read: Promise<Document>,
): Promise<Document | undefined> {
  try {
    return await read;
  } catch (error) {
    if (!(error instanceof DamagedBackup)) throw error;
    warn(job, error.message);
    return undefined;
  }
}
