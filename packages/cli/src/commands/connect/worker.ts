/** Runs a Connect worker by itself, from the files that Java's worker takes. */
import { startWorker } from '@odradek/connect/worker';
import { NodeReport } from '@odradek/world/node';
import { command } from '../../command-line/command.ts';
import { type ConnectorConfig, readConnectors } from '../../connect/connector-files.ts';
import { explained, localOptions, workerSettingsOf } from '../../connect/local.ts';
import { workerOptions } from '../../connect/worker-options.ts';
import type { Context } from '../../process/context.ts';
import { UsageMistake } from '../../process/failure.ts';
import {
  accessOf,
  listenerOf,
  standaloneSettings,
  untilInterrupted,
} from '../../services/standalone.ts';

const URL_DEFAULT = 'http://localhost:8083';
const HTTPS = 'listeners.https.';

export const connectWorker = command({
  name: 'connect worker',
  details:
    'odradek start has one already. This one is for any Kafka cluster. With offset.storage.file.filename ' +
    'it is standalone; otherwise it joins the workers of group.id (default: connect-cluster).',
  positionals: '[SETTINGS [CONNECTOR...]]',
  options: {
    listener: {
      type: 'string',
      value: 'URL',
      description: `where it answers (default: ${URL_DEFAULT})`,
    },
    ...localOptions,
  },
  examples: [
    'odradek connect worker --bootstrap-server kafka:9092',
    'odradek connect worker standalone.properties orders.properties',
  ],
  run: async ({ options, positionals: [file, ...paths], context }) => {
    const settings = workerSettingsOf(options, file);
    if (settings.has('connector.class'))
      throw new UsageMistake(
        `${file} configures a connector, but the worker's settings come first`,
        'odradek connect worker --help',
      );
    if (settings.get('rest.extension.classes'))
      throw new UsageMistake(
        'rest.extension.classes is not supported. For a login, use authentication.method=BASIC',
      );
    if (options.listener !== undefined) settings.set('listeners', options.listener);
    if (!settings.has('offset.storage.file.filename') && !settings.has('group.id'))
      settings.set('group.id', 'connect-cluster');
    await serve(settings, readConnectors(paths), context).catch(
      explained('cannot start the worker'),
    );
  },
});

async function serve(
  settings: ReadonlyMap<string, string>,
  connectors: readonly ConnectorConfig[],
  context: Context,
): Promise<void> {
  const report = new NodeReport({ name: 'connect' });
  const listeners = settings.get('listeners')?.toLowerCase() ?? URL_DEFAULT;
  const { tls } = listenerOf(httpsSettings(settings).set('listeners', listeners), URL_DEFAULT);
  const bootstrapServers = settings.get('bootstrap.servers') ?? 'localhost:9092';
  const access = await accessOf(
    settings,
    { bootstrapServers, ...workerOptions.security(settings) },
    report,
  );
  const own = [...settings].filter(
    ([name]) => !standaloneSettings.includes(name) && !name.startsWith(HTTPS),
  );
  try {
    const properties = { ...Object.fromEntries(own), listeners };
    await using worker = await startWorker({
      ...workerOptions,
      properties,
      tls,
      access,
      logLevel: 'info',
      signal: context.signal,
    });
    for (const config of connectors)
      await worker.put(config.name, config).catch(explained(config.name));
    report.info('the worker listens', { url: worker.url });
    await untilInterrupted(context);
  } finally {
    await access?.stop();
  }
}

/** As in Java, the port has its own keys if any setting has the prefix, and else the client's. */
function httpsSettings(settings: ReadonlyMap<string, string>): Map<string, string> {
  const prefixed = [...settings].flatMap(([name, value]) =>
    name.startsWith(HTTPS) ? [[name.slice(HTTPS.length), value] as const] : [],
  );
  const own = new Map(prefixed.length > 0 ? prefixed : settings);
  return own.set(
    'ssl.client.authentication',
    own.get('ssl.client.auth') ?? own.get('ssl.client.authentication') ?? 'none',
  );
}
