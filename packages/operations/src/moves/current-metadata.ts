/** Lets a command see what the one before it has changed, whichever broker it asks. */

import type { ClusterContext } from '../context/context.ts';

/** It gives up without an error, since a cluster with a slow broker must still be manageable. */
export async function untilMetadataIsCurrent({
  admin,
  signal,
}: Omit<ClusterContext, 'onEvent'>): Promise<void> {
  await admin.waitForMetadata({ signal });
}
