/** Starts the demo's node and its shop, and removes both when the command is interrupted. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { servicePorts, standaloneDefaults } from '@odradek/broker';
import { Client } from '@odradek/client';
import { type RunningServer, startServer } from '@odradek/server';
import type { Context } from '../process/context.ts';
import { failureOf } from '../starting/start-failure.ts';
import { activities } from './activities.ts';
import { beginHistory } from './console-history.ts';
import { choosePorts } from './ports.ts';
import { shopSerdes, topics } from './records.ts';
import { createSalesSink } from './sales-sink.ts';
import { welcome } from './welcome.ts';

/** A client that takes longer to close has nothing worth keeping. */
const CLOSE_MS_MAX = 5000;
/** The console's address is printed when its charts have begun, or after this time. */
const CHARTS_MS_MAX = 10_000;
const SEGMENT_BYTES = `${1024 * 1024}`;

/** Only closed segments are deleted or compacted, so small ones keep the data small. */
const smallLogs = {
  'log.segment.bytes': SEGMENT_BYTES,
  'offsets.topic.segment.bytes': SEGMENT_BYTES,
  'share.coordinator.state.topic.segment.bytes': SEGMENT_BYTES,
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
};

/** Without a port, it prefers the usual one. */
export async function runDemo(port: number | undefined, context: Context): Promise<void> {
  const stopped = context.signal.aborted ? undefined : once(context.signal, 'abort');
  context.print('Starting a temporary node with the synthetic traffic of a shop…');
  const directory = mkdtempSync(join(tmpdir(), 'odradek-demo-'));
  // Also after an uncaught error, or when the reader of the output has gone.
  process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  const { server, taken } = await startNode(port, directory);
  try {
    await prepareCluster(server);
    if (context.signal.aborted) return;
    const running = runShop(server, directory, context);
    const late = sleep(CHARTS_MS_MAX, undefined, { ref: false });
    await Promise.race([beginHistory(server.consoleUrl, context.signal), late, stopped]);
    if (!context.signal.aborted) context.print(welcome(server, taken));
    await stopped;
    await Promise.race([running, sleep(CLOSE_MS_MAX, undefined, { ref: false })]);
  } finally {
    await server.stop();
  }
}

async function startNode(port: number | undefined, directory: string) {
  const usual = {
    ...servicePorts,
    // One that was asked for is not replaced.
    broker: port === undefined ? standaloneDefaults.port : 0,
  };
  const { ports, taken } = port === 0 ? { ports: {}, taken: [] } : await choosePorts(usual);
  const { broker = 0, ...services }: Readonly<Record<string, number>> = ports;
  const listeners = Object.entries(services).map(([name, at]) => [name, `http://127.0.0.1:${at}`]);
  try {
    const server = await startServer({
      port: port ?? broker,
      dataDirectory: join(directory, 'data'),
      settings: {
        ...smallLogs,
        ...Object.fromEntries(listeners),
        'sql.spill.directory': join(directory, 'sql'),
      },
    });
    return { server, taken };
  } catch (error) {
    throw failureOf(error);
  }
}

async function prepareCluster({ bootstrapServers }: RunningServer): Promise<void> {
  await using client = new Client({ bootstrapServers, clientId: 'demo' });
  const admin = client.admin();
  await admin.createTopics(topics);
  const change = { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' } as const;
  await admin.alterConfigs([{ type: 'group', name: 'packing', changes: [change] }]);
}

/** The rest goes on if one part fails, as it may when somebody deletes a topic in the console. */
async function runShop(server: RunningServer, directory: string, context: Context): Promise<void> {
  const { signal } = context;
  const { bootstrapServers, registryUrl } = server;
  const scene = { bootstrapServers, serdes: shopSerdes(registryUrl), signal };
  const tell = (what: string) => (error: unknown) => {
    if (signal.aborted) return;
    const reason = error instanceof Error ? error.message : String(error);
    context.printError(`odradek: ${what}: ${reason}\nStart the demo again to get it back.`);
  };
  void createSalesSink(server, directory).catch(tell('the connector could not be created'));
  await Promise.all(activities.map(([name, run]) => run(scene).catch(tell(`${name} has stopped`))));
}
