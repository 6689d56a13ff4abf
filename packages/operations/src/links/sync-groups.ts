/**
 * Gives groups the offsets that they have at the source, but never one beyond what is copied: after a
 * failover, other records would get those offsets, and be skipped.
 */
import {
  BrokerError,
  type CommittedOffset,
  type GroupListing,
  type LinkedPartitionStatus,
  type LinkedTopicStatus,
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
export type GroupReason = 'members-at-source' | 'members-here' | 'unfinished' | 'not-copied';
type Offsets = ReadonlyMap<string, number>;

interface Pass {
  readonly run: SyncRun;
  readonly partitions: ReadonlyMap<string, LinkedPartitionStatus>;
  readonly groupsHere: ReadonlyMap<string, GroupListing>;
}

const GROUPS_AT_ONCE = 8;

export class GroupSync {
  /** The source's offsets as they were last synced, by group. */
  readonly #synced = new Map<string, Offsets>();
  /** The groups of the last sync. */
  #known = new Map<string, GroupListing>();

  async sync(run: SyncRun, topics: readonly LinkedTopicStatus[]): Promise<ActiveGroup[]> {
    const { source, target, config, signal } = run;
    const [theirs, own] = await Promise.all([
      source.listGroups({ signal }),
      target.listGroups({ signal }),
    ]);
    const listed = theirs.filter(
      (group) =>
        hasOffsets(group) &&
        !group.id.startsWith(VIEW_PREFIX) &&
        isChosen(config, 'groups', group.id),
    );
    const listedIds = new Set(listed.map(({ id }) => id));
    const unlisted = [...this.#known.values()].filter(({ id }) => !listedIds.has(id));
    const groups = [...listed, ...(await this.#stillThere(run, unlisted))];
    this.#known = new Map(groups.map((group) => [group.id, group]));
    const copied = topics.flatMap(({ partitions }) => partitions);
    const pass = {
      run,
      partitions: new Map(copied.map((each) => [keyOf(each), each])),
      groupsHere: new Map(own.map((group) => [group.id, group])),
    };
    for (const id of this.#synced.keys()) if (!this.#known.has(id)) this.#synced.delete(id);
    const active: ActiveGroup[] = [];
    await new Limiter(() => GROUPS_AT_ONCE).runEach(groups, async (group) => {
      active.push(...((await attempt(run, 'groups', () => this.#syncGroup(pass, group))) ?? []));
    });
    return active.sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  /** A list lacks the groups whose coordinator is moving. Asking for their offsets waits for that. */
  async #stillThere(
    { source, signal }: SyncRun,
    groups: readonly GroupListing[],
  ): Promise<GroupListing[]> {
    const found: GroupListing[] = [];
    await new Limiter(() => GROUPS_AT_ONCE).runEach(groups, async (group) => {
      const offsets = await offsetsOf(source, group, { signal, requireStable: false }).catch(
        (error: unknown) => {
          if (error instanceof BrokerError && !error.isRetriable) return [];
          throw error;
        },
      );
      // Without a state, its members are asked for.
      if (offsets.length > 0) found.push({ ...group, state: '' });
    });
    return found;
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
    const linked = all.filter((each) => partitions.has(keyOf(each)));
    if (linked.length === 0) return [];
    // Only these are known to continue the source's log.
    const theirs = linked.filter((each) => partitions.get(keyOf(each))?.state === 'MIRRORING');
    const uncopied = linked.filter((each) => {
      const { state, lag, copiedOffset = 0 } = partitions.get(keyOf(each)) ?? {};
      return state !== 'MIRRORING' || (each.offset > copiedOffset && lag !== 0);
    });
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
    if (!isBlocked && theirs.length > 0)
      this.#synced.set(id, new Map(theirs.map((each) => [keyOf(each), each.offset])));
    const topicsByReason: Record<GroupReason, string[]> = {
      'members-at-source': isActiveThere ? topicsOf(theirs) : [],
      'members-here': isBlocked ? topicsOf(changes) : [],
      'not-copied': topicsOf(uncopied),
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
