/** The SQL service of a node. It runs in a child process, and has the node's identity only for its catalog. */
import type { ServiceHost } from '@odradek/broker';
import { parseConfig } from '@odradek/world/settings';
import type { SocketService } from '../services/service.ts';

export function nodeSql(host: ServiceHost): SocketService {
  return {
    name: 'SQL service',
    setting: 'sql.listener',
    async loadServer({ urls, ...place }) {
      const { launchSql } = await import('@odradek/sql/launcher');
      const { sqlOptionsOf, sqlSettings } = await import('../services/sql-settings.ts');
      const { userAccessOf } = await import('./user-access.ts');
      const config = parseConfig(sqlSettings, Object.fromEntries(host.settings.texts));
      return launchSql({
        ...place,
        report: host.report,
        options() {
          const { client, loginMechanisms, addressOf } = userAccessOf(host, urls);
          return {
            ...sqlOptionsOf(config),
            client: host.clientOptions,
            userClient: client,
            loginMechanisms,
            registry: addressOf('schema.registry.listener'),
          };
        },
        audit: (event) => host.auditSql(event),
        onKeysRenewed: (follow) => host.onKeysRenewed(follow),
      });
    },
  };
}
