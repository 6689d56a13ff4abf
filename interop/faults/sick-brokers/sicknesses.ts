/** The ways in which the suite makes a node sick. Each lasts until its result is disposed of. */
import assert from 'node:assert/strict';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '@odradek/world/testing';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { killGroup, startDialogue } from '../../harness/programs/command.ts';
import { installed } from '../../harness/programs/servers.ts';
import { impairMachine } from './machine.ts';
import { addressOf, BRIDGE, CLIENTS, type Network, portOf } from './network.ts';

interface Patient {
  readonly id: number;
  readonly node: BrokerNode;
  readonly others: readonly BrokerNode[];
  readonly network: Network;
}

export interface Sickness {
  /** For `--only`. */
  readonly name: string;
  /** For the table. */
  readonly title: string;
  /** What Odradek must call it. */
  readonly cause: string;
  /** It would do nothing to the active controller. */
  readonly needsOtherController?: boolean;
  /** The limit of open files with which the nodes start. */
  readonly descriptorsMax?: number;
  begin(patient: Patient): AsyncDisposable | Promise<AsyncDisposable>;
}

const DELAY_MS = 200;
const DESCRIPTORS_MAX = 1024;
const LEAK_EVERY_MS = 100;
const LEAKS_AT_ONCE = 40;
const STOPPED_MS = 475;
const RUNNING_MS = 25;
const HOUR_SECONDS = 3600;

export const sicknesses: readonly Sickness[] = [
  {
    name: 'followers',
    title: 'followers cannot reach its port',
    cause: 'no-connection',
    begin: ({ node, network }) =>
      network.drop(
        `ip saddr != ${addressOf(CLIENTS)} ip daddr ${node.host} tcp dport ${node.innerPort}`,
      ),
  },
  {
    name: 'controllers',
    title: 'it cannot reach the controllers',
    cause: 'no-controller',
    needsOtherController: true,
    begin: ({ node, others, network }) =>
      network.drop(
        ...others.map(({ controllerPort }) => `ip saddr ${node.host} tcp dport ${controllerPort}`),
      ),
  },
  {
    name: 'cut-off',
    title: 'only clients reach it',
    cause: 'no-controller',
    begin: ({ node, others, network }) =>
      network.drop(
        ...others.map(({ host }) => `ip saddr ${node.host} ip daddr ${host}`),
        ...others.map(({ host }) => `ip saddr ${host} ip daddr ${node.host}`),
      ),
  },
  {
    name: 'delay',
    title: `its packets are ${DELAY_MS} ms late`,
    cause: 'slow-network',
    begin: delayPackets,
  },
  {
    name: 'loss',
    title: '20 % of its packets are lost',
    cause: 'slow-network',
    begin: ({ node, network }) => network.drop(`ip saddr ${node.host} numgen random mod 100 < 20`),
  },
  {
    name: 'disk',
    title: `each write and sync takes ${DELAY_MS} ms`,
    cause: 'slow-disk',
    begin: ({ node }) => impairMachine(node, { diskDelayMs: DELAY_MS }),
  },
  {
    name: 'processor',
    title: 'it runs for 5 % of the time',
    cause: 'slow-processor',
    begin: starve,
  },
  {
    name: 'clock-behind',
    title: 'its clock is two hours behind',
    cause: 'wrong-clock',
    begin: ({ node }) => impairMachine(node, { clockAheadSeconds: -2 * HOUR_SECONDS }),
  },
  {
    name: 'clock-ahead',
    title: 'its clock is eight days ahead',
    cause: 'wrong-clock',
    begin: ({ node }) => impairMachine(node, { clockAheadSeconds: 8 * 24 * HOUR_SECONDS }),
  },
  {
    name: 'descriptors',
    title: 'idle connections use up its descriptors',
    cause: 'no-descriptors',
    descriptorsMax: DESCRIPTORS_MAX,
    begin: leakConnections,
  },
];

/** Moves the node's cable to a second bridge, which `delay.py` joins to the first. */
async function delayPackets({ id, node, network }: Patient): Promise<AsyncDisposable> {
  await network.configure(
    'switch',
    'link add name detour up type bridge',
    'tuntap add dev near mode tap',
    'tuntap add dev far mode tap',
    'link set dev near up master detour',
    `link set dev far up master ${BRIDGE}`,
  );
  const [ip, ...args] = network.launcher('switch');
  const program = [installed('python3'), join(import.meta.dirname, 'delay.py')];
  const words = [...args, ...program, 'near', 'far', `${DELAY_MS}`];
  const relay = startDialogue(ip, words, join(node.folder, 'delay.log'));
  await until('the relay runs', () => relay.exitCode !== null || relay.stdout?.read() !== null);
  assert.equal(relay.exitCode, null, 'the relay has ended');
  await network.configure('switch', `link set dev ${portOf(id)} master detour`);
  return {
    async [Symbol.asyncDispose]() {
      const back = `link set dev ${portOf(id)} master ${BRIDGE}`;
      await network.configure('switch', back, 'link set dev far nomaster');
      killGroup(relay, 'SIGKILL');
    },
  };
}

function starve({ node }: Patient): AsyncDisposable {
  return repeat(async () => {
    node.freeze();
    await delay(STOPPED_MS);
    node.thaw();
    await delay(RUNNING_MS);
  });
}

/** Like an application that never closes a connection, and replaces those that the node closes. */
function leakConnections({ node }: Patient): AsyncDisposable {
  const sockets = new Set<Socket>();
  const leaking = repeat(async () => {
    for (let count = 0; count < LEAKS_AT_ONCE && sockets.size < DESCRIPTORS_MAX; count++) {
      const socket = connect(node.port, node.host).resume();
      socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
      sockets.add(socket);
    }
    await delay(LEAK_EVERY_MS);
  });
  return {
    async [Symbol.asyncDispose]() {
      await leaking[Symbol.asyncDispose]();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function repeat(step: () => Promise<void>): AsyncDisposable {
  const end = new AbortController();
  const repeating = (async () => {
    while (!end.signal.aborted) await step();
  })();
  // The disposal throws it.
  repeating.catch(() => undefined);
  return {
    [Symbol.asyncDispose]() {
      end.abort();
      return repeating;
    },
  };
}
