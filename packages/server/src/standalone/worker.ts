/** A Connect worker by itself, with the settings of Java's worker. */
import { type RunningWorker, startWorker } from '@odradek/connect/worker';
import type { Report } from '@odradek/world';
import { type Properties, parseConfig } from '@odradek/world/settings';
import { workerOptions } from '../connect/worker-options.ts';
import { accessOf, accessSettings, listenerOf, listenerSettings, renewed } from './security.ts';

export { workerOptions };

const URL_DEFAULT = 'http://localhost:8083';
const HTTPS = 'listeners.https.';

/** Throws `ConfigError`. */
export async function startStandaloneWorker(
  properties: Properties,
  report: Report,
  signal: AbortSignal,
): Promise<Pick<RunningWorker, 'url' | 'put'> & AsyncDisposable> {
  const listeners = properties['listeners']?.toLowerCase() ?? URL_DEFAULT;
  const ofPort = { ...httpsProperties(properties), listeners };
  const readTls = () => listenerOf(parseConfig(listenerSettings(URL_DEFAULT), ofPort), ofPort).tls;
  const tls = readTls();
  const entries = Object.entries(properties);
  const bootstrapServers = properties['bootstrap.servers'] ?? 'localhost:9092';
  const client = { bootstrapServers, ...workerOptions.security(new Map(entries)) };
  const own = entries.filter(([name]) => !(name in accessSettings) && !name.startsWith(HTTPS));
  await using stack = new AsyncDisposableStack();
  const worker = await startWorker({
    ...workerOptions,
    properties: { ...Object.fromEntries(own), listeners },
    tls,
    currentTls: renewed(tls, readTls, report),
    access: stack.use(await accessOf(parseConfig(accessSettings, properties), client, report)),
    logLevel: 'info',
    signal,
  });
  stack.use(worker);
  return Object.assign(stack.move(), { url: worker.url, put: worker.put });
}

/** As in Java, the port has its own keys if any setting has the prefix, and else the client's. */
function httpsProperties(properties: Properties): Properties {
  const prefixed = Object.entries(properties).flatMap(([name, value]) =>
    name.startsWith(HTTPS) ? [[name.slice(HTTPS.length), value] as const] : [],
  );
  const own = prefixed.length > 0 ? Object.fromEntries(prefixed) : { ...properties };
  // In Java's worker, this is the name that counts.
  if ('ssl.client.auth' in own) delete own['ssl.client.authentication'];
  return own;
}
