/** Asks Git how the files differ from a commit. */
import { spawnSync } from 'node:child_process';
import { root } from '../run.ts';
import { refuse } from './command.ts';

/** These make the bundle, the packages and the archive. */
export const buildScripts: readonly string[] = [
  ...['setup.mjs', 'prepare.mjs', 'run.ts', 'bundle.ts', 'command-build.ts', 'sql-engine.ts'],
  ...['ascii-only.ts', 'console-files.ts', 'direct-builtins.ts', 'entries.ts', 'notices.ts'],
  ...['archive.ts', 'pack.ts', 'pack-client.ts', 'single-package.ts', 'stage-package.ts'],
];

/** What users run, as Git's pathspecs. Tests, pages and stored results change without it. */
const product = [
  ...['packages', 'bin', 'config', 'deploy', 'monitoring', 'examples', 'Dockerfile'],
  ...['package.json', 'package-lock.json', ...buildScripts.map((name) => `scripts/${name}`)],
  ...[':(exclude)*.test.ts', ':(exclude)*.md'],
];

/** Also new files, and both names of a moved one. */
export function changedSince(commit: string): string[] {
  const changed = git(
    'diff',
    '--name-only',
    '--no-renames',
    '-z',
    '--end-of-options',
    commit,
    '--',
  );
  const added = git('ls-files', '--others', '--exclude-standard', '-z');
  return (changed + added).split('\0').filter((file) => file !== '');
}

/** The commit that the files are from, or undefined if any differs from it. */
export function cleanCommit(): string | undefined {
  if (changedSince('HEAD').length > 0) return undefined;
  return git('rev-parse', '--short=8', 'HEAD').trim();
}

/** The last commit that has changed the product, or undefined if any of its files differs from that commit. */
export function productCommit(folder: string = root): string | undefined {
  if (git('-C', folder, 'status', '--porcelain', '--', ...product) !== '') return undefined;
  return git('-C', folder, 'log', '-1', '--abbrev=8', '--format=%h', '--', ...product).trim();
}

function git(...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  if (status === 0) return stdout;
  return refuse(`"git ${args.join(' ')}" has failed: ${error?.message ?? stderr.trim()}`);
}
