/** Collects what is needed to find out why a node is slow or wrong. One part may fail alone. */
import type { Admin } from '@odradek/client';
import { diagnose } from '@odradek/monitoring';
import { sendHttp } from '@odradek/world/node/http';
import { command, connectionOptions } from '../command-line/command.ts';
import { openClient } from '../connecting/client.ts';
import { askViewsIfKnown } from '../connecting/sql.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { writeFiles } from '../process/write-files.ts';

const SECONDS_MAX = 20;
const DOWNLOAD_BYTES_MAX = 500_000_000;
const json = (value: unknown): string => JSON.stringify(value, null, 2);

export const debugBundle = command({
  name: 'debug bundle',
  details:
    "Run it on the node's machine. The files have names of topics, groups and clients, but no records and no secrets.",
  positionals: '[DIRECTORY]',
  options: {
    ...connectionOptions,
    node: {
      type: 'string',
      value: 'URL',
      description:
        "the node's metrics.http.listener, with USER:PASSWORD@ if it has a login (default: http://localhost:9404)",
    },
    seconds: {
      type: 'string',
      value: 'N',
      description: 'how long the node is profiled (default: 10)',
    },
  },
  examples: [
    'odradek debug bundle',
    'odradek debug bundle slow-monday --node http://localhost:9405',
  ],
  run: async ({ options, positionals, context: { print, printError, signal } }) => {
    const [
      directory = `odradek-debug-${new Date().toISOString().slice(0, 19).replaceAll(':', '')}`,
    ] = positionals;
    const { node = 'http://localhost:9404' } = options;
    const seconds = Number(options.seconds ?? 10);
    if (!(seconds > 0 && seconds <= SECONDS_MAX))
      throw new UsageMistake(`--seconds ${options.seconds}: up to ${SECONDS_MAX}`);
    await using client = openClient(options);
    const admin = client.admin();
    const files = new Map<string, string>();
    const parts: Record<string, () => Promise<string>> = {
      'metrics.txt': () => download(node, '/metrics', signal),
      'doctor.json': async () =>
        json(await diagnose(admin, { signal, views: await askViewsIfKnown(options) })),
      'topics.json': async () => json(await admin.describeTopics(undefined, { signal })),
      'settings.json': async () => json(await settingsOf(admin, signal)),
      'process.json': async () => {
        const { cpuProfile, ...rest } = JSON.parse(
          await download(node, `/debug/profile?seconds=${seconds}`, signal),
        );
        files.set('node.cpuprofile', JSON.stringify(cpuProfile));
        return json(rest);
      },
    };
    printError(`Profiling the node for ${seconds} s.`);
    const collecting = Object.entries(parts).map(([name, collect]) =>
      collect().then(
        (text) => files.set(name, text),
        (error: Error) => printError(`${name} is missing: ${error.message}`),
      ),
    );
    await Promise.all(collecting);
    signal.throwIfAborted();
    if (files.size === 0) throw new CommandFailure('nothing could be collected');
    writeFiles(directory, files);
    print(`${directory}: ${[...files.keys()].sort().join(', ')}`);
  },
});

async function download(node: string, path: string, signal: AbortSignal): Promise<string> {
  const how = { signal, timeoutMs: 2000 * SECONDS_MAX, bytesMax: DOWNLOAD_BYTES_MAX };
  const { status, body } = await sendHttp(new URL(path, node), how).catch((error: Error) => {
    throw new Error(
      `${node.replace(/\/\/.*@/, '//')} does not answer (${error.message}); give the node's metrics.http.listener with --node`,
    );
  });
  if (status >= 300) throw new Error(String(body).trim());
  return String(body);
}

/** Brokers do not send the values of sensitive settings, but a URL can contain a password too. */
async function settingsOf(admin: Admin, signal: AbortSignal): Promise<object> {
  const { brokers } = await admin.describeCluster({ signal });
  const resources = brokers.map(({ id }) => ({ type: 'broker', name: String(id) }) as const);
  const hide = (value: string | null) =>
    value?.replaceAll(/(?<=:\/\/)[^/]*(?=@)|(?<=:\/\/.*\?).+/g, '…') ?? null;
  return (await admin.describeConfigs(resources, { signal })).map(({ name, entries }) => ({
    broker: Number(name),
    settings: Object.fromEntries(entries.map((entry) => [entry.name, hide(entry.value)])),
  }));
}
