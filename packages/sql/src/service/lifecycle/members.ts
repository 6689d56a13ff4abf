/** A worker names itself in its client id, so the group of a view shows who runs it, and where. */
import { randomBytes } from 'node:crypto';
import type { GroupDescription } from '@odradek/client';

export function addressText({
  host,
  port,
}: {
  readonly host: string;
  readonly port: number;
}): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Another one for each process. */
export function newWorkerId(endpoint: string | undefined): string {
  return `odradek-sql-worker-${randomBytes(4).toString('hex')}(${endpoint ?? ''})`;
}

export function hasWorker(group: GroupDescription | undefined, workerId: string): boolean {
  return group?.members.some(({ clientId }) => clientId.startsWith(workerId)) ?? false;
}

/** Each is `host:port`. */
export function endpointsIn(group: GroupDescription | undefined): string[] {
  const all = group?.members.flatMap(({ clientId }) => /\((.+)\)/.exec(clientId)?.[1] ?? []);
  return [...new Set(all)].sort();
}
