/** The web console of a node. It runs in a child process, and never gets the node's identity. */
import type { ServiceHost } from '@odradek/broker';
import type { ConsoleOptions } from '@odradek/console';
import { Recorder } from '@odradek/console/recorder';
import { ConfigError } from '@odradek/world';
import { recentLogLines } from '@odradek/world/node';
import { parseConfig } from '@odradek/world/settings';
import { consoleOptionsOf, consoleSettings } from '../services/console-settings.ts';
import type { SocketService } from '../services/service.ts';
import { nodeConnect } from './node-connect.ts';

/** Throws `ConfigError`. */
export function nodeConsole(host: ServiceHost, stopping: AbortSignal): SocketService {
  const { settings, report } = host;
  const chosen = consoleOptionsOf(parseConfig(consoleSettings, Object.fromEntries(settings.texts)));
  const isOn = settings.get('console.listener') !== '';
  if (isOn && chosen.oidc !== undefined && host.saslMechanisms === undefined)
    throw new ConfigError(
      'console.oidc.issuer.url is set, but the node has no SASL listener, so the console would have no login. Add a listener with OAUTHBEARER, or remove console.oidc.*',
    );
  const recorder = new Recorder();
  if (isOn) recorder.start(() => host.clusterOffsets(), report, stopping);
  return {
    name: 'console',
    setting: 'console.listener',
    runsOnStandby: true,
    async loadServer({ urls, ...place }) {
      const { ConsoleLauncher } = await import('@odradek/console/launcher');
      const { userAccessOf } = await import('./user-access.ts');
      // Connectors can read and write the node's files, which is why Connect listens on localhost.
      const isOpenToAll =
        host.saslMechanisms === undefined &&
        !chosen.isReadOnly &&
        !isLocal(settings.get('console.listener')) &&
        isLocal(settings.get('connect.listener'));
      const options = (): ConsoleOptions => {
        const { addressOf, ...access } = userAccessOf(host, urls);
        return {
          ...chosen,
          ...access,
          registry: addressOf('schema.registry.listener'),
          connect: isOpenToAll ? undefined : addressOf('connect.listener'),
          sql: addressOf('sql.listener'),
        };
      };

      const launcher = new ConsoleLauncher({
        ...place,
        report,
        options,
        recorder,
        logLines: recentLogLines,
        hasConnectors: () => nodeConnect.hasWork?.(host) ?? true,
        hasViews: () => host.liveSettings.get('sql.has.views'),
      });
      host.onKeysRenewed(() => void launcher.renewKeys());
      return launcher;
    },
  };
}

function isLocal(url: string): boolean {
  return /\/\/(localhost|127\.[\d.]+|\[::1\]):/.test(url);
}
