// npm's script `prepare`: compiles the package for `npm pack` and for `npm install git+URL`.
import { spawnSync } from 'node:child_process';
import { lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { withoutOuterOptions } from '../packages/cli/src/launch/npm.mjs';

const root = realpathSync(fileURLToPath(new URL('..', import.meta.url)));
const { env } = process;

if (isForPackage()) {
  undoGlobalLink();
  // Standard output is npm's, which prints the name of the tarball there.
  const { status } = spawnSync(process.execPath, ['scripts/setup.mjs', 'scripts/pack.ts'], {
    cwd: root,
    env: withoutOuterOptions(env),
    stdio: ['ignore', process.stderr, process.stderr],
  });
  process.exitCode = status ?? 1;
}

/** npm also runs this script after each installation in a checkout, which runs the sources. */
function isForPackage() {
  if (env.npm_command === 'pack' || env.npm_command === 'publish') return true;
  return realpathSync(env.npm_config_local_prefix ?? root) !== root;
}

/**
 * For a git URL, npm runs `npm install` in a temporary clone. Before npm 12 that inherits `--global`,
 * and replaces the package's empty folder by a link to the clone. npm would then unpack the package
 * through the link, delete the clone, and report success.
 *
 * Dependencies that npm unpacks meanwhile would be lost with the folder. So `package.json` has one
 * small entry in `bundleDependencies`: npm unpacks such a package before all others.
 */
function undoGlobalLink() {
  const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global';
  if (!isGlobal || !/[\\/]git-clone[^\\/]*$/.test(root)) return;
  const modules = process.platform === 'win32' ? 'node_modules' : 'lib/node_modules';
  const folder = join(env.npm_config_global_prefix, modules, env.npm_package_name);
  if (!lstatSync(folder, { throwIfNoEntry: false })?.isSymbolicLink()) return;
  unlinkSync(folder);
  mkdirSync(folder);
}
