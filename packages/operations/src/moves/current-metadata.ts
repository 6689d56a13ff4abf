/** Lets a command see what the one before it has changed, whichever broker it asks. */

import { ClientError } from '@odradek/client/any-world';
import type { ClusterContext } from '../context/context.ts';

const WAIT_MS_MAX = 5000;
const AGAIN_MS = 50;

/**
 * Waits until the running brokers have the metadata that is committed now. It gives up without an
 * error, since a cluster with a slow broker must still be manageable.
 */
export async function untilMetadataIsCurrent({
  admin,
  world: { clock },
  signal,
}: Omit<ClusterContext, 'onEvent'>): Promise<void> {
  const untilMs = clock.monotonicMs() + WAIT_MS_MAX;
  const how = { signal, timeoutMs: WAIT_MS_MAX };
  try {
    const { highWatermark } = await admin.describeQuorum(how);
    for (const { id } of (await admin.describeCluster(how)).brokers) {
      // The epoch of a broker's features is the offset of its last metadata record.
      while ((await admin.describeVersions(id, how)).featuresEpoch < highWatermark - 1) {
        if (clock.monotonicMs() >= untilMs) return;
        await clock.sleep(AGAIN_MS, signal);
      }
    }
  } catch (error) {
    if (!(error instanceof ClientError) || signal.aborted) throw error;
  }
}
