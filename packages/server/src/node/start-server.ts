/** A whole node for tests and programs: what `startBroker` is for the broker alone. */
import {
  NUM_PROCESSES,
  type ServiceListener,
  type StartBrokerOptions,
  servicePorts,
  standaloneWith,
} from '@odradek/broker';
import { ConfigError } from '@odradek/world';
import { NodeWithServices } from './node-with-services.ts';

export type StartServerOptions = Omit<StartBrokerOptions, 'schemas'>;

/** The URL of a service is empty if its listener was set to an empty text. */
export interface RunningServer extends AsyncDisposable {
  readonly bootstrapServers: string;
  readonly registryUrl: string;
  readonly connectUrl: string;
  readonly consoleUrl: string;
  readonly gatewayUrl: string;
  /** Also for PostgreSQL's clients. */
  readonly sqlUrl: string;
  /** Moves the node's time of day forward, so that delayed records become due. Retention follows it too. */
  advanceTime(ms: number): void;
  stop(): Promise<void>;
}

/** Starts a broker with its services: by default in memory, on free ports of 127.0.0.1. */
export async function startServer(options: StartServerOptions = {}): Promise<RunningServer> {
  const { port = 0, dataDirectory = '/odradek', report = { level: 'error' } } = options;
  const given = new Map([
    ['listeners', `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`],
    ...Object.keys(servicePorts).map((name) => [name, 'http://127.0.0.1:0'] as const),
    ...Object.entries(options.settings ?? {}),
  ]);
  if ((given.get(NUM_PROCESSES) ?? '1') !== '1')
    throw new ConfigError(`${NUM_PROCESSES} must be 1 here; odradek start can run more`);
  const settings = standaloneWith(given, { port, controllerPort: 0, dataDirectory });
  const inMemory = options.dataDirectory === undefined;
  const node = await NodeWithServices.start({ settings, inMemory, report, needsServices: true });
  const urlOf = (setting: ServiceListener): string => node.urls.get(setting) ?? '';
  return {
    bootstrapServers: node.bootstrapServers,
    registryUrl: urlOf('schema.registry.listener'),
    connectUrl: urlOf('connect.listener'),
    consoleUrl: urlOf('console.listener'),
    gatewayUrl: urlOf('gateway.listener'),
    sqlUrl: urlOf('sql.listener'),
    advanceTime: (ms) => node.advanceTime(ms),
    stop: () => node.stop(),
    [Symbol.asyncDispose]: () => node.stop(),
  };
}
