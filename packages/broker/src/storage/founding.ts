/**
 * Whether a node without metadata founds a cluster or joins one. It only founds one if its settings
 * name no other controller.
 */
import type { BrokerValues } from '../config/broker-values.ts';
import { parseBootstrapServer } from '../config/quorum-addresses.ts';
import { StorageError } from './storage-error.ts';

/** What new directories are formatted with. */
export interface NewCluster {
  /** The cluster that the directories must belong to. A node that founds one can do without. */
  readonly clusterId?: string | undefined;
  /** Whether `clusterId` is only a default, so that directories of another cluster are no surprise. */
  readonly isDefaultClusterId?: boolean | undefined;
  /** For new directories, as `--initial-controllers` of the storage tool. */
  readonly initialControllers?: string | undefined;
  /** For new directories, as `--add-scram` of the storage tool. */
  readonly scramUsers?: readonly string[] | undefined;
}

export interface FoundingOptions extends NewCluster {
  readonly hostName?: string;
  readonly lookUp?: (host: string) => Promise<readonly string[]>;
}

const SERVERS = 'controller.quorum.bootstrap.servers';
const FORMAT = '`odradek storage format -t CLUSTER_ID -c FILE`';
const loopback: readonly string[] = ['localhost', '127.0.0.1', '::1'];
const wildcards: readonly string[] = ['', '0.0.0.0', '::'];

/** For a node with new directories. Throws `StorageError` if it can neither found nor join. */
export async function foundsCluster(
  config: BrokerValues,
  options: FoundingOptions,
): Promise<boolean> {
  if (options.initialControllers !== undefined) return foundsWithOthers(config, options);
  if (await isOnlyController(config, options)) return true;
  const isController = config.roles.includes('controller');
  const hasStaticVoters = config.get('controller.quorum.voters').length > 0;
  const servers = config.get(SERVERS);
  const refusal = (text: string) => new StorageError(`The log directories are new, and ${text}`);
  if (isController && !hasStaticVoters && servers.length > 1) {
    throw refusal(
      `${SERVERS} names several controllers. Run ${FORMAT} first: with --initial-controllers, the ` +
        'same at each, for a new cluster; with --no-initial-controllers for one that runs.',
    );
  }
  if (options.clusterId !== undefined) return false;
  if (!isController) {
    throw refusal(
      `it is not known which cluster this broker belongs to: set CLUSTER_ID, or run ${FORMAT}.`,
    );
  }
  throw refusal(
    hasStaticVoters
      ? 'controller.quorum.voters names several nodes, which need one cluster id: set CLUSTER_ID ' +
          'to the same value at each. For a new cluster, `odradek storage random-uuid` prints one.'
      : `${SERVERS}=${servers.join()} is not this node. To join that cluster, set CLUSTER_ID to its ` +
          `id. For a new cluster, name this node's own controller listener, or run ${FORMAT} with --standalone.`,
  );
}

/** The initial controllers format themselves as those of `storage format` do; none decides alone. */
function foundsWithOthers(config: BrokerValues, { clusterId }: FoundingOptions): false {
  if (config.get('controller.quorum.voters').length > 0) {
    throw new StorageError(
      `KAFKA_INITIAL_CONTROLLERS and controller.quorum.voters exclude each other. Remove one; the first needs ${SERVERS}.`,
    );
  }
  if (clusterId !== undefined) return false;
  throw new StorageError(
    'The log directories are new, and KAFKA_INITIAL_CONTROLLERS needs one cluster id: set CLUSTER_ID ' +
      'to the same value at each node. `odradek storage random-uuid` prints one.',
  );
}

/** As far as the settings tell: voters may have been added since they were written. */
export async function isOnlyController(
  config: BrokerValues,
  options: FoundingOptions,
): Promise<boolean> {
  if (!config.roles.includes('controller')) return false;
  const voters = config.get('controller.quorum.voters');
  if (voters.length > 0) return voters.length === 1;
  const [server, ...others] = config.get(SERVERS);
  return server === undefined || (others.length === 0 && isOwnAddress(config, server, options));
}

async function isOwnAddress(
  config: BrokerValues,
  server: string,
  { hostName = 'localhost', lookUp }: FoundingOptions,
): Promise<boolean> {
  const { host, port } = parseBootstrapServer(server);
  // Stands for the port that the listener will get.
  if (port === 0) return true;
  const listening = config.endpoints.filter(({ name }) =>
    config.controllerListenerNames.includes(name),
  );
  const own = [...listening, ...config.advertisedControllerEndpoints]
    .filter((endpoint) => endpoint.port === port)
    .map((endpoint) => endpoint.host ?? '')
    .flatMap((name) => {
      if (wildcards.includes(name)) return [...wildcards, ...loopback, hostName];
      return loopback.includes(name) ? loopback : [name];
    });
  if (own.includes(host)) return true;
  if (lookUp === undefined || own.length === 0) return false;
  const names = [host, ...new Set(own).difference(new Set(wildcards))];
  const [addresses = [], ...ofOwn] = await Promise.all(
    names.map((name) => lookUp(name).catch(() => [name])),
  );
  // A name with further addresses stands for several controllers.
  return addresses.length > 0 && addresses.every((address) => ofOwn.flat().includes(address));
}
