/**
 * The suite "failover": three nodes behind a proxy, and producers that send continuously while
 * nodes are killed, stopped and paused, and connections are cut, delayed, slowed down and reset.
 * Finally, all acknowledged records must exist, once and in order.
 *
 * `--all` runs a hundred faults; `--seed` repeats a run.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { randomOf } from '../../harness/programs/random.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { startCheckedLoad } from '../checked-load.ts';
import { CLIENTS, FaultyNetwork, type LinkFaults, type Party } from './faulty-network.ts';

const FAULTS_SHORT = 6;
const FAULTS_ALL = 100;
const EVERY_MS = 10;

export const failover: Suite = {
  name: 'failover',
  proves: 'three nodes lose and duplicate nothing while nodes are killed and the network fails',
  inputs: ['packages/broker', 'interop/peers'],
  ciParts: [],
  hasLongRun: true,
  run: runFailover,
};

interface Scene {
  readonly nodes: NodeCluster;
  readonly network: FaultyNetwork;
  readonly random: () => number;
  readonly isShort: boolean;
}

interface Fault {
  readonly name: string;
  readonly run: (scene: Scene, id: number) => Promise<void>;
}

async function runFailover(score: Score, options: SuiteOptions): Promise<void> {
  const seed = options.seed ?? options.only.number() ?? Math.floor(Math.random() * 1e6);
  const faultCount = options.actions ?? (options.all ? FAULTS_ALL : FAULTS_SHORT);
  score.say(`seed ${seed}`);
  using network = new FaultyNetwork();
  await using nodes = await startCluster({
    kind: options.target,
    through: (id, port) => network.open(id, port),
  });
  const load = await startCheckedLoad(score, nodes, EVERY_MS);
  const scene = { nodes, network, random: randomOf(seed), isShort: !options.all };
  await score.check(`the cluster survives ${faultCount} faults`, () =>
    injectFaults(score, scene, faultCount),
  );
  network.heal();
  await nodes.start();
  await load.check();
}

/** Runs one fault after the other. */
async function injectFaults(score: Score, scene: Scene, count: number): Promise<void> {
  const { nodes, network, random } = scene;
  // All types are used before one is repeated.
  let left: Fault[] = [];
  for (let number = 1; number <= count; number++) {
    if (left.length === 0) left = [...faults];
    const [fault] = left.splice(Math.floor(random() * left.length), 1);
    if (fault === undefined) break;
    const id = 1 + Math.floor(random() * nodes.nodes.length);
    score.say(`${number}: node ${id} ${fault.name}`);
    await fault.run(scene, id);
    network.heal();
    await nodes.start();
    await delay(random() * 1000);
  }
}

const faults: readonly Fault[] = [
  {
    name: 'is killed',
    run: async ({ nodes, random }, id) => {
      await nodes.node(id).kill9();
      await delay(random() * 1500);
    },
  },
  {
    name: 'is stopped',
    run: async ({ nodes, random }, id) => {
      await nodes.node(id).stop();
      await delay(random() * 500);
    },
  },
  {
    name: 'is paused',
    run: async (scene, id) => {
      scene.nodes.node(id).freeze();
      await lasting(scene);
      scene.nodes.node(id).thaw();
    },
  },
  // A node that is isolated from its peers only, or from clients too.
  isolation('is disconnected from its peers', { isCut: true }, []),
  isolation(
    'has delayed messages to and from its peers',
    { delaysRequests: true, delaysResponses: true },
    [],
  ),
  isolation(
    'has delayed messages to and from all',
    { delaysRequests: true, delaysResponses: true },
    [CLIENTS],
  ),
  isolation('has delayed responses to clients', { delaysResponses: true }, [CLIENTS], {
    onlyThose: true,
  }),
  isolation('has a slow network', { delayMs: 100 }, [CLIENTS]),
  {
    name: 'receives nothing from one peer',
    run: async (scene, id) => {
      const other = 1 + (id % scene.nodes.nodes.length);
      scene.network.setFaults(other, id, { delaysRequests: true });
      scene.network.setFaults(id, other, { delaysResponses: true });
      await lasting(scene);
    },
  },
  {
    name: 'repeatedly loses its connections',
    run: async ({ network, random }, id) => {
      for (let times = 0; times < 5; times++) {
        network.reset(id);
        await delay(random() * 200);
      }
    },
  },
];

function isolation(
  name: string,
  faults: LinkFaults,
  besides: readonly Party[],
  { onlyThose = false } = {},
): Fault {
  return {
    name,
    run: async (scene, id) => {
      const peers = onlyThose ? [] : scene.nodes.nodes.map((_, index) => index + 1);
      for (const other of [...peers, ...besides]) {
        if (other === id) continue;
        scene.network.setFaults(other, id, faults);
        if (other !== CLIENTS) scene.network.setFaults(id, other, faults);
      }
      await lasting(scene);
    },
  };
}

/** Some durations are too short to notice, others long enough to fence a node. */
function lasting({ random, isShort }: Scene): Promise<void> {
  return delay(random() * (isShort ? 3000 : 5000));
}
