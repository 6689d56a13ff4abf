/** When, where and with what code figures were measured. */
import { execFileSync } from 'node:child_process';
import { cpus, platform, totalmem } from 'node:os';
import { APACHE_VERSION } from '@odradek/interop';

export interface Origin {
  readonly at: string;
  /** Ends with `-dirty` if files were changed. */
  readonly commit: string;
  readonly node: string;
  readonly machine: { readonly cpu: string; readonly cores: number; readonly memoryGb: number };
  readonly platform: string;
  readonly apacheVersion: string;
}

export function currentOrigin(): Origin {
  const processors = cpus();
  return {
    at: new Date().toISOString(),
    commit: commit(),
    node: process.version,
    machine: {
      cpu: processors[0]?.model.trim() ?? 'unknown',
      cores: processors.length,
      memoryGb: Math.round(totalmem() / 2 ** 30),
    },
    platform: platform(),
    apacheVersion: APACHE_VERSION,
  };
}

/** The parts of one run differ only in their time. */
export function isSameRun(one: Origin, other: Origin): boolean {
  return JSON.stringify({ ...one, at: '' }) === JSON.stringify({ ...other, at: '' });
}

/** Results that an earlier part has stored do not make it dirty. */
function commit(): string {
  const git = (...args: string[]): string =>
    execFileSync('git', args, { cwd: import.meta.dirname, encoding: 'utf8' }).trim();
  try {
    const changed = git('diff', '--name-only', 'HEAD', '--', ':/', ':/!bench/*.jsonl');
    return git('describe', '--always', '--abbrev=10') + (changed === '' ? '' : '-dirty');
  } catch {
    return 'unknown';
  }
}
