/** Runs commands to their end; each answers with its exit code. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { delimiter, join } from 'node:path';

export const root: string = join(import.meta.dirname, '..');

/** What Node has made of sources, for all that is started from here: half of the time of a short run. */
export const compileCache: Readonly<Record<string, string>> = {
  NODE_COMPILE_CACHE: join(root, 'node_modules/.cache/compiled'),
};

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** Its output is shown only when it fails. */
  readonly quiet?: boolean;
  /** With `quiet`, gets the output of a failure in place of standard error. */
  readonly onFailure?: (output: Buffer) => void;
  /** Its output goes to this file instead. */
  readonly logFile?: string;
}

export function run(
  command: string,
  parameters: readonly string[],
  {
    env,
    quiet = false,
    onFailure = (output) => process.stderr.write(output),
    logFile,
  }: RunOptions = {},
): Promise<number> {
  const log = logFile === undefined ? undefined : openSync(logFile, 'w');
  const output = log ?? (quiet ? 'pipe' : undefined);
  const child = spawn(command, parameters, {
    cwd: root,
    stdio: output === undefined ? 'inherit' : ['ignore', output, output],
    env: {
      ...process.env,
      PATH: `${join(root, 'node_modules/.bin')}${delimiter}${process.env['PATH'] ?? ''}`,
      ...env,
    },
  });
  if (log !== undefined) closeSync(log);
  const said: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (part) => said.push(part));
  return new Promise((resolve) => {
    child.on('error', (error) => {
      console.error(`${command}: ${error.message}`);
      resolve(127);
    });
    child.on('close', (code) => {
      if (code !== 0) onFailure(Buffer.concat(said));
      resolve(code ?? 1);
    });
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

/** Runs Node once for each list of arguments, all at the same time. */
export async function runTogether(runs: readonly (readonly string[])[]): Promise<number> {
  return Math.max(
    ...(await Promise.all(runs.map((args) => run('node', args, { env: compileCache })))),
  );
}

/** Prints how many steps have passed, and sets the exit code. */
export function summarize(steps: readonly boolean[]): void {
  const failed = steps.filter((ok) => !ok).length;
  console.log(`\n${steps.length - failed} passed, ${failed} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
}
