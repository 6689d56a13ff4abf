// Runs npm for an installation of our own, also from within another run of npm.
import { spawn } from 'node:child_process';

/**
 * npm hands its options to scripts in the environment. These are about the outer command, and would
 * make an inner one install elsewhere, or do nothing.
 */
const OUTER_OPTION =
  /^npm_config_(global|location|prefix|local_prefix|dry_run|json|omit|include|workspaces?|package_lock_only|allow_scripts|call|package)$/i;

export function withoutOuterOptions(env) {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !OUTER_OPTION.test(name)));
}

/** Resolves with why it failed, or undefined. npm's own errors go to standard error. */
export function npm(folder, words) {
  const args = [...words, '--no-audit', '--no-fund', '--loglevel=error'];
  const options = {
    cwd: folder,
    env: withoutOuterOptions(process.env),
    stdio: ['ignore', 'ignore', 'inherit'],
  };
  // On Windows npm is a batch file, which only a shell can run. No word here needs quotes.
  const child =
    process.platform === 'win32'
      ? spawn(['npm.cmd', ...args].join(' '), { ...options, shell: true })
      : spawn('npm', args, options);
  return new Promise((resolve) => {
    child.on('error', (error) =>
      resolve(error.code === 'ENOENT' ? 'npm was not found' : error.message),
    );
    child.on('exit', (status, signal) =>
      resolve(status === 0 ? undefined : `npm ended with ${signal || `status ${status}`}`),
    );
  });
}
