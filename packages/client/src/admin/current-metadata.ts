/**
 * The controller acknowledges a change before the brokers have fetched it, and any broker may answer
 * the next request. So a caller that reads what it has changed must wait for all of them.
 */
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { ClientError } from '../errors/errors.ts';
import { describeCluster, describeQuorum, describeVersions } from './cluster.ts';

const WAIT_MS_MAX = 5000;
const AGAIN_MS = 50;

/** Returns false instead of an error, since a cluster with a slow broker must still be manageable. */
export async function waitForMetadata(cluster: Cluster, options: AskOptions): Promise<boolean> {
  const { clock } = cluster.world;
  const { signal, timeoutMs = WAIT_MS_MAX } = options;
  const untilMs = clock.monotonicMs() + timeoutMs;
  const how = (): AskOptions => ({
    ...options,
    timeoutMs: Math.max(1, untilMs - clock.monotonicMs()),
  });
  try {
    const described = await describeCluster(cluster, { ...how(), includeOperations: true });
    // A refused request would be a denial in the cluster's audit log.
    if (described.operations?.includes('describe') !== true) return false;
    const { highWatermark } = await describeQuorum(cluster, how());
    for (const { id } of described.brokers) {
      // The epoch of a broker's features is the offset of its last metadata record.
      while ((await describeVersions(cluster, id, how())).featuresEpoch < highWatermark - 1) {
        if (clock.monotonicMs() >= untilMs) return false;
        await clock.sleep(AGAIN_MS, signal);
      }
    }
    return true;
  } catch (error) {
    if (!(error instanceof ClientError) || signal?.aborted === true) throw error;
    return false;
  }
}
