/** The text of `docs/reference/application-loads.md`, from a stored run. */
import { type ApplicationLoad, applicationLoads } from '../loads.ts';
import { P99_MS_MAX, RATE_FACTOR, SECONDS } from '../method.ts';
import type { StoredRun } from '../stored-run.ts';
import {
  heldRate,
  KINDS,
  limitOf,
  type Selection,
  type Spread,
  spreadOf,
  stepsOf,
} from './figures.ts';

const SETUPS = [
  { client: 'franz-go', size: 'one-node', title: 'franz-go, one node' },
  { client: 'java', size: 'one-node', title: "Java's clients, one node" },
  { client: 'franz-go', size: 'three-nodes', title: 'franz-go, three nodes' },
  { client: 'java', size: 'three-nodes', title: "Java's clients, three nodes" },
] as const;

const CONDITIONS = {
  tls: 'TLS',
  'cold reader': 'another consumer reads 1 GB that is not in the page cache',
  retention: 'retention deletes segments of 1 MiB twice a second',
} as const;

export function applicationLoadsLines(run: StoredRun): string[] {
  return [
    ...introduction(run),
    '',
    '## Highest rate',
    '',
    ...sustainedSection(run),
    '',
    '## CPU and latency at a fixed rate',
    '',
    'Medians, with the range of the rounds in brackets. A busy broker receives larger requests, which lowers its CPU time per record.',
    '"Share" is Odradek\'s CPU time as a share of Apache Kafka\'s, and "kernel alone" the part of that share that it spends in the kernel.',
    'A **bold** p99 is higher than Apache Kafka\'s. "Late" means that a round fell more than 20 seconds behind.',
    ...SETUPS.flatMap((setup) => fixedSection(run, setup)),
    '',
    '## Method',
    '',
    ...method(run),
  ];
}

function introduction({ at, machine, node }: StoredRun): string[] {
  return [
    'Real clients send keyed JSON events of about 500 bytes while consumer groups read them. All figures are from one run of',
    `\`npm run bench -- applications --store\` on ${at.slice(0, 10)}, beside Apache Kafka 4.3.1, with Node ${node.slice(1)}.`,
    `Brokers and clients share ${machine.cores} cores (${machine.cpu}) and ${machine.memoryGb} GiB, so tail latencies are noisy.`,
    '[Performance](performance.md#application-loads) says what bounds the figures.',
  ];
}

function sustainedSection(run: StoredRun): string[] {
  const rows = applicationLoads.flatMap(({ name }) => {
    const selection = {
      load: name,
      measurement: 'sustained',
      client: 'franz-go',
      size: 'one-node',
    } as const;
    const [apache = [], ours = []] = KINDS.map((kind) => stepsOf(run, { ...selection, kind }));
    if (apache.length === 0 || ours.length === 0) return [];
    const [theirRate, ourRate] = [heldRate(apache), heldRate(ours)];
    const ratio = theirRate === 0 ? '–' : (ourRate / theirRate).toFixed(1);
    return row(
      name,
      whole(theirRate),
      whole(ourRate),
      ratio,
      limitOf(run, apache),
      limitOf(run, ours),
    );
  });
  return [
    `The highest rate with a p99 below ${P99_MS_MAX} ms, with franz-go on one node. The limit is what the next step ran out of, with the`,
    'cores that the broker and the clients used in it. "Delays" means that CPU time was left.',
    '',
    '![p99 against the rate, for each load](../images/application-loads.svg)',
    '',
    '| load | records/s: Apache Kafka | Odradek | times better | limit: Apache Kafka | Odradek |',
    '|---|--:|--:|--:|---|---|',
    ...rows,
  ];
}

function fixedSection(run: StoredRun, { title, ...setup }: (typeof SETUPS)[number]): string[] {
  const rows = applicationLoads.flatMap(({ name }) => {
    const selection: Selection = { ...setup, load: name, measurement: 'fixed' };
    const steps = KINDS.map((kind) => stepsOf(run, { ...selection, kind }));
    if (steps.some(({ length }) => length === 0)) return [];
    const [theirCpu, ourCpu] = steps.map((each) => spreadOf(each, 'cpuUsPerRecord'));
    const [theirP99, ourP99] = steps.map((each) => spreadOf(each, 'p99Ms'));
    const share = ourCpu && theirCpu ? (ourCpu.median / theirCpu.median).toFixed(2) : '–';
    const isBehind = (ourP99?.median ?? Infinity) > (theirP99?.median ?? Infinity);
    const tail = isBehind ? `**${ranged(ourP99)}**` : ranged(ourP99);
    const kernel = spreadOf(steps[1] ?? [], 'kernelUsPerRecord');
    const floor = kernel && theirCpu ? (kernel.median / theirCpu.median).toFixed(2) : '–';
    return row(name, ranged(theirCpu), ranged(ourCpu), share, floor, ranged(theirP99), tail);
  });
  if (rows.length === 0) return ['', `### ${title}`, '', 'Not measured in this run.'];
  return [
    '',
    `### ${title}`,
    '',
    '| load | CPU µs per record: Apache Kafka | Odradek | share | kernel alone | p99 ms: Apache Kafka | Odradek |',
    '|---|--:|--:|--:|--:|--:|--:|',
    ...rows,
  ];
}

function method({ divisor, rounds }: StoredRun): string[] {
  const seconds = (name: keyof typeof SECONDS): number => SECONDS[name] / divisor;
  return [
    '- Latency is from the time a record was due until it is consumed. CPU is that of all brokers.',
    '- Clients have their defaults, except for the codec and the linger. They use `acks=all`; three nodes keep three replicas.',
    `- Each load begins with a warm-up of ${seconds('warmUp')} seconds, or ${seconds('firstWarmUp')} on new brokers. Then come ${rounds} rounds of ${seconds('fixed')} seconds.`,
    '  Single nodes take turns while the other one idles. Clusters run one after the other.',
    `- The rate then doubles every ${seconds('sustained')} seconds up to the first miss of the p99, and rises by a factor of ${RATE_FACTOR} from the last one that held,`,
    '  until two steps in a row miss it. This is done once, and a pause',
    '  of the machine can move the result by a step or more. A step with late records ends the search.',
    '',
    '| load | records/s | partitions | producers | groups | codec | linger ms | also |',
    '|---|--:|--:|--:|--:|---|--:|---|',
    ...applicationLoads.map(loadRow),
  ];
}

function loadRow(load: ApplicationLoad): string {
  const { name, rate, partitions, producers, groups, codec, lingerMs, condition } = load;
  const settings = Object.entries(load.topicConfigs ?? {}).map(([key, is]) => `\`${key}=${is}\``);
  const also = condition === undefined ? settings.join(', ') : CONDITIONS[condition];
  return row(name, whole(rate), whole(partitions), producers, groups, codec, lingerMs, also);
}

function row(...cells: readonly (string | number)[]): string {
  return `| ${cells.join(' | ')} |`;
}

function ranged(spread: Spread | undefined): string {
  if (spread === undefined) return 'late';
  const short = (value: number): string => (value < 10 ? value.toFixed(1) : whole(value));
  return `${short(spread.median)} (${short(spread.least)}–${short(spread.most)})`;
}

/** With at most three significant digits. */
function whole(value: number): string {
  return Math.round(Number(value.toPrecision(3))).toLocaleString('en-US');
}
