/** The web console by itself. */
import { type ConsoleOptions, ConsoleService } from '@odradek/console';
import { HttpListener } from '@odradek/rest';
import { NodeReport } from '@odradek/world/node';
import { type Properties, parseConfig } from '@odradek/world/settings';
import { consoleOptionsOf, consoleSettings } from '../services/console-settings.ts';
import { listenerOf, listenerSettings } from './security.ts';
import { loginMechanismsOf, loginSettings, refuseUnknownSettings } from './user-logins.ts';

export const standaloneConsoleSettings = {
  ...listenerSettings('http://localhost:8080'),
  ...consoleSettings,
  ...loginSettings,
};

/** Throws `ConfigError`. */
export async function startStandaloneConsole(
  properties: Properties,
  cluster: ConsoleOptions,
): Promise<AsyncDisposable> {
  refuseUnknownSettings(standaloneConsoleSettings, properties);
  const config = parseConfig(standaloneConsoleSettings, properties);
  const hasOidc = config['console.oidc.issuer.url'] !== '';
  const method = config['authentication.method'] ?? (hasOidc ? 'BASIC' : null);
  const loginMechanisms = loginMechanismsOf(method, cluster.client);
  const subjectClaim = config['sasl.oauthbearer.sub.claim.name'];
  const options = { ...cluster, ...consoleOptionsOf(config), loginMechanisms, subjectClaim };
  const report = new NodeReport({ level: 'info' });
  const { tls, ...address } = listenerOf(config, properties);
  const listener = await HttpListener.open({
    ...address,
    report,
    tls: tls && (() => tls),
    load: () => ConsoleService.start(options, report),
  });
  report.info('console listens', { url: listener.url });
  return { [Symbol.asyncDispose]: () => listener.close() };
}
