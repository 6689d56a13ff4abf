/** The checks that need no run of the code. */
import type { Part } from './part.ts';

const LINTER = 'node_modules/oxlint/bin/oxlint';
const FORMATTER = 'node_modules/@biomejs/biome/bin/biome';
const COMPILER = 'node_modules/typescript/bin/tsc';

/** Each checker repeats much of the others' work. Errors of declarations are found by `npm run pack`. */
const compile = (project: string): string[] => [
  ...[COMPILER, '-p', project],
  ...['--checkers', '1', '--declaration', 'false'],
];

const checks: Readonly<Record<string, readonly string[]>> = {
  lint: [LINTER, '--type-aware', '--deny-warnings', '.'],
  format: [FORMATTER, 'check', '--linter-enabled=false', '.'],
  types: compile('tsconfig.json'),
  'types-of-pure-packages': compile('tsconfig.pure.json'),
  'types-of-web-pages': compile('packages/console/web'),
  layers: ['scripts/check-layers.ts'],
  exports: ['scripts/check-exports.ts'],
  'released-names': ['scripts/check-compatibility.ts'],
  shape: ['scripts/check-shape.ts'],
  complexity: ['scripts/check-complexity.ts'],
  links: ['scripts/check-links.ts'],
  'generated-docs': ['scripts/docs.ts', '--check'],
};

export const staticParts: readonly Part[] = Object.entries(checks).map(([name, args]) => ({
  name: `check/${name}`,
  args,
  // The linter has no flag for this: it starts a checker for each thread of Go.
  env: name === 'lint' ? { GOMAXPROCS: '1' } : {},
  inputs: 'everything',
}));
