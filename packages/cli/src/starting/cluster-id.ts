/** Finds the cluster id of several nodes on this machine, or creates one. */
import { randomBytes } from 'node:crypto';
import { checkClusterId, type NewCluster, parseProperties } from '@odradek/broker';
import { NodeReport } from '@odradek/world/node';
import { readTextIfThere } from '../process/read-text.ts';

/** Reads it from the first formatted directory; the others may be new. Warns unless it is `told`. */
export function knownClusterId(
  directories: readonly string[],
  told: NewCluster = {},
): string | undefined {
  for (const directory of directories) {
    const text = readTextIfThere(`${directory}/meta.properties`);
    const clusterId = text === undefined ? undefined : parseProperties(text).get('cluster.id');
    if (clusterId === undefined) continue;
    checkClusterId(new NodeReport(), directory, clusterId, told);
    return clusterId;
  }
  return told.clusterId;
}

/** Sixteen bytes, as Kafka's ids are. Without a dash in front, it is no option to any tool. */
export function newClusterId(): string {
  const id = randomBytes(16);
  id[0] = 0;
  return id.toString('base64url');
}
