/**
 * Opens the log directories at the start of a node: locks them, verifies that they belong to the node,
 * and formats them if all are new.
 *
 * 1. Open and lock each directory.
 * 2. Read each `meta.properties`; format if no directory contains anything.
 * 3. Verify that they belong together, and add missing directory ids (from before KIP-858).
 * 4. Read the initial records of a new cluster and the files of the last clean shutdown.
 * Spec: KIP-631, KIP-858, KIP-966.
 */
import { getSystemErrorMap } from 'node:util';
import {
  LogDirectory,
  LogDirectoryError,
  mixedGenerations,
  parseDirectoryName,
} from '@odradek/log';
import type { ClusterEntry } from '@odradek/machines/cluster';
import { type Disk, DiskError, type World } from '@odradek/world';
import type { BrokerValues } from '../config/broker-values.ts';
import { startedProcesses } from '../config/process-count.ts';
import { PROCESSES_FOLDER } from '../config/processes.ts';
import { readCheckpoint, UnreadableCheckpoint } from '../metadata/checkpoint-file.ts';
import { METADATA_LOG_NAME } from '../metadata/metadata-log.ts';
import { BOOTSTRAP_CHECKPOINT, FIRST_SNAPSHOT, formatStorage } from './format.ts';
import { type FoundingOptions, foundsCluster, isOnlyController } from './founding.ts';
import { refuseSecondCluster } from './founding-watch.ts';
import { featureEntries, initialFeatures } from './initial-features.ts';
import { parseInitialVoters } from './initial-voters.ts';
import {
  loadDirectories,
  META_PROPERTIES,
  type MetaProperties,
  readMetaProperties,
  verifyDirectories,
  writeMetaProperties,
} from './meta-properties.ts';
import { refuseOlderCopies, rememberGenerations } from './older-copies.ts';
import { leftIn, type ProcessFolder, partitionsIn, processFolders } from './process-folders.ts';
import { standaloneVoter } from './standalone-voter.ts';
import { StorageError } from './storage-error.ts';

interface StorageDirectory {
  readonly id: string;
  /** Open; the caller must close it. */
  readonly logs: LogDirectory;
}

export interface Storage {
  readonly clusterId: string;
  /** In the order of the configuration, without unusable ones. */
  readonly directories: readonly StorageDirectory[];
  /** One of `directories`, unless the metadata has its own directory. */
  readonly metadataDirectory: StorageDirectory;
  /** The initial records of a new cluster, written by formatting. */
  readonly bootstrap: readonly ClusterEntry[];
  /** Whether this start has formatted the directories for a new cluster. */
  readonly hasFounded: boolean;
  /** The directories of processes that are no longer started. They contain no partitions. */
  readonly leftProcesses: readonly ProcessFolder[];
  /** −1 unless all directories have the file of the same clean shutdown. */
  readonly previousBrokerEpoch: number;
}

const RESTORE_ADVICE =
  'Put back the file from a backup of this directory. Without one, write it with version=1, ' +
  "the cluster's cluster.id and this node's node.id; a voter also needs the directory.id that " +
  '`odradek quorum` shows for it.';

/** Throws `StorageError`, after closing all directories. */
export async function openStorage(
  world: World,
  config: BrokerValues,
  options: FoundingOptions = {},
): Promise<Storage> {
  const paths = [...new Set([...config.logDirectories, config.metadataDirectory])];
  const opened = new Map<string, LogDirectory>();
  try {
    openAll(world, config, paths, opened);
    const leftProcesses = leftIn(world.disk, paths, startedProcesses(config.get('num.processes')));
    refuseSecondCluster(world.disk, config.metadataDirectory);
    const formatted = isNew(world, config, paths)
      ? await formatItself(world, config, paths, options)
      : undefined;
    if (formatted === undefined && options.scramUsers?.length) {
      world.report.warn(
        'SCRAM users keep their stored passwords: the variables count only for a new cluster',
        { advice: 'change or delete them with kafka-configs.sh' },
      );
    }
    const verified = verifiedDirectories(world, config, paths);
    for (const [path, { clusterId }] of verified)
      checkClusterId(world.report, path, clusterId, options);
    for (const path of verified.keys()) warnOfNestedCopies(world, path, paths);
    await checkMetadataLog(world, config, [...verified.keys()], options);
    const directories = { metadataDirectory: config.metadataDirectory, verified };
    refuseOlderCopies(world.disk, directories);
    for (const path of verified.keys()) opened.get(path)?.beginGeneration();
    rememberGenerations(world, directories);
    return {
      ...found(config, opened, verified),
      leftProcesses,
      hasFounded: formatted?.hasFounded ?? false,
      bootstrap: formatted?.bootstrap ?? readBootstrap(world, config.metadataDirectory),
    };
  } catch (error) {
    for (const logs of opened.values()) await logs.close({ clean: false });
    throw error instanceof DiskError ? unusable(error.path, error) : error;
  }
}

function found(
  config: BrokerValues,
  opened: ReadonlyMap<string, LogDirectory>,
  verified: ReadonlyMap<string, Verified>,
): Omit<Storage, 'bootstrap' | 'hasFounded' | 'leftProcesses'> {
  const directories: StorageDirectory[] = [];
  let metadataDirectory: StorageDirectory | undefined;
  let clusterId = '';
  for (const [path, { id, clusterId: cluster }] of verified) {
    const logs = opened.get(path);
    if (logs === undefined) continue;
    clusterId = cluster;
    const directory = { id, logs };
    if (config.logDirectories.includes(path)) directories.push(directory);
    if (path === config.metadataDirectory) metadataDirectory = directory;
  }
  if (metadataDirectory === undefined) {
    throw new StorageError(
      `Encountered I/O error in metadata log directory ${config.metadataDirectory}. Cannot ` +
        'continue.',
    );
  }
  return {
    clusterId,
    directories,
    metadataDirectory,
    previousBrokerEpoch: commonEpoch(directories),
  };
}

// --- 1. opening ---

function openAll(
  world: World,
  { metadataDirectory }: BrokerValues,
  paths: readonly string[],
  opened: Map<string, LogDirectory>,
): void {
  for (const path of paths) {
    try {
      refuseMixed(world.disk, path);
      opened.set(path, LogDirectory.open(world, path));
    } catch (error) {
      if (error instanceof LogDirectoryError) {
        throw new StorageError(
          `Failed to acquire lock on file .lock in ${path}. A Kafka instance in another process ` +
            'or thread is using this directory.',
        );
      }
      if (!(error instanceof DiskError)) throw error;
      if (path === metadataDirectory) throw unusable(path, error);
      const reason = error.message;
      world.report.error('log directory cannot be used', { directory: path, reason });
    }
  }
}

function refuseMixed(disk: Disk, path: string): void {
  const problem = disk.status(path) === undefined ? undefined : mixedGenerations(disk, path);
  if (problem === undefined) return;
  throw new StorageError(
    `${problem}. Its logs may lack records, or have deleted ones. Move it away, and put one whole ` +
      'copy in its place, or let the other replicas fill an empty directory ' +
      '(docs/operate/replace-a-disk.md). If no other copy exists, delete all generation files but ' +
      'one to start on it.',
  );
}

/** The system's description of the error, such as `permission denied`. */
function unusable(path: string, { code, message }: DiskError): StorageError {
  const known = getSystemErrorMap()
    .values()
    .find(([name]) => name === code);
  return new StorageError(`the log directory ${path} cannot be used: ${known?.[1] ?? message}`);
}

/** `cp -a` to a target that exists puts the new copy inside the old one. */
function warnOfNestedCopies({ disk, report }: World, path: string, own: readonly string[]): void {
  for (const nested of formattedInside(disk, path).filter((each) => !own.includes(each))) {
    report.warn('a log directory has another one inside, which is not used', {
      directory: nested,
      advice: 'if that is the newer copy, stop the node and put it in the place of the outer one',
    });
  }
}

function formattedInside(disk: Disk, path: string): string[] {
  return (
    (disk.status(path) === undefined ? [] : disk.list(path))
      .filter(({ name, type }) => type === 'directory' && name !== 'lost+found')
      // One with the name of a partition is set aside later, with a warning.
      .filter(({ name }) => parseDirectoryName(name) === undefined)
      .map(({ name }) => `${path}/${name}`)
      .filter((nested) => disk.status(`${nested}/${META_PROPERTIES}`) !== undefined)
  );
}

// --- 2. formatting ---

/**
 * Whether all directories are empty, or contain only the files of an interrupted formatting:
 * `meta.properties` of the metadata directory, which is written last, does not exist.
 */
function isNew({ disk }: World, config: BrokerValues, paths: readonly string[]): boolean {
  if (disk.status(`${config.metadataDirectory}/${META_PROPERTIES}`) !== undefined) return false;
  return paths.every((path) => disk.status(path) === undefined || isUnused(disk, path));
}

function isUnused(disk: Disk, path: string): boolean {
  return disk.list(path).every(({ name }) => {
    if (name === PROCESSES_FOLDER) {
      return processFolders(disk, [path]).every(({ partitions }) => partitions === 0);
    }
    if (name === METADATA_LOG_NAME) return isBeforeFirstStart(disk, `${path}/${name}`);
    const ofFormatting = [META_PROPERTIES, BOOTSTRAP_CHECKPOINT, 'lost+found'];
    // Files ending in `.tmp` and `.part` are incomplete.
    return name.startsWith('.') || ofFormatting.includes(name.replace(/\.(tmp|part)$/, ''));
  });
}

function isBeforeFirstStart(disk: Disk, log: string): boolean {
  return disk.list(log).every(({ name }) => /^0+-0+\.checkpoint(\.part)?$/.test(name));
}

async function formatItself(
  world: World,
  config: BrokerValues,
  paths: readonly string[],
  options: FoundingOptions,
): Promise<Pick<Storage, 'bootstrap' | 'hasFounded'>> {
  const hasStaticVoters = config.get('controller.quorum.voters').length > 0;
  const [begun] = loadDirectories(world.disk, paths).formatted.values();
  const known = begun?.clusterId ?? options.clusterId;
  const hasFounded = await foundsCluster(config, { ...options, clusterId: known });
  const clusterId = known ?? world.random.uuid();
  const named = config.roles.includes('controller') ? options.initialControllers : undefined;
  const alone = hasFounded && !hasStaticVoters ? [standaloneVoter(world, config)] : undefined;
  const purpose = hasFounded ? 'for a new cluster' : 'to join the configured controllers';
  world.report.info(`formatting new log directories ${purpose}`, {
    directories: paths.join(','),
    clusterId,
  });
  const bootstrap = formatStorage(
    world,
    {
      clusterId,
      nodeId: config.nodeId,
      directories: paths,
      metadataDirectory: config.metadataDirectory,
      controllerListener: config.controllerListenerNames[0] ?? '',
      hasStaticVoters,
      initialVoters: named === undefined ? alone : parseInitialVoters(named),
      releaseVersion: undefined,
      levels: new Map(),
      unstable: config.get('unstable.feature.versions.enable'),
      scram: options.scramUsers ?? [],
      ignoreFormatted: true,
    },
    (line) => world.report.debug(line),
  );
  return { bootstrap, hasFounded };
}

// --- 3. verification ---

interface Verified {
  readonly clusterId: string;
  readonly id: string;
}

function verifiedDirectories(
  world: World,
  config: BrokerValues,
  paths: readonly string[],
): Map<string, Verified> {
  const { disk } = world;
  const found = loadDirectories(disk, paths);
  if (found.formatted.size === 0) {
    const [nested] = found.empty.flatMap((path) => formattedInside(disk, path));
    const advice =
      nested === undefined ? RESTORE_ADVICE : `${nested} has one: name that folder in log.dirs.`;
    throw new StorageError(`No readable meta.properties files found. ${advice}`);
  }
  verifyDirectories(found, { nodeId: config.nodeId });
  const [unformatted] = found.empty;
  if (unformatted !== undefined) {
    throw new StorageError(
      `No \`${META_PROPERTIES}\` found in ${unformatted} (have you run \`kafka-storage.sh\` to ` +
        'format the directory?) Other log directories of this node are formatted. Check that its disk ' +
        'is mounted. If it is a new one, run `odradek storage format --ignore-formatted` with the ' +
        'id of this cluster; for a controller, with --no-initial-controllers.',
    );
  }
  for (const path of found.formatted.keys()) {
    const misplaced = `${path}/${METADATA_LOG_NAME}`;
    if (path === config.metadataDirectory || disk.status(misplaced) === undefined) continue;
    throw new StorageError(
      `Found unexpected metadata location in data directory \`${misplaced}\` (the configured ` +
        `metadata directory is ${config.metadataDirectory}). If log.dirs was reordered, set ` +
        `metadata.log.dir=${path}. If this is a former metadata disk, move ${misplaced} away.`,
    );
  }
  return new Map([...found.formatted].map(([path, read]) => [path, verify(world, path, read)]));
}

function verify(world: World, path: string, properties: MetaProperties): Verified {
  const { clusterId, nodeId, directoryId } = properties;
  if (nodeId === undefined || clusterId === undefined) {
    const missing = `${nodeId === undefined ? 'node' : 'cluster'} ID not found in ${path}`;
    throw new StorageError(
      `Error: ${missing}. Its ${META_PROPERTIES} is damaged. ${RESTORE_ADVICE}`,
    );
  }
  if (directoryId !== undefined) return { clusterId, id: directoryId };
  const id = world.random.uuid();
  world.report.info('Rewriting meta.properties', { directory: path });
  const complete = { ...properties, directoryId: id };
  writeMetaProperties(world.disk, path, complete, world.clock.nowMs());
  return { clusterId, id };
}

/** No error, since many set-ups pass a new random id with each start. */
export function checkClusterId(
  report: World['report'],
  directory: string,
  stored: string,
  { clusterId = stored, isDefaultClusterId = false }: FoundingOptions,
): void {
  if (clusterId === stored || isDefaultClusterId) return;
  report.warn('CLUSTER_ID is ignored, because the log directory belongs to another cluster', {
    directory,
    clusterId: stored,
    ignored: clusterId,
    advice: 'correct or unset CLUSTER_ID; to join the other cluster, use empty log directories',
  });
}

/** With a new metadata log, the only controller would know no topic, and set all partitions aside. */
async function checkMetadataLog(
  { disk, report }: World,
  config: BrokerValues,
  paths: readonly string[],
  options: FoundingOptions,
): Promise<void> {
  const log = `${config.metadataDirectory}/${METADATA_LOG_NAME}`;
  const files = disk.status(log) === undefined ? [] : disk.list(log);
  if (files.some(({ name }) => /\.log$|[1-9].*\.checkpoint$/.test(name))) return;
  const partitions = partitionsIn(disk, paths);
  if (partitions === 0) return;
  if (await isOnlyController(config, options)) {
    if (readMetaProperties(disk, config.metadataDirectory)?.version === 0) {
      throw new StorageError(
        `${config.metadataDirectory} has the data of a ZooKeeper cluster, which cannot be opened. ` +
          'Migrate it to KRaft with Apache Kafka first, or use an empty directory.',
      );
    }
    throw new StorageError(
      `The metadata log ${log} is missing or empty, but this node has partitions, and its settings ` +
        'name no other controller. Restore that folder from a backup; newer topics are then set aside. If the cluster has other ' +
        'voters, name them in controller.quorum.bootstrap.servers.',
    );
  }
  report.warn('the metadata log is missing, and is fetched from the quorum', { log, partitions });
}

// --- 4. initial records ---

/** Apache Kafka 4.4 formats them into the first snapshot (KIP-1170), and older tools into their own file. */
function readBootstrap({ disk }: World, directory: string): ClusterEntry[] {
  for (const name of [`${METADATA_LOG_NAME}/${FIRST_SNAPSHOT}`, BOOTSTRAP_CHECKPOINT]) {
    const entries = entriesOf(disk, `${directory}/${name}`);
    if (entries.length > 0) return entries;
  }
  // Formatted manually or by a very old version: uses the latest features.
  const levels = new Map<string, number>();
  const wishes = { releaseVersion: undefined, levels, hasDynamicQuorum: false, unstable: false };
  return featureEntries(initialFeatures(wishes)).slice(0, 1);
}

function entriesOf(disk: Disk, path: string): ClusterEntry[] {
  if (disk.status(path) === undefined) return [];
  const entries: ClusterEntry[] = [];
  try {
    readCheckpoint(disk, path, (entry) => entries.push(entry));
  } catch (error) {
    if (!(error instanceof UnreadableCheckpoint)) throw error;
    throw new StorageError(
      `${error.message}. Only the first start of a cluster uses this file: if this cluster has ` +
        'run before, delete it. Otherwise format the directory again.',
    );
  }
  return entries;
}

function commonEpoch(directories: readonly StorageDirectory[]): number {
  const first = directories[0]?.logs.cleanBrokerEpoch ?? -1;
  return directories.every(({ logs }) => logs.cleanBrokerEpoch === first) ? first : -1;
}
