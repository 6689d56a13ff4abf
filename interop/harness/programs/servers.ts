/** Finds other projects' servers, and runs them as processes that a check may kill and start again. */
import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import type { Selection } from '../selection.ts';
import type { Score } from '../suite.ts';
import { cacheFolder, fillOnce } from './cache.ts';
import { ended, killGroup, runOrThrow, startInBackground } from './command.ts';
import { type Found, INSTALL_TIMEOUT_MS } from './toolchains.ts';

export class NotInstalled extends Error {}

/** Runs the chosen parts of a suite. A part whose server is missing counts as not run. */
export async function runParts(
  score: Score,
  only: Selection,
  parts: Readonly<Record<string, (score: Score) => Promise<void>>>,
): Promise<void> {
  for (const [name, part] of Object.entries(parts)) {
    if (!only.has(name)) continue;
    try {
      await part(score);
    } catch (error) {
      if (error instanceof NotInstalled) score.skip(name, error.message);
      else score.fail(name, String(error));
    }
  }
}

export interface ServerProcess extends AsyncDisposable {
  pid(): number;
  /** `kill -9`, and a new start. */
  crash(whileDown?: () => Promise<unknown>): Promise<void>;
}

export async function startProcess(
  [program = '', ...args]: readonly string[],
  folder: string,
  probe: () => Promise<unknown>,
): Promise<ServerProcess> {
  const logFile = join(folder, 'server.log');
  const launch = (): ChildProcess => startInBackground(program, args, { logFile });
  let child = launch();
  const ready = () =>
    eventually(async () => {
      // PostgreSQL does not start before the children of a killed server have gone.
      if (child.exitCode !== null) child = launch();
      await probe();
    }).catch(async (error: unknown) => {
      await kill();
      throw new Error(
        `${program} has not started: ${error}\n${readFileSync(logFile, 'utf8').slice(-1500)}`,
      );
    });
  const kill = async (): Promise<void> => {
    killGroup(child, 'SIGKILL');
    await ended(child);
  };
  await ready();
  return {
    pid: () => child.pid ?? 0,
    async crash(whileDown) {
      await kill();
      await whileDown?.();
      child = launch();
      await ready();
    },
    [Symbol.asyncDispose]: kill,
  };
}

export function installed(name: string, ...more: readonly string[]): string {
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin', ...more];
  const path = folders.map((folder) => join(folder, name)).find(existsSync);
  if (path === undefined) throw new NotInstalled(`${name} is not installed`);
  return path;
}

/** The servers that Debian does not have, in the versions that the checks were written for. */
const condaPrograms = {
  mysqld: 'mysql-server=9.6',
  postgres: 'postgresql=18',
  mongod: 'mongodb=8.3',
  'docker-compose': 'docker-compose=5.5',
  weed: 'seaweedfs=4.18',
  minio: 'minio-server=2025.01.20',
  etcd: 'etcd=3.4',
  'kube-apiserver': 'kubernetes-server=1.34',
  'kube-controller-manager': 'kubernetes-server=1.34',
  'kube-scheduler': 'kubernetes-server=1.34',
  kubectl: 'kubernetes-client=1.34',
  helm: 'kubernetes-helm=4.2',
  'trino-server': 'trino-server=434',
  'python3.12': 'python=3.12',
} as const;

/** Installs the program into the cache once, and returns its path. */
export async function fromCondaForge(
  program: keyof typeof condaPrograms,
  cache = cacheFolder,
): Promise<string> {
  const spec = condaPrograms[program];
  const folder = cache(`conda-${spec.replace('=', '-')}`);
  const prefix = join(folder, 'env');
  await fillOnce(folder, async () => {
    // micromamba refuses a folder that an interrupted run has left.
    rmSync(prefix, { recursive: true, force: true });
    // With packages of its own, since two suites may run micromamba at the same time.
    const env = { CONDA_PKGS_DIRS: join(folder, 'packages') };
    const args = ['create', '-y', '-p', prefix, '--override-channels', '-c', 'conda-forge', spec];
    await runOrThrow(installed('micromamba'), args, { env, timeoutMs: INSTALL_TIMEOUT_MS });
  });
  return join(prefix, 'bin', program);
}

export function needed<Thing>(found: Found<Thing>): Thing {
  if (!found.ok) throw new NotInstalled(found.missing);
  return found.value;
}
