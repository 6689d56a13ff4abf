/**
 * The settings of a node without a configuration: a single broker and controller that only listens on
 * its own machine. Other settings override these, and dependent ones are adjusted.
 */
import { splitList } from '@odradek/world/settings';
import { PROTOCOL_MAP_NAME } from './listeners.ts';

export interface StandaloneOptions {
  readonly port: number;
  readonly controllerPort: number;
  readonly dataDirectory: string;
  /** The port for metrics and health checks over HTTP; by default there is none. */
  readonly metricsPort?: number;
}

export const standaloneDefaults: StandaloneOptions = {
  port: 9092,
  controllerPort: 9093,
  metricsPort: 9404,
  dataDirectory: './data',
};

export function standaloneSettings(
  options: StandaloneOptions = standaloneDefaults,
): Map<string, string> {
  const { port, controllerPort, dataDirectory, metricsPort } = options;
  return new Map([
    ['process.roles', 'broker,controller'],
    ['node.id', '1'],
    ['listeners', `PLAINTEXT://localhost:${port},CONTROLLER://localhost:${controllerPort}`],
    ['controller.listener.names', 'CONTROLLER'],
    ['controller.quorum.bootstrap.servers', `localhost:${controllerPort}`],
    ['log.dirs', dataDirectory],
    // By default a group waits seconds for other members. In development, a fast start is more useful.
    ['group.initial.rebalance.delay.ms', '0'],
    ['group.streams.initial.rebalance.delay.ms', '0'],
    ['group.consumer.assignment.interval.ms', '0'],
    ['group.share.assignment.interval.ms', '0'],
    ['group.streams.assignment.interval.ms', '0'],
    ['metrics.http.listener', metricsPort === undefined ? '' : `http://localhost:${metricsPort}`],
  ]);
}

/**
 * Adds the configured settings. If only listeners for clients are configured, one for the controller is
 * added. If only advertised listeners are, the node listens on all interfaces, as in Kafka's container
 * image.
 */
export function standaloneWith(
  told: ReadonlyMap<string, string>,
  options: StandaloneOptions = standaloneDefaults,
): Map<string, string> {
  const settings = new Map([...standaloneSettings(options), ...told]);
  const brokerId = told.get('broker.id');
  if (brokerId !== undefined && !told.has('node.id')) settings.set('node.id', brokerId);
  addControllerProtocol(settings, told);
  // If the voters of a quorum are configured, there is no other quorum to look for.
  const servers = 'controller.quorum.bootstrap.servers';
  if (told.has('controller.quorum.voters') && !told.has(servers)) settings.delete(servers);
  else if (!told.has(servers))
    settings.set(servers, ownController(settings) ?? `localhost:${options.controllerPort}`);
  const advertised = told.get('advertised.listeners')?.trim() ?? '';
  const named =
    told.get('listeners') ?? advertised.replaceAll(/:\/\/(\[[^\]]*\]|[^:,]*):/g, '://:');
  if (named === '' || ownQuorum.some((name) => told.has(name))) return settings;
  const listeners = splitList(named, { empty: 'keep' });
  if (listeners.some((listener) => /^CONTROLLER:/i.test(listener))) return settings;
  const port = freePort(listeners, options.controllerPort);
  settings.set('listeners', [...listeners, `CONTROLLER://localhost:${port}`].join(','));
  settings.set('controller.quorum.bootstrap.servers', `localhost:${port}`);
  return settings;
}

/** The operator cannot know that the map needs a listener that the node has named itself. */
function addControllerProtocol(
  settings: Map<string, string>,
  told: ReadonlyMap<string, string>,
): void {
  const map = told.get(PROTOCOL_MAP_NAME);
  if (map === undefined || /(^|,)\s*CONTROLLER\s*:/i.test(map)) return;
  // No controller that other machines reach is left without TLS by a default.
  const isOwn = !/CONTROLLER:/i.test(
    `${told.get('listeners')},${told.get('advertised.listeners')}`,
  );
  if (isOwn && !ownQuorum.some((name) => told.has(name)))
    settings.set(PROTOCOL_MAP_NAME, [...splitList(map), 'CONTROLLER:PLAINTEXT'].join(','));
}

/** The address of the node's controller listener, if it has one. */
function ownController(settings: ReadonlyMap<string, string>): string | undefined {
  const [name] = splitList(settings.get('controller.listener.names') ?? '');
  const prefix = `${name}://`.toUpperCase();
  return ['advertised.listeners', 'listeners']
    .flatMap((setting) => splitList(settings.get(setting) ?? ''))
    .find((listener) => listener.toUpperCase().startsWith(prefix) && /:\d+$/.test(listener))
    ?.slice(prefix.length)
    .replace(/^(0\.0\.0\.0|\[::\])?:/, 'localhost:');
}

/** If one of these is set, the operator configures the quorum. */
const ownQuorum: readonly string[] = [
  'process.roles',
  'controller.listener.names',
  'controller.quorum.voters',
  'controller.quorum.bootstrap.servers',
];

/** The wanted port, or the next one that no listener uses. */
function freePort(listeners: readonly string[], wanted: number): number {
  const taken = new Set(listeners.map((listener) => Number(/:(\d+)$/.exec(listener)?.[1])));
  let port = wanted;
  while (port !== 0 && taken.has(port)) port += 1;
  return port;
}
