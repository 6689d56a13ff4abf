/**
 * `@odradek/console/launcher`: runs the console in a child process, and hands connections over to
 * it. The parent never reads or writes a byte of them. The child ends when it has been idle.
 */
import { type ChildProcess, fork } from 'node:child_process';
import type { Socket } from 'node:net';
import { extname } from 'node:path';
import type { SocketServer } from '@odradek/rest/listener';
import type { Report, ServerTls } from '@odradek/world';
import type { ConsoleOptions } from '../sessions/options.ts';
import type { FromChild, ToChild } from './console-process.ts';

export interface LaunchOptions {
  readonly host: string;
  readonly port: number;
  readonly tls: (() => ServerTls) | undefined;
  readonly report: Report;
  /** Called for each new process. The result is copied, so it cannot contain functions. */
  options(): ConsoleOptions;
  logLines(): readonly string[];
}

const HEAP_MIB_MAX = 1024;
const processUrl = new URL(`./console-process${extname(import.meta.url)}`, import.meta.url);

export class ConsoleLauncher implements SocketServer {
  readonly #launch: LaunchOptions;
  #child: { process: ChildProcess; ready: Promise<void>; ended: Promise<void> } | undefined;
  #isStopped = false;

  constructor(launch: LaunchOptions) {
    this.#launch = launch;
  }

  async accept(socket: Socket): Promise<void> {
    if (this.#isStopped) return;
    this.#child ??= this.#start();
    const { process, ready } = this.#child;
    await ready;
    const message: ToChild = { type: 'connection', tls: this.#launch.tls?.() };
    process.send(message, socket, () => socket.destroy());
  }

  /** The console stores nothing, so there is nothing for it to finish. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#child?.process.kill('SIGKILL');
    await this.#child?.ended;
  }

  #start() {
    const { host, port, tls, report, options, logLines } = this.#launch;
    const start: ToChild = { type: 'start', host, port, tls: tls?.(), options: options() };
    const process = fork(processUrl, {
      execArgv: [`--max-old-space-size=${HEAP_MIB_MAX}`],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    const ready = Promise.withResolvers<void>();
    const ended = Promise.withResolvers<void>();
    const send = (message: ToChild): void => void process.send(message, () => undefined);
    const end = (cause: unknown): void => {
      if (cause !== 0 && !this.#isStopped)
        report.warn("the console's process ended", { cause: String(cause) });
      if (this.#child?.process === process) this.#child = undefined;
      ready.reject(new Error('the console did not start'));
      ended.resolve();
    };
    process.on('error', end).on('exit', (code, signal) => end(code ?? signal));
    process.on('message', (message: FromChild) => {
      if (message.type === 'loaded') send(start);
      else if (message.type === 'ready') ready.resolve();
      else if (message.type === 'log') send({ type: 'log', lines: logLines() });
      else report[message.level](message.message, message.fields);
    });
    return { process, ready: ready.promise, ended: ended.promise };
  }
}
