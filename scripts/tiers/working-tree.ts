/** Asks Git how the files differ from a commit. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../run.ts';
import { refuse } from './command.ts';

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

/** Changes with any file that Git does not ignore. */
export function sourcesDigest(): string {
  const hash = createHash('sha256').update(git('rev-parse', 'HEAD^{tree}'));
  for (const file of changedSince('HEAD')) {
    const path = join(root, file);
    hash.update(file).update(existsSync(path) ? readFileSync(path) : '');
  }
  return hash.digest('hex').slice(0, 12);
}

function git(...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  if (status === 0) return stdout;
  return refuse(`"git ${args.join(' ')}" has failed: ${error?.message ?? stderr.trim()}`);
}
