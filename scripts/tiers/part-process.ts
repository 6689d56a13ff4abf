/** Runs one part as a process, with its output in a file, and measures it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { environmentWith, root, testEnvironment } from '../run.ts';
import type { Figure } from './figures.ts';
import type { Part } from './part.ts';

export interface Outcome extends Figure {
  readonly type: 'passed' | 'failed' | 'not run';
  /** The checks that this machine cannot run, with the reasons. */
  readonly missing: readonly string[];
  readonly output: string;
}

/**
 * Node cannot ask for the processor time of a child, so a shell prints it to a descriptor of its own.
 * The trap keeps the shell alive until the part has dealt with a signal.
 */
const TIMED = 'trap : TERM; "$@" 3>&-; code=$?; times >&3; exit $code';
/** A part gets this long to stop its own servers. */
const STOP_MS_MAX = 10_000;
const hasShell = process.platform !== 'win32';
const running = new Set<ChildProcess>();
const stopped = new WeakSet<ChildProcess>();

export async function runPart(
  part: Part,
  { logFile, timeoutMs }: { readonly logFile: string; readonly timeoutMs: number | undefined },
): Promise<Outcome> {
  const startMs = performance.now();
  const child = start(part, logFile);
  running.add(child);
  const giveUp = (): void => {
    appendFileSync(logFile, `\nFAILED: stopped, since it had not ended after ${timeoutMs} ms\n`);
    stop(child);
  };
  const timer = timeoutMs === undefined ? undefined : setTimeout(giveUp, timeoutMs);
  const times = child.stdio[3] instanceof Readable ? text(child.stdio[3]) : '';
  const code = await new Promise<number>((resolve) => {
    child.once('error', (error) => {
      appendFileSync(logFile, `FAILED: cannot start it: ${error.message}\n`);
      resolve(127);
    });
    child.once('exit', (status) => resolve(stopped.has(child) ? 1 : (status ?? 1)));
  });
  clearTimeout(timer);
  running.delete(child);
  // What a part leaves behind would slow down those that follow.
  signal(child, 'SIGKILL');
  const output = readFileSync(logFile, 'utf8').trimEnd();
  const seconds = (performance.now() - startMs) / 1000;
  return { ...verdictOf(code, output), output, seconds, cpuSeconds: secondsIn(await times) };
}

export function stopAllParts(): void {
  for (const child of running) stop(child);
}

/** Reads the summary of `npm run interop`, which also fails if none of its checks can run. */
export function verdictOf(code: number, output: string): Pick<Outcome, 'type' | 'missing'> {
  const missing = output.match(/(?<=^not run: ).*/gm) ?? [];
  if (code === 0) return { type: 'passed', missing };
  const isNotRun =
    missing.length > 0 && /^FAILED: no check could run\n0 passed, 1 failed$/m.test(output);
  return { type: isNotRun ? 'not run' : 'failed', missing };
}

function start({ args, env }: Part, logFile: string): ChildProcess {
  mkdirSync(dirname(logFile), { recursive: true });
  closeSync(openSync(logFile, 'w'));
  const log = openSync(logFile, 'a');
  const options = { cwd: root, env: environmentWith({ ...testEnvironment, ...env }) };
  const child = hasShell
    ? spawn('sh', ['-c', TIMED, 'sh', process.execPath, ...args], {
        ...options,
        stdio: ['ignore', log, log, 'pipe'],
        detached: true,
      })
    : spawn(process.execPath, args, { ...options, stdio: ['ignore', log, log] });
  closeSync(log);
  return child;
}

function stop(child: ChildProcess): void {
  stopped.add(child);
  signal(child, 'SIGTERM');
  setTimeout(() => running.has(child) && signal(child, 'SIGKILL'), STOP_MS_MAX).unref();
}

function signal(child: ChildProcess, name: NodeJS.Signals): void {
  if (!hasShell || child.pid === undefined) return void child.kill(name);
  try {
    process.kill(-child.pid, name);
  } catch {
    // The process group has ended.
  }
}

/** Adds up what `times` prints, such as `0m1.50s 1m2.25s`. */
function secondsIn(times: string): number {
  return times
    .matchAll(/(\d+)m([\d.,]+)s/g)
    .reduce(
      (sum, [, minutes, rest = '']) => sum + 60 * Number(minutes) + Number(rest.replace(',', '.')),
      0,
    );
}
