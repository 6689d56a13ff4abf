/** `@odradek/sql/launcher`: runs the service in a child process of a node. It loads nothing else of it. */
import { extname } from 'node:path';
import type { SocketServer } from '@odradek/rest/listener';
import { type ChildPlace, ServiceProcess } from '@odradek/rest/service-process';
import { type ViewMetric, viewMetrics } from '../model/view-metrics.ts';
import type { ViewStatus } from '../model/view-status.ts';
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

export interface LaunchedSql extends SocketServer {
  resume(): void;
  /** Starts no process. `undefined` if none runs, or if it cannot tell in time. */
  measure(): Promise<readonly ViewMetric[] | undefined>;
}

/** A scrape waits no longer for the views, since the node's own metrics matter more. */
const MEASURE_MS_MAX = 2000;
/** For ending the queries, deleting what they have spilled, and stopping the worker. */
const STOP_MS_MAX = 15_000;

export function launchSql(launch: LaunchOptions): LaunchedSql {
  const { options, audit, onKeysRenewed, onViews, ...place } = launch;
  let measuring: PromiseWithResolvers<readonly ViewStatus[] | undefined> | undefined;
  const tell = (views: readonly ViewStatus[] | undefined): void => {
    measuring?.resolve(views);
    measuring = undefined;
  };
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
    onEnd() {
      tell(undefined);
      onViews?.(undefined);
    },
    onEvent(told) {
      if (told.type === 'audit') audit(told.event);
      else if (told.type === 'views') onViews?.(told.hasViews);
      else tell(told.views);
    },
  });
  onKeysRenewed(() =>
    child.update(() => {
      const { client, userClient } = options();
      return { own: client.tls, ofUsers: userClient?.tls };
    }),
  );
  child.resume();
  return {
    accept: (socket) => child.accept(socket),
    resume: () => child.resume(),
    stop: () => child.stop(),
    async measure() {
      // A process that is slow to answer gets no second request.
      if (measuring === undefined && !child.update(() => 'measure')) return undefined;
      const { promise } = (measuring ??= Promise.withResolvers());
      const late = Promise.withResolvers<undefined>();
      using _timer = setTimeout(() => late.resolve(undefined), MEASURE_MS_MAX);
      const views = await Promise.race([promise, late.promise]);
      return views && viewMetrics(views);
    },
  };
}
