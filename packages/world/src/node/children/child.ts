/** One run of a child process: its messages, whether it became ready, and how it ended. */
import { type ChildProcess, type ForkOptions, fork, type Serializable } from 'node:child_process';
import type { Socket } from 'node:net';
import { NodeClock } from '../clock.ts';

export interface ChildOptions<ToChild, FromChild> extends ForkOptions {
  readonly script: string | URL;
  readonly args?: readonly string[];
  /** So long after `stop`, it is killed. */
  readonly stopMsMax: number;
  /** What `stop` sends. By default it closes the channel, as the death of this process does. */
  readonly stopMessage?: ToChild;
  onMessage?(message: FromChild): void;
}

export interface Ending {
  /** A signal, a status such as `status 1`, or why it could not be started. */
  readonly how: string;
  readonly isSuccess: boolean;
  /** What was given to `markFailed`. */
  readonly failure: Error | undefined;
}

export class Child<ToChild extends Serializable = never, FromChild = never, Ready = void> {
  /** Resolves with `markReady`. Rejects if the process ends before that. */
  readonly ready: Promise<Ready>;
  readonly markReady: (value: Ready) => void;
  readonly ended: Promise<Ending>;

  readonly #options: ChildOptions<ToChild, FromChild>;
  readonly #process: ChildProcess;
  #failure: Error | undefined;

  constructor(options: ChildOptions<ToChild, FromChild>) {
    const ready = Promise.withResolvers<Ready>();
    const ended = Promise.withResolvers<Ending>();
    const end = (how: string, status: number | null): void => {
      ready.reject(this.#failure ?? new Error(`its process ended with ${how}`));
      ended.resolve({ how, isSuccess: status === 0, failure: this.#failure });
    };
    this.ready = ready.promise;
    this.markReady = ready.resolve;
    this.ended = ended.promise;
    // `ended` tells of the same failure, so waiting for `ready` is optional.
    this.ready.catch(() => undefined);
    this.#options = options;
    this.#process = fork(options.script, options.args ?? [], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      ...options,
    })
      .on('error', (error) => end(error.message, null))
      .on('exit', (status, signal) => end(signal ?? `status ${status}`, status))
      .on('message', (message: FromChild) => options.onMessage?.(message));
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /** Lets this process end while the child runs. The child then sees its channel close. */
  unref(): void {
    this.#process.unref();
    this.#process.channel?.unref();
  }

  /** For a process that says why it is about to end. */
  markFailed(failure: Error): void {
    this.#failure = failure;
  }

  /** A socket is handed over and closed here. If the process is gone, `ended` tells so. */
  send(message: ToChild, socket?: Socket): void {
    this.#process.send(message, socket, () => socket?.destroy());
  }

  /** Not by a signal: Ctrl-C reaches the child too, and a second one would cut its shutdown short. */
  stop(): Promise<Ending> {
    const { stopMessage, stopMsMax } = this.#options;
    if (stopMessage !== undefined) this.send(stopMessage);
    else if (this.#process.connected) this.#process.disconnect();
    const timer = new NodeClock().after(stopMsMax, () => this.#process.kill('SIGKILL'));
    return this.ended.finally(() => timer.cancel());
  }
}
