/** What clients did, and what a restored cluster must therefore have. All times are the simulation's own. */
import { Violation } from '../../checkers/violation.ts';

export const EVENTS = 'events';
export const STATES = 'states';
export const GROUP = 'readers';
/** Records are deleted from this partition of `events`, and the group has its offset in the other. */
export const TRIMMED = 0;
export const READ = 1;

export interface Write {
  readonly topic: string;
  readonly partition: number;
  readonly key: string;
  /** Its index among all writes. It is also in a header of the record. */
  readonly id: number;
  readonly isTombstone: boolean;
  readonly timestamp: number;
  offset?: number;
  /** Infinite unless it was acknowledged, and committed if it is in a transaction. */
  committedMs: number;
  isAborted: boolean;
}

/** A commit of the group, or a deletion of records. Their offsets rise. */
interface OffsetChange {
  readonly offset: number;
  readonly sentMs: number;
  acknowledgedMs: number;
}

/** The time of a backup's manifest, and when it returned: infinite if it was interrupted after its manifest. */
interface BackupTimes {
  readonly timeMs: number;
  readonly endedMs: number;
}

interface Expectation {
  readonly backup: BackupTimes;
  readonly untilMs: number;
  /** The last backup before `untilMs`. */
  readonly earlier: BackupTimes | undefined;
}

export interface Restored {
  /** In the order of their offsets within each partition. */
  readonly records: readonly { readonly id: number; readonly offset: number }[];
  readonly groupOffset: number | undefined;
}

export class History {
  readonly writes: Write[] = [];
  readonly commits: OffsetChange[] = [];
  readonly deletions: OffsetChange[] = [];

  /** After the last committed record of a partition of `events`. */
  endOf(partition: number): number {
    const last = this.writes.findLast(
      (each) =>
        each.topic === EVENTS && each.partition === partition && each.committedMs < Infinity,
    );
    return (last?.offset ?? -1) + 1;
  }

  check(restored: Restored, expected: Expectation): void {
    const found = this.#checkNothingElse(restored, expected);
    this.#checkEvents(found, expected);
    this.#checkStates(found, expected);
    this.#checkGroup(found, restored.groupOffset ?? 0, expected);
    this.#checkReadRecords(found, restored.groupOffset ?? 0, expected);
  }

  #checkNothingElse({ records }: Restored, { untilMs }: Expectation): ReadonlySet<Write> {
    const found = new Set<Write>();
    for (const { id, offset } of records) {
      const write = this.writes[id];
      const fail = (promise: string) =>
        new Violation(promise, `${JSON.stringify(write)} is at offset ${offset}`);
      if (write === undefined || write.isAborted) throw fail('only committed records are restored');
      if (found.has(write)) throw fail('a record is restored once');
      if ((write.offset ?? offset) !== offset) throw fail('a record keeps its offset');
      if (write.timestamp > untilMs) throw fail('no later record is restored');
      found.add(write);
    }
    return found;
  }

  #checkEvents(found: ReadonlySet<Write>, { backup, untilMs, earlier }: Expectation): void {
    const startAt = ({ endedMs }: BackupTimes): number =>
      this.deletions.findLast(({ sentMs }) => sentMs <= endedMs)?.offset ?? 0;
    // Between two backups, the earlier one also has what was deleted before the later one.
    const sources =
      earlier === undefined || untilMs >= backup.timeMs ? [backup] : [earlier, backup];
    for (const source of sources) {
      const startOffset = startAt(source);
      const lost = this.writes.find(
        (each) =>
          each.topic === EVENTS &&
          each.committedMs < source.timeMs &&
          each.timestamp <= untilMs &&
          (each.partition !== TRIMMED || (each.offset ?? 0) >= startOffset) &&
          !found.has(each),
      );
      if (lost !== undefined)
        throw new Violation('a record committed before a backup is restored', JSON.stringify(lost));
    }
  }

  /** Later records replace earlier ones, so only a backup that ended before the time promises a value. */
  #checkStates(found: ReadonlySet<Write>, { backup, untilMs, earlier }: Expectation): void {
    const source = [backup, earlier].find((each) => each !== undefined && each.endedMs <= untilMs);
    if (source === undefined) return;
    const states = this.writes.filter(({ topic }) => topic === STATES);
    for (const [key, writes] of Map.groupBy(states, (each) => each.key)) {
      const due = writes.findLast(({ committedMs }) => committedMs < source.timeMs);
      if (due === undefined) continue;
      const last = writes.findLast((each) => found.has(each));
      const isRight =
        last === undefined
          ? writes.some(({ id, isTombstone }) => id >= due.id && isTombstone)
          : last.id >= due.id;
      if (!isRight)
        throw new Violation(
          'a key has its value at the backup, or a later one',
          `${key} has ${JSON.stringify(last)}, and not ${JSON.stringify(due)}`,
        );
    }
  }

  /** Otherwise the group would skip the new records that take those offsets. */
  #checkReadRecords(found: ReadonlySet<Write>, offset: number, { untilMs }: Expectation): void {
    const lost = this.writes.find(
      (each) =>
        each.topic === EVENTS &&
        each.partition === READ &&
        each.committedMs < Infinity &&
        each.timestamp <= untilMs &&
        (each.offset ?? Infinity) < offset &&
        !found.has(each),
    );
    if (lost !== undefined)
      throw new Violation('what a group has read is restored', JSON.stringify(lost));
  }

  /** For a time between two backups, a group goes back to the earlier one. */
  #checkGroup(
    found: ReadonlySet<Write>,
    offset: number,
    { backup, untilMs, earlier }: Expectation,
  ): void {
    const source = untilMs < backup.timeMs ? earlier : backup;
    const lastWhere = (test: (commit: OffsetChange) => boolean): number =>
      this.commits.findLast(test)?.offset ?? 0;
    const least = source ? lastWhere(({ acknowledgedMs }) => acknowledgedMs < source.timeMs) : 0;
    const most = source ? lastWhere(({ sentMs }) => sentMs <= source.endedMs) : 0;
    // A partition without restored records starts at its end, and so does the group.
    const isEmpty = !found
      .values()
      .some(({ topic, partition }) => topic === EVENTS && partition === READ);
    if (offset < least || (offset > most && !isEmpty))
      throw new Violation(
        'a group has its offset at the backup',
        `${offset} is not from ${least} to ${most}`,
      );
  }
}
