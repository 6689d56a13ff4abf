/** The runs of the simulation: a few fixed seeds for each change, and many others as proofs. */
import type { Part } from './part.ts';

const PROOF_SEED_COUNT = 1000;
/** Each takes about ten times as long as others. */
const VIEWS_SEED_COUNT = 100;

/** These take longer than the others. In pieces, they use all cores, and an interruption loses little. */
const SLOW_WORKLOADS = new Set(['connect', 'registry', 'streams', 'backup', 'links', 'sites']);
const PIECE_COUNT = 5;

const inClusters = (workload: string): string[] => ['--nodes', 'any', '--workload', workload];
const sitePairs = ['--workload', 'site-pairs', '--fault-ms', '10000'];
const sickNode = ['--workload', 'sick-node'];

const proofFlags: Readonly<Record<string, readonly string[]>> = {
  node: [],
  clusters: ['--nodes', 'any', '--fault-ms', '5000'],
  connect: inClusters('connect-workers'),
  registry: inClusters('schema-registries'),
  streams: inClusters('streams-versions'),
  operations: inClusters('operations'),
  compacted: inClusters('compacted-operations'),
  'two-disks': inClusters('two-disk-operations'),
  tiered: inClusters('tiered-operations'),
  backup: inClusters('backup-restore'),
  links: inClusters('cluster-links'),
  jobs: inClusters('jobs'),
  sites: [...inClusters('site-pairs'), '--fault-ms', '10000'],
  'sized-disks': ['--workload', 'sized-disks'],
  'sick-node': sickNode,
};

export const simulationParts: readonly Part[] = [
  simulation('first-seeds', seeds(1, 4)),
  // With a seed for each workload.
  simulation('past-failures', ['--found', '--once']),
  // Seed 1 takes longer.
  simulation('first-links', [...inClusters('cluster-links'), ...seeds(2, 2), '--once']),
  simulation('first-sites', [...sitePairs, ...seeds(1, 1), '--once']),
  simulation('first-sicknesses', [...sickNode, ...seeds(1, 4), '--once']),
];

export function simulationProofs(seed: number): Part[] {
  const few = eachOnce(seed, VIEWS_SEED_COUNT);
  return [
    // The 48 fixed seeds and the past failures run twice, and both runs must be the same.
    simulation('fixed-seeds', []),
    simulation('fixed-links', [...inClusters('cluster-links'), ...seeds(1, 8)]),
    simulation('fixed-sites', [...sitePairs, ...seeds(1, 2), '--once']),
    simulation('fixed-sicknesses', [...sickNode, ...seeds(1, 12), '--once']),
    ...Object.entries(proofFlags).flatMap(([name, flags]) => manySeeds(name, flags, seed)),
    simulation('views', [...few, ...inClusters('sql-views')]),
    simulation('views-sick', [...few, '--nodes', '3', '--workload', 'sql-views-sick']),
    year('twelve-days', ['--short']),
    year('year', ['--seed', `${seed}`]),
  ];
}

function manySeeds(name: string, flags: readonly string[], first: number): Part[] {
  if (!SLOW_WORKLOADS.has(name))
    return [simulation(name, [...eachOnce(first, PROOF_SEED_COUNT), ...flags])];
  const count = PROOF_SEED_COUNT / PIECE_COUNT;
  return Array.from({ length: PIECE_COUNT }, (_, index) =>
    simulation(`${name}/${index + 1}`, [...eachOnce(first + index * count, count), ...flags]),
  );
}

function eachOnce(first: number, count: number): string[] {
  return [...seeds(first, first + count - 1), '--once', '--no-shrink'];
}

function seeds(from: number, to: number): string[] {
  return ['--from', `${from}`, '--to', `${to}`];
}

function simulation(name: string, flags: readonly string[]): Part {
  return { name: `simulation/${name}`, args: ['sim/src/main.ts', ...flags], inputs: ['sim'] };
}

function year(name: string, flags: readonly string[]): Part {
  return { name: `simulation/${name}`, args: ['sim/year.ts', ...flags], inputs: ['sim'] };
}
