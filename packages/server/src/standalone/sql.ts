/** The SQL service by itself. */
import { hostname } from 'node:os';
import { HttpListener } from '@odradek/rest';
import { type AuditEvent, SharedPort, type SqlOptions, SqlService } from '@odradek/sql/server';
import { NodeReport } from '@odradek/world/node';
import { type Properties, parseConfig, setting } from '@odradek/world/settings';
import { aclRulesOf, sqlOptionsOf, sqlSettings } from '../services/sql-settings.ts';
import { listenerOf, listenerSettings, renewed } from './security.ts';
import { loginMechanismsOf, loginSettings, refuseUnknownSettings } from './user-logins.ts';

export const standaloneSqlSettings = {
  ...listenerSettings('http://localhost:8432'),
  ...sqlSettings,
  ...loginSettings,
  'sql.advertised.host': setting.string(
    "The host name at which other SQL services reach this service. If this is empty, the listener's host is used, or the machine's host name if the service listens on all addresses.",
    '',
  ),
  'super.users': setting.string(
    "Set this to the same value as on the brokers. Super users may own any view, but the service cannot learn that from the brokers' ACLs.",
    '',
  ),
  'allow.everyone.if.no.acl.found': setting.boolean(
    'Set this to the same value as on the brokers. The service uses it to check the permissions of view owners.',
    false,
  ),
};

/** Throws `ConfigError`. */
export async function startStandaloneSql(
  properties: Properties,
  cluster: Pick<SqlOptions, 'client' | 'registry'>,
): Promise<AsyncDisposable> {
  refuseUnknownSettings(standaloneSqlSettings, properties);
  const config = parseConfig(standaloneSqlSettings, properties);
  const loginMechanisms = loginMechanismsOf(config['authentication.method'], cluster.client);
  const subjectClaim = config['sasl.oauthbearer.sub.claim.name'];
  const options = { ...cluster, ...sqlOptionsOf(config), loginMechanisms, subjectClaim };
  const report = new NodeReport({ level: 'info' });
  const audit = ({ topics, ...event }: AuditEvent): void =>
    report.info('audit', { ...event, topics: topics.join() });
  const { tls: keys, host, port } = listenerOf(config, properties);
  const tls = renewed(keys, () => listenerOf(config, properties).tls, report);
  const isOnAll = ['', '0.0.0.0', '::'].includes(host);
  const advertised = config['sql.advertised.host'] || (isOnAll ? hostname() : host);
  const rules = aclRulesOf(config['super.users'], String(config['allow.everyone.if.no.acl.found']));
  const listener = await HttpListener.open({
    host,
    port,
    tls,
    report,
    async loadServer(port) {
      const endpoint = { host: advertised, port, hasTls: tls !== undefined };
      const views = { ...options.views, ...rules, endpoint };
      const service = new SqlService({ ...options, views }, { report, audit });
      return new SharedPort(service, { host, port, tls, report });
    },
  });
  // Views run without a request.
  await listener.load();
  report.info('SQL service listens', { url: listener.url });
  return { [Symbol.asyncDispose]: () => listener.close() };
}
