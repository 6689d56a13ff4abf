/** What the page says about how, when and where its figures were measured. */
import { median } from '../../measuring/measurements.ts';
import { type ApplicationLoad, applicationLoads } from '../loads.ts';
import { QUIET_CORES, RATE_FACTOR, roundSeconds, SECONDS } from '../method.ts';
import type { StoredPart, StoredRun, StoredStep } from '../stored-run.ts';
import { type Column, table, whole } from './cells.ts';
import { stepsOf } from './figures.ts';

const COMMAND = '`npm run bench -- applications --store`';
const CONDITIONS = {
  tls: 'TLS',
  'cold reader': 'another consumer reads 1 GB that is not in the page cache',
  retention: 'retention deletes segments of 1 MiB twice a second',
  'new connections':
    'each record has a new producer; latency is from its creation until the acknowledgement',
} as const;
const MEASUREMENTS = { fixed: 'fixed rates', sustained: 'highest rates', counts: 'work' } as const;

export function introduction(run: StoredRun): string[] {
  const [first] = run;
  if (first === undefined) return [`No run is stored. ${COMMAND} makes one.`];
  const what =
    'Real clients send keyed JSON events of about 500 bytes while consumer groups read them.';
  const apache = distinct(run.map(({ apacheVersion }) => apacheVersion));
  const hosts = new Set(run.map(hostOf));
  const origin = isUniform(run)
    ? [
        `${what} All figures are from ${run.length === 1 ? 'one run' : `one run, in ${run.length} parts,`} of`,
        `${COMMAND} on ${dateOf(first)}, beside Apache Kafka ${apache}, with Node ${first.node.slice(1)}.`,
        `Brokers and clients share ${hostOf(first)}, so tail latencies are noisy.`,
      ]
    : [
        `${what} The figures are from ${COMMAND},`,
        `beside Apache Kafka ${apache}. [Hosts and commits](#hosts-and-commits) says where each is from.`,
        `Brokers and clients share ${hosts.size === 1 ? hostOf(first) : 'one machine'}, so tail latencies are noisy.`,
      ];
  return [
    ...origin,
    '[Performance](performance.md#application-loads) says what bounds the figures.',
  ];
}

export function methodSection(run: StoredRun): string[] {
  const [first] = run;
  if (first === undefined) return [];
  const { divisor, rounds } = first;
  const seconds = (name: keyof typeof SECONDS): number => SECONDS[name] / divisor;
  const floor = [
    "- The floor is a minimal Go server (`bench/floor/replicated`). It checks each batch's CRC, appends it to a file on every node,",
    '  and then acknowledges it and shows it to consumers. It has no segments, checks of records or failover.',
    '  It never waits to gather work, so a broker that does can need fewer requests and system calls.',
    `  Its warm-up is ${seconds('floorWarmUp')} seconds, or ${seconds('warmUp')} with Java's clients.`,
  ];
  return [
    '',
    '## Method',
    '',
    '- Latency is from the time a record was due until it is consumed. CPU is that of all brokers.',
    '- Clients have their defaults, except for the codec and the linger. They use `acks=all`; three nodes keep three replicas.',
    `- Each load begins with a warm-up of ${seconds('warmUp')} seconds, or ${seconds('firstWarmUp')} on new brokers. Then come ${rounds} rounds of ${seconds('fixed')} seconds.`,
    `  Single nodes take turns while the other one idles.${clustersText(run)}`,
    ...idleLines(run, seconds('quiet')),
    `- The rate then doubles every ${seconds('sustained')} seconds up to the first miss of the p99, and rises by a factor of ${RATE_FACTOR} from the last one that held,`,
    '  until two steps in a row miss it. This is done once, and a pause',
    '  of the machine can move the result by a step or more. A step with late records ends the search.',
    ...(stepsOf(run, { kind: 'floor' }).length > 0 ? floor : []),
    '',
    ...loadsTable(run, divisor),
    ...(isUniform(run) ? [] : ['', '### Hosts and commits', '', ...originsTable(run)]),
  ];
}

function clustersText(run: StoredRun): string {
  const parts = run.filter(({ steps }) => steps.some(({ size }) => size === 'three-nodes'));
  const others = parts.filter(({ clustersTakeTurns }) => !clustersTakeTurns);
  if (parts.length === 0) return '';
  if (others.length === 0) return ' So do clusters.';
  if (others.length === parts.length) return ' Clusters run one after the other.';
  return ` So do clusters, except at ${distinct(others.map(({ commit }) => `\`${commit}\``))}, where they ran one after the other.`;
}

function idleLines(run: StoredRun, secondsMax: number): string[] {
  const steps = stepsOf(run, { measurement: 'fixed' });
  const cores = steps.flatMap(({ result }) => result?.idleCores ?? []);
  if (cores.length === 0) return [];
  const [middle, most] = [median(cores), Math.max(...cores)].map((value) => value.toFixed(2));
  const hasOlder = steps.some(({ result }) => result && result.idleCores === undefined);
  return [
    `  ${hasOlder ? 'In the newer parts, a' : 'A'} round waits up to ${secondsMax} seconds until the idle servers and their clients use less than ${QUIET_CORES} cores.`,
    `  They used ${middle} cores in the median round, and ${most} at most.`,
  ];
}

function loadsTable(run: StoredRun, divisor: number): string[] {
  const also = (load: ApplicationLoad): string => {
    const settings = Object.entries(load.topicConfigs ?? {}).map(([key, is]) => `\`${key}=${is}\``);
    const text = load.condition === undefined ? settings.join(', ') : CONDITIONS[load.condition];
    const seconds = roundSeconds(load);
    return seconds === SECONDS.fixed ? text : `${text}; rounds of ${seconds / divisor} seconds`;
  };
  const columns: Column<ApplicationLoad>[] = [
    { title: 'load', isText: true, cell: ({ name }) => name },
    { title: 'records/s', cell: ({ rate }) => whole(rate) },
    { title: 'partitions', cell: ({ partitions }) => whole(partitions) },
    { title: 'producers', cell: ({ producers }) => (producers === 0 ? undefined : producers) },
    { title: 'groups', cell: ({ groups }) => groups },
    { title: 'codec', isText: true, cell: ({ codec }) => codec },
    { title: 'linger ms', cell: ({ lingerMs }) => lingerMs },
    { title: 'also', isText: true, cell: also },
  ];
  const measured = applicationLoads.filter(({ name }) => stepsOf(run, { load: name }).length > 0);
  return table(columns, measured);
}

/** Parts of the same origin share a row, since it does not matter to a reader how a run was divided. */
function originsTable(run: StoredRun): string[] {
  const origins = [...Map.groupBy(run, originOf).values()].flatMap((parts) =>
    parts.slice(0, 1).map((first) => ({ ...first, steps: parts.flatMap(({ steps }) => steps) })),
  );
  const listed = (title: string, name: (step: StoredStep) => string): Column<StoredPart> => ({
    title,
    isText: true,
    cell: ({ steps }) => distinct(steps.map(name)),
  });
  const columns: Column<StoredPart>[] = [
    { title: 'date', isText: true, cell: dateOf },
    { title: 'commit', isText: true, cell: ({ commit }) => `\`${commit}\`` },
    { title: 'host', isText: true, cell: hostOf },
    { title: 'Node', isText: true, cell: ({ node }) => node.slice(1) },
    listed(
      'figures',
      ({ size, measurement }) => `${MEASUREMENTS[measurement]} on ${size.replace('-', ' ')}`,
    ),
    listed('loads', ({ load }) => load),
  ];
  return table(columns, origins);
}

function isUniform(run: StoredRun): boolean {
  return new Set(run.map(originOf)).size === 1;
}

function originOf(part: StoredPart): string {
  return [dateOf(part), hostOf(part), part.commit, part.node].join();
}

function dateOf({ at }: StoredPart): string {
  return at.slice(0, 10);
}

function hostOf({ machine }: StoredPart): string {
  return `${machine.cores} cores (${machine.cpu}) and ${machine.memoryGb} GiB`;
}

function distinct(names: readonly string[]): string {
  return [...new Set(names)].join(', ');
}
