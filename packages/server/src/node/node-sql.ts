/** The SQL service of a node. It runs in a child process, and has the node's identity only for its catalog and its views. */
import type { ServiceHost } from '@odradek/broker';
import { MemoryDisk } from '@odradek/world';
import { parseConfig } from '@odradek/world/settings';
import { type SocketService, viewStateDirectoryOf } from '../services/service.ts';
import type { NodeViewMetrics } from './view-metrics.ts';

export function nodeSql(
  host: ServiceHost,
  registryToken: () => string,
  metrics: NodeViewMetrics,
): SocketService {
  const hasWork = () =>
    host.liveSettings.get('sql.has.views') &&
    host.settings.get('sql.views.worker.enable') &&
    host.settings.get('schema.registry.listener') !== '';
  return {
    name: 'SQL service',
    setting: 'sql.listener',
    hasWork,
    async loadServer({ urls, advertisedHost, signal, ...place }) {
      const { launchSql } = await import('@odradek/sql/launcher');
      const { aclRulesOf, sqlOptionsOf, sqlSettings } = await import('../services/sql-settings.ts');
      const { WorkFlag } = await import('../services/work-flag.ts');
      const { userAccessOf } = await import('./user-access.ts');
      const { texts } = host.settings;
      const own = sqlOptionsOf(parseConfig(sqlSettings, Object.fromEntries(texts)));
      const isInMemory = host.world.disk instanceof MemoryDisk;
      const views = {
        ...own.views,
        ...aclRulesOf(texts.get('super.users'), texts.get('allow.everyone.if.no.acl.found')),
        stateDirectory:
          own.views?.stateDirectory ??
          (isInMemory ? undefined : viewStateDirectoryOf(host.settings)),
        endpoint: { host: advertisedHost, port: place.port, hasTls: place.tls !== undefined },
        registryToken: registryToken(),
      };
      const flag = new WorkFlag({ host, signal }, 'views', () => service.resume());
      const service = launchSql({
        ...place,
        report: host.report,
        options() {
          const { client, addressOf, ...access } = userAccessOf(host, urls);
          return {
            ...own,
            ...access,
            views,
            client: host.clientOptions,
            userClient: client,
            registry: addressOf('schema.registry.listener'),
          };
        },
        audit: (event) => host.auditSql(event),
        onKeysRenewed: (follow) => host.onKeysRenewed(follow),
        hasWork,
        onViews: (hasViews) => flag.update(hasViews),
      });
      metrics.service = service;
      return service;
    },
  };
}
