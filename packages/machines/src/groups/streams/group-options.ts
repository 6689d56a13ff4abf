/** The configuration of streams groups. Read at each use, so that a change takes effect at once. */
import type { GroupTimes } from '../modern/group-options.ts';

export interface StreamsGroupOptions {
  /** group.streams.max.size */
  readonly sizeMax: number;
  timesOf(groupId: string): GroupTimes;
  /** How long an empty group waits with its first assignment; 0 for no delay. */
  initialDelayMsOf(groupId: string): number;
  /** The number of standbys for each stateful task. */
  standbyReplicasOf(groupId: string): number;
  /** The client tags that each member should have. */
  requiredTagsOf?(groupId: string): readonly string[];
}
