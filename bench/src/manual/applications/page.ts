/** The text of `docs/reference/application-loads.md`, from a stored run. It has only what was measured. */

import type { StepResult } from '../../applications/load-program.ts';
import { applicationLoads, CLIENTS } from '../../applications/loads.ts';
import { COUNT_UNITS, P99_MS_MAX } from '../../applications/method.ts';
import { SIZES } from '../../applications/plan.ts';
import type { StoredRun, StoredStep } from '../../applications/stored-run.ts';
import { SUBJECTS, type Subject } from '../../measuring/measurements.ts';
import type { Origin } from '../../measuring/origin.ts';
import { type Column, ranged, rounded, type Spread, table } from '../cells.ts';
import { heldSpread, KIND_NAMES, limitOf, type Selection, spreadOf, stepsOf } from './figures.ts';
import { methodSection } from './method-text.ts';

/** The steps of one load. */
type Row = Readonly<Record<Subject, readonly StoredStep[]>> & { readonly load: string };

const TITLES = {
  'franz-go': 'franz-go',
  java: "Java's clients",
  librdkafka: 'librdkafka',
  'one-node': 'one node',
  'three-nodes': 'three nodes',
} as const;
const SETUPS = SIZES.flatMap((size) =>
  CLIENTS.map((client) => ({ size, client, title: `${TITLES[client]}, ${TITLES[size]}` })),
);
const LOAD: Column<{ readonly load: string }> = {
  title: 'load',
  isText: true,
  cell: ({ load }) => load,
};

export function applicationLoadsLines(run: StoredRun, origin: Origin): string[] {
  return [
    'In these benchmarks, real clients send keyed JSON events of about 500 bytes while consumer groups read them. The clients and the brokers',
    'share one small machine, so the p99 varies between runs. [Performance](performance.md) names that machine and the measured versions,',
    'and [explains what limits these figures](performance.md#application-loads). `npm run bench -- applications` repeats the measurements.',
    ...sustainedSection(run, origin.machine.cores),
    ...fixedSection(run),
    ...countsSection(run),
    ...methodSection(run),
  ];
}

function sustainedSection(run: StoredRun, cores: number): string[] {
  const rows = pairedRows(run, { measurement: 'sustained', client: 'franz-go', size: 'one-node' });
  if (rows.length === 0) return [];
  const ratio = ({ apache, odradek }: Row): string => {
    const [ours, theirs] = [heldSpread(odradek).median, heldSpread(apache).median];
    return theirs === 0 ? '–' : (ours / theirs).toFixed(1);
  };
  const columns: Column<Row>[] = [
    LOAD,
    { title: 'records/s: Apache Kafka', cell: ({ apache }) => ranged(heldSpread(apache)) },
    { title: 'Odradek', cell: ({ odradek }) => ranged(heldSpread(odradek)) },
    { title: 'times better', cell: ratio },
    { title: 'limit: Apache Kafka', isText: true, cell: ({ apache }) => limitOf(apache, cores) },
    { title: 'Odradek', isText: true, cell: ({ odradek }) => limitOf(odradek, cores) },
  ];
  return [
    '',
    '## Highest rate',
    '',
    `The table shows the highest rate at which the p99 stays below ${P99_MS_MAX} ms, with franz-go on one node. Each figure is the median of several searches,`,
    'with their range in brackets. The chart and the column *limit* describe the search that found the median. That column says who ran out of CPU',
    'at the next higher rate, followed by the cores that the broker and the clients used at that rate. "Delays" means that the p99 was too high although CPU time was left.',
    '',
    '![p99 against the rate, for each load](../images/application-loads.svg)',
    '',
    ...table(columns, rows),
  ];
}

function fixedSection(run: StoredRun): string[] {
  const figure = (subject: Subject, field: keyof StepResult) => (row: Row) =>
    row[subject].length === 0 ? undefined : rangedOrLate(spreadOf(row[subject], field));
  const share = (field: keyof StepResult) => (row: Row) => {
    const [ours, theirs] = [spreadOf(row.odradek, field), spreadOf(row.apache, 'cpuUsPerRecord')];
    return ours && theirs ? (ours.median / theirs.median).toFixed(2) : '–';
  };
  const ourP99 = ({ apache, odradek }: Row): string => {
    const [ours, theirs] = [spreadOf(odradek, 'p99Ms'), spreadOf(apache, 'p99Ms')];
    const isBehind = (ours?.median ?? Infinity) > (theirs?.median ?? Infinity);
    return isBehind ? `**${rangedOrLate(ours)}**` : rangedOrLate(ours);
  };
  const columns: Column<Row>[] = [
    LOAD,
    { title: 'CPU µs per record: Apache Kafka', cell: figure('apache', 'cpuUsPerRecord') },
    { title: 'Odradek', cell: figure('odradek', 'cpuUsPerRecord') },
    { title: 'floor', cell: figure('floor', 'cpuUsPerRecord') },
    { title: 'share', cell: share('cpuUsPerRecord') },
    { title: 'kernel alone', cell: share('kernelUsPerRecord') },
    { title: 'p99 ms: Apache Kafka', cell: figure('apache', 'p99Ms') },
    { title: 'Odradek', cell: ourP99 },
    { title: 'floor', cell: figure('floor', 'p99Ms') },
  ];
  const tables = SETUPS.flatMap(({ title, ...setup }) => {
    const rows = pairedRows(run, { ...setup, measurement: 'fixed' });
    return rows.length === 0 ? [] : ['', `### ${title}`, '', ...table(columns, rows)];
  });
  if (tables.length === 0) return [];
  return [
    '',
    '## CPU and latency at a fixed rate',
    '',
    'Each figure is a median, with the range of the rounds in brackets. A busy broker receives larger requests, which lowers its CPU time per record.',
    '"Share" is Odradek\'s CPU time as a share of Apache Kafka\'s, and "kernel alone" is the part of that share that Odradek spends in the kernel.',
    'A **bold** p99 is higher than Apache Kafka\'s. "Late" means that a round fell more than 20 seconds behind.',
    ...tables,
  ];
}

function countsSection(run: StoredRun): string[] {
  const rows = SETUPS.flatMap(({ title, ...setup }) =>
    applicationLoads.flatMap(({ name: load }) =>
      SUBJECTS.map((kind) => {
        const steps = stepsOf(run, { ...setup, load, kind, measurement: 'counts' });
        return { load, title, kind, steps };
      }),
    ),
  ).filter(({ steps }) => steps.length > 0);
  if (rows.length === 0) return [];
  const count = (steps: readonly StoredStep[], field: keyof StepResult): string | undefined => {
    const median = spreadOf(steps, field)?.median;
    return median === undefined ? undefined : rounded(median);
  };
  type CountsRow = (typeof rows)[number];
  const columns: Column<CountsRow>[] = [
    LOAD,
    { title: 'setup', isText: true, cell: ({ title }) => title },
    { title: 'server', isText: true, cell: ({ kind }) => KIND_NAMES[kind] },
    ...COUNT_UNITS.map(([field, title]) => ({
      title,
      cell: ({ steps }: CountsRow) => count(steps, field),
    })),
  ];
  return [
    '',
    '## Work for one record',
    '',
    'Medians of the sums over all nodes. They are taken on other brokers than the times, because counting costs time.',
    'Replication requests are the fetches of followers, or for the floor its writes to other nodes. Wake-ups are the voluntary',
    "context switches of all threads. Allocated bytes are those on the JavaScript heap of a node's main thread. A dash is not counted.",
    '',
    ...table(columns, rows),
  ];
}

function rangedOrLate(spread: Spread | undefined): string {
  return spread === undefined ? 'late' : ranged(spread);
}

/** Of the loads that were measured with both brokers. */
function pairedRows(run: StoredRun, selection: Selection): Row[] {
  return applicationLoads
    .map(({ name: load }) => {
      const of = (kind: Subject): StoredStep[] => stepsOf(run, { ...selection, load, kind });
      return { load, apache: of('apache'), odradek: of('odradek'), floor: of('floor') };
    })
    .filter(({ apache, odradek }) => apache.length > 0 && odradek.length > 0);
}
