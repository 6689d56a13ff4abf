/** Which parts each of the three tiers has, and its budget on two cores. */
import { loadSuite, loadSuites } from '../../interop/suites.ts';
import { interopParts, interopProofs } from './interop-parts.ts';
import type { Part } from './part.ts';
import { simulationParts, simulationProofs } from './simulation-parts.ts';
import { staticParts } from './static-parts.ts';
import { unitParts } from './unit-parts.ts';

/** On a fresh clone with empty caches. */
export const TEST_BUDGET_MINUTES = 4;
/** For all of `.ci/run`, downloads aside. */
export const CI_BUDGET_MINUTES = 35;
/** Beyond the seeds of `.ci/run`. */
export const FIRST_PROOF_SEED = 2000;

const PROPERTY_SEED_COUNT = 3;
const MUTATED_AREAS = ['replication', 'transactions', 'view-operators', 'iceberg-table'];

/** These need only Node, and no root. */
export const forNewcomers: readonly string[] = [
  'unit/packages/cli/src/tutorial',
  'unit/packages/log',
  'unit/packages/machines',
  'unit/packages/raft',
  'unit/packages/wire',
  'simulation/first-seeds',
  'suite/smoke:kafkajs,kafkajs-entry,platformatic',
];

/** Loads only the one suite that it needs. */
export async function testParts(): Promise<Part[]> {
  const parts = [...unitParts(), ...simulationParts, ...interopParts(await loadSuite('smoke'))];
  return parts.filter(({ name }) => forNewcomers.includes(name));
}

/** All of `.ci/run`, with the parts of `npm test`. */
export async function ciParts(): Promise<Part[]> {
  const suites = await loadSuites();
  return [...staticParts, ...unitParts(), ...simulationParts, ...suites.flatMap(interopParts)];
}

export async function proofParts(seed: number): Promise<Part[]> {
  const proof = (name: string, args: readonly string[], env = {}): Part => ({
    name,
    args,
    env: { ODRADEK_SEED: `${seed}`, ODRADEK_LONG: '1', ...env },
    inputs: 'everything',
  });
  const units = unitParts();
  return [
    // These are also further runs of each test under load.
    ...Array.from({ length: PROPERTY_SEED_COUNT }).flatMap((_, index) =>
      units.map(({ name, args, env }) =>
        proof(`properties-${index + 1}/${name}`, args, { ...env, ODRADEK_SEED: `${seed + index}` }),
      ),
    ),
    ...simulationProofs(seed),
    proof('consumer-programs', ['--test', 'packages/client/src/**/programs.test.ts'], {
      ODRADEK_PROGRAM_SEEDS: '2000',
    }),
    proof('views', ['--test', 'packages/sql/src/views/{equality,kills}.test.ts'], {
      ODRADEK_VIEW_CASES: '5000',
      ODRADEK_VIEW_ROUNDS: '15',
    }),
    proof('examples', ['examples/runner/main.ts', 'all', '--kills']),
    ...MUTATED_AREAS.map(
      (area): Part => ({
        name: `mutation/${area}`,
        args: ['scripts/mutation/main.ts', area],
        inputs: 'everything',
      }),
    ),
    ...(await loadSuites()).flatMap(interopProofs),
  ];
}
