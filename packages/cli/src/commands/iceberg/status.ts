/** Shows Iceberg tables by what the cluster knows, with the problems that the workers know. */
import { ClientError } from '@odradek/client';
import { describeTables, type TableDescription } from '@odradek/operations/iceberg';
import { shellWord } from '@odradek/world/text';
import { command, outputOptions } from '../../command-line/command.ts';
import { remoteWorker, type WorkerChoice } from '../../connect/remote.ts';
import { withClient } from '../../connecting/client.ts';
import {
  listSinks,
  problemsOf,
  type Sink,
  type SinkProblem,
  sinkOptions,
  topicsOf,
} from '../../iceberg/sinks.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { show } from '../../process/output.ts';
import { asCalled } from '../../process/shell-words.ts';

/** What is unknown is null. */
interface Row {
  readonly topic: string;
  readonly table: string | null;
  readonly connector: string | null;
  readonly state: 'current' | 'catching-up' | 'stalled' | 'no-records' | 'removed' | 'unknown';
  readonly lagRecords: number | null;
  readonly lagMs: number | null;
  readonly problems: readonly SinkProblem[];
}

type Workers =
  | { readonly type: 'known'; readonly sinks: ReadonlyMap<string, Sink> }
  | { readonly type: 'unknown'; readonly reason: string };

export const icebergStatus = command({
  name: 'iceberg status',
  details:
    'The exit status is 1 if a table is stalled, has a problem, or its state is unknown. The lag is shown also while no worker runs.',
  positionals: '[TOPIC]',
  options: { ...sinkOptions, ...outputOptions },
  examples: ['odradek iceberg status', 'odradek iceberg status orders --json'],
  run: async ({ options, positionals: [topic, ...rest], context }) => {
    if (rest.length > 0)
      throw new UsageMistake('name one topic, or none', 'odradek iceberg status --help');
    const [tables, workers] = await Promise.all([
      withClient(options, (client) => describeTables(client.admin(), { topic, nowMs: Date.now() })),
      workersOf(options),
    ]);
    const rows = [
      ...tables.map((table) => rowOf(table, workers)),
      ...unreportedRows(tables, workers).filter((row) => (topic ?? row.topic) === row.topic),
    ];
    if (rows.length === 0 && workers.type === 'unknown')
      throw new CommandFailure(`found no table in the cluster's groups, and ${workers.reason}`);
    if (rows.length === 0 && topic !== undefined)
      throw new CommandFailure(`${topic} has no Iceberg table`, 'odradek iceberg add creates one.');
    show(context, options.json, rows, {
      titles: ['TOPIC', 'TABLE', 'STATE', 'LAG', 'BEHIND', 'CONNECTOR'],
      rows: rows.map(cellsOf),
    });
    const lines = rows.flatMap((row) => row.problems.map(({ text }) => `\n${row.topic}: ${text}`));
    if (rows.length === 0) lines.push('There are no tables. odradek iceberg add creates one.');
    if (options.json !== true) for (const line of lines) context.print(asCalled(line));
    return Number(rows.some(needsAttention));
  },
});

async function workersOf(choice: WorkerChoice): Promise<Workers> {
  try {
    return { type: 'known', sinks: await listSinks(remoteWorker(choice)) };
  } catch (error) {
    if (!(error instanceof ClientError || error instanceof UsageMistake)) throw error;
    return { type: 'unknown', reason: error.message };
  }
}

function rowOf(table: TableDescription, workers: Workers): Row {
  const { topic, group, connector, report, condition } = table;
  const row = {
    topic,
    table: report.table,
    connector: connector ?? null,
    state: condition?.state ?? 'unknown',
    lagRecords: condition?.lagRecords ?? null,
    lagMs: condition?.lagMs ?? null,
  } as const;
  const problems = sinkProblemsOf(table, workers);
  if (problems === undefined) {
    const text = `the workers have no connector ${connector} for it. If that was deleted, run: odradek groups delete-offsets ${shellWord(group)} --topic ${topic}`;
    return { ...row, state: 'removed', problems: [{ kind: 'remark', text }] };
  }
  const has = (code: string): boolean => problems.some((each) => each.code === code);
  if (condition?.isRetentionNear && !has('iceberg.retention-near'))
    problems.push({
      kind: 'data',
      text: 'retention will soon delete records that the table lacks, or has done so. Raise it until the table has caught up.',
    });
  // The lag alone tells that only after some commit intervals.
  const isHalted = workers.type === 'known' && problems.some(({ kind }) => kind === 'halted');
  const state = isHalted ? 'stalled' : has('iceberg.no-records') ? 'no-records' : row.state;
  return { ...row, state, problems };
}

/** Undefined if the connector is gone, or no longer has the topic. */
function sinkProblemsOf(
  { topic, connector }: TableDescription,
  workers: Workers,
): SinkProblem[] | undefined {
  if (workers.type === 'unknown')
    return [{ kind: 'halted', text: `the state of its connector is unknown: ${workers.reason}` }];
  if (connector === undefined) return [];
  const sink = workers.sinks.get(connector);
  if (sink === undefined) return undefined;
  const hasTopic = !sink.config['topics'] || topicsOf(sink.config).includes(topic);
  return hasTopic ? problemsOf(sink, topic) : undefined;
}

/** Of sinks that have not run yet, or whose topic or group is gone. */
function unreportedRows(tables: readonly TableDescription[], workers: Workers): Row[] {
  if (workers.type === 'unknown') return [];
  return [...workers.sinks].flatMap(([connector, sink]) =>
    topicsOf(sink.config)
      .filter(
        (topic) =>
          !tables.some(
            (each) => each.topic === topic && (each.connector ?? connector) === connector,
          ),
      )
      .map((topic): Row => {
        const unknown = { table: null, state: 'unknown', lagRecords: null, lagMs: null } as const;
        return { topic, connector, ...unknown, problems: problemsOf(sink, topic) };
      }),
  );
}

function cellsOf({ topic, table, state, lagRecords, lagMs, connector }: Row) {
  const behind = lagMs === null ? 'unknown' : `${Math.ceil(lagMs / 1000)} s`;
  return [topic, table, state, lagRecords ?? 'unknown', behind, connector];
}

function needsAttention({ state, problems }: Row): boolean {
  return (
    state === 'stalled' || state === 'unknown' || problems.some(({ kind }) => kind !== 'remark')
  );
}
