/** The manual's tables on the client, the libraries and the services. */
import type { Results, StoredFigure } from '../stored/results.ts';
import { type Column, rounded, table } from './cells.ts';
import {
  type Block,
  comparisonLines,
  comparisons,
  figureOf,
  labelOnce,
  namesOf,
  type RowName,
  roundsOf,
  timesBetter,
  unitText,
  valueOf,
} from './figures.ts';

const OTHER_CLIENTS = ['kafka-crab-js', 'KafkaJS', '@platformatic/kafka'];
const [ONE_BY_ONE, IN_BULK] = ['Odradek, one by one', 'Odradek, together'];
const DUCKDB = 'SQL grouping: DuckDB, a file of JSON';

const links: readonly RowName[] = [
  ['copying a backlog', 'mirroring, backlog'],
  ['CPU time, with both brokers', 'mirroring, CPU with both brokers'],
  ['lag at 10,000 records/s, p50', 'mirroring, lag at 10,000 records/s, p50'],
  ['lag at 10,000 records/s, p99', 'mirroring, lag at 10,000 records/s, p99'],
];
const jobs: readonly RowName[] = [
  ['one caller awaits each job', 'jobs, one caller adds singly'],
  ['100 callers add one job at a time', 'jobs, 100 callers add singly'],
  ['jobs are added in bulks of 1,000', 'jobs, added in bulks of 1,000'],
  ['from adding a job to its start, when idle', 'jobs, from adding to start when idle'],
];
const gateway: readonly RowName[] = [
  ['produce single records', 'gateway, single records'],
  ['produce batches of 100', 'gateway, batches of 100'],
  ['delay for 5,000 viewers, p50', 'gateway, 5,000 viewers, p50'],
  ['delay for 5,000 viewers, p99', 'gateway, 5,000 viewers, p99'],
  ['memory for each viewer', 'gateway, 5,000 viewers, memory for each'],
];
const iceberg: readonly RowName[] = [
  ['a row for each record', 'Iceberg, appends'],
  ['the latest row of each key, with all 500,000 rows replaced', 'Iceberg, upserts'],
  [
    'a commit that replaces 1,000 of 500,000 rows, with delete files',
    'Iceberg, 1000 of 500000 rows changed, merge-on-read',
  ],
  ['the same with copy-on-write', 'Iceberg, 1000 of 500000 rows changed, copy-on-write'],
];
const connect: readonly RowName[] = [
  ['an idle worker', 'connect, idle worker'],
  ['file source', 'connect, file source'],
  ['file source, CPU time per record', 'connect, file source, CPU for a record'],
  ['file sink', 'connect, file sink'],
  ['file sink, CPU time per record', 'connect, file sink, CPU for a record'],
];
const views: readonly RowName[] = [
  ['until a subscriber has a change, p50', 'a change reaches its subscriber, p50'],
  ['until a subscriber has a change, p99', 'a change reaches its subscriber, p99'],
  ['100 idle views, with their broker', '100 idle views'],
  ['the worker of those views', '100 idle views, worker'],
];

export const serviceBlocks: Readonly<Record<string, Block>> = {
  clients,
  serdes,
  services,
  links: beside('MirrorMaker 2', links),
  jobs: (run) => {
    const ofBullMq = ({ name, unit }: StoredFigure): readonly number[] =>
      roundsOf(figureOf(run, `${name}: BullMQ`, unit));
    const waiting = (unit: string): string =>
      rounded(valueOf(run, 'jobs, 1,000,000 waiting', unit));
    return [
      ...comparisonLines('BullMQ', comparisons(run, jobs, ofBullMq)),
      '',
      `A million delayed jobs take ${waiting('more broker MB')} MB of the broker's memory. Jobs that become due among them start ${waiting('p99 ms late')} ms late at the p99.`,
    ];
  },
  gateway: (run) =>
    comparisonLines(
      'without the gateway',
      comparisons(run, gateway, ({ rounds }) => rounds.floor),
    ),
  iceberg: (run) => [
    ...beside('Apache’s sink', iceberg)(run),
    '',
    `For comparison, DuckDB converts a local file with the same records to Parquet at ${rounded(valueOf(run, 'Iceberg, DuckDB from JSON to Parquet', 'records/CPU s'))} records per CPU second.`,
  ],
  connect: beside('Java’s worker', connect),
  sql: (run) => {
    const formats = ['JSON', 'Avro', 'Protobuf'].map(
      (format): RowName => [`a topic in ${format}`, `SQL grouping: ${format}`],
    );
    const ofFile = roundsOf(figureOf(run, DUCKDB, 'records/s'));
    const peakMb = valueOf(run, "SQL engine's peak memory, 10000000 records", 'MB');
    return [
      ...comparisonLines(
        'DuckDB, on a file of JSON',
        comparisons(run, formats, () => ofFile),
      ),
      '',
      `The engine's peak memory for the query over JSON is ${rounded(peakMb)} MB.`,
    ];
  },
  views: beside('', views),
  nexmark: (run) => {
    const queries = namesOf(run, /^Nexmark (q\d+): view/).map(
      (query): RowName => [query, `Nexmark ${query}: view`],
    );
    const ofFlink = ({ name, unit }: StoredFigure): readonly number[] =>
      roundsOf(figureOf(run, name.replace('view', 'Flink SQL'), unit));
    return comparisonLines('Flink SQL', comparisons(run, queries, ofFlink));
  },
  streams: (run) => {
    const cases = namesOf(run, /^streams (.*)/).map(
      (name): RowName => [`\`${name}\``, `streams ${name}`],
    );
    return comparisonLines(`Kafka Streams ${run.origin.apacheVersion}`, comparisons(run, cases));
  },
  patterns: beside('Flink CEP', [['a pattern of three steps', 'three-step pattern (Flink CEP)']]),
};

function beside(other: string, rows: readonly RowName[]): Block {
  return (run) => comparisonLines(other, comparisons(run, rows));
}

/** The ratio compares the worse of Odradek's two modes with the best of the other clients. */
function clients(run: Results): string[] {
  const loads = namesOf(run, /^(.*): KafkaJS$/).map((load): RowName => [load, `${load}: KafkaJS`]);
  const rows = loads.flatMap(([label, name]) =>
    run.figures.filter((one) => one.name === name).map((one) => ({ ...one, label })),
  );
  type Row = (typeof rows)[number];
  const of = ({ label, unit }: Row, client: string): number =>
    valueOf(run, `${label}: ${client}`, unit);
  const measured = (client: string, title = client): Column<Row> => ({
    title,
    cell: (row) => rounded(of(row, client)),
  });
  const ratio = (row: Row): string | undefined => {
    const [best, worst] = row.better === 'higher' ? [Math.max, Math.min] : [Math.min, Math.max];
    const ours = [worst(of(row, ONE_BY_ONE), of(row, IN_BULK))];
    const theirs = [best(...OTHER_CLIENTS.map((client) => of(row, client)))];
    return timesBetter({ ...row, ours, theirs });
  };
  const columns: Column<Row>[] = [
    { title: '', isText: true, cell: (row) => labelOnce(rows, row) },
    { title: 'unit', isText: true, cell: ({ unit }) => unitText(unit) },
    ...OTHER_CLIENTS.map((client) => measured(client)),
    measured(ONE_BY_ONE),
    measured(IN_BULK, 'Odradek, in bulk'),
    { title: 'times better', cell: ratio },
  ];
  return table(columns, rows);
}

function serdes(run: Results): string[] {
  const formats: Readonly<Record<string, string>> = {
    'AVRO beside avsc': 'Avro, compared with avsc',
    'JSON beside ajv': 'JSON Schema, compared with ajv',
    'PROTOBUF beside Protobuf-ES': 'Protobuf, compared with Protobuf-ES',
    'PROTOBUF beside protobufjs': 'Protobuf, compared with protobufjs, which does not check values',
  };
  const measured = (title: string): Column<string> => ({
    title,
    cell: (name) => rounded(valueOf(run, `${title} ${name}`, '× the time')),
  });
  const format: Column<string> = { title: 'format', isText: true, cell: (name) => formats[name] };
  return table([format, measured('write'), measured('read')], Object.keys(formats));
}

function services(run: Results): string[] {
  const measured = (title: string, unit: string, text = rounded): Column<string> => ({
    title,
    cell: (name) => text(valueOf(run, `idle node with ${name}`, unit)),
  });
  const columns: Column<string>[] = [
    { title: 'service in use', isText: true, cell: (name) => name },
    measured('processes', 'processes', String),
    measured('memory of all processes, MB', 'MB'),
    measured('CPU, % of a core', '% of a core'),
  ];
  return table(columns, namesOf(run, /^idle node with (.*)/));
}
