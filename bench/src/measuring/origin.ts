/** When, where and with what code figures were measured. */
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpus, platform, totalmem } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { APACHE_VERSION } from '@odradek/interop';
import { peerVersions } from './peers.ts';

export interface Origin {
  readonly at: string;
  readonly commit: string;
  readonly node: string;
  readonly machine: { readonly cpu: string; readonly cores: number; readonly memoryGb: number };
  readonly platform: string;
  readonly apacheVersion: string;
  /** The release of Java that runs Apache Kafka and the other peers, such as `25`. */
  readonly java: string;
  /** The version of each further program that is compared with Odradek, or that sends the load. */
  readonly peers: Readonly<Record<string, string>>;
}

const PRODUCT_PATHS = [':/packages', ':/bin', ':/package-lock.json'];

export function currentOrigin(): Origin {
  const processors = cpus();
  return {
    at: new Date().toISOString(),
    commit: git('rev-parse', '--short=10', 'HEAD').stdout.trim(),
    node: process.version,
    machine: {
      cpu: processors[0]?.model.trim() ?? 'unknown',
      cores: processors.length,
      memoryGb: Math.round(totalmem() / 2 ** 30),
    },
    platform: platform(),
    apacheVersion: APACHE_VERSION,
    java: javaRelease(),
    peers: peerVersions(),
  };
}

/** Whether further figures belong to a run. The benchmark and the manual may have changed since it began. */
export function continuesRun(origin: Origin): boolean {
  const now = { ...currentOrigin(), at: origin.at, commit: origin.commit };
  return isDeepStrictEqual(now, origin) && hasProductOf(origin.commit);
}

/** Whether the measured code in the working tree is that of a commit. */
export function hasProductOf(commit: string): boolean {
  return git('diff', '--quiet', commit, '--', ...PRODUCT_PATHS).status === 0;
}

function javaRelease(): string {
  const { stdout } = spawnSync('java', ['--version'], { encoding: 'utf8' });
  return /^\S+ (\d+)/.exec(stdout ?? '')?.[1] ?? 'unknown';
}

function git(...args: readonly string[]): SpawnSyncReturns<string> {
  return spawnSync('git', args, { cwd: import.meta.dirname, encoding: 'utf8' });
}
