/** What the page says about how its figures were measured. */

import { type ApplicationLoad, applicationLoads } from '../../applications/loads.ts';
import { QUIET_CORES, RATE_FACTOR, roundSeconds, SECONDS } from '../../applications/method.ts';
import type { StoredRun } from '../../applications/stored-run.ts';
import { FULL_RUN } from '../../measuring/bench-run.ts';
import { median } from '../../measuring/measurements.ts';
import { type Column, table } from '../cells.ts';
import { stepsOf } from './figures.ts';

const CONDITIONS = {
  tls: 'TLS',
  'cold reader': 'another consumer reads 1 GB that is not in the page cache',
  retention: 'retention deletes segments of 1 MiB twice a second',
  'new connections':
    'each record has a new producer; latency is from its creation until the acknowledgement',
} as const;

export function methodSection(run: StoredRun): string[] {
  const floor = [
    "- The floor is a minimal Go server (`bench/floor/replicated`). It checks each batch's CRC, appends the batch to a file on every node,",
    '  and then acknowledges the batch and shows it to consumers. The floor has no segments, no checks of records and no failover.',
    '  It never waits to gather work, so a broker that does wait can need fewer requests and system calls.',
    `  The floor's warm-up is ${secondsOf('floorWarmUp')} seconds, or ${secondsOf('warmUp')} with Java's clients.`,
  ];
  return [
    '',
    '## Method',
    '',
    '- Latency is the time from when a record was due until it is consumed. CPU time is the sum over all brokers.',
    '- Clients have their default settings, except for the codec and the linger. They use `acks=all`, and three nodes keep three replicas.',
    `- Each load begins with a warm-up of ${secondsOf('warmUp')} seconds, or ${secondsOf('firstWarmUp')} on new brokers. Rounds of ${secondsOf('fixed')} seconds follow, in which Apache Kafka and Odradek take turns.`,
    ...idleLines(run),
    `- To find the highest rate, the benchmark doubles the rate every ${secondsOf('sustained')} seconds until the p99 is too high. It then returns to the last good rate, and raises it`,
    `  by a factor of ${RATE_FACTOR} until two steps in a row fail, or until records are late. A pause of the machine can end a search early, so the brokers take turns here too.`,
    ...(stepsOf(run, { kind: 'floor' }).length > 0 ? floor : []),
    '',
    ...loadsTable(run),
  ];
}

function secondsOf(name: keyof typeof SECONDS): number {
  return SECONDS[name] / FULL_RUN.divisor;
}

function idleLines(run: StoredRun): string[] {
  const steps = stepsOf(run, { measurement: 'fixed' });
  const cores = steps.flatMap(({ result }) => result?.idleCores ?? []);
  if (cores.length === 0) return [];
  const [middle, most] = [median(cores), Math.max(...cores)].map((value) => value.toFixed(2));
  return [
    `  Each round first waits up to ${secondsOf('quiet')} seconds until the idle servers and their clients use less than ${QUIET_CORES} cores.`,
    `  They used ${middle} cores in the median round, and ${most} at most.`,
  ];
}

function loadsTable(run: StoredRun): string[] {
  const also = (load: ApplicationLoad): string => {
    const settings = Object.entries(load.topicConfigs ?? {}).map(([key, is]) => `\`${key}=${is}\``);
    const text = load.condition === undefined ? settings.join(', ') : CONDITIONS[load.condition];
    const length = roundSeconds(load);
    return length === SECONDS.fixed
      ? text
      : `${text}; rounds of ${length / FULL_RUN.divisor} seconds`;
  };
  const columns: Column<ApplicationLoad>[] = [
    { title: 'load', isText: true, cell: ({ name }) => name },
    { title: 'records/s', cell: ({ rate }) => rate.toLocaleString('en-US') },
    { title: 'partitions', cell: ({ partitions }) => partitions.toLocaleString('en-US') },
    { title: 'producers', cell: ({ producers }) => (producers === 0 ? undefined : producers) },
    { title: 'groups', cell: ({ groups }) => groups },
    { title: 'codec', isText: true, cell: ({ codec }) => codec },
    { title: 'linger ms', cell: ({ lingerMs }) => lingerMs },
    { title: 'also', isText: true, cell: also },
  ];
  const measured = applicationLoads.filter(({ name }) => stepsOf(run, { load: name }).length > 0);
  return table(columns, measured);
}
