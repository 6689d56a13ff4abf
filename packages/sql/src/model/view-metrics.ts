/** The metrics of views. Every service tells the same of all views, and what is unknown has no sample. */
import type { Sample } from '@odradek/world/text/prometheus';
import type { ViewCounts, ViewStatus } from './view-status.ts';

export interface ViewMetric {
  readonly name: string;
  readonly type: 'counter' | 'gauge';
  readonly help: string;
  readonly samples: () => readonly Sample[];
}

const ofCounts: readonly (readonly [
  name: string,
  help: string,
  valueOf: (counts: ViewCounts) => number | undefined,
])[] = [
  ['lag', 'The offsets of its inputs that a view has not processed.', ({ lag }) => lag],
  ['internal_lag', 'The same for the topics between its stages.', (each) => each.internalLag],
  ['state_bytes', 'The size of the state of a view.', ({ stateBytes }) => stateBytes],
  ['late_records_total', 'Records left out because they came late.', (each) => each.lateCount],
  ['bad_records_total', 'Records skipped because they were bad.', (each) => each.badCount],
  [
    'watermark_seconds',
    'The event time before which records are late.',
    ({ watermarkMs }) => watermarkMs && watermarkMs / 1000,
  ],
];

export function viewMetrics(views: readonly ViewStatus[]): ViewMetric[] {
  const states: ViewMetric = {
    name: 'odradek_sql_view_state',
    type: 'gauge',
    help: 'Is 1, with the present state of a view as a label.',
    samples: () => views.map(({ name, state }) => ({ value: 1, labels: { view: name, state } })),
  };
  const counted = ofCounts.map(
    ([name, help, valueOf]): ViewMetric => ({
      name: `odradek_sql_view_${name}`,
      type: name.endsWith('_total') ? 'counter' : 'gauge',
      help,
      samples: () =>
        views.flatMap(({ name: view, counts }) => {
          const value = counts && valueOf(counts);
          return value === undefined ? [] : { value, labels: { view } };
        }),
    }),
  );
  return [states, ...counted];
}
