/** Draws one numeric column of a result. */
import { useState } from 'preact/hooks';
import type { Answer } from '../../../src/sql/answer.ts';
import { shortCount } from '../../components/format.ts';
import { type Bar, chartOf, type Line, measuresOf } from './chart-data.ts';

export function AnswerChart({ answer }: { answer: Pick<Answer, 'columns' | 'rows'> }) {
  const measures = measuresOf(answer);
  const [chosen, setChosen] = useState<number>();
  const measure = measures.find((index) => index === chosen) ?? measures.at(-1);
  const chart = measure === undefined ? undefined : chartOf(answer, measure);
  if (chart === undefined) return null;
  return (
    <section class="card" aria-label="Chart">
      <select
        aria-label="Column of the chart"
        value={measure}
        onChange={({ currentTarget }) => setChosen(Number(currentTarget.value))}
      >
        {measures.map((index) => (
          <option key={index} value={index}>
            {answer.columns[index]?.name}
          </option>
        ))}
      </select>
      {chart.type === 'bars' ? <Bars bars={chart.bars} /> : <Lines lines={chart.lines} />}
    </section>
  );
}

function Bars({ bars }: { bars: readonly Bar[] }) {
  const { share } = scaleOf(bars.map(({ value }) => value));
  return (
    <dl class="bars">
      {bars.map(({ label, value, text }) => {
        const end = share(Number.isFinite(value) ? value : 0);
        const style = {
          marginLeft: `${Math.min(end, share(0))}%`,
          width: `${Math.abs(end - share(0))}%`,
        };
        return (
          <div key={label}>
            <dt title={label}>{label}</dt>
            <dd>
              <span style={style} />
            </dd>
            <dd>{text}</dd>
          </div>
        );
      })}
    </dl>
  );
}

function Lines({ lines }: { lines: readonly Line[] }) {
  const all = lines.flatMap(({ points }) => points).sort((a, b) => a.atMs - b.atMs);
  const { lowest, highest, share } = scaleOf(all.map(({ value }) => value));
  const [firstMs, lastMs] = [all[0]?.atMs ?? 0, all.at(-1)?.atMs ?? 0];
  const placeOf = ({ atMs, value }: Line['points'][number]) =>
    `${(100 * (atMs - firstMs)) / (lastMs - firstMs || 1)},${100 - share(value)}`;
  // A line is interrupted where the value is null. `h0` draws a point that has no neighbour.
  const pathOf = ({ points }: Line) =>
    points
      .map((point, index) => {
        if (!Number.isFinite(point.value)) return '';
        return Number.isFinite(points[index - 1]?.value)
          ? `L${placeOf(point)}`
          : `M${placeOf(point)}h0`;
      })
      .join('');
  return (
    <div
      class="chart lines"
      role="img"
      aria-label={`From ${all[0]?.label} to ${all.at(-1)?.label}. The table below has the values.`}
    >
      <p class="reading row">
        {lines.map(({ label }, index) => label && <span class={`series-${index}`}>● {label}</span>)}
      </p>
      <div class="values">
        {[highest, (highest + lowest) / 2, lowest].map((value) => (
          <span>{shortCount(value)}</span>
        ))}
      </div>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        <path d="M0 0H100M0 50H100M0 100H100" />
        {lines.map((line, index) => (
          <path class={`line series-${index}`} d={pathOf(line)} />
        ))}
      </svg>
      <div class="times">
        <span>{all[0]?.label}</span>
        <span>{all.at(-1)?.label}</span>
      </div>
    </div>
  );
}

/** It includes 0. `share` is in percent. */
function scaleOf(values: readonly number[]) {
  const finite = values.filter(Number.isFinite);
  const [lowest, highest] = [Math.min(0, ...finite), Math.max(0, ...finite)];
  return {
    lowest,
    highest,
    share: (value: number) => (100 * (value - lowest)) / (highest - lowest || 1),
  };
}
