/** Finds the voters that run. Only new fetches show that, since a voter may have died a moment ago. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Admin, QuorumDescription } from '@odradek/client';

/** Idle voters fetch twice a second. */
const LOOKS_MAX = 25;
const LOOK_AGAIN_MS = 200;
/** The leader also notes a fetch when it responds, which may be after the voter has died. */
const FETCHES_MIN = 2;
/** The leader converts times to its wall clock for each response, so those of one fetch differ. */
const SAME_FETCH_MS = 100;

/** Looks until `suffice` accepts the ids found so far, or the others have had their time. */
export async function runningVoters(
  admin: Pick<Admin, 'describeQuorum'>,
  before: Pick<QuorumDescription, 'voters'>,
  suffice: (ids: ReadonlySet<number>) => boolean,
  signal: AbortSignal,
): Promise<ReadonlySet<number>> {
  const fetches = new Map(
    before.voters.map(({ id, lastFetchMs }) => [id, { count: 0, lastFetchMs }]),
  );
  let running = new Set<number>();
  for (let looks = 0; looks < LOOKS_MAX && !suffice(running); looks++) {
    await pause(LOOK_AGAIN_MS, undefined, { signal });
    const { voters, leaderId } = await admin.describeQuorum({ signal });
    for (const { id, lastFetchMs } of voters) {
      const seen = fetches.get(id);
      if (seen !== undefined && lastFetchMs > seen.lastFetchMs + SAME_FETCH_MS)
        fetches.set(id, { count: seen.count + 1, lastFetchMs });
    }
    running = new Set(
      [...fetches].flatMap(([id, { count }]) =>
        id === leaderId || count >= FETCHES_MIN ? id : [],
      ),
    );
  }
  return running;
}

/** The same for one node, which may be a voter or an observer, or both after a change of its disk. */
export async function followsQuorum(
  admin: Pick<Admin, 'describeQuorum'>,
  id: number,
  signal: AbortSignal,
): Promise<boolean> {
  const describeQuorum = async (): Promise<QuorumDescription> => {
    const quorum = await admin.describeQuorum({ signal });
    const own = [...quorum.voters, ...quorum.observers].filter((member) => member.id === id);
    return { ...quorum, voters: own.toSorted((a, b) => b.lastFetchMs - a.lastFetchMs).slice(0, 1) };
  };
  const before = await describeQuorum();
  if (before.voters.length === 0) return false;
  return (await runningVoters({ describeQuorum }, before, (ids) => ids.has(id), signal)).has(id);
}
