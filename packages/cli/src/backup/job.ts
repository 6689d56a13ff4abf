/** What the steps of a backup or a restore share. */
import type { Admin } from '@odradek/client';
import type { Context } from '../process/context.ts';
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
