/**
 * The suite "metrics": Prometheus's own parser must read the output of `/metrics`, which must have
 * the names that Kafka dashboards use and count the requests of Apache Kafka's tools, including
 * pushed client metrics (KIP-714).
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { java, python } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import type { ToolCommand } from '../../harness/tool-command.ts';
import { runTools } from '../../harness/tool-runner.ts';

const reader = join(import.meta.dirname, 'read.py');

export const metrics: Suite = {
  name: 'metrics',
  proves: 'Prometheus and Kafka dashboards can read a node’s metrics',
  inputs: ['packages/broker'],
  run: runMetrics,
};

type Labels = Readonly<Record<string, string>>;
type Sample = readonly [name: string, labels: Labels, value: number | null];

interface Family {
  readonly name: string;
  readonly type: string;
  readonly samples: readonly Sample[];
}

/** The names in public dashboards for Kafka (of Strimzi and kafka_exporter). */
const dashboardNames = [
  'kafka_server_brokertopicmetrics_bytesin_total',
  'kafka_server_brokertopicmetrics_bytesout_total',
  'kafka_server_brokertopicmetrics_messagesin_total',
  'kafka_server_replicamanager_partitioncount',
  'kafka_server_replicamanager_leadercount',
  'kafka_server_replicamanager_underreplicatedpartitions',
  'kafka_server_replicamanager_underminisrpartitioncount',
  'kafka_controller_kafkacontroller_activecontrollercount',
  'kafka_controller_kafkacontroller_offlinepartitionscount',
  'kafka_network_requestmetrics_totaltimems',
  'kafka_network_requestmetrics_requests_total',
  'kafka_network_socketserver_networkprocessoravgidle_percent',
  'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
  'kafka_server_socket_server_metrics_connection_count',
  'kafka_log_log_size',
  'kafka_cluster_partition_laststableoffsetlag',
  'kafka_consumergroup_lag',
  'kafka_consumergroup_current_offset',
  'kafka_topic_partition_current_offset',
  'kafka_topic_partition_oldest_offset',
  'kafka_topic_partitions',
  'process_cpu_seconds_total',
  'jvm_memory_bytes_used',
] as const;

const commands: readonly ToolCommand[] = [
  { tool: 'topics', args: '--create --topic orders --partitions 1' },
  { tool: 'client-metrics', args: '--alter --name all --metrics * --interval 100' },
  {
    tool: 'configs',
    args: '--alter --entity-type clients --entity-default --add-config producer_byte_rate=1048576',
  },
  { tool: 'console-producer', args: '--topic orders', stdin: 'one\ntwo\nthree\n' },
  {
    tool: 'console-consumer',
    args: '--topic orders --group team --from-beginning --max-messages 2',
  },
  { tool: 'console-consumer', args: '--topic orders --group idle --timeout-ms 3000' },
];

async function runMetrics(score: Score, { target }: SuiteOptions): Promise<void> {
  if (target === 'apache') return score.skip('metrics', 'Apache Kafka shows none over HTTP');
  const [tools, interpreter] = await Promise.all([java(), python()]);
  if (!tools.ok) return score.skip('metrics', tools.missing);
  if (!interpreter.ok) return score.skip('metrics', interpreter.missing);
  const url = `http://127.0.0.1:${await freePort()}`;
  await using node = await startNode({
    kind: target,
    properties: { 'metrics.http.listener': url },
  });
  let isDone = false;
  const work = runTools({ node, commands }).finally(() => {
    isDone = true;
  });
  let pushed = '';
  while (!isDone) {
    const text = await shown(url);
    if (text.includes('\nkafka_client_consumer_')) pushed = text;
    await delay(50);
  }
  await work;
  const read = (text: string): Promise<Family[]> => parsed(interpreter.value, text);
  const families = await read(await shown(url));
  score.pass('the metrics are valid');
  checkNames(score, families);
  checkCounts(score, families);
  check(score, 'clients push metrics of their own', hasPushed(await read(pushed)));
  for (const path of ['/healthz', '/readyz']) {
    const { status } = await fetch(`${url}${path}`);
    check(score, `${path} answers that all is well`, status === 200, `status ${status}`);
  }
}

async function shown(url: string): Promise<string> {
  return (await fetch(`${url}/metrics`)).text();
}

async function parsed(program: string, text: string): Promise<Family[]> {
  const stdinFile = join(temporaryFolder('metrics'), 'shown');
  writeFileSync(stdinFile, text);
  const result = await run(program, [reader], { stdinFile, timeoutMs: 60_000 });
  if (result.status !== 0) throw new Error(`not readable: ${result.stderr.slice(-500)}`);
  return JSON.parse(result.stdout);
}

function checkNames(score: Score, families: readonly Family[]): void {
  const names = new Set(families.flatMap(({ samples }) => samples.map(([name]) => name)));
  const missing = dashboardNames.filter((name) => !names.has(name));
  check(score, 'dashboards find their names', missing.length === 0, missing.join(', '));
}

function checkCounts(score: Score, families: readonly Family[]): void {
  const value = (wanted: string, labels: Labels): number | undefined => {
    for (const [name, found, number] of families.flatMap(({ samples }) => samples)) {
      const matches = Object.entries(labels).every(([label, text]) => found[label] === text);
      const isWhole = Object.keys(found).length === Object.keys(labels).length;
      if (name === wanted && matches && isWhole) return number ?? undefined;
    }
    return undefined;
  };
  const expected: [what: string, name: string, labels: Labels, is: (v: number) => boolean][] = [
    [
      'records that came in are counted',
      'kafka_server_brokertopicmetrics_messagesin_total',
      { topic: 'orders' },
      (count) => count === 3,
    ],
    [
      'the lag of a group is what it has not read',
      'kafka_consumergroup_lag',
      { consumergroup: 'team', topic: 'orders', partition: '0' },
      (lag) => lag === 1,
    ],
    [
      'requests are counted and timed',
      'kafka_network_requestmetrics_totaltimems_count',
      { request: 'Produce' },
      (count) => count >= 1,
    ],
    [
      'who has a quota is measured',
      'kafka_server_quota_byte_rate',
      { resource: 'Produce', user: '', clientId: 'console-producer' },
      (rate) => rate >= 0,
    ],
    [
      'committed offsets are counted under the name of Kafka 4.4',
      'kafka_server_group_coordinator_metrics_offset_count',
      {},
      (count) => count >= 1,
    ],
    [
      'classic groups are counted by state',
      'kafka_server_group_coordinator_metrics_classic_group_count',
      { state: 'Empty' },
      (count) => count === 2,
    ],
    [
      'system calls that write are counted',
      'kafka_server_kafkaserver_linux_disk_syscw',
      {},
      (count) => count > 0,
    ],
    [
      'this node decides',
      'kafka_controller_kafkacontroller_activecontrollercount',
      {},
      (count) => count === 1,
    ],
  ];
  for (const [what, name, labels, is] of expected) {
    const found = value(name, labels);
    check(score, what, found !== undefined && is(found), `${name} is ${found}`);
  }
}

function hasPushed(families: readonly Family[]): boolean {
  return families.some(
    ({ name, samples }) =>
      name.startsWith('kafka_client_consumer_') &&
      samples.some(([, labels]) => labels['client_instance_id']?.length === 22),
  );
}

function check(score: Score, what: string, holds: boolean, otherwise = 'it does not hold'): void {
  if (holds) score.pass(what);
  else score.fail(what, otherwise);
}
