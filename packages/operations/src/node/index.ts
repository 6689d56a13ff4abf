/**
 * `@odradek/operations`: backup, restore, apply, verification, moves and offset resets, for Node.
 *
 * ```ts
 * import { Client } from '@odradek/client';
 * import { backupJob, contextOf, openObjectStore, takeBackup } from '@odradek/operations';
 *
 * await using client = new Client({ bootstrapServers: 'localhost:9092' });
 * const context = contextOf(client.admin(), { onEvent: console.log });
 * await takeBackup(backupJob(context, await openObjectStore('/mnt/backups')));
 * ```
 */
import { stderr } from 'node:process';
import type { Admin } from '@odradek/client/any-world';
import { nodeWorld, writeTo } from '@odradek/world/node';
import type { ClusterContext, Context } from '../context/index.ts';

export { openObjectStore } from '@odradek/object-store';
export { StoreError } from '@odradek/world';
export * from '../apply/index.ts';
export * from '../index.ts';

/** The context for operations on this machine. Without `onEvent`, warnings go to standard error. */
export function contextOf(
  admin: Admin,
  options: Partial<Pick<Context, 'signal' | 'onEvent'>> = {},
): ClusterContext {
  const world = nodeWorld({
    report: { level: 'warn', name: 'operations', write: writeTo(stderr) },
  });
  const logWarning: Context['onEvent'] = (event) => {
    if (event.type === 'warning') world.report.warn(event.message, { code: event.code });
  };
  const { signal = new AbortController().signal, onEvent = logWarning } = options;
  return { admin, world, signal, onEvent };
}
