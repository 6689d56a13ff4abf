/** `@odradek/sql/launcher`: runs the service in a child process of a node. It loads nothing else of it. */
import { extname } from 'node:path';
import type { SocketServer } from '@odradek/rest/listener';
import { type ChildPlace, ServiceProcess } from '@odradek/rest/service-process';
import type { AuditEvent, SqlOptions } from '../service/options.ts';
import type { SqlMessages } from './sql-process.ts';

export type { AuditEvent, SqlOptions } from '../service/options.ts';

export interface LaunchOptions extends ChildPlace {
  /** Called for each new process, and for the current keys. Queries never use `client`. */
  options(): SqlOptions & Required<Pick<SqlOptions, 'userClient'>>;
  audit(event: AuditEvent): void;
  onKeysRenewed(follow: () => void): void;
  /** Whether the service must run without connections. */
  hasWork?(): boolean;
  /** What the service has found in its catalog, or `undefined` when its process has ended. */
  onViews?(this: void, hasViews: boolean | undefined): void;
}

/** For ending the queries, deleting what they have spilled, and stopping the worker. */
const STOP_MS_MAX = 15_000;

export function launchSql(launch: LaunchOptions): SocketServer & { resume(): void } {
  const { options, audit, onKeysRenewed, onViews, ...place } = launch;
  const child = new ServiceProcess<SqlMessages>({
    ...place,
    name: 'the SQL service',
    script: new URL(`./sql-process${extname(import.meta.url)}`, import.meta.url),
    stopMsMax: STOP_MS_MAX,
    start() {
      const all = options();
      const { sasl, ...client } = all.client;
      const usesTokens = sasl !== undefined && 'token' in sasl;
      return { options: usesTokens ? { ...all, client } : all, usesTokens };
    },
    answer() {
      const { sasl } = options().client;
      if (sasl !== undefined && 'token' in sasl) return sasl.token();
      throw new Error('the node no longer uses tokens');
    },
    onEnd: () => onViews?.(undefined),
    onEvent: (told) => (told.type === 'audit' ? audit(told.event) : onViews?.(told.hasViews)),
  });
  onKeysRenewed(() =>
    child.update(() => {
      const { client, userClient } = options();
      return { own: client.tls, ofUsers: userClient?.tls };
    }),
  );
  child.resume();
  return child;
}
