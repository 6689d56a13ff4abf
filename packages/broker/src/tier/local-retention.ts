/**
 * Deletes the local segments that are past `local.retention.*`. Every replica lists the store for itself
 * just before, so none relies on another broker's word or on an old listing.
 */
import { type CleanupConfig, countToDelete, type RetainedSegment } from '@odradek/log';
import type { TopicValues } from '../config/topic-values.ts';
import { type Catalog, Superseded } from './catalog.ts';
import type { TierContext } from './context.ts';

const SAME_AS_TOTAL = -2;

export async function applyLocalRetention(context: TierContext, catalog: Catalog): Promise<void> {
  const { world, config, store, limiters } = context;
  const { replica, layout } = catalog;
  const { log, topic, partition } = replica;
  const isCurrent = catalog.watch();
  if (!isCurrent() || replica.isUnverified || replica.truncating !== undefined) return;
  const from = log.logStartOffset;
  const nowMs = world.clock.nowMs();
  const aged = log.segments.all.map((segment) => withoutFutureTime(segment, nowMs));
  const count = countToDelete(aged, localRetention(config.topic(topic)), {
    nowMs,
    highWatermark: replica.highWatermark,
    logStartOffset: from,
    endOffset: log.endOffset,
  });
  if (count === 0) return;
  if (count === log.segmentCount) log.roll();
  const dueOffset = log.segments.at(count)?.baseOffset ?? from;
  const claimed = replica.isLeader ? catalog.known?.coverage.endFrom(from) : undefined;
  const { segments } = await limiters.list.run(() => layout.list(store, from, log.endOffset));
  const due = segments.filter(
    ({ startOffset, endOffset }) => endOffset > from && startOffset < dueOffset,
  );
  for (const segment of due) await limiters.list.run(() => catalog.checkParts(segment));
  const coverage = await catalog.coverageOf(due);
  if (!isCurrent()) throw new Superseded();
  const storedEnd = Math.min(coverage.endFrom(from), dueOffset);
  // The store has lost an upload, which is repeated.
  if (storedEnd < Math.min(claimed ?? from, dueOffset)) return void (await catalog.reload());
  const to = log.segments.at(log.segments.indexOf(storedEnd))?.baseOffset ?? from;
  if (to <= from) return;
  // The markers that end the transactions of these records must not be lost with the power.
  await log.sync().catch((error: unknown) => {
    if (isCurrent()) replica.diskFailed(error);
    throw error;
  });
  if (!isCurrent() || !config.topic(topic).isUploaded) throw new Superseded();
  if (!(await log.deleteLocalBefore(to))) return;
  world.mark?.('tier: local segments deleted');
  world.report.debug('local segments were deleted after their upload', {
    topic,
    partition,
    from,
    to,
  });
}

/** One record from a wrong clock would keep its segment, and all later ones, on the disk. */
function withoutFutureTime(segment: RetainedSegment, nowMs: number): RetainedSegment {
  if (segment.maxTimestamp <= nowMs) return segment;
  const { baseOffset, size } = segment;
  return { baseOffset, size, maxTimestamp: -1, modifiedMs: () => segment.modifiedMs() };
}

function localRetention(values: TopicValues): CleanupConfig {
  const orTotal = (local: number, total: number): number =>
    local === SAME_AS_TOTAL ? total : local;
  return {
    cleanupDelete: true,
    cleanupCompact: false,
    retentionMs: orTotal(values.get('local.retention.ms'), values.get('retention.ms')),
    retentionBytes: orTotal(values.get('local.retention.bytes'), values.get('retention.bytes')),
  };
}
