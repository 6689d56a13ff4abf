/** The history of a figure. The browser collects it while it looks, so the server stores nothing. */
export interface Sample {
  readonly atMs: number;
  readonly value: number;
}

const SERIES_MAX = 500;
const SAMPLES_MAX = 600;
const GAP_MS_MIN = 1000;
/** Longer than the usual intervals between commits. */
const TREND_MS = 60_000;
const all = new Map<string, Sample[]>();

/** Adds the sample if it is new, and returns the series. */
export function track(
  key: string,
  atMs: number | undefined,
  value: number | undefined,
): readonly Sample[] {
  const series = all.get(key) ?? [];
  if (atMs !== undefined && value !== undefined && atMs - (series.at(-1)?.atMs ?? 0) >= GAP_MS_MIN)
    series.push({ atMs, value });
  if (series.length > SAMPLES_MAX) series.shift();
  all.delete(key);
  all.set(key, series);
  if (all.size > SERIES_MAX) all.delete(all.keys().next().value ?? '');
  return series;
}

/** The change per second in the last minute. */
export function trendOf(series: readonly Sample[]): number | undefined {
  const last = series.at(-1);
  const first = last && series.find(({ atMs }) => last.atMs - atMs <= TREND_MS);
  if (first === undefined || last === undefined || first === last) return undefined;
  return (1000 * (last.value - first.value)) / (last.atMs - first.atMs);
}

export function ratesOf(series: readonly Sample[]): Sample[] {
  return series.slice(1).flatMap(({ atMs }, index) => {
    const value = trendOf(series.slice(index, index + 2));
    return value === undefined || value < 0 ? [] : { atMs, value };
  });
}
