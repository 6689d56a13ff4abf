/** `@odradek/connect/worker`: puts a worker together, and runs it in this process. */
import { hostname } from 'node:os';
import { type AccessControl, HttpListener, type HttpService, Router } from '@odradek/rest';
import type { Report, ServerTls } from '@odradek/world';
import { NodeReport, type ReportLevel } from '@odradek/world/node';
import { nearestName } from '@odradek/world/text';
import { type SetupOptions, setUp, unknownSettings } from '../config/setup.ts';
import { type WorkerConfig, workerSettings } from '../config/worker-settings.ts';
import { ConfigError } from '../data/errors.ts';
import { askWorker, connectorPath } from '../group/requests.ts';
import type { Properties } from '../plugin/settings.ts';
import { connectorRoutes } from '../rest/connector-routes.ts';
import { workerRoutes } from '../rest/worker-routes.ts';
import { untilAborted } from '../waiting.ts';
import type { Api } from '../worker/assemble.ts';
import type { ConnectorStatus } from '../worker/connectors.ts';
import { Loggers } from '../worker/loggers.ts';
import { Runs } from '../worker/runs.ts';

export { Variables } from '../config/variables.ts';
export { createInternalTopics, type InternalTopicEvent } from '../storage/internal-topics.ts';
export type { ProblemStatus } from '../storage/problem-store.ts';
export type { ConnectorStatus, JobStatus } from '../worker/connectors.ts';
export { type PreviewOptions, type PreviewStep, preview } from '../worker/preview.ts';

export interface WorkerOptions extends SetupOptions {
  /** `warn` by default. */
  readonly logLevel?: ReportLevel;
  /** Gets the lines of the log, instead of standard output. */
  readonly report?: Report;
  /** For an `https` listener, and for requests to other workers. */
  readonly tls?: ServerTls | undefined;
  /** Replaces `tls` for the listener, and is asked for each connection. For keys that are renewed. */
  readonly currentTls?: (() => ServerTls) | undefined;
  /** Without it, everybody who reaches the REST API may do everything. */
  readonly access?: AccessControl | undefined;
  /** Ends a start that still waits for the cluster. */
  readonly signal?: AbortSignal;
  /** Called with the names of all connectors, at the start and when they may have changed. */
  onConnectors?(names: readonly string[]): void;
  /** Called when a connector or a task on this worker has failed, and does not restart by itself. */
  readonly onPermanentFailure?: (connector: string, error: unknown) => void;
}

export interface RunningWorker extends HttpService, AsyncDisposable {
  /** Of the REST API, such as `http://127.0.0.1:8083`. Empty if the worker has no port. */
  readonly url: string;
  /** Creates a connector, or replaces its configuration. Rejects if that is invalid. */
  put(name: string, config: Properties): Promise<void>;
  delete(name: string): Promise<void>;
  /** Undefined until a worker has started the connector. */
  status(name: string): ConnectorStatus | undefined;
}

/**
 * Resolves when the worker is ready. With `group.id` it is distributed, and otherwise standalone.
 * In a pair of sites, it also resolves if its site is not active. `put` and `delete` then wait until it is.
 *
 * ```ts
 * await using worker = await startWorker({ properties: { 'bootstrap.servers': 'localhost:9092' }, plugins });
 * await worker.put('lines', { 'connector.class': 'FileStreamSource', file: 'a.txt', topic: 'lines' });
 * ```
 */
export async function startWorker(options: WorkerOptions = {}): Promise<RunningWorker> {
  const { tls, onPermanentFailure } = options;
  const setup = await setUp(options);
  const loggers = new Loggers(
    options.report ?? new NodeReport({ level: 'debug', name: 'connect' }),
    options.logLevel ?? 'warn',
  );
  const report = loggers.named('org.apache.kafka.connect.runtime');
  for (const name of unknownSettings(setup))
    report.warn('a setting has no effect', {
      name,
      similar: nearestName(name, Object.keys(workerSettings)),
    });

  await using stack = new AsyncDisposableStack();
  let runs: Runs | undefined;
  const routers = new WeakMap<Api, Router<Api>>();
  const handle: HttpService['handle'] = async (request, response) => {
    const router = runs?.api && routers.get(runs.api);
    if (router !== undefined) return router.handle(request, response);
    const body = JSON.stringify(unavailable(runs?.hindrance));
    response.writeHead(503, { 'content-type': 'application/json' }).end(body);
  };
  const listener = await listen(setup.config, options, report, handle);
  stack.defer(() => listener?.close());
  const place = advertised(setup.config, listener?.port);
  const given = { ...setup, ...place, loggers, report, tls, askWorker, onPermanentFailure };
  const onRunning = (api: Api): void => {
    const routes = [...workerRoutes, ...connectorRoutes];
    routers.set(api, new Router({ routes, service: api, report, access: options.access }));
    const announce = () => options.onConnectors?.([...api.configs.connectors.keys()]);
    api.configs.events.on('change', announce);
    announce();
  };
  const own = (runs = stack.use(new Runs(given, onRunning)));
  await Promise.race([own.start(), ...(options.signal ? [untilAborted(options.signal)] : [])]);
  options.signal?.throwIfAborted();

  const running = stack.move();
  let stopped: Promise<void> | undefined;
  const stop = () => (stopped ??= running.disposeAsync());
  return {
    url: listener?.url ?? '',
    handle,
    async put(name, config) {
      const { leader, connectors } = await own.untilRunning();
      await leader.orAsk(connectors.put(name, config), `PUT ${connectorPath(name)}/config`, config);
    },
    async delete(name) {
      const { leader, connectors } = await own.untilRunning();
      await leader.orAsk(connectors.delete(name), `DELETE ${connectorPath(name)}`);
    },
    status: (name) => own.api?.connectors.status(name),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

function unavailable(hindrance: string | undefined) {
  return hindrance === undefined
    ? { error_code: 503, status: 'starting', message: 'Worker is still starting up.' }
    : { error_code: 503, status: 'unhealthy', message: `The worker waits, because ${hindrance}.` };
}

async function listen(
  config: WorkerConfig,
  { tls, currentTls, access }: WorkerOptions,
  report: Report,
  handle: HttpService['handle'],
): Promise<HttpListener | undefined> {
  // Workers of a group must reach each other. With an advertised port, the caller serves `handle`.
  const needsPort = config['group.id'] !== null && config['rest.advertised.port'] === null;
  if (config.listeners === null && !needsPort) return undefined;
  const { scheme = 'http', host = '127.0.0.1', port = 0 } = config.listeners ?? {};
  if (scheme === 'https' && tls === undefined)
    throw new ConfigError('an https listener needs keys');
  if (access === undefined && !/^(localhost|127\..*|::1)$/.test(host)) {
    report.warn(
      "the REST API has no login: whoever reaches it can read and write this machine's files",
      { host, port },
    );
  }
  const load = async () => ({ handle, stop: async () => undefined });
  return HttpListener.open({
    host,
    port,
    report,
    load,
    tls: scheme === 'https' ? tls && (currentTls ?? (() => tls)) : undefined,
  });
}

function advertised(
  config: WorkerConfig,
  port = 0,
): { readonly url: string; readonly workerId: string } {
  const { scheme = 'http', host: bound = '127.0.0.1' } = config.listeners ?? {};
  const host =
    config['rest.advertised.host.name'] ??
    (['', '0.0.0.0', '::'].includes(bound) ? hostname() : bound);
  const workerId = `${host.includes(':') ? `[${host}]` : host}:${config['rest.advertised.port'] ?? port}`;
  return { workerId, url: `${config['rest.advertised.listener'] ?? scheme}://${workerId}/` };
}

export { protectPaths } from '../plugin/protected-paths.ts';
