/**
 * Whether a closed segment has waited long enough for its upload.
 *
 * Spec: KIP-1241.
 */
import type { RetainedSegment } from '@odradek/log';
import type { TopicValues } from '../config/topic-values.ts';

export function isUploadDue(
  segments: readonly RetainedSegment[],
  index: number,
  lag: TopicValues['copyLag'],
  nowMs: number,
): boolean {
  const segment = segments[index];
  if (segment === undefined) return false;
  const ageMs = nowMs - (segment.maxTimestamp >= 0 ? segment.maxTimestamp : segment.modifiedMs());
  // One record from a wrong clock would hold up its segment and all later ones.
  if (ageMs < 0 || ageMs >= lag.ms) return true;
  return segments.slice(index + 1).reduce((sum, { size }) => sum + size, 0) >= lag.bytes;
}
