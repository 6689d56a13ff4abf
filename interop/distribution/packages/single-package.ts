/** Installs the tarball of `npm pack` on a machine with Node 20, under its name and as `kafkajs`. */
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startBroker } from '@odradek/broker';
import { eventually } from '@odradek/world/testing';
import { killGroup, run, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';
import { bundleAndRun } from './bundling.ts';
import {
  entriesOf,
  installFlags,
  type Machine,
  machineWithNode20,
  newProject,
  packageOf,
  patient,
  root,
} from './installs.ts';
import { runMainJob, untilStarted } from './main-job.ts';

const nest = ['common', 'core', 'microservices'].map((name) => `@nestjs/${name}@11`);

export async function trySinglePackage(
  score: Score,
  tarball: string,
  { isLong }: { isLong: boolean },
): Promise<void> {
  const env = await machineWithNode20('10');
  const cwd = newProject();
  const wanted = [
    tarball,
    `kafkajs@file:${tarball}`,
    ...nest,
    '@types/node@26',
    '@opentelemetry/api@1',
  ];
  await runOrThrow('npm', ['install', ...installFlags, '--ignore-scripts', ...wanted], {
    ...patient,
    cwd,
    env,
  });
  const command = join(cwd, 'node_modules/.bin/odradek');
  await score.check('the single tarball does the main job on Node 20', async () => {
    await runMainJob(command, env);
    assert.ok(
      !existsSync(join(cwd, 'node_modules/.bin/node')),
      "the project's scripts keep their Node",
    );
  });
  await score.check('its node stops in order when the launcher is killed', () =>
    tryKilledLauncher(command, cwd, env),
  );
  await score.check('its libraries load, with types', () => tryLibraries(cwd, { isLong }));
  await score.check('its libraries name the Node that they need', async () => {
    const { status, stderr } = await run(
      'node',
      ['--input-type=module', '-e', "import 'odradek/client'"],
      { cwd, env },
    );
    assert.equal(status, 1);
    assert.match(stderr, /needs Node 26, this is v20\.20\.2\. Install a later one/);
    assert.doesNotMatch(stderr, /^ +at /m);
  });
  await score.check('its client runs in a bundle', () => {
    writeFileSync(join(cwd, 'bundled.js'), withSingleNames('bundled.mjs'));
    return bundleAndRun(join(cwd, 'bundled.js'), []);
  });
  await score.check("NestJS's Kafka transport works with it as kafkajs", async () => {
    await using broker = await startBroker();
    copyFileSync(join(import.meta.dirname, 'nest.cjs'), join(cwd, 'nest.cjs'));
    await runOrThrow(process.execPath, ['nest.cjs', broker.bootstrapServers], { cwd });
  });
}

async function tryKilledLauncher(command: string, cwd: string, env: Machine): Promise<void> {
  const logFile = join(cwd, 'killed.log');
  const launcher = startInBackground(command, ['start', '--port', '0'], { cwd, env, logFile });
  try {
    await untilStarted(launcher, logFile);
    launcher.kill('SIGKILL');
    await eventually(() => assert.match(readFileSync(logFile, 'utf8'), /INFO.* stopped/));
  } finally {
    killGroup(launcher, 'SIGKILL');
  }
}

async function tryLibraries(cwd: string, { isLong }: { isLong: boolean }): Promise<void> {
  const names = entriesOf(join(root, 'dist/*/package.json')).map((name) => name.slice('@'.length));
  assert.ok(names.includes('odradek/client/kafkajs'));
  const imports = ['odradek', ...names].map(
    (name, at) => `export * as entry${at} from '${name}';\n`,
  );
  writeFileSync(join(cwd, 'entries.ts'), imports.join(''));
  writeFileSync(join(cwd, 'types.ts'), withSingleNames('types.ts'));
  const flags = [
    '--strict',
    '--skipLibCheck',
    'false',
    '--target',
    'es2022',
    '--noEmit',
    'entries.ts',
    'types.ts',
  ];
  const compilers = new Map([[join(root, 'node_modules/typescript'), 'nodenext']]);
  if (isLong) compilers.set(await packageOf('typescript', '5'), 'commonjs');
  for (const [typescript, module] of compilers) {
    await runOrThrow(
      process.execPath,
      [join(typescript, 'bin/tsc'), '--esModuleInterop', '--module', module, ...flags],
      { ...patient, cwd },
    );
  }
  // The others are the scripts of threads and processes, which run when they are loaded.
  const loadable = names.filter((name) => !/-(process|thread)$/.test(name));
  const program = `for (const name of ${JSON.stringify(loadable)}) require(name);`;
  await runOrThrow(process.execPath, ['-e', program], { cwd });
  writeFileSync(join(cwd, 'orders.test.cjs'), withSingleNames('in-jest.test.cjs'));
  const jest = join(await packageOf('jest', '30'), 'bin/jest.js');
  await runOrThrow(process.execPath, [jest, `--rootDir=${cwd}`], { cwd });
}

/** A program of this folder, as a user of the single package writes it. */
function withSingleNames(file: string): string {
  return readFileSync(join(import.meta.dirname, file), 'utf8').replaceAll('@odradek/', 'odradek/');
}
