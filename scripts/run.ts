/** Runs commands to their end; each answers with its exit code. */
import { spawn } from 'node:child_process';
import { delimiter, join } from 'node:path';

export const root: string = join(import.meta.dirname, '..');

/** For checks and tests, and all that they start. */
export const testEnvironment: Readonly<Record<string, string>> = {
  // The compiler and the linter are Go programs, which by default collect garbage far more often than they need to.
  GOGC: '400',
  GOMEMLIMIT: '2GiB',
  // What Node has made of sources: half of the time of a short run.
  NODE_COMPILE_CACHE: join(root, 'node_modules/.cache/compiled'),
};

/** This process's environment, with the pinned Node and the repository's tools on the path. */
export function environmentWith(further: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
  const PATH = `${join(root, 'node_modules/.bin')}${delimiter}${process.env['PATH'] ?? ''}`;
  return { ...process.env, PATH, ...further };
}

export function run(command: string, parameters: readonly string[]): Promise<number> {
  const child = spawn(command, parameters, {
    cwd: root,
    stdio: 'inherit',
    env: environmentWith({}),
  });
  return new Promise((resolve) => {
    child.on('error', (error) => {
      console.error(`${command}: ${error.message}`);
      resolve(127);
    });
    child.on('close', (code) => resolve(code ?? 1));
  });
}

/** A step of a longer command, with its name and its time on a line of its own. */
export async function step(name: string, work: () => Promise<number>): Promise<boolean> {
  const began = performance.now();
  console.log(`\n── ${name}`);
  const code = await work();
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  console.log(`── ${name}: ${code === 0 ? 'ok' : 'FAILED'} (${seconds} s)`);
  return code === 0;
}
