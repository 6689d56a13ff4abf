/** A worker names itself in its client id, so the group of a view shows who runs it, and where. */
import type { GroupDescription } from '@odradek/client';
import { type Platform, randomHex } from '../../model/platform.ts';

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
export function newWorkerId(platform: Platform, endpoint: string | undefined): string {
  return `odradek-sql-worker-${randomHex(platform, 4)}(${endpoint ?? ''})`;
}

export function hasWorker(group: GroupDescription | undefined, workerId: string): boolean {
  return group?.members.some(({ clientId }) => clientId.startsWith(workerId)) ?? false;
}

/** Each is `host:port`. */
export function endpointsIn(group: GroupDescription | undefined): string[] {
  const all = group?.members.flatMap(({ clientId }) => /\((.+)\)/.exec(clientId)?.[1] ?? []);
  return [...new Set(all)].sort();
}
