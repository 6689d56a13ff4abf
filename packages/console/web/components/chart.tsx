/** One figure over time. */
import type { Sample } from '../state/series.ts';
import { count } from './format.ts';
import { Card } from './layout.tsx';

export function Chart({ title, series }: { title: string; series: readonly Sample[] }) {
  const [first, last] = [series[0], series.at(-1)];
  if (first === undefined || last === undefined || first === last)
    return (
      <Card title={title}>
        <p class="chart waiting">The chart fills while this page is open.</p>
      </Card>
    );
  const highest = Math.max(...series.map(({ value }) => value));
  const step = 10 ** Math.floor(Math.log10(Math.max(1, highest)));
  const top = (Math.floor(highest / step) + 1) * step;
  const points = series
    .map(
      ({ atMs, value }) =>
        `${(100 * (atMs - first.atMs)) / (last.atMs - first.atMs)},${100 - (100 * value) / top}`,
    )
    .join(' ');
  return (
    <Card title={title}>
      <div
        class="chart"
        role="img"
        aria-label={`From ${count(first.value)} to ${count(last.value)}, at most ${count(highest)}`}
      >
        <div class="values">
          {[top, top / 2, 0].map((value) => (
            <span>{count(value)}</span>
          ))}
        </div>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          <path d="M0 0H100M0 50H100M0 100H100" />
          <polygon points={`0,100 ${points} 100,100`} />
          <polyline points={points} />
        </svg>
        <div class="times">
          {[first, last].map(({ atMs }) => (
            <span>{new Date(atMs).toTimeString().slice(0, 8)}</span>
          ))}
        </div>
      </div>
    </Card>
  );
}
