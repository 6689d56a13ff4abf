/**
 * The suite "mixed-cluster": Odradek and Apache Kafka nodes in one cluster, as brokers, controllers
 * and voters, and a cluster that is migrated node by node.
 *
 * `--all` also tests each case with the kinds exchanged, kills leaders and coordinators, and
 * migrates clusters of three releases under load: in both directions, and to new machines.
 */
import { join } from 'node:path';
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { type Corpus, writeCorpus } from '../../harness/programs/corpus.ts';
import { type Peer, peers } from '../../harness/programs/peers.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import type { ClusterSettings, MemberSettings, Roles } from './cluster.ts';
import { MixedCluster } from './cluster.ts';
import { coordinatorsKilled, coordinatorsMove } from './coordinators.ts';
import { migrateAndReturn, migrateStoredState, migrateToNewMachines } from './migration.ts';
import { Operator } from './operations.ts';
import { cutByEpoch, leadersKilled, type Scene, writtenUnderEach } from './partitions.ts';
import { eachKindLeads } from './quorum.ts';
import { bootstrapped, frequentSnapshots } from './snapshots.ts';

interface Step {
  readonly name: string;
  /** Only with `--all`. */
  readonly isLong?: boolean;
  readonly run: (scene: Scene, texts: Texts) => Promise<string | void>;
}

interface Scenario extends ClusterSettings {
  readonly name: string;
  readonly steps: readonly Step[];
}

interface Texts {
  readonly corpus: Corpus;
  readonly writers: readonly Peer[];
  readonly reader: Peer;
}

const other: Readonly<Record<NodeKind, NodeKind>> = { odradek: 'apache', apache: 'odradek' };
const kinds: readonly NodeKind[] = ['odradek', 'apache'];

export const mixedCluster: Suite = {
  name: 'mixed-cluster',
  // Six nodes, half of them Java, need too much for running in parallel with other suites.
  proves: 'our nodes and Apache Kafka’s form one cluster, and can replace each other',
  inputs: ['packages/broker', 'interop/peers'],
  ciParts: ['controller is odradek: the log'],
  hasLongRun: true,
  run: runMixedCluster,
};

const scenarios: readonly Scenario[] = [
  ...kinds.map(underController),
  ...kinds.map(mixedQuorum),
  ...kinds.map(fromSnapshots),
  migration('4.3', 'in the log', {
    name: 'become ours, and keep all that they store',
    run: migrateStoredState,
  }),
  ...([undefined, '4.3', '3.9'] as const).map((release) =>
    migration(release, release === '4.3' ? 'in the log' : 'static', {
      name: 'become ours one by one and are Apache’s again, under clients at work',
      isLong: true,
      run: migrateAndReturn,
    }),
  ),
  ...([undefined, '4.3'] as const).map((release) =>
    migration(release, release === '4.3' ? 'static' : 'in the log', {
      name: 'give way to new machines, under clients at work',
      isLong: true,
      run: migrateToNewMachines,
    }),
  ),
];

function migration(
  release: Scenario['release'],
  voters: NonNullable<Scenario['voters']>,
  step: Step,
): Scenario {
  return {
    name: `three nodes of Apache Kafka ${release ?? '4.4'}`,
    members: members(['apache', 'apache', 'apache']),
    release,
    voters,
    hasAcls: true,
    steps: [step],
  };
}

/** A dedicated controller of one kind, with brokers of both. */
function underController(kind: NodeKind): Scenario {
  const isLong = kind === 'apache';
  return {
    name: `brokers of both kinds, the controller is ${kind}`,
    members: members([kind, 'apache', 'odradek'], ['controller', 'broker', 'broker']),
    steps: [
      { name: 'the log is the same byte for byte, whoever leads', isLong, run: writtenUnderEach },
      ...kinds.map((leader) => ({
        name: `what only ${leader} had, which led and was killed, goes`,
        isLong,
        run: (scene: Scene) => cutByEpoch(scene, leader),
      })),
      {
        name: 'coordinators move between the kinds under their clients',
        isLong,
        run: coordinatorsMove,
      },
      { name: 'leaders that are killed lose nothing', isLong: true, run: leadersKilled },
      { name: 'coordinators that are killed lose nothing', isLong: true, run: coordinatorsKilled },
    ],
  };
}

/** Two voters of one kind and one of the other. */
function mixedQuorum(kind: NodeKind): Scenario {
  return {
    name: `a quorum of two ${kind} and one ${other[kind]}`,
    members: members([kind, kind, other[kind]]),
    voters: kind === 'apache' ? 'in the log' : 'static',
    steps: [
      {
        name: 'each kind leads it, and the metadata logs are the same',
        isLong: kind === 'odradek',
        run: (scene) => eachKindLeads(scene, { first: 1, second: 2, lone: 3 }),
      },
    ],
  };
}

function fromSnapshots(kind: NodeKind): Scenario {
  return {
    name: `a controller that is ${kind} and has cut its log`,
    members: members([kind, other[kind]], ['controller', 'broker']),
    properties: frequentSnapshots,
    steps: [
      {
        name: 'fresh brokers of both kinds begin with its snapshot',
        isLong: true,
        run: (scene) => bootstrapped(scene, { controller: 1, fresh: { odradek: 11, apache: 12 } }),
      },
    ],
  };
}

function members(of: readonly NodeKind[], roles: readonly Roles[] = []): MemberSettings[] {
  return of.map((kind, at) => ({ id: at + 1, kind, roles: roles[at] ?? 'broker,controller' }));
}

async function runMixedCluster(score: Score, { only, all }: SuiteOptions): Promise<void> {
  const found = await java();
  if (!found.ok) return score.skip('mixed-cluster', found.missing);
  const texts = await writersAndText(score);
  if (texts === undefined) return;
  for (const play of scenarios) {
    const steps = play.steps.filter(
      ({ name, isLong = false }) =>
        (all || !isLong || !only.isEmpty) && only.matches(`${play.name}: ${name}`),
    );
    if (steps.length > 0) await perform(score, { ...play, steps }, texts);
  }
}

async function perform(score: Score, play: Scenario, texts: Texts): Promise<void> {
  await using cluster = await MixedCluster.start(play);
  await using operator = new Operator(cluster);
  await operator.brokers(cluster.brokerIds);
  for (const act of play.steps) {
    await score.check(`${play.name}: ${act.name}`, async () => {
      const said = await act.run({ cluster, operator }, texts);
      if (said !== undefined) score.say(said);
    });
  }
}

/** A Go client and one with librdkafka, if they are available. */
async function writersAndText(score: Score): Promise<Texts | undefined> {
  const writers: Peer[] = [];
  for (const peer of peers) {
    if (!['franz-go', 'confluent-kafka'].includes(peer.name)) continue;
    const found = await peer.prepare();
    if (found.ok) writers.push(peer);
    else score.skip(`mixed-cluster with ${peer.name}`, found.missing);
  }
  const [reader] = writers;
  if (reader === undefined) return undefined;
  return { corpus: writeCorpus(join(temporaryFolder('corpus'), 'text')), writers, reader };
}
