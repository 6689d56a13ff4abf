/** Turns the short description of a dashboard into Grafana's JSON. */
export interface Dashboard {
  readonly name: string;
  /** A metric that all of the dashboard's targets have. Variables take their values from it. */
  readonly source: string;
  /** A label by which the user can filter, besides `job`. */
  readonly filter: string;
  /** Single figures, in a row at the top. */
  readonly stats: readonly Panel[];
  readonly charts: readonly Panel[];
}

/**
 * In a query, `JOB` stands for the chosen job, `CHOSEN` for that and the filter, and `RATE` for the
 * range of a rate. `faults` is a count that turns red above zero.
 */
type Panel = readonly [title: string, unit: Unit, query: string];
type Unit = 'short' | 'faults' | 'bytes' | 'Bps' | 'cps' | 'reqps' | 'ms' | 's' | 'percentunit';

const WIDTH = 24;
const STAT_HEIGHT = 4;
const CHART_HEIGHT = 8;
const datasource = { type: 'prometheus', uid: '$datasource' };

export function grafanaJson({ name, source, filter, stats, charts }: Dashboard): string {
  const statWidth = Math.floor(WIDTH / stats.length);
  const panels = [
    ...stats.map((stat, index) => ({
      type: 'stat',
      gridPos: { x: index * statWidth, y: 0, w: statWidth, h: STAT_HEIGHT },
      ...panelOf(stat, filter),
    })),
    ...charts.map((chart, index) => ({
      type: 'timeseries',
      gridPos: {
        x: ((index % 2) * WIDTH) / 2,
        y: STAT_HEIGHT + (index >> 1) * CHART_HEIGHT,
        w: WIDTH / 2,
        h: CHART_HEIGHT,
      },
      ...panelOf(chart, filter),
    })),
  ];
  const choice = { type: 'query', datasource, refresh: 2, sort: 1 };
  const all = {
    multi: true,
    includeAll: true,
    allValue: '.+',
    current: { text: 'All', value: '$__all' },
  };
  const dashboard = {
    uid: `odradek-${name}`,
    title: `Odradek: ${name}`,
    tags: ['odradek'],
    schemaVersion: 39,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    graphTooltip: 1,
    links: [{ type: 'dashboards', tags: ['odradek'], keepTime: true }],
    templating: {
      list: [
        { name: 'datasource', type: 'datasource', query: 'prometheus' },
        { name: 'job', ...choice, query: `label_values(${source}, job)` },
        {
          name: filter,
          ...choice,
          ...all,
          query: `label_values(${source}{job="$job"}, ${filter})`,
        },
      ],
    },
    panels: panels.map((panel, index) => ({ id: index + 1, ...panel })),
  };
  return `${JSON.stringify(dashboard, null, 2)}\n`;
}

function panelOf([title, unit, query]: Panel, filter: string) {
  const expr = query
    .replaceAll('CHOSEN', `JOB, ${filter}=~"$${filter}"`)
    .replaceAll('JOB', 'job="$job"')
    .replaceAll('RATE', '$__rate_interval');
  const labels = / by \(([^)]*)\)/.exec(query)?.[1]?.split(', ');
  const legendFormat = labels?.map((label) => `{{${label}}}`).join(' ') ?? title;
  const steps = [
    { color: 'green', value: null },
    ...(unit === 'faults' ? [{ color: 'red', value: 1 }] : []),
  ];
  const defaults = {
    unit: unit === 'faults' ? 'short' : unit,
    min: 0,
    thresholds: { mode: 'absolute', steps },
  };
  return {
    title,
    datasource,
    fieldConfig: { defaults },
    targets: [{ refId: 'A', expr, legendFormat }],
  };
}
