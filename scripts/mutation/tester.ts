/** Keeps a worker process, and replaces it when a mutant has ended or spoiled it. */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { root } from '../run.ts';
import { CPU_LIMIT_MARK, type Request, type Response, type Setup } from './worker/protocol.ts';

const ERROR_LENGTH_MAX = 8000;
const HEAP_MEGABYTES_MAX = 1536;

export class Tester {
  readonly #setup: Setup;
  readonly #env: Readonly<Record<string, string>>;
  #child: ChildProcess | undefined;
  #errorText = '';
  #childCpuMs = 0;
  #cpuMs = 0;

  constructor(setup: Setup, env: Readonly<Record<string, string>>) {
    this.#setup = setup;
    this.#env = env;
  }

  /** Of all its processes, without what one that crashed has used since its last response. */
  get cpuMs(): number {
    return this.#cpuMs;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /** One at a time. */
  async ask(request: Request): Promise<Response> {
    const setup = this.#child === undefined ? this.#setup : undefined;
    const child = this.#child ?? this.#start();
    const { promise, resolve } = Promise.withResolvers<Response>();
    const onEnd = (): void => resolve(this.#responseOfEnd());
    child.once('message', resolve).once('close', onEnd);
    // If the process has ended, `close` follows.
    child.send({ setup, request }, () => {});
    const response = await promise;
    child.off('close', onEnd);
    this.#cpuMs += response.cpuMs - this.#childCpuMs;
    this.#childCpuMs = response.cpuMs;
    if (response.isSpent) this.stop();
    return response;
  }

  /** The next request starts a new process. */
  stop(): void {
    if (this.#child !== undefined) killGroup(this.#child);
    this.#child = undefined;
  }

  #start(): ChildProcess {
    const child = fork(join(import.meta.dirname, 'worker/main.ts'), {
      cwd: root,
      env: { ...process.env, ...this.#env },
      execArgv: [`--max-old-space-size=${HEAP_MEGABYTES_MAX}`, '--no-warnings'],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
      // Its own group, so that the processes that tests start end with it.
      detached: true,
    });
    this.#child = child;
    this.#errorText = '';
    this.#childCpuMs = 0;
    child.stderr?.on('data', (part) => {
      if (this.#child !== child) return;
      this.#errorText = `${this.#errorText}${part}`.slice(-ERROR_LENGTH_MAX);
    });
    child.on('exit', () => {
      if (this.#child === child) this.stop();
    });
    return child;
  }

  #responseOfEnd(): Response {
    const [detail = '', atLimit] = this.#errorText.split(CPU_LIMIT_MARK);
    if (atLimit === undefined) {
      return { kill: { by: 'crash', detail }, isSpent: true, cpuMs: this.#childCpuMs };
    }
    return { kill: { by: 'CPU limit' }, isSpent: true, cpuMs: Number.parseInt(atLimit, 10) };
  }
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // All of its processes have ended already.
  }
}
