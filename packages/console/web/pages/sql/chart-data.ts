/** Finds the chart in a result: lines over a time, or a bar for each label. */
import type { Answer } from '../../../src/sql/answer.ts';

type ChartData =
  | { readonly type: 'bars'; readonly bars: readonly Bar[] }
  | { readonly type: 'lines'; readonly lines: readonly Line[] };

export interface Bar {
  readonly label: string;
  readonly value: number;
  readonly text: string;
}

export interface Line {
  readonly label: string;
  /** In the order of time. */
  readonly points: readonly (Bar & { readonly atMs: number })[];
}

const BARS_MAX = 40;
const LINES_MAX = 6;

/** The indexes of the columns that a chart can show. A first column is what the others are shown by. */
export function measuresOf({ columns }: Pick<Answer, 'columns'>): number[] {
  const isList = columns.some(({ name }) => name === '_offset');
  return columns.flatMap(({ role }, index) =>
    role === 'number' && index > 0 && !isList ? index : [],
  );
}

/** `undefined` if a chart would have to leave out rows, or draw two in one place. */
export function chartOf(
  { columns, rows }: Pick<Answer, 'columns' | 'rows'>,
  measure: number,
): ChartData | undefined {
  const time = columns.findIndex(({ role }) => role === 'time');
  const labels = columns.flatMap(({ role }, index) =>
    index !== time && (role !== 'number' || index === 0) ? index : [],
  );
  const items = rows.map((row) => ({
    label: labels.map((index) => row[index] ?? 'null').join(', '),
    value: Number(row[measure] ?? Number.NaN),
    text: row[measure] ?? 'null',
    time: row[time] ?? '',
  }));
  const places = new Set(items.map((item) => JSON.stringify([item.label, item.time])));
  if (rows.length < 2 || places.size < rows.length) return undefined;
  if (time < 0) return rows.length > BARS_MAX ? undefined : { type: 'bars', bars: items };

  const lines = Array.from(
    Map.groupBy(items, ({ label }) => label),
    ([label, own]) => ({
      label,
      points: own
        .map(({ value, text, time }) => ({ label: time, value, text, atMs: millisecondsOf(time) }))
        .sort((a, b) => a.atMs - b.atMs),
    }),
  );
  const hasTimes = lines.every(({ points }) => points.every(({ atMs }) => Number.isFinite(atMs)));
  return hasTimes && lines.length <= LINES_MAX ? { type: 'lines', lines } : undefined;
}

/** Only distances matter, so a time without a zone counts as UTC. */
function millisecondsOf(text: string): number {
  const [, day, time = '00:00', hours = '+00', minutes = ':00'] =
    /^([\d-]+)(?: ([\d:.]+)([+-]\d\d)?(:\d\d)?)?$/.exec(text) ?? [];
  return Date.parse(`${day}T${time}${hours}${minutes}`);
}
