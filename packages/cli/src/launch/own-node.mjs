// Finds or installs the Node that runs the command where the machine's is too old.
//
// It is not a dependency of the package: npm would put it on the path of all scripts of the user's
// project, and 200 MB on machines that do not need it.
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { npm } from './npm.mjs';
import { fail, NODE_NEEDED, NODE_OWN } from './runtime.mjs';

const { platform, arch, env } = process;
const PROGRAM = platform === 'win32' ? 'node.exe' : 'node';
const FOLDER = `node-${NODE_OWN}-${platform}-${arch}`;
const command = fileURLToPath(new URL('../../', import.meta.url));

/** The path of the program. Ends the process if there is none and none can be installed. */
export async function ownNode() {
  const ofCheckout = join(command, '../../node_modules/node/bin', PROGRAM);
  if (existsSync(join(command, 'src/dispatch.ts')) && existsSync(ofCheckout)) return ofCheckout;
  const { program, problem } = await installedNode((folder) =>
    console.error(
      `odradek: Node ${process.versions.node} is too old; installing Node ${NODE_OWN} in ${folder} (once) …`,
    ),
  );
  if (problem === undefined) return program;
  return fail(`cannot use Node ${NODE_OWN} (${problem}). Install Node ${NODE_NEEDED} or later.`);
}

/** Resolves with `program`, which has its `LICENSE` beside it, or with a `problem`. */
export async function installedNode(onInstalling) {
  // In the package it serves all users, and is removed with it. But a global one may belong to root.
  const cache = env.XDG_CACHE_HOME || env.LOCALAPPDATA || join(homedir(), '.cache');
  const places = [join(command, '.cache'), join(cache, 'odradek')];
  const found = places.map((place) => join(place, FOLDER, PROGRAM)).find(existsSync);
  if (found !== undefined) return { program: found };
  for (const place of places) {
    const draft = draftIn(place);
    if (draft === undefined) continue;
    const target = join(place, FOLDER);
    onInstalling?.(target);
    const problem = await install(draft, target);
    rmSync(draft, { recursive: true, force: true });
    return problem === undefined ? { program: join(target, PROGRAM) } : { problem };
  }
  return { problem: `neither ${places.join(' nor ')} is writable` };
}

/** A new folder, so that commands that start at the same time do not meet. */
function draftIn(place) {
  try {
    mkdirSync(place, { recursive: true });
    return mkdtempSync(join(place, 'installing-'));
  } catch {
    return undefined;
  }
}

/** Resolves with why it failed, or undefined. */
async function install(draft, target) {
  // The packages that the package `node` chooses from, with a script that npm may refuse to run.
  const prefix = platform === 'darwin' && arch === 'arm64' ? 'node-bin' : 'node';
  const name = `${prefix}-${platform === 'win32' ? 'win' : platform}-${arch}`;
  writeFileSync(join(draft, 'package.json'), '{"private":true}');
  const problem = await npm(draft, [
    'install',
    '--prefix=.',
    '--ignore-scripts',
    `${name}@${NODE_OWN}`,
  ]);
  if (problem !== undefined) return problem;
  const program = join(draft, 'node_modules', name, 'bin', PROGRAM);
  chmodSync(program, 0o755);
  const reason = whyNotRunning(program);
  if (reason !== undefined) return reason;
  const licence = join(program, '../../LICENSE');
  if (existsSync(licence)) renameSync(licence, join(program, '../LICENSE'));
  try {
    renameSync(dirname(program), target);
  } catch (error) {
    // Another command may have been faster.
    if (!existsSync(join(target, PROGRAM))) return error.message;
  }
  return undefined;
}

/** Undefined if this Node runs here. */
export function whyNotRunning(program) {
  const { error, status, stderr } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  if (status === 0) return undefined;
  // A program whose loader is missing is reported as missing itself.
  if (error?.code === 'ENOENT' && platform === 'linux') return 'it needs glibc';
  return `it does not run here: ${error?.message ?? stderr.trim().split('\n')[0]}`;
}
