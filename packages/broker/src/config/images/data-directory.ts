/**
 * Chooses the log directory of a container whose settings name none. Each Kafka image has another
 * default, and a volume is mounted for the one that the user had before.
 */
import { ConfigError } from '../config-error.ts';
import type { Surroundings } from './environment.ts';

/** Confluent's default. The image declares a volume there, so it is mounted in any case. */
const IMAGE_VOLUME = '/var/lib/kafka/data';

const candidates: readonly string[] = [
  '/var/lib/odradek/data',
  '/bitnami/kafka/data',
  // Apache's, without and with variables.
  '/tmp/kraft-combined-logs',
  '/tmp/kafka-logs',
  IMAGE_VOLUME,
];

/** The images mount their volumes at different depths, so moved data may be above or below a default. */
const placesOfData: ReadonlySet<string> = new Set(
  ['/var/lib/odradek', '/var/lib/kafka', '/bitnami', '/bitnami/kafka', ...candidates].flatMap(
    (path) => [path, `${path}/data`, `${path}/kafka/data`],
  ),
);

/** Data that exists comes first, then a volume that the user has mounted. Throws `ConfigError`. */
export function defaultDataDirectory(surroundings: Surroundings): string {
  const used = usedDirectories(surroundings);
  if (used.length > 1) {
    throw new ConfigError(
      `${used.join(' and ')} each have the data of a node. Set KAFKA_LOG_DIRS to the one to use.`,
    );
  }
  return used[0] ?? candidates.find((path) => isOnVolume(surroundings, path)) ?? IMAGE_VOLUME;
}

/** The directories at or near the defaults that a node has formatted. */
export function usedDirectories({ exists }: Surroundings): string[] {
  return [...placesOfData].filter((path) => exists(`${path}/meta.properties`));
}

/** Whether the path is on a mount other than the root, and not in memory. Spec: proc(5), mountinfo. */
export function isOnVolume({ readFile }: Surroundings, path: string): boolean {
  const mounts = (readFile('/proc/self/mountinfo') ?? '').split('\n').map((line) => ({
    point: line.split(' ')[4]?.replaceAll('\\040', ' ') ?? '',
    type: line.split(' - ')[1]?.split(' ')[0],
  }));
  const nearest = mounts
    .filter(({ point }) => point.length > 1 && `${path}/`.startsWith(`${point}/`))
    .toSorted((a, b) => a.point.length - b.point.length)
    .at(-1);
  // A volume at /tmp is there for scratch files under a read-only root.
  return nearest !== undefined && nearest.type !== 'tmpfs' && nearest.point !== '/tmp';
}
