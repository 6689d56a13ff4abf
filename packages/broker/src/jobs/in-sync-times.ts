/** Tells the logs of compacted topics that they are in sync: the rules for a refill need the time. */
import type { Clock } from '@odradek/world';
import type { Metadata } from '../metadata/metadata.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import { every, type Job } from './every.ts';

const INTERVAL_MS = 10_000;
/** A log may write a file, and a slow disk would block the node for each. The others wait for the next time. */
const TURN_MS_MAX = 200;

interface InSyncTimesParts {
  readonly metadata: Pick<Metadata, 'nodeId' | 'state' | 'isActiveController' | 'isAlone'>;
  readonly membership: { readonly unfencedMs: number | undefined };
  readonly replicas: Pick<ReplicaSet, 'all'>;
}

export function recordInSyncTimes(clock: Clock, parts: InSyncTimesParts): Job {
  const { metadata, membership, replicas } = parts;
  let contactMs: number | undefined;
  const record = (): void => {
    // The metadata of a broker that was cut off or frozen is outdated for a moment after its first
    // heartbeat. So it only counts for the contact with the controller before the last one.
    const timeMs = contactMs;
    const isOnlyVoter = metadata.isAlone && metadata.isActiveController;
    contactMs = isOnlyVoter ? clock.nowMs() : membership.unfencedMs;
    if (timeMs === undefined || timeMs === contactMs) return;
    const untilMs = clock.monotonicMs() + TURN_MS_MAX;
    for (const { log, closed, topicId, partition, highWatermark } of replicas.all()) {
      if (closed || !log.config.cleanupCompact) continue;
      if (clock.monotonicMs() > untilMs) return;
      const state = metadata.state.topicsById.get(topicId)?.partitions[partition];
      if (state === undefined || state.replicas.length === 1) continue;
      if (state.isr.includes(metadata.nodeId)) log.completeness.confirm(highWatermark, timeMs);
    }
  };
  return every(clock, () => INTERVAL_MS, record);
}
