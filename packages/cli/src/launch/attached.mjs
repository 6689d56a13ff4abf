// Continues a command in another Node, so that signals and the exit status behave as with one process.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { fail } from './runtime.mjs';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];
const LOOK_MS = 500;
/** A signal to the process group arrives twice: directly, and passed on by the launcher. */
const ECHO_MS = 500;
const windows = process.platform === 'win32';

/** Resolves with the exit status, if this process is not replaced. */
export function continueWith(node, script, args) {
  // From Node 22.15 on.
  if (!windows && process.execve !== undefined) {
    process.execve(node, [node, script, ...args], process.env);
  }
  const env = { ...process.env, ODRADEK_LAUNCHER_PID: `${process.pid}` };
  return runAttached(node, [script, ...args], { env });
}

/** Runs a child with this process's input, output and signals. Resolves with its exit status. */
export function runAttached(program, args, options) {
  const child = spawn(program, args, { ...options, stdio: 'inherit' });
  // On Windows `kill` allows no orderly stop, and the console gives Ctrl-C to the child itself.
  for (const signal of SIGNALS) process.on(signal, () => windows || child.kill(signal));
  child.on('error', (error) => fail(`cannot run ${program}: ${error.message}`));
  return new Promise((resolve) => {
    child.on('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal]));
  });
}

/** For the child of `continueWith`: stops when the launcher is killed. */
export function followLauncher() {
  const launcher = Number(process.env.ODRADEK_LAUNCHER_PID);
  // This process's own children have another parent.
  delete process.env.ODRADEK_LAUNCHER_PID;
  const timer = setInterval(() => {
    if (process.ppid === launcher) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, LOOK_MS).unref();
  for (const signal of ['SIGINT', 'SIGTERM']) {
    // Without a listener, the second signal would end the command in the middle of its stop.
    const bear = () => setTimeout(() => process.off(signal, bear), ECHO_MS).unref();
    process.on(signal, bear);
  }
}
