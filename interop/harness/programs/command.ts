/**
 * Runs other programs, to their end or in the background.
 *
 * Every child process has its own process group, which is killed with it and at the end of this
 * process, so that no brokers or clients are left behind.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import type { Readable } from 'node:stream';

export interface CommandOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly stdinFile?: string;
  /** Writes standard output to this file instead of returning it. */
  readonly stdoutFile?: string;
  readonly timeoutMs?: number;
}

export interface CommandResult {
  /** The exit status; 124 after a timeout, as with timeout(1). */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

const TIMEOUT_MS_DEFAULT = 120_000;
const KEPT_CHARACTERS_MAX = 16 * 1024 * 1024;
const running: Set<ChildProcess> = new Set<ChildProcess>();

// Comes before the deletion of folders, which may take so long that this process is killed meanwhile.
process.prependListener('exit', () => {
  for (const child of running) killGroup(child, 'SIGKILL');
});
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  // The listener stays, since a second signal would otherwise end the process during its clean-up.
  process.on(signal, () => process.exit(signal === 'SIGINT' ? 130 : 143));
}

/** Runs a program to its end. Never rejects: a program that cannot be started has status 127. */
export async function run(
  command: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const stdin = options.stdinFile === undefined ? 'ignore' : openSync(options.stdinFile, 'r');
  const stdout = options.stdoutFile === undefined ? 'pipe' : openSync(options.stdoutFile, 'w');
  const child = watch(
    spawn(command, [...args], {
      cwd: options.cwd,
      env: environmentWith(options.env),
      stdio: [stdin, stdout, 'pipe'],
      detached: true,
    }),
  );
  if (typeof stdin === 'number') closeSync(stdin);
  if (typeof stdout === 'number') closeSync(stdout);

  const said = { stdout: new LastOutput(child.stdout), stderr: new LastOutput(child.stderr) };
  const { promise, resolve } = Promise.withResolvers<number>();
  const timeoutMs = options.timeoutMs ?? TIMEOUT_MS_DEFAULT;
  const timer = setTimeout(() => {
    said.stderr.add(`\nstopped: not done after ${timeoutMs} ms`);
    killGroup(child, 'SIGKILL');
    resolve(124);
  }, timeoutMs);
  child.once('error', (error) => {
    said.stderr.add(String(error));
    resolve(127);
  });
  child.once('close', (code) => resolve(code ?? 128));
  const status = await promise;
  clearTimeout(timer);
  running.delete(child);
  return { status, stdout: said.stdout.text, stderr: said.stderr.text };
}

/** A node takes variables that begin with `KAFKA_` for settings, so it gets none from the user's shell. */
function environmentWith(chosen: CommandOptions['env'] = {}): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('KAFKA_'));
  return { ...Object.fromEntries(inherited), ...chosen };
}

/** The end of a stream's output. */
class LastOutput {
  #parts: string[] = [];
  #length = 0;

  constructor(stream: Readable | null) {
    stream?.setEncoding('utf8').on('data', (part: string) => this.add(part));
  }

  add(part: string): void {
    this.#parts.push(part);
    this.#length += part.length;
    if (this.#length < 2 * KEPT_CHARACTERS_MAX) return;
    this.#parts = [this.text];
    this.#length = KEPT_CHARACTERS_MAX;
  }

  get text(): string {
    return this.#parts.join('').slice(-KEPT_CHARACTERS_MAX);
  }
}

/** Like `run`, but throws an error with the program's output if it fails. */
export async function runOrThrow(
  command: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const result = await run(command, args, options);
  if (result.status !== 0) {
    const said = (result.stderr + result.stdout).trim().slice(-2000);
    throw new Error(
      `${command} ${args.slice(0, 4).join(' ')} ended with ${result.status}: ${said}`,
    );
  }
  return result;
}

/** Starts a background process, and appends its output to `logFile`. */
export function startInBackground(
  command: string,
  args: readonly string[],
  options: Pick<CommandOptions, 'cwd' | 'env'> & { readonly logFile: string },
): ChildProcess {
  const log = openSync(options.logFile, 'a');
  const child = spawn(command, [...args], {
    cwd: options.cwd,
    env: environmentWith(options.env),
    stdio: ['ignore', log, log],
    detached: true,
  });
  closeSync(log);
  return watch(child);
}

/**
 * Starts a background process for communication over standard input and output. Its errors go to
 * `logFile`.
 */
export function startDialogue(
  command: string,
  args: readonly string[],
  logFile: string,
): ChildProcess {
  const log = openSync(logFile, 'a');
  const child = spawn(command, [...args], {
    env: environmentWith(),
    stdio: ['pipe', 'pipe', log],
    detached: true,
  });
  closeSync(log);
  return watch(child);
}

/** Sends a signal to a child and all of its descendants. */
export function killGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, signal);
  } catch {
    // The process group has ended.
  }
}

/** Kills what still runs. Only a child that was waited for counts in this process's processor time. */
export async function stopAll(): Promise<void> {
  await Promise.all(
    Array.from(running, (child) => {
      child.ref();
      killGroup(child, 'SIGKILL');
      return ended(child);
    }),
  );
}

/** Resolves with the exit status, also if the child has already ended. */
export function ended(child: ChildProcess): Promise<number> {
  if (child.exitCode !== null) return Promise.resolve(child.exitCode);
  if (child.signalCode !== null || child.pid === undefined) return Promise.resolve(128);
  const { promise, resolve } = Promise.withResolvers<number>();
  child.once('exit', (code) => resolve(code ?? 128));
  return promise;
}

function watch(child: ChildProcess): ChildProcess {
  running.add(child);
  // Uses the exit event, because a child that failed to start has no process to kill.
  child.once('exit', () => running.delete(child));
  child.on('error', () => running.delete(child));
  return child;
}
