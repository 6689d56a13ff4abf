/** Computes a window function for one frame after the other, from what differs between them where it can. */
import type { SqlType } from '../../model/types.ts';
import type { AggregateFunction, Running } from '../aggregates/aggregate-function.ts';
import { aggregateFunctionOf, needsDistinct } from '../aggregates/functions.ts';
import { rowComparatorOf } from '../expressions/order.ts';
import { at, type WindowCall } from '../plan/relation.ts';
import { KeyFormat } from '../state/key-format.ts';
import type { Row, Value } from '../values/value.ts';
import type { Entry, PartitionRows } from './partition-rows.ts';

/** The keys from `start` up to `end`. */
interface Frame {
  readonly start: string;
  readonly end: string;
}

/** What is known of one frame. */
interface Tally {
  add(entry: Entry): void;
  /** For the first row of the frame. Returns false if the rest must be read again. */
  remove(entry: Entry): boolean;
  /** May throw an `EvaluationError`. */
  result(): Value;
  /** Null if it is too large to be stored with each row. */
  saved(): Value;
}

/** With what another has saved, or empty. */
type OpenTally = (saved?: Row) => Tally;

export interface FrameWalk {
  /** Goes on from a row that is computed. */
  resume(frame: Frame, saved: Value): void;
  /** Returns what is to be stored with the row. */
  moveTo(frame: Frame): Value;
  result(entry: Entry): Value;
}

export type OpenWalk = (rows: PartitionRows) => FrameWalk;

type Candidate = readonly [key: string, value: Value];

export function frameWalkOf(call: WindowCall, types: readonly SqlType[]): OpenWalk {
  const counts = ({ row }: Entry) => call.filter === undefined || row[call.filter] === true;
  if (call.name !== 'nth_value') return sliding(tallyOf(call, types), counts);
  const [position] = call.parameters;
  if (call.filter === undefined && (call.start.type !== 'unbounded' || Number(position) > 1))
    return positional(call);
  // The saved value stands for earlier rows, which may be many nulls, or forgotten.
  const isBefore = position === 1 ? isLower : (a: string, b: string) => a > b;
  return sliding(
    best(({ key }) => key, isBefore, at(call.arguments, 0)),
    counts,
  );
}

/** Whether each row stores all that later rows need to know of its frame. */
export function savesFrames(call: WindowCall, types: readonly SqlType[]): boolean {
  if (call.name === 'nth_value') return Number(call.parameters[0]) <= 1;
  return tallyOf(call, types)().saved() !== null;
}

function positional({ arguments: [value = 0, otherwise], parameters }: WindowCall): OpenWalk {
  const position = Number(parameters[0]);
  return (rows) => {
    let found: string | undefined;
    return {
      resume: () => undefined,
      moveTo({ start, end }) {
        const first = position < 0 ? rows.before(end) : rows.from(start);
        const key = first && rows.moved(first, Math.abs(position) - 1);
        found = key !== undefined && key >= start && key < end ? key : undefined;
        return null;
      },
      result({ row }) {
        if (found !== undefined) return rows.entryAt(found).row[value] ?? null;
        return otherwise === undefined ? null : (row[otherwise] ?? null);
      },
    };
  };
}

function sliding(open: OpenTally, counts: (entry: Entry) => boolean): OpenWalk {
  return (rows) => {
    let tally = open();
    let last: Frame | undefined;
    const add = (start: string, end: string): void => {
      for (const entry of rows.between(start, end)) if (counts(entry)) tally.add(entry);
    };
    const slides = (from: Frame, { start, end }: Frame): boolean => {
      if (start < from.start || end < from.end || start > from.end) return false;
      if (end > from.end) add(from.end, end);
      return (
        start === from.start ||
        rows
          .between(from.start, start)
          .filter(counts)
          .every((entry) => tally.remove(entry))
      );
    };
    return {
      resume(frame, saved) {
        if (saved !== null) [tally, last] = [open(saved as Row), frame];
      },
      moveTo(frame) {
        if (last === undefined || !slides(last, frame)) {
          tally = open();
          add(frame.start, frame.end);
        }
        last = frame;
        return tally.saved();
      },
      result: () => tally.result(),
    };
  };
}

function tallyOf(call: WindowCall, types: readonly SqlType[]): OpenTally {
  const kept = aggregateFunctionOf(call, types);
  const inner = plainTallyOf(kept, types);
  if (!needsDistinct(call, kept)) return inner;
  const format = new KeyFormat(call.arguments, types);
  // A list depends on the order of equal values, so it is rebuilt for each frame.
  return kept.type === 'running' ? distinct(format, inner) : collected(kept, types, format);
}

function plainTallyOf(kept: AggregateFunction, types: readonly SqlType[]): OpenTally {
  if (kept.type === 'running') return running(kept);
  if (kept.type === 'collecting' || kept.count !== undefined) return collected(kept, types);
  const format = new KeyFormat(kept.order, types);
  const keyOf = ({ row }: Entry) => (hasAll(row, kept.required) ? format.keyOf(row) : undefined);
  return best(keyOf, isLower, kept.result);
}

function running(kept: Running): OpenTally {
  return (saved) => {
    const state = saved?.slice() ?? kept.initial();
    return {
      add: ({ row }) => kept.add(state, row, 1),
      remove({ row }) {
        kept.add(state, row, -1);
        return true;
      },
      result: () => kept.result(state),
      saved: () => state.slice(),
    };
  };
}

/** Keeps the rows that no later one beats, so the first of them is the best. Only that one is saved. */
function best(
  keyOf: (entry: Entry) => string | undefined,
  isBetter: (a: string, b: string) => boolean,
  column: number,
): OpenTally {
  return (saved = []) => {
    const candidates = saved.slice() as Candidate[];
    let first = 0;
    let hasAllCandidates = candidates.length === 0;
    return {
      add(entry) {
        const key = keyOf(entry);
        if (key === undefined) return;
        while (candidates.length > first && isBetter(key, at(candidates, candidates.length - 1)[0]))
          candidates.pop();
        hasAllCandidates ||= candidates.length === first;
        if (hasAllCandidates) candidates.push([key, entry.row[column] ?? null]);
      },
      remove(entry) {
        const key = keyOf(entry);
        if (key === undefined || key !== candidates[first]?.[0]) return true;
        first++;
        return hasAllCandidates;
      },
      result: () => candidates[first]?.[1] ?? null,
      saved: () => candidates.slice(first, first + 1),
    };
  };
}

function collected(
  kept: Exclude<AggregateFunction, Running>,
  types: readonly SqlType[],
  distinctBy?: KeyFormat,
): OpenTally {
  const compare = rowComparatorOf(kept.order, types);
  const resultOf = (rows: readonly Row[]): Value => {
    if (kept.type === 'collecting')
      return kept.result(rows.map((row) => row[kept.argument] ?? null));
    const first = rows.filter((row) => hasAll(row, kept.required)).slice(0, kept.count);
    return first.length > 0 ? first.map((row) => row[kept.result] ?? null) : null;
  };
  return () => {
    const entries = new Set<Entry>();
    return {
      add: (entry) => void entries.add(entry),
      remove: (entry) => entries.delete(entry),
      result() {
        const sorted = Array.from(entries, ({ row }) => row).sort(compare);
        if (distinctBy === undefined) return resultOf(sorted);
        const groups = Map.groupBy(sorted, (row) => distinctBy.keyOf(row));
        return resultOf(Array.from(groups.values(), (rows) => at(rows, 0)));
      },
      saved: () => null,
    };
  };
}

function distinct(format: KeyFormat, open: OpenTally): OpenTally {
  return () => {
    const inner = open();
    const counts = new Map<string, number>();
    const countAfter = ({ row }: Entry, weight: number): number => {
      const key = format.keyOf(row);
      const count = (counts.get(key) ?? 0) + weight;
      counts.set(key, count);
      return count;
    };
    return {
      add(entry) {
        if (countAfter(entry, 1) === 1) inner.add(entry);
      },
      remove: (entry) => countAfter(entry, -1) > 0 || inner.remove(entry),
      result: () => inner.result(),
      saved: () => null,
    };
  };
}

function hasAll(row: Row, columns: readonly number[]): boolean {
  return columns.every((index) => row[index] !== null);
}

function isLower(a: string, b: string): boolean {
  return a < b;
}
