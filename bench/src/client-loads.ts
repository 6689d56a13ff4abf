/**
 * The section "clients": JavaScript clients that produce and consume with each broker, each in its
 * own process, one after the other. There are two tables: the brokers compared for each client, and
 * our client compared with the others.
 */
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { type BrokerNode, createTopics, runOrThrow, temporaryFolder } from '@odradek/interop';
import { ClientTable } from './client-table.ts';
import { type InstalledClient, installedCrab, workspaceClients } from './clients/installed.ts';
import type { ClientLoad, ClientOutcome } from './clients/load.ts';
import { type BenchRun, inTurns, type Section, startNodes } from './measuring/bench-run.ts';
import type { Quantity } from './measuring/measurements.ts';

interface NamedLoad extends Pick<ClientLoad, 'action' | 'valueBytes' | 'calls'> {
  readonly name: string;
  readonly partitions: number;
  /** The number of records to consume in a full run. */
  readonly records: number;
}

const many = { partitions: 1, calls: 5, records: 0 };
const loads: readonly NamedLoad[] = [
  { ...many, name: 'produce 100 B', action: 'produce', valueBytes: 100 },
  {
    ...many,
    name: 'produce 100 B, 6 partitions',
    action: 'produce',
    valueBytes: 100,
    partitions: 6,
  },
  { ...many, name: 'produce 1 KB', action: 'produce', valueBytes: 1000 },
  { ...many, name: 'consume 100 B', action: 'consume', valueBytes: 100, records: 2_000_000 },
  { ...many, name: 'consume 1 KB', action: 'consume', valueBytes: 1000, records: 500_000 },
  { ...many, name: 'send and await, 1 at a time', action: 'send', valueBytes: 100, calls: 1 },
  { ...many, name: 'send and await, 100 at a time', action: 'send', valueBytes: 100, calls: 100 },
];
const CPU_SECONDS_FULL = 1.2;
const CPU_SECONDS_MIN = 0.4;

export const clientLoads: Section = {
  name: 'clients',
  measures: 'JavaScript clients, ours among them: records, latency, CPU, memory',
  cases: loads.map(({ name }) => name),
  run: runClientLoads,
};

async function runClientLoads(run: BenchRun): Promise<void> {
  const clients = await preparedClients(run);
  const compiled = temporaryFolder('clients');
  // Compiles the clients' programs first, because that takes more memory than many clients use.
  for (const client of clients) await printed(client, compiled);
  await using started = await startNodes(run);
  const tables = new Map(started.nodes.map((node) => [node, new ClientTable(clients)]));
  const chosen = loads.filter(({ name }) => run.cases.length === 0 || run.cases.includes(name));
  for (const load of chosen) {
    const records = Math.ceil((load.records * 2) / run.divisor);
    const shared = `read-${load.valueBytes}`;
    if (load.action === 'consume') {
      for (const node of started.nodes) await fill(node, shared, load.valueBytes, records);
    }
    await inTurns(run, started.nodes, async (node, round) => {
      for (const client of clients) {
        const topic = records > 0 ? shared : `${client.program}-${loads.indexOf(load)}-${round}`;
        if (records === 0) await createTopics(node.bootstrap, [topic], load);
        const cpuSeconds = Math.max(CPU_SECONDS_MIN, (CPU_SECONDS_FULL * 2) / run.divisor);
        const task = { ...load, bootstrap: node.bootstrap, topic, cpuSeconds, records };
        try {
          const outcome = JSON.parse(await printed(client, compiled, task)) as ClientOutcome;
          note(run, tables.get(node), { client, load, node }, outcome);
        } catch (error) {
          // Other clients still run if one hangs.
          run.skip(`${load.name} with ${client.name} at ${node.kind}`, String(error).slice(-200));
        }
        if (records === 0) await remove(node, topic);
      }
    });
    for (const node of started.nodes) if (records > 0) await remove(node, shared);
  }
  for (const [node, table] of tables) {
    run.say('');
    for (const line of table.lines(node.kind === 'apache' ? 'with Apache Kafka' : 'with Odradek')) {
      run.say(line);
    }
  }
}

async function preparedClients(run: BenchRun): Promise<readonly InstalledClient[]> {
  try {
    return [await installedCrab(), ...workspaceClients];
  } catch (error) {
    run.skip('kafka-crab-js', String(error).slice(0, 200));
    return workspaceClients;
  }
}

/** The output of a client's program. Without a task, it only loads the client. */
async function printed(
  { program, folder = '' }: InstalledClient,
  compiled: string,
  task?: ClientLoad,
): Promise<string> {
  const file = join(import.meta.dirname, `clients/${program}.ts`);
  const args = task === undefined ? [file] : [file, JSON.stringify(task)];
  const env = { NODE_NO_WARNINGS: '1', NODE_COMPILE_CACHE: compiled, CLIENT_FOLDER: folder };
  return (await runOrThrow(process.execPath, args, { env, timeoutMs: 90_000 })).stdout;
}

function note(
  run: BenchRun,
  table: ClientTable | undefined,
  at: { client: InstalledClient; load: NamedLoad; node: BrokerNode },
  { records, seconds, cpuSeconds, residentMb, latency }: ClientOutcome,
): void {
  const { client, load, node } = at;
  const { name } = load;
  const speed = records / 1e3 / seconds;
  const add = (unit: string, better: Quantity['better'], value: number): void => {
    run.measured.add(node.kind, { name: `${name}: ${client.name}`, unit, better }, value);
    table?.add(client, { name, unit, better }, value);
  };
  const less = (unit: string, value: number): void => add(unit, 'lower', value);
  add('k rec/s', 'higher', speed);
  if (latency !== undefined) {
    less('p50 ms', latency.p50);
    less('p99 ms', latency.p99);
  }
  less('CPU s/M rec', (cpuSeconds / records) * 1e6);
  less('MB', residentMb);
  run.say(`${node.kind.padEnd(8)} ${name}: ${client.name}: ${speed.toFixed(0)} k rec/s`);
}

async function fill(
  node: BrokerNode,
  topic: string,
  valueBytes: number,
  records: number,
): Promise<void> {
  await createTopics(node.bootstrap, [topic]);
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const producer = client.producer();
  const value = Buffer.alloc(valueBytes, 'abcdefghij');
  for (let left = records; left > 0; left--) {
    const full = producer.enqueue({ topic, value });
    if (full !== undefined) await full;
  }
  await producer.flush();
}

async function remove(node: BrokerNode, topic: string): Promise<void> {
  await using client = new Client({ bootstrapServers: node.bootstrap });
  await client.admin().deleteTopics([topic]);
}
