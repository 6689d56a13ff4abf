/** The parameters and results of a section. */
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { type BrokerNode, type NodeKind, type Properties, startNode } from '@odradek/interop';
import type { Measurements } from './measurements.ts';

export interface BenchRun {
  /** The brokers to measure, in this order. */
  readonly kinds: readonly NodeKind[];
  readonly measured: Measurements;
  /** How often each measurement is repeated. The report contains medians. */
  readonly rounds: number;
  /** Divides the size of the loads; 1 is the full size. */
  readonly divisor: number;
  /** The selected cases of a section; empty for all. */
  readonly cases: readonly string[];
  /** Whether the figures are stored. The section "applications" then stores its single steps too. */
  readonly isStored: boolean;
  say(line: string): void;
  /** Records that something cannot be measured on this machine. */
  skip(what: string, why: string): void;
}

/** A stored run has this divisor. */
export const FULL_RUN = { rounds: 3, divisor: 2 } as const;
export const QUICK_RUN = { rounds: 1, divisor: 20 } as const;

export interface Section {
  readonly name: string;
  readonly measures: string;
  /** The cases that can be selected on the command line. */
  readonly cases?: readonly string[];
  run(run: BenchRun): Promise<void>;
}

/** One node of each kind. */
interface StartedNodes extends AsyncDisposable {
  readonly nodes: readonly BrokerNode[];
}

/**
 * Settings for a node that `inTurns` pauses. With its default session, Apache Kafka would fence
 * itself shortly after each pause, and refuse the first requests of the next round.
 */
export function survivesPauses(kind: NodeKind): Properties {
  return kind === 'apache' ? { 'broker.session.timeout.ms': '3600000' } : {};
}

export async function startNodes({ kinds }: BenchRun): Promise<StartedNodes> {
  await using started = new AsyncDisposableStack();
  const nodes: BrokerNode[] = [];
  for (const kind of kinds)
    nodes.push(started.use(await startNode({ kind, properties: survivesPauses(kind) })));
  const kept = started.move();
  return { nodes, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Runs `measure` for each node in turn, once for each round: A, B, A, B, …. */
export async function inTurns(
  run: BenchRun,
  nodes: readonly BrokerNode[],
  once: (node: BrokerNode, round: number) => Promise<void>,
): Promise<void> {
  // A node that is paused before it has registered ends after `initial.broker.registration.timeout.ms`.
  for (const node of nodes) await whenCounted(node);
  for (let round = 0; round < run.rounds; round++) {
    for (const node of nodes) {
      const others = nodes.filter((other) => other !== node);
      // Other brokers are paused, because they would use CPU time for garbage collection and
      // compilation.
      for (const other of others) signal(other, 'SIGSTOP');
      try {
        await whenCounted(node);
        await once(node, round);
      } finally {
        for (const other of others) signal(other, 'SIGCONT');
      }
    }
  }
}

/** Kafka fences a paused broker, and creates no topics on it before its next heartbeat. */
async function whenCounted({ bootstrap }: BrokerNode): Promise<void> {
  await using client = new Client({ bootstrapServers: bootstrap });
  while ((await client.admin().describeCluster()).brokers.length === 0) await delay(100);
}

function signal(node: BrokerNode, name: NodeJS.Signals): void {
  if (node.isRunning) process.kill(node.pid, name);
}
