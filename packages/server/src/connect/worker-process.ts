/** The process of a node's Connect worker. It ends when the node disconnects, or dies. */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { protectPaths, startWorker } from '@odradek/connect/worker';
import { HttpListener, type HttpService } from '@odradek/rest/listener';
import { type Report, type ReportFields, renewKeys } from '@odradek/world';
import { correctTime, readText } from '@odradek/world/node';
import { parseProperties } from '@odradek/world/text';
import { SECRET_HEADER, type StartOrder, type ToNode, type ToWorker } from './connect-messages.ts';
import { workerOptions } from './worker-options.ts';

const STOP_MS_MAX = 15_000;

export async function runWorkerProcess(): Promise<never> {
  const stopping = new AbortController();
  const stop = (): void => {
    stopping.abort();
    setTimeout(() => process.exit(1), STOP_MS_MAX);
  };
  process.once('disconnect', stop).once('SIGTERM', stop);
  if (!process.connected) process.exit(0);
  process.once('message', followNode);
  try {
    const [order] = await once(process, 'message', { signal: stopping.signal });
    await serve(order, stopping.signal);
  } catch (error) {
    await tell({ type: 'failed', reason: error instanceof Error ? error.message : String(error) });
    process.exit(1);
  }
  // A plugin may have left timers or sockets open.
  process.exit(0);
}

function followNode(order: StartOrder): void {
  process.on('message', (message: ToWorker) => {
    if (message.type === 'time') correctTime(message.nowMs);
    if (message.type !== 'keys') return;
    renewKeys(order.client.tls, message.clientTls);
    renewKeys(order.tls, message.tls);
  });
}

async function serve(order: StartOrder, signal: AbortSignal): Promise<void> {
  const at = (level: keyof Report) => (message: string, fields?: ReportFields) =>
    void tell({ type: 'log', level, message, fields });
  const report = { error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') };
  const properties = {
    ...order.properties,
    ...(order.settingsFile !== undefined && propertiesIn(order.settingsFile)),
  };
  // That port would not have the node's logins.
  if ('listeners' in properties)
    throw new Error(
      `${order.settingsFile} may not set listeners: the address is the node's connect.listener`,
    );
  const topic = properties['config.storage.topic'] ?? `${properties['group.id']}-configs`;
  if (order.guardedTopics?.includes(topic) === false)
    report.warn('any user who may write to all topics can start connectors', {
      todo: `add ${topic} to connect.guarded.topics on all nodes`,
    });
  protectPaths(order.protectedPaths);
  await using worker = await startWorker({
    ...workerOptions,
    properties,
    client: order.usesTokens
      ? { ...order.client, sasl: { mechanism: 'OAUTHBEARER', token } }
      : order.client,
    tls: order.tls,
    logLevel: 'info',
    report,
    signal,
    onConnectors: (names) => void tell({ type: 'connectors', count: names.length }),
  });
  const handle: HttpService['handle'] = async (request, response) => {
    // The time to compare hashes tells nothing about the secret.
    if (hash('sha256', String(request.headers[SECRET_HEADER])) === hash('sha256', order.secret))
      await worker.handle(request, response);
    else response.writeHead(403).end();
  };
  const { url } = await HttpListener.open({
    host: '127.0.0.1',
    port: 0,
    report,
    load: async () => ({ handle, stop: worker.stop }),
  });
  await tell({ type: 'ready', url });
  if (!signal.aborted) await once(signal, 'abort');
}

function propertiesIn(file: string): Record<string, string> {
  const text = readText(file);
  try {
    return Object.fromEntries(parseProperties(text));
  } catch (cause) {
    throw new Error(`cannot read ${file}: ${cause}`, { cause });
  }
}

async function token() {
  void tell({ type: 'token' });
  const answer = await new Promise<Extract<ToWorker, { type: 'token' }>>((resolve) => {
    const take = (message: ToWorker): void => {
      if (message.type !== 'token') return;
      process.off('message', take);
      resolve(message);
    };
    process.on('message', take);
  });
  if (answer.token instanceof Error) throw answer.token;
  return answer.token;
}

/** Resolves also if the node is gone. */
function tell(message: ToNode): Promise<unknown> {
  return new Promise((resolve) => process.send?.(message, resolve));
}
