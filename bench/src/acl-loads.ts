/**
 * The section "acls": the loads of the section "raw" with an authorizer and 10,000 ACLs, compared
 * with the same broker without an authorizer. Both run at the same time and are measured
 * alternately, in changing order, because only the ratio of two successive measurements is
 * reliable.
 *
 * Latency is not measured, because its noise is larger than the difference.
 */
import { join } from 'node:path';
import { type AclEntry, Client } from '@odradek/client';
import {
  type BrokerNode,
  createTopics,
  freePort,
  goProgram,
  type NodeKind,
  startNode,
} from '@odradek/interop';
import { aclMix } from './acl-mix.ts';
import { type BenchRun, inTurns, type Section, survivesPauses } from './measuring/bench-run.ts';
import { type Load, measureLoad } from './measuring/load-generator.ts';
import { median } from './measuring/measurements.ts';
import { quickFolder } from './measuring/quick-folder.ts';
import { loads } from './raw-loads.ts';

const ENTRY_COUNT = 10_000;
/** The number of ACLs in one call of the client. */
const ENTRIES_AT_ONCE = 1000;
/** Many short rounds, so that a disturbance affects only a few of them. */
const ROUNDS_FACTOR = 5;
/** Written records stay in memory until the section ends. */
const divisorOf = ({ name }: Load): number => (name.includes('batch') ? 8 : 1);

export const aclLoads: Section = {
  name: 'acls',
  measures: `throughput and CPU with ${ENTRY_COUNT} access control entries, against none`,
  run: runAclLoads,
};

async function runAclLoads(run: BenchRun): Promise<void> {
  const program = await goProgram(join(import.meta.dirname, '../rawload'));
  if (!program.ok) return run.skip('loads with an authorizer', program.missing);
  for (const kind of run.kinds) {
    using folder = quickFolder();
    await using open = await startNode({
      kind,
      folder: join(folder.path, 'open'),
      properties: survivesPauses(kind),
    });
    await using guarded = await startGuarded(kind, join(folder.path, 'guarded'));
    for (const node of [open, guarded]) {
      await createTopics(node.bootstrap, ['perf1']);
      await createTopics(node.bootstrap, ['perf6'], { partitions: 6 });
    }
    for (const load of loads) {
      if (load.shows.includes('latency')) continue;
      await comparePairs(run, load, { open, guarded }, program.value);
    }
  }
}

interface Pair<Value> {
  open: Value;
  guarded: Value;
}

async function comparePairs(
  run: BenchRun,
  load: Load,
  { open, guarded }: Pair<BrokerNode>,
  program: string,
): Promise<void> {
  const divisor = run.divisor * divisorOf(load);
  const once = { ...run, rounds: 1 };
  await inTurns(once, [open, guarded], async (node) => {
    await measureLoad(program, node, load, divisor);
  });
  const cpu: Pair<number> = { open: 0, guarded: 0 };
  const slower: number[] = [];
  for (let round = 0; round < run.rounds * ROUNDS_FACTOR; round++) {
    const rate: Pair<number> = { open: 0, guarded: 0 };
    const order = round % 2 === 0 ? [open, guarded] : [guarded, open];
    await inTurns(once, order, async (node) => {
      const result = await measureLoad(program, node, load, divisor);
      const which = node === open ? 'open' : 'guarded';
      rate[which] = result.requests / result.seconds;
      cpu[which] += result.cpuSeconds;
    });
    slower.push((1 - rate.guarded / rate.open) * 100);
  }
  const of = (unit: string) => ({ name: `ACLs, ${load.name}`, unit, better: 'lower' }) as const;
  for (const each of slower) run.measured.add(open.kind, of('% slower'), each);
  const dearer = (cpu.guarded / cpu.open - 1) * 100;
  run.measured.add(open.kind, of('% more CPU'), dearer);
  const [middle, all] = [
    median(slower).toFixed(1),
    slower.map((each) => each.toFixed(0)).join(' '),
  ];
  const { kind } = open;
  run.say(`${kind} ${load.name}: ${middle} % slower (${all}), ${dearer.toFixed(1)} % more CPU`);
}

/** The load generator connects as `User:ANONYMOUS`, which is allowed by some of the ACLs. */
async function startGuarded(kind: NodeKind, folder: string): Promise<BrokerNode> {
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const adminPort = await freePort();
  const clients = `PLAINTEXT://127.0.0.1:${ports.port},ADMIN://127.0.0.1:${adminPort}`;
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule';
  const login = `${plain} required username="admin" password="secret" user_admin="secret";`;
  const properties = {
    listeners: `${clients},CONTROLLER://127.0.0.1:${ports.controllerPort}`,
    'advertised.listeners': clients,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,ADMIN:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'inter.broker.listener.name': 'ADMIN',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.admin.plain.sasl.jaas.config': login,
    'listener.name.controller.plain.sasl.jaas.config': login,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
  };
  const node = await startNode({
    kind,
    folder,
    ports,
    properties: { ...properties, ...survivesPauses(kind) },
  });
  await using client = new Client({
    bootstrapServers: `127.0.0.1:${adminPort}`,
    sasl: { mechanism: 'PLAIN', username: 'admin', password: 'secret' },
  });
  await addEntries(client, aclMix(ENTRY_COUNT));
  return node;
}

async function addEntries(client: Client, entries: readonly AclEntry[]): Promise<void> {
  for (let at = 0; at < entries.length; at += ENTRIES_AT_ONCE) {
    await client.admin().createAcls(entries.slice(at, at + ENTRIES_AT_ONCE));
  }
}
