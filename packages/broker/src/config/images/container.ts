/**
 * The defaults of the container image, which stands in for those of Apache, Confluent and Bitnami.
 *
 * Spec: KIP-975.
 */
import { splitList } from '@odradek/world/settings';
import { ConfigError } from '../config-error.ts';
import { zooKeeperSettings } from '../sources.ts';
import { standaloneDefaults, standaloneWith } from '../standalone.ts';
import { bitnamiFolders, isForBitnami } from './bitnami.ts';
import { defaultDataDirectory, isOnVolume, usedDirectories } from './data-directory.ts';
import { type Environment, type Surroundings, variableOf } from './environment.ts';
import type { Warning } from './other-variables.ts';

const VOTERS = 'controller.quorum.voters';
const SERVERS = 'controller.quorum.bootstrap.servers';
const ADVERTISED = 'advertised.listeners';

interface ContainerSettings {
  readonly settings: Map<string, string>;
  readonly warnings: readonly Warning[];
}

/** The path of the settings file, if one is mounted where Apache's or Bitnami's image expects it. */
export function mountedSettingsFile({ exists }: Surroundings): string | undefined {
  return ['/mnt/shared/config', ...bitnamiFolders]
    .map((folder) => `${folder}/server.properties`)
    .find((path) => exists(path));
}

/** Adds the defaults to what the file, the variables and the options say. Throws `ConfigError`. */
export function containerSettings(
  surroundings: Surroundings,
  gathered: ReadonlyMap<string, string>,
): ContainerSettings {
  const told = new Map(gathered);
  // Compose leaves a variable empty if its `${NAME}` has no value.
  for (const name of ['listeners', ADVERTISED, 'log.dirs', VOTERS, SERVERS, 'zookeeper.connect'])
    if (told.get(name)?.trim() === '') told.delete(name);
  refuseCommands(surroundings.environment);
  refuseZooKeeper(told, surroundings.environment);
  refuseLoneMember(told);
  addListeners(told);
  const dataDirectory =
    told.get('log.dirs') ?? told.get('log.dir') ?? defaultDataDirectory(surroundings);
  const settings = standaloneWith(told, { ...standaloneDefaults, dataDirectory });
  return { settings, warnings: warningsOf(surroundings, splitList(dataDirectory)) };
}

function refuseCommands(environment: Environment): void {
  const name = Object.keys(environment).find(
    (each) => /^(KAFKA_\w+|BROKER_ID)_COMMAND$/.test(each) && variableOf(environment, each),
  );
  if (name === undefined) return;
  throw new ConfigError(
    `${name} is not supported. Compute the value in the container's command: ` +
      `sh -c 'KAFKA_${name.replaceAll(/^KAFKA_|_COMMAND$/g, '')}=$(…) exec odradek start --container'.`,
  );
}

function refuseZooKeeper(told: ReadonlyMap<string, string>, environment: Environment): void {
  if (!told.has('zookeeper.connect') || told.has('process.roles')) return;
  const variables = Object.keys(environment).filter((name) =>
    /^KAFKA_(CFG_)?ZOOKEEPER_/.test(name),
  );
  const names = variables.length > 0 ? variables : zooKeeperSettings(told);
  throw new ConfigError(
    `Odradek does not use ZooKeeper. Remove ${names.join(', ')} and the ZooKeeper service. A single ` +
      'node needs nothing in their place; several need KAFKA_CONTROLLER_QUORUM_VOTERS and a ' +
      'controller listener (docs/deploy/container.md). The data of a ZooKeeper cluster cannot be ' +
      'opened: migrate it to KRaft with Apache Kafka first, or use an empty volume.',
  );
}

/** Otherwise each node of a cluster whose voters are missing or misspelled would found its own. */
function refuseLoneMember(told: ReadonlyMap<string, string>): void {
  if (told.has(VOTERS) || told.has(SERVERS)) return;
  const nodeId = told.get('node.id') ?? told.get('broker.id') ?? '1';
  const roles = told.get('process.roles') ?? 'controller';
  if (!(Number(nodeId) > 1) && roles.includes('controller')) return;
  throw new ConfigError(
    `Node ${nodeId} seems to be one of several, but no controller is named. Set ` +
      'KAFKA_CONTROLLER_QUORUM_VOTERS to ID@HOST:PORT of each controller. If it is the only node, ' +
      'set KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS to its own controller listener, such as localhost:9093.',
  );
}

/** A container is reached through its interfaces, never through its localhost. */
function addListeners(told: Map<string, string>): void {
  if (told.has('listeners')) return;
  const roles = told.get('process.roles') ?? 'broker,controller';
  if (roles.includes('broker') && !told.has(ADVERTISED))
    told.set(ADVERTISED, `PLAINTEXT://localhost:${standaloneDefaults.port}`);
  const listeners = splitList(told.get(ADVERTISED) ?? '').map((listener) =>
    listener.replace(/:\/\/.*:/, '://:'),
  );
  const [name = 'CONTROLLER'] = splitList(told.get('controller.listener.names') ?? '');
  const hasOwn = listeners.some((each) => each.toUpperCase().startsWith(`${name.toUpperCase()}:`));
  const isConfigured = ['process.roles', 'controller.listener.names', VOTERS, SERVERS].some(
    (each) => told.has(each),
  );
  // Without any of those settings, `standaloneWith` adds one on localhost.
  if (isConfigured && roles.includes('controller') && !hasOwn)
    listeners.push(`${name}://:${controllerPort(told)}`);
  told.set('listeners', listeners.join(','));
}

function controllerPort(told: ReadonlyMap<string, string>): number {
  const nodeId = told.get('node.id') ?? told.get('broker.id') ?? '1';
  const voter = splitList(told.get(VOTERS) ?? '').find((each) => each.startsWith(`${nodeId}@`));
  const address = voter ?? splitList(told.get(SERVERS) ?? '')[0] ?? '';
  return Number(/:(\d+)$/.exec(address)?.[1] ?? standaloneDefaults.controllerPort);
}

function warningsOf(surroundings: Surroundings, directories: readonly string[]): Warning[] {
  const warnings: Warning[] = directories
    .filter((directory) => directory.startsWith('/') && !isOnVolume(surroundings, directory))
    .map((directory) => ({
      message: 'a log directory is not on a volume, and is lost with the container',
      fields: { directory },
    }));
  const trimmed = directories.map((directory) => directory.replace(/\/+$/, ''));
  for (const directory of usedDirectories(surroundings).filter((each) => !trimmed.includes(each))) {
    const fields = { directory, advice: 'to use it, name it in KAFKA_LOG_DIRS' };
    warnings.push({ message: 'a directory with the data of a node is not used', fields });
  }
  const scripts = '/docker-entrypoint-initdb.d';
  if (isForBitnami(surroundings.environment) && surroundings.exists(scripts)) {
    const fields = { directory: scripts, advice: 'run them in a service of their own' };
    warnings.push({ message: "Bitnami's initialization scripts are not run", fields });
  }
  return warnings;
}
