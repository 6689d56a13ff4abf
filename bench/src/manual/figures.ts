/** Looks up the figures of the stored run, and shows Odradek's beside those of another system. */
import { keyOf, median, type Subject } from '../measuring/measurements.ts';
import type { Results, StoredFigure } from '../stored/results.ts';
import { type Column, ranged, rounded, spreadOfValues, table } from './cells.ts';

/** The lines that replace a marked part of a page. */
export type Block = (run: Results) => readonly string[];

/** A row of a table. The numbers are those of the rounds. */
interface Comparison extends Pick<StoredFigure, 'unit' | 'better'> {
  readonly label: string;
  readonly ours: readonly number[];
  readonly theirs: readonly number[] | undefined;
  readonly floor?: readonly number[] | undefined;
}

/** The text of a row, the stored name, and the stored units. Without units, the row is shown for all of them. */
export type RowName = readonly [label: string, name: string, ...units: string[]];

const UNITS: Readonly<Record<string, string>> = {
  'k rec/s': 'thousand records/s',
  'k records/s': 'thousand records/s',
  'k records/s held': 'thousand records/s',
  'k req/s': 'thousand requests/s',
  'KB each of 5000 more': 'KB each',
  'CPU µs/req': 'CPU µs/request',
  'CPU s/M rec': 'CPU µs/record',
  'CPU s/M records': 'CPU µs/record',
  'broker CPU s/M rec': 'broker CPU µs/record',
};

export function figureOf({ figures }: Results, name: string, unit: string): StoredFigure {
  const found = figures.find((one) => one.name === name && one.unit === unit);
  if (found === undefined) throw notStored(keyOf({ name, unit }));
  return found;
}

export function roundsOf(figure: StoredFigure, subject: Subject = 'odradek'): readonly number[] {
  const rounds = figure.rounds[subject];
  if (rounds === undefined) throw notStored(`${keyOf(figure)} for ${subject}`);
  return rounds;
}

/** Odradek's median. */
export function valueOf(run: Results, name: string, unit: string): number {
  return median(roundsOf(figureOf(run, name, unit)));
}

/** The first group of the pattern, for each stored name that matches it. */
export function namesOf({ figures }: Results, pattern: RegExp): string[] {
  const names = new Set(figures.flatMap(({ name }) => pattern.exec(name)?.[1] ?? []));
  if (names.size === 0) throw notStored(String(pattern));
  return [...names];
}

/** `theirsOf` finds the other system's rounds. By default, they are those that are stored as Apache's. */
export function comparisons(
  run: Results,
  rows: readonly RowName[],
  theirsOf = (figure: StoredFigure): readonly number[] | undefined => figure.rounds.apache,
): Comparison[] {
  return rows.flatMap(([label, name, ...units]) => {
    const figures =
      units.length > 0
        ? units.map((unit) => figureOf(run, name, unit))
        : run.figures.filter((one) => one.name === name);
    if (figures.length === 0) throw notStored(name);
    return figures.map((figure) => ({
      label,
      unit: unitText(figure.unit),
      better: figure.better,
      ours: roundsOf(figure),
      theirs: theirsOf(figure),
    }));
  });
}

export function unitText(unit: string): string {
  return UNITS[unit] ?? unit;
}

export function comparisonLines(
  other: string,
  rows: readonly Comparison[],
  cellOf: (rounds: readonly number[]) => string = withRange,
): string[] {
  const columns: Column<Comparison>[] = [
    { title: '', isText: true, cell: (row) => labelOnce(rows, row) },
    { title: 'unit', isText: true, cell: ({ unit }) => unit },
    { title: other, cell: ({ theirs }) => theirs && cellOf(theirs) },
    { title: 'Odradek', cell: ({ ours }) => cellOf(ours) },
    { title: 'times better', cell: timesBetter },
    { title: 'floor', cell: ({ floor }) => floor && medianText(floor) },
  ];
  return table(columns, rows);
}

export function labelOnce<Row extends { readonly label: string }>(
  rows: readonly Row[],
  row: Row,
): string {
  return rows[rows.indexOf(row) - 1]?.label === row.label ? '' : row.label;
}

/** Bold where Odradek is behind. A figure of zero is below the resolution of its measurement, and has no ratio. */
export function timesBetter({ better, ours, theirs }: Comparison): string | undefined {
  if (theirs === undefined) return undefined;
  const [own, other] = [median(ours), median(theirs)];
  if (own <= 0 || other <= 0) return undefined;
  const ratio = better === 'higher' ? own / other : other / own;
  return ratio < 1 ? `**${rounded(ratio)}**` : rounded(ratio);
}

function withRange(rounds: readonly number[]): string {
  return ranged(spreadOfValues(rounds));
}

export function medianText(rounds: readonly number[]): string {
  return rounded(median(rounds));
}

function notStored(what: string): Error {
  return new Error(
    `the manual shows ${what}, which bench/results.jsonl does not have; complete the run with npm run bench -- --store`,
  );
}
