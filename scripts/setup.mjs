// Installs what is missing, then runs a script of this repository with the Node that it pins:
//   node scripts/setup.mjs scripts/check.ts [arguments]
// Plain JavaScript without dependencies: any Node from 18 on runs it, and Node 12 can read it.
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { currentBundle } from '../packages/cli/src/bundle.mjs';
import { npm } from '../packages/cli/src/launch/npm.mjs';
import {
  fail,
  isRecentEnough,
  NODE_NEEDED,
  refuseUnsupported,
} from '../packages/cli/src/launch/runtime.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const lock = `${root}package-lock.json`;
const marker = `${root}node_modules/.package-lock.json`;
const pinned = `${root}node_modules/node/bin/node${process.platform === 'win32' ? '.exe' : ''}`;
const onPath = `${root}node_modules/.bin/node`;
/** These need no compiler, linter or other project's client, which are half of the download. */
const forNodes = ['packages/cli/src/main.mjs', 'scripts/bundle.ts'];
/** These need DuckDB too. Only the root depends on it, so that a node starts without that download. */
const forSql = ['scripts/sql-engine.ts', 'scripts/archive.ts'];
const runsTests = ['test', 'test-rest', 'affected', 'proofs'].map((name) => `scripts/${name}.ts`);

refuseUnsupported();
void setUp(process.argv[2], process.argv.slice(3));

async function setUp(script, args) {
  // The time of the installation counts against the budget of the tests.
  if (runsTests.includes(script)) process.env.ODRADEK_STARTED_MS ||= `${Date.now()}`;
  await install(script);
  const node = await workingNode();
  // What starts nodes starts them from a bundle; what only looks at sources need not wait for one.
  const startsNodes = !script.startsWith('scripts/') || runsTests.includes(script);
  if (startsNodes && currentBundle() === undefined) {
    const { status } = spawnSync(node, ['scripts/bundle.ts'], { cwd: root, stdio: 'inherit' });
    if (status !== 0) fail('the sources could not be bundled; the reason is above.');
  }
  const { runAttached } = await import('../packages/cli/src/launch/attached.mjs');
  process.exit(await runAttached(node, [script, ...args], { cwd: root }));
}

async function install(script) {
  const isCurrent =
    fs.existsSync(marker) && fs.statSync(marker).mtimeMs >= fs.statSync(lock).mtimeMs;
  const hasTools = fs.existsSync(`${root}node_modules/typescript`);
  const hasSql = fs.existsSync(`${root}node_modules/@duckdb/node-api`);
  // Tools that are there stay: npm would remove what it is told to omit.
  const needsTools = hasTools || ![...forNodes, ...forSql].includes(script);
  const needsSql = hasSql || forSql.includes(script);
  if (isCurrent && hasTools === needsTools && hasSql === needsSql) return;
  console.error(`odradek: installing ${needsTools ? 'all' : "a node's"} dependencies (once) …`);
  // Not `npm ci`: it refuses a lock file without addresses when it has packages of other systems.
  const problem = needsTools
    ? await npm(root, ['install', '--no-save', '--include=dev'])
    : await installForNodes(needsSql ? ['--include-workspace-root'] : []);
  if (problem !== undefined) fail(`cannot install the dependencies in ${root}: ${problem}.`);
}

/** The script of the package `node` would fetch the program only after all else: this is sooner. */
async function installForNodes(further) {
  const words = [
    'install',
    '--no-save',
    '--omit=dev',
    '--workspace=packages',
    '--workspace=scripts',
    ...further,
  ];
  // On Windows that script also decides how the program gets onto the path.
  if (process.platform === 'win32' || fs.existsSync(pinned)) return npm(root, words);
  const { installedNode } = await import('../packages/cli/src/launch/own-node.mjs');
  const [problem, { program }] = await Promise.all([
    npm(root, [...words, '--ignore-scripts']),
    installedNode(),
  ]);
  // Without the program, `workingNode` tries the script, and reports.
  if (problem !== undefined || program === undefined) return problem;
  for (const file of [pinned, onPath]) fs.mkdirSync(dirname(file), { recursive: true });
  try {
    fs.linkSync(program, pinned);
  } catch {
    // Another file system.
    fs.copyFileSync(program, pinned);
  }
  fs.rmSync(onPath, { force: true });
  fs.symlinkSync('../node/bin/node', onPath);
  return undefined;
}

/** The pinned Node, or this one where the pinned one cannot run, as with musl. */
async function workingNode() {
  const { whyNotRunning } = await import('../packages/cli/src/launch/own-node.mjs');
  // The package `node` brings the program by a script of its own: where npm runs none, this one is run alone.
  const problem =
    (fs.existsSync(pinned)
      ? undefined
      : await npm(root, ['rebuild', 'node', '--ignore-scripts=false'])) || whyNotRunning(pinned);
  if (problem === undefined) return pinned;
  // Else npm's scripts and `bin/odradek` would take it before the machine's.
  fs.rmSync(onPath, { force: true });
  const reason = `cannot use ${pinned} (${problem})`;
  if (!isRecentEnough()) fail(`${reason}. Install Node ${NODE_NEEDED} or later.`);
  console.error(`odradek: ${reason}; using Node ${process.versions.node}.`);
  return process.execPath;
}
