/**
 * Gives groups the offsets that they have at the source, but never one beyond what is copied: after a
 * failover, other records would get those offsets, and be skipped.
 */
import type {
  CommittedOffset,
  GroupListing,
  LinkedPartitionStatus,
  LinkedTopicStatus,
} from '@odradek/client/any-world';
import type { SyncReport } from '@odradek/wire/links';
import { Limiter } from '@odradek/world';
import { keyOf } from '../partition-key.ts';
import { VIEW_PREFIX } from '../topics/views.ts';
import {
  hasMembers,
  hasOffsets,
  offsetsOf,
  setOffsets,
  unfinishedTopicsOf,
} from './group-offsets.ts';
import { isChosen } from './settings.ts';
import { attempt, type SyncRun } from './sync-run.ts';

type ActiveGroup = SyncReport['activeGroups'][number];
export type GroupReason = 'members-at-source' | 'members-here' | 'unfinished';
type Offsets = ReadonlyMap<string, number>;

interface Pass {
  readonly run: SyncRun;
  /** Those that are known to continue the source's log. */
  readonly partitions: ReadonlyMap<string, LinkedPartitionStatus>;
  readonly groupsHere: ReadonlyMap<string, GroupListing>;
}

const GROUPS_AT_ONCE = 8;

export class GroupSync {
  /** The source's offsets as they were last synced, by group. */
  readonly #synced = new Map<string, Offsets>();

  async sync(run: SyncRun, topics: readonly LinkedTopicStatus[]): Promise<ActiveGroup[]> {
    const { source, target, config, signal } = run;
    const [theirs, own] = await Promise.all([
      source.listGroups({ signal }),
      target.listGroups({ signal }),
    ]);
    const groups = theirs.filter(
      (group) =>
        hasOffsets(group) &&
        !group.id.startsWith(VIEW_PREFIX) &&
        isChosen(config, 'groups', group.id),
    );
    const copied = topics
      .flatMap(({ partitions }) => partitions)
      .filter(({ state }) => state === 'MIRRORING');
    const pass = {
      run,
      partitions: new Map(copied.map((each) => [keyOf(each), each])),
      groupsHere: new Map(own.map((group) => [group.id, group])),
    };
    const ids = new Set(groups.map(({ id }) => id));
    for (const id of this.#synced.keys()) if (!ids.has(id)) this.#synced.delete(id);
    const active: ActiveGroup[] = [];
    await new Limiter(() => GROUPS_AT_ONCE).runEach(groups, async (group) => {
      active.push(...((await attempt(run, 'groups', () => this.#syncGroup(pass, group))) ?? []));
    });
    return active.sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  async #syncGroup(
    { run, partitions, groupsHere }: Pass,
    group: GroupListing,
  ): Promise<ActiveGroup[]> {
    const { source, target, signal } = run;
    const { id } = group;
    const isActiveThere = await hasMembers(source, group, signal);
    // Members that commit in transactions always have offsets pending.
    const all = await offsetsOf(source, group, { signal, requireStable: !isActiveThere });
    const theirs = all.filter((each) => partitions.has(keyOf(each)));
    if (theirs.length === 0) return [];
    const here = groupsHere.get(id);
    const own =
      here === undefined ? [] : await offsetsOf(target, here, { signal, requireStable: false });
    const ownByKey = new Map(own.map((each) => [keyOf(each), each]));
    const changes = theirs.flatMap((each) => {
      const key = keyOf(each);
      const { copiedOffset = 0, sinceEpoch = 0 } = partitions.get(key) ?? {};
      const wanted = { ...each, offset: Math.min(each.offset, copiedOffset) };
      const present = ownByKey.get(key);
      if (present === undefined || present.offset < wanted.offset) return wanted;
      if (present.offset === wanted.offset)
        return present.metadata === wanted.metadata || present.leaderEpoch >= 0 ? [] : wanted;
      // A group that has moved here early keeps its progress, unless its offset changes at the source.
      const synced = this.#synced.get(id)?.get(key);
      const hasMoved =
        synced === undefined ? present.leaderEpoch >= sinceEpoch : synced === each.offset;
      return hasMoved ? [] : wanted;
    });
    const isBlocked =
      changes.length > 0 && here !== undefined && (await hasMembers(target, here, signal));
    if (changes.length > 0 && !isBlocked) await setOffsets(target, group, changes, signal);
    if (!isBlocked) this.#synced.set(id, new Map(theirs.map((each) => [keyOf(each), each.offset])));
    const topicsByReason: Record<GroupReason, string[]> = {
      'members-at-source': isActiveThere ? topicsOf(theirs) : [],
      'members-here': isBlocked ? topicsOf(changes) : [],
      unfinished: isActiveThere
        ? []
        : [...new Set(await unfinishedTopicsOf(source, group, signal))],
    };
    return Object.entries(topicsByReason).flatMap(([reason, topics]) =>
      topics.length > 0 ? { id, reason, topics } : [],
    );
  }
}

function topicsOf(offsets: readonly CommittedOffset[]): string[] {
  return [...new Set(offsets.map(({ topic }) => topic))];
}
