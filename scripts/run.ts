/** Runs commands to their end; each answers with its exit code. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { delimiter, join } from 'node:path';

export const root: string = join(import.meta.dirname, '..');

/** The compiler and the linter are Go programs, which by default collect garbage far more often than they need to. */
export const goEnvironment: Readonly<Record<string, string>> = { GOGC: '400', GOMEMLIMIT: '2GiB' };

/** For tests, and all that they start. */
export const testEnvironment: Readonly<Record<string, string>> = {
  ...goEnvironment,
  // What Node has made of sources: half of the time of a short run.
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
  /** It gets the processor time that others leave. */
  readonly hasLowPriority?: boolean;
}

export function run(
  command: string,
  parameters: readonly string[],
  {
    env,
    quiet = false,
    onFailure = (output) => process.stderr.write(output),
    logFile,
    hasLowPriority = false,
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
  if (hasLowPriority && child.pid !== undefined)
    setPriority(child.pid, constants.priority.PRIORITY_LOW);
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
    ...(await Promise.all(runs.map((args) => run('node', args, { env: testEnvironment })))),
  );
}

/**
 * Like `runTogether`, but with low priority, for work that has no time limit. The returned function
 * waits for the end, and prints the output of failures only then, where nothing buries it.
 */
export function startInIdleTime(runs: readonly (readonly string[])[]): () => Promise<number> {
  const failures: Buffer[] = [];
  const onFailure = (output: Buffer): void => void failures.push(output);
  const options = { env: testEnvironment, quiet: true, hasLowPriority: true, onFailure };
  const running = Promise.all(runs.map((args) => run('node', args, options)));
  return async () => {
    const codes = await running;
    for (const output of failures) process.stderr.write(output);
    return Math.max(...codes);
  };
}

/** Prints how many steps have passed, and sets the exit code. */
export function summarize(steps: readonly boolean[]): void {
  const failed = steps.filter((ok) => !ok).length;
  console.log(`\n${steps.length - failed} passed, ${failed} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
}
