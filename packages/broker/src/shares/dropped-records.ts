/** Logs and counts the records that a share group gives up at its delivery limit without a dead letter. */
import type { DroppedRange } from '@odradek/machines/shares';
import { RepeatedWarnings, type World } from '@odradek/world';
import type { SharedPartition } from './shared-partition.ts';

interface Drops {
  count: number;
  readonly warnings: RepeatedWarnings;
}

const GROUPS_MAX = 1000;
/** Of one line in the log. */
const RANGES_MAX = 20;

export class DroppedRecords {
  readonly #world: World;
  /** The group that has dropped nothing for the longest time comes first, and is forgotten first. */
  readonly #groups = new Map<string, Drops>();

  constructor(world: World) {
    this.#world = world;
  }

  /** By group. */
  get counts(): ReadonlyMap<string, { readonly count: number }> {
    return this.#groups;
  }

  note({ key, replica }: SharedPartition, ranges: readonly DroppedRange[]): void {
    const { groupId } = key;
    const { topic, partition } = replica;
    const count = ranges.reduce((sum, each) => sum + each.lastOffset - each.firstOffset + 1, 0);
    const drops = this.#dropsOf(groupId);
    drops.count += count;
    drops.warnings.warn(
      'a share group dropped records at its delivery limit; set errors.deadletterqueue.topic.name on the group to keep such records',
      { groupId, topic, partition, offsets: textOf(ranges), count },
      `${topic}-${partition}`,
    );
  }

  #dropsOf(groupId: string): Drops {
    const groups = this.#groups;
    const { clock, report } = this.#world;
    const drops = groups.get(groupId) ?? {
      count: 0,
      warnings: new RepeatedWarnings(clock, report),
    };
    groups.delete(groupId);
    groups.set(groupId, drops);
    if (groups.size > GROUPS_MAX) groups.delete(groups.keys().next().value ?? '');
    return drops;
  }
}

function textOf(ranges: readonly DroppedRange[]): string {
  const shown = ranges
    .slice(0, RANGES_MAX)
    .map(({ firstOffset: first, lastOffset: last }) =>
      first === last ? `${first}` : `${first}-${last}`,
    );
  return [...shown, ...(ranges.length > RANGES_MAX ? ['…'] : [])].join(',');
}
