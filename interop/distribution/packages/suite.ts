/**
 * The suite "packages": installs the output of `npm run pack` in empty folders outside of this
 * repository, without install scripts, and tests it with the oldest supported Node and ours: the
 * examples of guides and READMEs, and `round-trip.cjs`.
 *
 * The examples are compiled with TypeScript first, with the declarations of all packages. The other
 * ways to install are in `single-package.ts`, `client-alone.ts`, `from-sources.ts` and `archive.ts`.
 * The part `image` builds the container image from the same packages.
 */

import assert from 'node:assert/strict';
import { copyFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { startBroker } from '@odradek/broker';
import { until } from '@odradek/world/testing';
import { NODE_NEEDED } from '../../../packages/cli/src/launch/runtime.mjs';
import { listens } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { killGroup, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { runParts } from '../../harness/programs/servers.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { buildImage } from '../image/build.ts';
import { checkOwnDefaults } from '../image/own-defaults.ts';
import { tryArchive } from './archive.ts';
import { tryBundling } from './bundling.ts';
import { tryClientAlone } from './client-alone.ts';
import { tryFromSources } from './from-sources.ts';
import {
  entriesOf,
  installFlags,
  machineWithNode20,
  newProject,
  nodeOf,
  packageOf,
  patient,
  root,
} from './installs.ts';
import { runMainJob } from './main-job.ts';
import { tryOtherRuntimes } from './other-runtimes.ts';
import { trySinglePackage } from './single-package.ts';

const programs = import.meta.dirname;
/** Also checks declaration files. */
const strictly = (target = 'es2022') => ['--strict', '--skipLibCheck', 'false', '--target', target];

/** Optional peer dependencies of the client. */
const otherPackages = ['@opentelemetry/api@1', '@opentelemetry/sdk-trace@3', 'zod@4'];

const pagesOfOtherPackages = [
  'packages/broker/README.md',
  'docs/client/operations.md',
  ...['README', 'operators', 'patterns', 'queries', 'recipes'].map(
    (page) => `docs/streams/${page}.md`,
  ),
];

export const packages: Suite = {
  name: 'packages',
  proves:
    'a git URL, one tarball, the client alone, the archive and the separate packages install and work on Node 26, and the command starts from Node 20',
  inputs: ['packages/cli', 'docs', 'deploy', 'Dockerfile', '.dockerignore'],
  ciParts: ['single,client'],
  hasLongRun: true,
  run: examine,
};

/** A folder with the client and its optional peers, and one with all packages. */
interface Folders {
  readonly application: string;
  readonly everything: string;
}

async function examine(score: Score, { only, all: isLong }: SuiteOptions): Promise<void> {
  const parts = ['sources', 'single', 'client', 'separate', 'image', 'archive'].filter((part) =>
    only.has(part),
  );
  if (parts.includes('sources')) await tryFromSources(score, { isLong });
  if (parts.some((part) => ['single', 'separate', 'image'].includes(part))) {
    // Also makes the separate packages in `dist/`.
    const packed = temporaryFolder('tarball');
    await runOrThrow('npm', ['pack', '--loglevel=error', `--pack-destination=${packed}`], {
      ...patient,
      cwd: root,
    });
    const [tarball = ''] = globSync(join(packed, '*.tgz'));
    if (parts.includes('single')) await trySinglePackage(score, tarball, { isLong });
    if (parts.includes('separate')) await trySeparatePackages(score, { isLong });
    await runParts(score, only, { image: tryImage });
  }
  if (parts.includes('client')) await tryClientAlone(score);
  if (parts.includes('archive')) await tryArchive(score);
}

async function tryImage(score: Score): Promise<void> {
  const node = await packageOf('node', process.versions.node);
  const image = await buildImage({ dist: join(root, 'dist'), 'node_modules/node': node });
  await checkOwnDefaults(score, image);
}

async function trySeparatePackages(score: Score, { isLong }: { isLong: boolean }): Promise<void> {
  const client = 'odradek-{client,schemas,wire,world}-*.tgz';
  const application = await install(client, ['@types/node@26', 'typescript@5', ...otherPackages]);
  const everything = await install('*.tgz', ['@types/node@26', ...otherPackages]);
  const { guides, withServer } = examplesOfClientGuides();
  const examples = [...examplesOf('packages/client/README.md'), ...guides];
  await score.check('types of the client', () =>
    compile(application, [...examples, ...examplesOf('docs/schemas/serdes.md')]),
  );
  await score.check('types of the client for TypeScript 5 and CommonJS', async () => {
    const compiler = join(application, 'node_modules/typescript/bin/tsc');
    const flags = [...strictly(), '--module', 'commonjs', '--noEmit', 'entries.ts', 'types.ts'];
    await runOrThrow(process.execPath, [compiler, ...flags], { ...patient, cwd: application });
  });
  await score.check('types of all packages', () =>
    compile(everything, [...pagesOfOtherPackages.flatMap(examplesOf), ...withServer], 'es2024'),
  );
  await score.check('the command loads a streams application', () => tryStreams(everything));
  await tryBundling(score, application);

  const node24 = await nodeOf('24.12.0');
  const oldest = await nodeOf(`${NODE_NEEDED}.0.0`);
  // It first installs its own Node, and replaces its process by that.
  await score.check('the command on Node 24.12 does the main job', async () => {
    const machine = await machineWithNode20('10');
    const PATH = dirname(node24) + delimiter + machine['PATH'];
    await runMainJob(join(everything, 'node_modules/.bin/odradek'), { ...machine, PATH });
  });
  if (isLong) await tryOtherRuntimes(score, everything);
  await score.check(`the guides on Node ${NODE_NEEDED}.0`, async () => {
    for (const at of guides.keys()) {
      await using broker = await startBroker();
      const program = `compiled/example-${at + 1}.js`;
      await runOrThrow(oldest, [program, broker.bootstrapServers], { cwd: application });
    }
  });
  await score.check('an older Node prints the required version', async () => {
    const program = "import('@odradek/broker').catch(({ message }) => console.log(message))";
    const { stdout } = await runOrThrow(node24, ['-e', program], { cwd: everything });
    assert.match(stdout, /^@odradek\/broker needs Node 26, this is v24\.12\.0\. Install .*\n$/);
  });
  await score.check('a test in jest', async () => {
    // In Jest with its default settings, files are CommonJS.
    const folder = join(everything, 'in-jest');
    mkdirSync(folder);
    writeFileSync(join(folder, 'package.json'), '{"type":"commonjs"}');
    copyFileSync(join(programs, 'in-jest.test.cjs'), join(folder, 'orders.test.js'));
    const jest = join(await packageOf('jest', '30'), 'bin/jest.js');
    await runOrThrow(process.execPath, [jest, `--rootDir=${folder}`], { cwd: folder });
  });
  for (const [name, node] of Object.entries({
    [`Node ${NODE_NEEDED}.0`]: oldest,
    [`Node ${process.versions.node}`]: process.execPath,
  })) {
    await tryClient(score, { application, everything }, { name, node });
    await score.check(`a broker in a test on ${name}`, async () => {
      await runOrThrow(node, ['compiled/example-0.js'], { cwd: everything });
    });
  }
}

async function tryStreams(folder: string): Promise<void> {
  await using broker = await startBroker();
  const [code = ''] = examplesOf('docs/streams/README.md');
  writeFileSync(
    join(folder, 'app.ts'),
    `import '@odradek/streams/http';\n${code.replace('process.argv[2]', `'${broker.bootstrapServers}'`)}`,
  );
  const args = ['node_modules/.bin/odradek', 'streams', 'describe', 'app.ts'];
  const { stdout } = await runOrThrow(process.execPath, args, { cwd: folder });
  assert.match(stdout, /stores: \[counts\]/);
}

/** Runs programs with the client and a node started by `odradek start`. */
async function tryClient(
  score: Score,
  { application, everything }: Folders,
  on: { readonly name: string; readonly node: string },
): Promise<void> {
  const port = await freePort();
  const broker = startInBackground(
    join(everything, 'node_modules/.bin/odradek'),
    ['start', '--in-memory', '--port', `${port}`],
    {
      logFile: join(everything, 'broker.log'),
      env: { PATH: dirname(on.node) + delimiter + (process.env['PATH'] ?? '') },
    },
  );
  copyFileSync(join(programs, 'round-trip.cjs'), join(application, 'round-trip.cjs'));
  await score.check(`the client on ${on.name}`, async () => {
    // The examples expect a running node, and a busy machine may start them first.
    await until('the node listens', () => listens(port));
    for (const program of ['compiled/example-0.js', 'round-trip.cjs']) {
      await runOrThrow(on.node, [program, `localhost:${port}`], { cwd: application });
    }
  });
  killGroup(broker, 'SIGKILL');
}

/** Creates a folder, and installs the matching tarballs and other packages. */
async function install(pattern: string, others: readonly string[]): Promise<string> {
  const folder = newProject();
  const tarballs = globSync(join(root, 'dist', pattern));
  const args = ['install', ...installFlags, '--ignore-scripts', ...tarballs, ...others];
  await runOrThrow('npm', args, { ...patient, cwd: folder });
  return folder;
}

/**
 * Compiles each example to `compiled/example-N.js`, with an import of every entry of every package.
 */
async function compile(
  folder: string,
  examples: readonly string[],
  target?: string,
): Promise<void> {
  const entries = entriesOf(join(folder, 'node_modules/@odradek/*/package.json'));
  const imports = entries.map((entry, at) => `export * as entry${at} from '${entry}';\n`);
  writeFileSync(join(folder, 'entries.ts'), imports.join(''));
  copyFileSync(join(programs, 'types.ts'), join(folder, 'types.ts'));
  for (const [at, code] of examples.entries()) {
    writeFileSync(join(folder, `example-${at}.ts`), code);
  }
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  const flags = [...strictly(target), '--module', 'nodenext', '--outDir', 'compiled'];
  const files = globSync('*.ts', { cwd: folder });
  await runOrThrow(process.execPath, [compiler, ...flags, ...files], { ...patient, cwd: folder });
}

function examplesOfClientGuides(): Record<'guides' | 'withServer', readonly string[]> {
  const all = globSync('docs/client/*.md', {
    cwd: root,
    // These two need other packages than the client.
    exclude: ['**/from-kafkajs.md', '**/operations.md'],
  }).flatMap(examplesOf);
  const withServer = all.filter((code) => code.includes("'@odradek/server'"));
  return { guides: all.filter((code) => !withServer.includes(code)), withServer };
}

/** The programs in a page, which get the broker's address as an argument. */
function examplesOf(page: string): readonly string[] {
  const text = readFileSync(join(root, page), 'utf8');
  return Array.from(text.matchAll(/^```ts\n(.*?)^```$/gms), ([, code = '']) =>
    code.replaceAll("'localhost:9092'", "process.argv[2] ?? ''"),
  );
}
