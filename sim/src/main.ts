/**
 * The command `npm run sim`. By default, it runs fixed seeds and past failures. `-- --seed N
 * [--trace]` runs one seed, `-- --from A --to B` several, and `--workload NAME` only one workload.
 *
 * It starts Node again with a guard and without permissions, so that the simulation cannot use
 * files, sockets or the time of the real machine.
 */
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import type { AnyWorkload } from './explore.ts';
import { Explorer, type ExplorerOptions, type FurtherRun } from './explorer.ts';
import { CLUSTER_FAULTS, LINK_FAULTS } from './faults/faults.ts';
import { foundCases } from './found.ts';
import { isFromKilledProcess } from './machine/dead.ts';
import {
  compactedOperations,
  operations,
  tieredOperations,
  twoDiskOperations,
} from './operations/trial.ts';
import { drawnShape, type Shape } from './shapes.ts';
import { sickNode } from './sickness/trial.ts';
import { sizedDisks } from './sized-disks/trial.ts';
import { furtherWorkloads, workloads } from './workloads/all.ts';

const { argv, execArgv, execPath, permission } = globalThis.process;

/** The seeds of a run without options, in addition to past failures (`found.ts`). */
const FIXED = { from: 1, to: 48 };
/** And one seed for each workload with three nodes. */
const FIXED_CLUSTERS: readonly FurtherRun[] = [...workloads, ...furtherWorkloads].map(
  (workload, index) => ({
    seed: 1001 + index,
    workload,
    shape: { nodeCount: 3, faultMs: 4000 },
  }),
);
const FIXED_TIERED: readonly FurtherRun[] = [1, 2, 3, 4].map((seed) => ({
  seed,
  workload: tieredOperations,
  shape: { nodeCount: 3 },
}));
const FIXED_SIZED: readonly FurtherRun[] = [1, 2, 3, 4, 5, 6].map((seed) => ({
  seed,
  workload: sizedDisks,
  shape: { nodeCount: 3 },
}));

/** With at most `seedCount` seeds of each workload. */
function fixedRuns(seedCount: number | undefined): FurtherRun[] {
  return [
    ...FIXED_CLUSTERS,
    ...FIXED_TIERED.slice(0, seedCount),
    ...FIXED_SIZED.slice(0, seedCount),
  ];
}

/** All but `workloads` only run by name, so that each seed keeps its workload. */
const NAMED: readonly AnyWorkload[] = [
  ...workloads,
  ...furtherWorkloads,
  operations,
  compactedOperations,
  twoDiskOperations,
  tieredOperations,
  sizedDisks,
  sickNode,
];

const USAGE = `npm run sim [-- OPTIONS]
  --seed N           runs one seed twice, and compares the two runs
  --trace            prints all events; runs each seed once
  --from A --to B    runs a range of seeds
  --found            runs past failures, and each workload with three nodes
  --workload NAME    ${NAMED.map(({ name }) => name).join(', ')}
  --nodes N          the number of nodes (default: 1); any: each seed chooses
  --controllers N    the number of dedicated controllers
  --fault-ms N       the duration of faults (default: 20000; operations: 6000)
  --faults A,B       plans only these types of faults, such as empty-disk,kill
  --once             runs each seed once
  --no-shrink        does not search for the minimal faults of a failure
  --probes           prints how often each rare event happened
  --marks            runs seeds of all workloads once, and reports the marks that none reaches`;

function playGuarded(): void {
  const guard = join(dirname(import.meta.dirname), 'guard.ts');
  const flags = ['--permission', '--allow-fs-read=*', '--allow-addons', '--import', guard];
  const quiet = '--disable-warning=SecurityWarning';
  globalThis.process.execve?.(execPath, [
    execPath,
    ...execArgv,
    ...flags,
    quiet,
    import.meta.filename,
    ...argv.slice(2),
  ]);
}

function optionsFrom(args: readonly string[]): ExplorerOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      seed: { type: 'string' },
      from: { type: 'string' },
      to: { type: 'string' },
      found: { type: 'boolean', default: false },
      workload: { type: 'string' },
      nodes: { type: 'string' },
      controllers: { type: 'string' },
      'fault-ms': { type: 'string' },
      faults: { type: 'string' },
      // The earlier name.
      'harm-ms': { type: 'string' },
      once: { type: 'boolean', default: false },
      'no-shrink': { type: 'boolean', default: false },
      trace: { type: 'boolean', default: false },
      probes: { type: 'boolean', default: false },
      marks: { type: 'boolean', default: false },
    },
  });
  const from = numberOf(values.seed ?? values.from) ?? FIXED.from;
  const to = values.found ? 0 : (numberOf(values.seed ?? values.to) ?? Math.max(from, FIXED.to));
  const { workload, trace, probes } = values;
  // Without a choice, marks are looked for in every workload, with three nodes.
  const isSurvey = values.marks && workload === undefined;
  const all = isSurvey ? NAMED : workloads;
  const known = workload === undefined ? all : NAMED.filter(({ name }) => name === workload);
  if (known.length === 0) throw new TypeError(`no workload ${workload}`);
  const isFixed = [
    values.seed,
    values.from,
    values.to,
    values.nodes,
    values.faults,
    workload,
  ].every((each) => each === undefined);
  // Past failures have their own seeds, workloads and clusters.
  if (values.found && !isFixed)
    throw new TypeError('--found chooses no seeds, workload, nodes or faults');
  const cases = isFixed ? foundCases : [];
  const print = (line: string): void => console.log(line);
  const shapeOf = shapesFrom(isSurvey ? { nodes: '3', 'fault-ms': '5000', ...values } : values);
  const chosen =
    values.faults === undefined ? {} : { faultTypes: faultTypesFrom(values.faults, known) };
  return {
    from,
    to,
    workloads: known,
    further: isFixed ? fixedRuns(values.found ? 1 : undefined) : [],
    cases,
    shapeOf: (seed) => ({ ...shapeOf(seed), ...chosen }),
    once: values.once || values.marks,
    shrink: !values['no-shrink'],
    trace,
    probes,
    marks: values.marks,
    keepsMarks: isFixed,
    print,
  };
}

function shapesFrom(values: {
  readonly nodes?: string | undefined;
  readonly controllers?: string | undefined;
  readonly 'fault-ms'?: string | undefined;
  readonly 'harm-ms'?: string | undefined;
}): (seed: number) => Shape {
  const faultMs = numberOf(values['fault-ms'] ?? values['harm-ms']);
  const fault = faultMs === undefined ? {} : { faultMs };
  if (values.nodes === 'any') return (seed) => ({ ...drawnShape(seed), ...fault });
  const nodeCount = numberOf(values.nodes) ?? 1;
  const controllerCount = numberOf(values.controllers) ?? 0;
  return () => ({ nodeCount, controllerCount, ...fault });
}

function faultTypesFrom(text: string, chosen: readonly AnyWorkload[]): readonly string[] {
  const known = new Set<string>(
    chosen.flatMap((each) =>
      'begin' in each ? [...each.faults, ...CLUSTER_FAULTS, ...LINK_FAULTS] : each.faults,
    ),
  );
  const types = text.replaceAll('-', ' ').split(',');
  const unknown = types.find((type) => !known.has(type));
  if (unknown === undefined) return types;
  throw new TypeError(
    `no fault "${unknown}"; choose from ${[...known].join().replaceAll(' ', '-')}`,
  );
}

function numberOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const number = Number(text);
  if (!Number.isSafeInteger(number) || number < 0) throw new TypeError(`not a seed: ${text}`);
  return number;
}

async function play(): Promise<void> {
  const explorer = new Explorer(optionsFrom(argv.slice(2)));
  globalThis.process.on('unhandledRejection', (reason) => {
    if (!isFromKilledProcess(reason)) explorer.escaped(reason);
  });
  const failureCount = await explorer.run();
  globalThis.process.exitCode = failureCount === 0 ? 0 : 1;
}

if (permission === undefined) playGuarded();
try {
  await play();
} catch (error) {
  if (!(error instanceof TypeError)) throw error;
  console.error(`${error.message}\n${USAGE}`);
  globalThis.process.exitCode = 2;
}
