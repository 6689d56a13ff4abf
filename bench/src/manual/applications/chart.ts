/** An SVG with one panel for each load: the p99 of both brokers against the rate, on logarithmic axes. */
import type { NodeKind } from '@odradek/interop';
import { applicationLoads } from '../../applications/loads.ts';
import { P99_MS_MAX } from '../../applications/method.ts';
import type { StoredRun, StoredStep } from '../../applications/stored-run.ts';
import { KIND_NAMES, KINDS, middleSearch, stepsOf } from './figures.ts';

const SEARCHES = { measurement: 'sustained', client: 'franz-go', size: 'one-node' } as const;
const COLUMNS = 3;
const PANEL = { width: 290, height: 170 };
/** The plot within a panel. */
const PLOT = { left: 48, right: 270, top: 26, bottom: 140 };
const LEGEND_HEIGHT = 30;
const MS = { least: 5, most: 2000, ticks: [10, P99_MS_MAX, 1000] };
const RATE_TICKS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000].map((tick) => tick * 1000);
/** They differ in more than colour, for readers who cannot tell the two apart. */
const STROKES: Readonly<Record<NodeKind, string>> = {
  apache: 'stroke="#d55e00" stroke-dasharray="5 3"',
  odradek: 'stroke="#0072b2"',
};

export function latencyChart(run: StoredRun): string {
  const panels = applicationLoads
    .map(({ name: load }) =>
      KINDS.flatMap((kind) => middleSearch(stepsOf(run, { ...SEARCHES, load, kind }))),
    )
    .filter((steps) => steps.length > 0)
    .map((steps, index) => {
      const x = (index % COLUMNS) * PANEL.width;
      const y = LEGEND_HEIGHT + Math.floor(index / COLUMNS) * PANEL.height;
      return `<g transform="translate(${x} ${y})">${panel(steps)}</g>`;
    });
  const width = COLUMNS * PANEL.width;
  const height = LEGEND_HEIGHT + Math.ceil(panels.length / COLUMNS) * PANEL.height;
  const legend = KINDS.map((kind, index) => {
    const x = width - 260 + index * 140;
    return (
      line(`${x},16 ${x + 28},16`, STROKES[kind]) + text(x + 34, 20, KIND_NAMES[kind], 'start')
    );
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="12">`,
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    text(
      PLOT.left,
      20,
      'p99 from end to end in ms, against thousands of records a second',
      'start',
    ),
    ...legend,
    ...panels,
    '</svg>\n',
  ].join('\n');
}

function panel(steps: readonly StoredStep[]): string {
  const rates = steps.map(({ rate }) => rate);
  const [least, most] = [Math.min(...rates), Math.max(...rates)];
  const xOf = (rate: number): number => scaled(rate, [least, most], [PLOT.left, PLOT.right]);
  const yOf = (ms: number): number => scaled(ms, [MS.least, MS.most], [PLOT.bottom, PLOT.top]);
  const rows = MS.ticks.map((ms) => {
    const stroke = `stroke="${ms === P99_MS_MAX ? '#888' : '#ddd'}" stroke-width="1"`;
    const y = yOf(ms);
    return (
      line(`${PLOT.left},${y} ${PLOT.right},${y}`, stroke) + text(PLOT.left - 6, y + 4, ms, 'end')
    );
  });
  const columns = RATE_TICKS.filter((rate) => rate >= least && rate <= most).map((rate) =>
    text(xOf(rate), PLOT.bottom + 14, rate / 1000, 'middle'),
  );
  const curves = KINDS.map((kind) => {
    const own = steps.filter((step) => step.kind === kind).toSorted((a, b) => a.rate - b.rate);
    const points = own.map(({ rate, result }) => `${xOf(rate)},${yOf(result?.p99Ms ?? MS.most)}`);
    return line(points.join(' '), STROKES[kind]);
  });
  const title = `<g font-weight="bold">${text(PLOT.left, 18, steps[0]?.load ?? '', 'start')}</g>`;
  return [title, ...rows, ...columns, ...curves].join('');
}

/** Values outside of the range are drawn at its edge. */
function scaled(
  value: number,
  [least, most]: [number, number],
  [from, to]: [number, number],
): number {
  const share = Math.log(value / least) / Math.log(most / least) || 0;
  return Math.round(from + Math.min(1, Math.max(0, share)) * (to - from));
}

function line(points: string, stroke: string): string {
  const width = stroke.includes('stroke-width') ? '' : ' stroke-width="2"';
  return `<polyline points="${points}" fill="none" ${stroke}${width}/>`;
}

function text(x: number, y: number, content: string | number, anchor: string): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;
}
