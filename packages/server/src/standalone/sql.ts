/** The SQL service by itself. */
import { HttpListener } from '@odradek/rest';
import { type AuditEvent, SharedPort, type SqlOptions, SqlService } from '@odradek/sql/server';
import { NodeReport } from '@odradek/world/node';
import { type Properties, parseConfig } from '@odradek/world/settings';
import { sqlOptionsOf, sqlSettings } from '../services/sql-settings.ts';
import { listenerOf, listenerSettings, renewed } from './security.ts';
import { loginMechanismsOf, loginSettings, refuseUnknownSettings } from './user-logins.ts';

export const standaloneSqlSettings = {
  ...listenerSettings('http://localhost:8432'),
  ...sqlSettings,
  ...loginSettings,
};

/** Throws `ConfigError`. */
export async function startStandaloneSql(
  properties: Properties,
  cluster: Pick<SqlOptions, 'client' | 'registry'>,
): Promise<AsyncDisposable> {
  refuseUnknownSettings(standaloneSqlSettings, properties);
  const config = parseConfig(standaloneSqlSettings, properties);
  const loginMechanisms = loginMechanismsOf(config['authentication.method'], cluster.client);
  const options = { ...cluster, ...sqlOptionsOf(config), loginMechanisms };
  const report = new NodeReport({ level: 'info' });
  const audit = ({ topics, ...event }: AuditEvent): void =>
    report.info('audit', { ...event, topics: topics.join() });
  const { tls: keys, host, port } = listenerOf(config, properties);
  const tls = renewed(keys, () => listenerOf(config, properties).tls, report);
  const listener = await HttpListener.open({
    host,
    port,
    tls,
    report,
    loadServer: async (port) =>
      new SharedPort(new SqlService(options, { report, audit }), { host, port, tls, report }),
  });
  report.info('SQL service listens', { url: listener.url });
  return { [Symbol.asyncDispose]: () => listener.close() };
}
