/** Installs from a git repository of the files in this checkout, on a machine with Node 20. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { killGroup, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';
import { installFlags, type Machine, machineWithNode20, newProject, root } from './installs.ts';
import { runMainJob, untilStarted } from './main-job.ts';

/** npm installs all development tools and compiles before it installs the package. */
const TIMEOUT_MS = 1_200_000;

/** Each takes minutes, so the short run has only the one in which most can go wrong. */
export async function tryFromSources(score: Score, { isLong }: { isLong: boolean }): Promise<void> {
  const repository = await snapshot();
  const url = `git+${pathToFileURL(repository).href}`;
  // Node 20 comes with npm 10.
  const env = await machineWithNode20('10');
  const checks: Record<string, () => Promise<void>> = {
    'a global install from a git URL does the main job': () => tryGlobal(url, env),
  };
  if (isLong) {
    checks['a local install from a git URL does the main job, with npm 11'] = async () =>
      tryLocal(url, await machineWithNode20('11'));
    checks['npm start installs only what a node needs, and the next script the rest'] = () =>
      tryCheckout(repository, env);
  }
  await Promise.all(Object.entries(checks).map(([name, body]) => score.check(name, body)));
}

async function tryGlobal(url: string, env: Machine): Promise<void> {
  const prefix = temporaryFolder('global');
  const args = ['install', '--global', '--prefix', prefix, ...installFlags, url];
  await runOrThrow('npm', args, { cwd: newProject(), env, timeoutMs: TIMEOUT_MS });
  await runMainJob(join(prefix, 'bin/odradek'), env);
}

async function tryLocal(url: string, env: Machine): Promise<void> {
  const cwd = newProject();
  await runOrThrow('npm', ['install', ...installFlags, url], { cwd, env, timeoutMs: TIMEOUT_MS });
  await runMainJob(join(cwd, 'node_modules/.bin/odradek'), env);
  const program = "console.log(typeof require('odradek/client').Client)";
  assert.equal((await runOrThrow(process.execPath, ['-e', program], { cwd })).stdout, 'function\n');
}

async function tryCheckout(repository: string, env: Machine): Promise<void> {
  const cwd = temporaryFolder('checkout');
  await runOrThrow('git', ['clone', '--quiet', repository, cwd]);
  const logFile = join(cwd, 'start.log');
  const node = startInBackground('npm', ['start', '--', '--port', '0'], { cwd, env, logFile });
  await untilStarted(node, logFile).finally(() => killGroup(node, 'SIGKILL'));
  const tools = ['typescript', '@biomejs/biome', 'kafkajs', 'oidc-provider', '@duckdb/node-api'];
  const installed = (): string[] =>
    tools.filter((each) => existsSync(join(cwd, 'node_modules', each)));
  assert.deepEqual(installed(), [], readFileSync(logFile, 'utf8'));
  await runMainJob(join(cwd, 'bin/odradek'), env);
  await runOrThrow('npm', ['run', 'unit', '--', 'checksums'], { cwd, env, timeoutMs: TIMEOUT_MS });
  assert.deepEqual(installed(), tools);
  assert.equal((await runOrThrow('git', ['status', '--short'], { cwd })).stdout, '');
}

/** A repository with one commit, which includes changes that are not committed here. */
async function snapshot(): Promise<string> {
  const repository = temporaryFolder('repository');
  await runOrThrow('git', ['init', '--quiet', '--bare', repository]);
  const settings = ['user.name=test', 'user.email=test@localhost', 'commit.gpgsign=false'];
  const git = [
    `--git-dir=${repository}`,
    `--work-tree=${root}`,
    ...settings.flatMap((each) => ['-c', each]),
  ];
  await runOrThrow('git', [...git, 'add', '--all'], { cwd: root });
  await runOrThrow('git', [...git, 'commit', '--quiet', '--no-verify', '--message=snapshot'], {
    cwd: root,
  });
  return repository;
}
