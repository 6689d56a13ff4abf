/** Finds the files that `.oxlintrc.json` exempts from the limit on complexity, although they meet it. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from './run.ts';

interface Rules {
  readonly rules: { readonly complexity?: 'off' | readonly unknown[] };
}

interface LintConfig extends Rules {
  readonly overrides: readonly (Rules & { readonly files: readonly string[] })[];
}

export function checkComplexity(): string[] {
  const config: LintConfig = JSON.parse(readFileSync(join(root, '.oxlintrc.json'), 'utf8'));
  const exceptions = config.overrides.flatMap(({ files, rules }) =>
    Array.isArray(rules.complexity) ? files : [],
  );
  const existing = exceptions.filter((file) => existsSync(join(root, file)));
  const tooComplex = filesBreaking({ complexity: config.rules.complexity ?? 'off' }, existing);
  return exceptions
    .filter((file) => !tooComplex.has(file))
    .map((file) => `${file} needs no higher limit on complexity: remove it from .oxlintrc.json`);
}

function filesBreaking(rules: Rules['rules'], files: readonly string[]): ReadonlySet<string> {
  if (files.length === 0) return new Set();
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-lint-'));
  const config = join(folder.path, 'config.json');
  writeFileSync(config, JSON.stringify({ categories: { correctness: 'off' }, rules }));
  const linter = join(root, 'node_modules/oxlint/bin/oxlint');
  const args = [linter, '--config', config, '--format', 'json', ...files];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });
  if (!stdout.startsWith('{')) throw new Error(`oxlint has failed: ${stdout}${stderr}`);
  const { diagnostics }: { diagnostics: readonly { filename: string }[] } = JSON.parse(stdout);
  return new Set(diagnostics.map(({ filename }) => filename.replaceAll('\\', '/')));
}

if (import.meta.main) {
  const problems = checkComplexity();
  for (const problem of problems) console.error(problem);
  process.exitCode = problems.length > 0 ? 1 : 0;
}
