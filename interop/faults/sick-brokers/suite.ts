/**
 * The suite "sick-brokers": one of three nodes falls sick and stays so, while three clients write and
 * read. It prints a table of the times until each is served again. On Apache Kafka it only measures.
 *
 * The sick node leads a partition of each client, coordinates their groups, and is the active controller.
 * With `--seed 1` it is not the controller. `--only load` and `--all` run a healthy cluster at full
 * load for `--actions` minutes. It needs Linux, root, iproute2, nftables and a C compiler.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { killGroup, startDialogue } from '../../harness/programs/command.ts';
import { installed } from '../../harness/programs/servers.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { applicationCommands, CLIENT_NAMES, type ClientName } from './applications.ts';
import { machineLibrary } from './machine.ts';
import type { Message, Order } from './messages.ts';
import { CLIENTS, type Network, openNetwork } from './network.ts';
import { sicknesses } from './sicknesses.ts';

const LOAD_MINUTES = 10;
/** For a scene, in addition to its minutes of load. */
const SCENE_MINUTES_MAX = 10;

export const sickBrokers: Suite = {
  name: 'sick-brokers',
  proves:
    'while one of three nodes is sick, it is named and three clients are served within 15 seconds; full load moves nothing',
  inputs: ['packages/broker', 'packages/cli', 'interop/faults/checked-load.ts'],
  ciParts: [],
  hasLongRun: true,
  run: runSickBrokers,
};

type Cells = Map<ClientName, string[]>;

interface Scene {
  readonly cells: Cells;
  readonly measured: Promise<void>;
  readonly ended: Promise<void>;
}

async function runSickBrokers(score: Score, options: SuiteOptions): Promise<void> {
  const { only, target: kind, seed: shift = 0, actions: minutes = LOAD_MINUTES } = options;
  const chosen = sicknesses.filter(({ name }) => only.has(name));
  const hasLoad = only.has('load') && (options.all || !only.isEmpty);
  for (const program of ['ip', 'nft', 'prlimit']) installed(program);
  const common = { kind, commands: await applicationCommands(), library: await machineLibrary() };
  const scenes = new Map<string, Scene>();
  // Each has a new cluster, since a node that falls sick again takes longer to come back.
  for (const { name, title } of chosen) {
    const scene = await startScene(score, { ...common, part: { type: 'sickness', name, shift } });
    scenes.set(title, scene);
    // The next one starts while this one waits for its cure.
    await scene.measured;
  }
  for (const { ended } of scenes.values()) await ended;
  if (scenes.size > 0) console.log(`\n${tableOf(scenes)}\n`);
  if (hasLoad)
    await (await startScene(score, { ...common, part: { type: 'load', minutes } })).ended;
}

async function startScene(score: Score, order: Omit<Order, 'network'>): Promise<Scene> {
  const name = order.part.type === 'load' ? 'load' : order.part.name;
  const network = await openNetwork();
  const cells: Cells = new Map();
  const { promise: measured, resolve } = Promise.withResolvers<void>();
  const take = (message: Message): void => {
    switch (message.type) {
      case 'note':
        return score.say(`        ${name}: ${message.text}`);
      case 'check':
        if (message.failure === undefined) return score.pass(`${name}: ${message.name}`);
        return score.fail(`${name}: ${message.name}`, message.failure);
      case 'cell':
        return void cells.set(message.client, [...(cells.get(message.client) ?? []), message.text]);
      case 'measured':
        return resolve();
    }
  };
  const ended = runScene(network, order, take)
    .catch((error: unknown) => score.fail(name, String(error)))
    .finally(() => {
      network[Symbol.dispose]();
      resolve();
    });
  return { cells, measured, ended };
}

async function runScene(
  network: Network,
  order: Omit<Order, 'network'>,
  take: (message: Message) => void,
): Promise<void> {
  const { part } = order;
  // All its files stay below this folder, so that this process deletes them or saves the logs.
  const folder = temporaryFolder(part.type === 'load' ? 'load' : part.name);
  const logFile = join(folder, 'scene.log');
  const [ip, ...args] = network.launcher(CLIENTS);
  const program = [process.execPath, join(import.meta.dirname, 'scene.ts')];
  const argument = JSON.stringify({ ...order, network: network.name } satisfies Order);
  const child = startDialogue(
    ip,
    [...args, 'env', `TMPDIR=${folder}`, 'KEEP_INTEROP=1', ...program, argument],
    logFile,
  );
  assert.ok(child.stdout);
  createInterface({ input: child.stdout }).on('line', (line) => take(JSON.parse(line) as Message));
  const minutesMax = SCENE_MINUTES_MAX + (part.type === 'load' ? part.minutes : 0);
  const timer = setTimeout(() => killGroup(child, 'SIGTERM'), minutesMax * 60_000);
  await once(child, 'close').finally(() => clearTimeout(timer));
  const log = readFileSync(logFile, 'utf8').slice(-2000);
  if (child.exitCode !== 0) throw new Error(`it ended with ${child.exitCode}: ${log}`);
}

function tableOf(scenes: ReadonlyMap<string, Scene>): string {
  const row = (texts: readonly string[]): string => `| ${texts.join(' | ')} |`;
  const rows = Array.from(scenes, ([title, { cells }]) =>
    row([title, ...CLIENT_NAMES.map((client) => cells.get(client)?.join(', ') ?? 'not measured')]),
  );
  const head = ['sickness of one node', ...CLIENT_NAMES];
  return [row(head), `|${'---|'.repeat(head.length)}`, ...rows].join('\n');
}
