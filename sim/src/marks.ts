/** Counts the runs that reach each rare branch of the nodes. `world/src/marks.ts` declares them. */
import { RECONCILIATION_NOTES } from '@odradek/machines/replication';
import { MARKS, type Mark } from '@odradek/world/marks';

const ALL_MARKS: readonly Mark[] = [
  ...MARKS,
  ...RECONCILIATION_NOTES.map((note): Mark => `follower: ${note}`),
];

/**
 * Too few of the runs of `--found` reach these to rely on it, since any change of timing gives a seed
 * another course. A scenario waits for each with `stage.reached`.
 */
export const IN_SCENARIOS: readonly Mark[] = [
  'coordinator: partition lost with entries under way',
  'follower: committed records set aside',
  'follower: deleted offsets are copied again',
  'follower: deletes with the leader while it waits for room',
  'follower: fill is slow',
  'follower: has room again',
  'follower: last batch differs',
  'follower: last batch diverges by its epoch',
  'follower: last batch is before the start of the leader',
  'follower: last batch is compacted',
  'follower: last batch is in remote storage',
  'follower: leader has what the gaps rely on',
  'follower: leader is checked',
  'follower: leader is damaged',
  'follower: leader lacks what the gaps rely on',
  'follower: log is ahead of the metadata',
  'follower: may have missed deletions',
  'follower: new replica starts with the leader',
  'follower: outside of the range of the leader',
  'follower: refilled',
  'follower: starts after remote records',
  'follower: starts within a batch',
  'follower: tries again after a shortage',
  'follower: truncated below what its gaps rely on',
  'follower: truncated to the start of a batch',
  'follower: unconfirmed records set aside',
  'follower: waits for room',
  'log: compacted',
  'log: directory failed',
  'log: interrupted compaction finished',
  'log: lost end noticed',
  'log: moved to another directory',
  'offsets: commit failed in the log',
  'quorum: snapshot replaces committed records',
  'quorum: snapshot replaces damage',
  'quorum: snapshot replaces the log',
  'quorum: snapshot written',
  'recovery: committed records missing at start',
  'recovery: compacted replica leads without its last records',
  'recovery: leader epoch raised for a newer log',
  'tier: interrupted upload removed',
  'tier: segments of a lost history found',
  'transaction: marker sent again',
  'transaction: prepared one finished by a new coordinator',
];

/** No simulation is sure to reach these. The tests of the state machine reach every one of its rules. */
const IN_MODEL_TESTS: readonly Mark[] = [
  'follower: log has no epochs',
  'follower: last batch is in an epoch that the leader lacks',
  'follower: last batch is compacted, and the replica electable',
  'follower: within the range of the leader after all',
  'follower: range of the leader is unknown',
  'follower: gaps wait for the metadata',
  'follower: gaps are among uncommitted records',
  'follower: refill waits',
  'follower: refill has waited long',
  'follower: leader stays damaged',
  'follower: leader stays unreadable',
  'follower: electable again before the refill',
];

/** The test that keeps a mark reached. */
export function keeperOf(mark: Mark): 'a scenario' | 'a model test' | '--found' {
  if (IN_SCENARIOS.includes(mark)) return 'a scenario';
  return IN_MODEL_TESTS.includes(mark) ? 'a model test' : '--found';
}

export class MarkCounts {
  readonly #reached = new Map<Mark, { count: number; readonly first: string }>();

  /** `run` tells how to repeat it. */
  add(marks: ReadonlySet<Mark>, run: string): void {
    for (const mark of marks) {
      const known = this.#reached.get(mark);
      if (known === undefined) this.#reached.set(mark, { count: 1, first: run });
      else known.count += 1;
    }
  }

  get unreached(): readonly Mark[] {
    return ALL_MARKS.filter((mark) => !this.#reached.has(mark));
  }

  /** The reached marks, each with its number of runs and the first of them. */
  get lines(): readonly string[] {
    return ALL_MARKS.flatMap((mark) => {
      const known = this.#reached.get(mark);
      return known ? [`${String(known.count).padStart(6)} ${mark} (${known.first})`] : [];
    });
  }
}
