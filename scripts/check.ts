/** Everything that needs no run of the code: format, lint, types, layers, exports, shape. */

import { availableParallelism } from 'node:os';
import { checkCompatibility } from './check-compatibility.ts';
import { checkComplexity } from './check-complexity.ts';
import { checkExports } from './check-exports.ts';
import { checkLayers } from './check-layers.ts';
import { checkLinks } from './check-links.ts';
import { checkShape } from './check-shape.ts';
import { staleDocs } from './docs.ts';
import { goEnvironment as env, run, step } from './run.ts';

/** Each checker of the compiler repeats much of the others' work, so it gets only the cores that the linter leaves. */
const CHECKERS = Math.min(4, Math.ceil(availableParallelism() / 2));

export async function check(): Promise<boolean> {
  const lint = () => run('oxlint', ['--type-aware', '--deny-warnings', '.'], { env, quiet: true });
  const results = await Promise.all([step('lint', lint), checkAllButLint()]);
  return results.every((ok) => ok);
}

async function checkAllButLint(): Promise<boolean> {
  const compile = (project: string) => () =>
    // Errors of declarations are found by `npm run pack`, which writes them.
    run('tsc', ['-p', project, '--checkers', `${CHECKERS}`, '--declaration', 'false'], { env });
  const results = [
    await step('format', () => run('biome', ['check', '--linter-enabled=false', '.'])),
    await step('types', compile('tsconfig.json')),
    await step('types of pure packages', compile('tsconfig.pure.json')),
    await step('types of web pages', compile('packages/console/web')),
    await step('layers', () => report(checkLayers())),
    await step('exports', () => report(checkExports())),
    await step('released names', async () => report(await checkCompatibility())),
    await step('shape', () => report(checkShape())),
    await step('exceptions of complexity', () => report(checkComplexity())),
    await step('links', () => report(checkLinks())),
    await step('generated docs', async () => report(await staleDocs())),
  ];
  return results.every((ok) => ok);
}

function report(problems: readonly string[]): Promise<number> {
  for (const problem of problems) console.error(problem);
  return Promise.resolve(problems.length > 0 ? 1 : 0);
}

if (import.meta.main) process.exitCode = (await check()) ? 0 : 1;
