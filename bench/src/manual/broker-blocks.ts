/** The manual's tables on brokers and clusters. */
import type { Results } from '../stored/results.ts';
import { type Column, rounded, table } from './cells.ts';
import {
  type Block,
  comparisonLines,
  comparisons,
  medianText,
  namesOf,
  type RowName,
  valueOf,
} from './figures.ts';

const KEYED = 'keyed, franz-go, one-node';
const REPLICATED = 'keyed-2000-a-second, franz-go, three-nodes';
const LARGE_BATCHES = 'produce 100 × 1 KB a batch, 1 connection';
const SINGLE_RECORDS = 'produce 1 record a request, 8 connections';
const CONNECTIONS = '5000 idle connections';

const headline: readonly RowName[] = [
  ['10,000 keyed records/s to 100 partitions, read by a group', KEYED, 'CPU µs/record', 'p99 ms'],
  ['the highest rate of that load with a p99 below 100 ms', KEYED, 'k records/s held'],
  ['the same with large lz4 batches', 'batched-lz4, franz-go, one-node', 'k records/s held'],
  ['2,000 keyed records/s on three nodes', REPLICATED, 'CPU µs/record', 'p99 ms'],
  ['produce uncompressed batches of 100 KB', LARGE_BATCHES, 'MB/s'],
  ['produce one record per request', SINGLE_RECORDS, 'k req/s'],
  ['fetch with four connections', 'fetch 1 MB, 4 connections', 'MB/s'],
  ['from the start to the first acknowledged record', 'start after a clean stop', 's'],
  ['memory of an idle node', 'idle', 'MB'],
];

const raw: readonly RowName[] = [
  ['produce batches of 100 KB, 1 connection', LARGE_BATCHES],
  ['produce batches of 1 MB', 'produce 1 MB batches'],
  [
    'produce batches of 16 KB, 4 connections',
    'produce 150 × 100 B a batch, 4 connections',
    'MB/s',
    'CPU s/GB',
  ],
  ['produce one record per request, 8 connections', SINGLE_RECORDS],
  ['produce one record at a time', 'produce 1 record, 1 in flight'],
  ['fetch 1 MB at a time, 1 connection', 'fetch 1 MB, 1 connection'],
  ['fetch 1 MB at a time, 4 connections', 'fetch 1 MB, 4 connections'],
  ['memory after these loads', 'memory after the raw loads'],
];

const starts: readonly RowName[] = [
  ['start after a clean stop, until a record is acknowledged', 'start after a clean stop'],
  ['the same after `kill -9`', 'start after kill -9'],
  ['an idle node', 'idle'],
  ['5,000 idle connections', CONNECTIONS, 's to open', '% of a core', 'KB each'],
  ['the next 5,000 idle connections', CONNECTIONS, 'KB each of 5000 more'],
];

const transactions: readonly RowName[] = [
  ['transactions of one producer', 'transactions of 1 producer'],
  ['transactions of eight producers', 'transactions of 8 producers'],
  ['a share group with one member', 'share group of 1'],
  ['a share group with three members', 'share group of 3'],
];

const cluster: readonly RowName[] = [
  ['produce batches of 100 KB', 'cluster, produce 100 KB batches'],
  ['produce one record at a time', 'cluster, one record in flight'],
];

const victims = {
  leader: 'the leader',
  controller: 'the active controller',
  both: 'a node that is both',
};
const clients = { 'franz-go': 'franz-go', odradek: 'Odradek’s client' };
const failover = Object.entries(victims).flatMap(([victim, node]) =>
  Object.entries(clients).map(
    ([client, title]): RowName => [
      `${node} is killed, ${title}`,
      `cluster, kill -9, ${victim}: longest gap, ${client}`,
    ],
  ),
);

const partitionEvents = {
  'creation, until each has a record': 'creating the partitions, until each has a record',
  'idle, each node': 'CPU time of each idle node',
  'idle, the largest node': 'memory of the largest idle node',
  'restart of each node in turn': 'restarting each node in turn',
  'failover of a third of the leaders': 'a node is killed, until its partitions accept records',
};

const controllerEvents: readonly (readonly [name: string, event: string, until: string])[] = [
  ['creating the topics', '10,000 topics are created', 'they are committed'],
  ['a broker is killed', 'a broker is killed', 'all brokers have fetched the new leaders'],
  ['a broker loses power', 'a broker loses power', 'the same'],
  [
    'that one returns',
    'that broker returns',
    'it is back in the in-sync replicas of all its partitions, if it has nothing to copy',
  ],
  [
    'a rack loses power',
    'a rack of 33 brokers loses power',
    'all brokers have fetched the new leaders',
  ],
  [
    'the rack returns',
    'that rack returns',
    'its brokers are back in the in-sync replicas of all their partitions',
  ],
  [
    'the active controller is killed',
    'the active controller is killed',
    'the new active controller has received a heartbeat from each broker',
  ],
  ['the active controller loses power', 'the active controller loses power', 'the same'],
  ['that controller starts again', 'that controller starts again', 'it has the metadata'],
];

export const brokerBlocks: Readonly<Record<string, Block>> = {
  machine: ({ origin: { at, commit, node, machine, apacheVersion, java, peers } }) => [
    `All figures are from one run that began on ${at.slice(0, 10)}, with Odradek at commit \`${commit}\`, Node ${node.slice(1)} and Apache Kafka ${apacheVersion} on Java ${java}.`,
    `The brokers and the load share one machine with ${machine.cores} cores (${machine.cpu}) and ${machine.memoryGb} GiB of memory.`,
    '',
    `The run also used ${Object.entries(peers)
      .map((peer) => peer.join(' '))
      .join(', ')}.`,
  ],
  headline: (run) => comparisonLines(kafkaOf(run), comparisons(run, headline), medianText),
  raw: (run) => {
    const floors = comparisons(run, raw, ({ rounds }) => rounds.floor);
    const rows = comparisons(run, raw).map((row, at) => ({ ...row, floor: floors[at]?.theirs }));
    return comparisonLines(kafkaOf(run), rows);
  },
  starts: besideKafka(() => starts),
  transactions: besideKafka(() => transactions),
  cluster: besideKafka(() => cluster),
  failover: besideKafka(() => failover),
  partitions: besideKafka(partitionRows),
  'broker-memory': brokerMemory,
  controller,
};

function besideKafka(rowsOf: (run: Results) => readonly RowName[]): Block {
  return (run) => comparisonLines(kafkaOf(run), comparisons(run, rowsOf(run)));
}

function kafkaOf({ origin }: Results): string {
  return `Apache Kafka ${origin.apacheVersion}`;
}

/** The limit of open files decides how many partitions the benchmark creates. */
function partitionCountsOf(run: Results): number[] {
  return namesOf(run, /^cluster, (\d+) partitions: /)
    .map(Number)
    .toSorted((a, b) => a - b);
}

function partitionRows(run: Results): RowName[] {
  return Object.entries(partitionEvents).flatMap(([name, label]) =>
    partitionCountsOf(run).map(
      (count): RowName => [
        `${label} (${rounded(count)} partitions)`,
        `cluster, ${count} partitions: ${name}`,
      ],
    ),
  );
}

function brokerMemory(run: Results): string[] {
  const idleMb = valueOf(run, 'idle', 'MB');
  // With few partitions, each of them takes the most memory, which is the safer figure to plan with.
  const count = Math.min(...partitionCountsOf(run));
  const wideMb = valueOf(run, `cluster, ${count} partitions: idle, the largest node`, 'MB');
  const rows = [
    ['a broker under load', valueOf(run, 'memory after the raw loads', 'MB')],
    ['each 1,000 replicas on that broker, with their metadata', ((wideMb - idleMb) / count) * 1000],
    ['each 1,000 connections', valueOf(run, CONNECTIONS, 'KB each')],
  ] as const;
  const columns: Column<(typeof rows)[number]>[] = [
    { title: 'what needs memory', isText: true, cell: ([what]) => what },
    { title: 'measured MB', cell: ([, megabytes]) => rounded(megabytes) },
  ];
  return table(columns, rows);
}

function controller(run: Results): string[] {
  type Event = (typeof controllerEvents)[number];
  const measured = (title: string, unit = title): Column<Event> => ({
    title,
    cell: ([name]) => rounded(valueOf(run, `100 brokers, ${name}`, unit)),
  });
  const columns: Column<Event>[] = [
    { title: 'event', isText: true, cell: ([, event]) => event },
    { title: 'until', isText: true, cell: ([, , until]) => until },
    measured('simulated s'),
    measured('CPU s'),
    measured('longest step, ms', 'ms of the longest step'),
    measured('MB of log'),
  ];
  const heapMb = valueOf(run, '100 brokers, a copy of the metadata', 'MB of heap');
  const snapshotMb = valueOf(run, '100 brokers, a snapshot', 'MB');
  return [
    ...table(columns, controllerEvents),
    '',
    `At that size, each node's copy of the metadata takes ${rounded(heapMb)} MB of heap, and a snapshot of the metadata takes ${rounded(snapshotMb)} MB.`,
  ];
}
