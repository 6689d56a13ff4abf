/** The tables at the end of a run: both brokers compared, and the change since the stored run. */
import { keyOf, type Median, ratioOf, type Subject } from './measuring/measurements.ts';

const NOTABLE_PART = 0.05;

/** Each quantity with both values and the ratio. */
export function comparisonTable(medians: readonly Median[]): readonly string[] {
  const rows = medians.map((one) => [
    one.name,
    one.unit,
    withRange(one, 'apache'),
    withRange(one, 'odradek'),
    shownRatio(ratioOf(one)),
    one.rounds.has('floor') ? shown(one.values.floor) : '',
  ]);
  const floor = medians.some(({ rounds }) => rounds.has('floor')) ? 'floor' : '';
  return table([['', '', 'Apache Kafka', 'Odradek', 'times better', floor], ...rows]);
}

function withRange({ values, rounds }: Median, subject: Subject): string {
  const all = rounds.get(subject) ?? [];
  if (all.length < 2) return shown(values[subject]);
  return `${shown(values[subject])} (${shown(Math.min(...all))}–${shown(Math.max(...all))})`;
}

/** The change of our ratio to Apache Kafka, for the quantities that have one in both runs. */
export function changeTable(
  medians: readonly Median[],
  before: readonly Median[],
): readonly string[] {
  const rows = medians.flatMap((one) => {
    const earlier = before.find((other) => keyOf(other) === keyOf(one));
    const [now, then] = [ratioOf(one), earlier && ratioOf(earlier)];
    if (now === undefined || then === undefined) return [];
    const change = now / then - 1;
    const word = Math.abs(change) < NOTABLE_PART ? '' : change > 0 ? 'better' : 'WORSE';
    const percent = `${change > 0 ? '+' : ''}${(change * 100).toFixed(0)} %`;
    return [[one.name, one.unit, shownRatio(then), shownRatio(now), percent, word]];
  });
  return table([['', '', 'ratio then', 'ratio now', 'change', ''], ...rows]);
}

export function shownRatio(ratio: number | undefined): string {
  return ratio === undefined ? '–' : `${ratio.toFixed(2)} ×`;
}

export function shown(value: number | undefined): string {
  if (value === undefined || Number.isNaN(value)) return '–';
  if (value >= 100) return value.toFixed(0);
  return value >= 1 ? value.toFixed(1) : value.toFixed(3);
}

export function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => (row[column] ?? '').length)),
  );
  return rows.map((row) =>
    row
      .map((cell, column) => {
        const width = widths[column] ?? 0;
        return column < 2 ? cell.padEnd(width) : cell.padStart(width);
      })
      .join('  ')
      .trimEnd(),
  );
}
