/**
 * `npm run proofs [-- NAME… --list --seed N]`: the tests that take too long for `.ci/run`, one
 * after the other. The output of each goes to a file.
 */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { run, testEnvironment } from './run.ts';

interface Proof {
  readonly name: string;
  readonly proves: string;
  /** The arguments of Node. */
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

interface Outcome {
  readonly type: 'passed' | 'failed' | 'not run';
  /** The checks that this machine cannot run, with the reasons. */
  readonly missing: readonly string[];
}

const USAGE = 'npm run proofs [-- NAME… --list --seed N]';
/** Beyond the seeds of `.ci/run`. */
const FIRST_SEED = 2000;
const SIMULATION_SEED_COUNT = 1000;
const PROGRAM_SEED_COUNT = 2000;
const PROPERTY_SEED_COUNT = 3;
const FAILURE_LINES_MAX = 20;

/** Reads the summary of `npm run interop`, which also fails if none of its checks can run. */
export function outcomeOf(code: number, output: string): Outcome {
  const missing = output.match(/(?<=^not run: ).*/gm) ?? [];
  if (code === 0) return { type: 'passed', missing };
  const isNotRun =
    missing.length > 0 && /^FAILED: no check could run\n0 passed, 1 failed$/m.test(output);
  return { type: isNotRun ? 'not run' : 'failed', missing };
}

function viewProof(seed: number): Proof {
  return {
    name: 'views',
    proves: "5,000 random views equal DuckDB's answers, and 300 more with kills and rebalances",
    args: ['--test', 'packages/sql/src/views/{equality,kills}.test.ts'],
    env: { ODRADEK_SEED: `${seed}`, ODRADEK_VIEW_CASES: '5000', ODRADEK_VIEW_ROUNDS: '15' },
  };
}

async function proofsFrom(seed: number): Promise<readonly Proof[]> {
  // Loading the suites loads all clients, which the unit test of this file does not need.
  const { suites } = await import('../interop/suites.ts');
  const seeds = ['--from', `${seed}`, '--to', `${seed + SIMULATION_SEED_COUNT - 1}`];
  const simulation = (name: string, of: string, ...flags: string[]): Proof => ({
    name,
    proves: `the simulation of ${of} passes with ${SIMULATION_SEED_COUNT} seeds`,
    args: ['sim/src/main.ts', ...seeds, '--once', '--no-shrink', ...flags],
  });
  const properties = Array.from({ length: PROPERTY_SEED_COUNT }, (_, index) => ({
    name: `properties-${index + 1}`,
    proves: `unit and property tests pass with ODRADEK_SEED=${seed + index}`,
    args: ['scripts/unit.ts'],
    env: { ODRADEK_SEED: `${seed + index}` },
  }));
  const interop = suites
    .filter(({ runsOnlyWhenNamed, runsInCi, hasLongRun }) =>
      [runsOnlyWhenNamed, runsInCi, hasLongRun].includes(true),
    )
    .map(({ name, proves }) => ({ name, proves, args: ['interop/main.ts', name, '--all'] }));
  return [
    ...properties,
    simulation('sim-node', 'one node'),
    simulation('sim-clusters', 'clusters', '--nodes', 'any', '--fault-ms', '5000'),
    simulation('sim-connect', 'Connect', '--nodes', 'any', '--workload', 'connect-workers'),
    simulation('sim-registry', 'registries', '--nodes', 'any', '--workload', 'schema-registries'),
    simulation('sim-streams', 'Streams', '--nodes', 'any', '--workload', 'streams-versions'),
    simulation('sim-operations', 'operations', '--nodes', 'any', '--workload', 'operations'),
    simulation(
      'sim-compacted',
      'compacted topics',
      '--nodes',
      'any',
      '--workload',
      'compacted-operations',
    ),
    simulation(
      'sim-two-disks',
      'two log directories',
      '--nodes',
      'any',
      '--workload',
      'two-disk-operations',
    ),
    simulation('sim-tiered', 'tiered storage', '--nodes', 'any', '--workload', 'tiered-operations'),
    simulation('sim-backup', 'backups', '--nodes', 'any', '--workload', 'backup-restore'),
    simulation('sim-links', 'cluster links', '--nodes', 'any', '--workload', 'cluster-links'),
    simulation('sim-sized-disks', 'moves between small disks', '--workload', 'sized-disks'),
    {
      name: 'consumer-programs',
      proves: `no consumer commits an unfinished record, in ${PROGRAM_SEED_COUNT} random programs of each kind`,
      args: ['--test', 'packages/client/src/**/programs.test.ts'],
      env: { ODRADEK_SEED: `${seed}`, ODRADEK_PROGRAM_SEEDS: `${PROGRAM_SEED_COUNT}` },
    },
    viewProof(seed),
    {
      name: 'sim-year',
      proves: 'in a simulated year, counters pass their limits, and memory and disks level off',
      args: ['sim/year.ts', '--seed', `${seed}`],
    },
    {
      name: 'examples',
      proves: 'each example passes on three nodes, with a node and its applications killed midway',
      args: ['examples/runner/main.ts', 'all', '--kills'],
    },
    ...interop,
  ];
}

async function runProofs(proofs: readonly Proof[]): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'odradek-proofs-'));
  const summary: string[] = [];
  const counts = { passed: 0, failed: 0, 'not run': 0 };
  for (const [index, { name, args, env }] of proofs.entries()) {
    const logFile = join(folder, `${name}.log`);
    console.log(`[${index + 1}/${proofs.length}] ${name}: node ${args.join(' ')} > ${logFile}`);
    const startMs = performance.now();
    const code = await run('node', args, { env: { ...testEnvironment, ...env }, logFile });
    const seconds = ((performance.now() - startMs) / 1000).toFixed(0);
    const output = readFileSync(logFile, 'utf8').trimEnd();
    const { type, missing } = outcomeOf(code, output);
    if (type === 'failed') console.log(output.split('\n').slice(-FAILURE_LINES_MAX).join('\n'));
    const lines = [`${name.padEnd(20)} ${type} (${seconds} s)`];
    lines.push(...missing.map((line) => `  not run: ${line}`));
    console.log(lines.join('\n'));
    summary.push(...lines);
    counts[type] += 1;
  }
  console.log(`\n${summary.join('\n')}`);
  console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts['not run']} not run`);
  return counts.failed === 0 && counts.passed > 0 ? 0 : 1;
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
      seed: { type: 'string', default: `${FIRST_SEED}` },
    },
  });
  if (!/^\d{1,9}$/.test(values.seed)) {
    console.error(`--seed takes a whole number of at most 9 digits, not ${values.seed}`);
    return 2;
  }
  const all = await proofsFrom(Number(values.seed));
  const unknown = positionals.filter((word) => !all.some(({ name }) => name === word));
  if (unknown.length > 0) {
    console.error(`no proof ${unknown.join(', ')}; npm run proofs -- --list names them`);
    return 2;
  }
  const chosen = all.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
  if (!values.list && !values.help) return runProofs(chosen);
  if (values.help) console.log(USAGE);
  for (const { name, proves } of chosen) console.log(`${name.padEnd(20)} ${proves}`);
  return 0;
}

if (import.meta.main) process.exit(await main());
