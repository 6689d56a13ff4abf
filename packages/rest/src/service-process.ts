/**
 * `@odradek/rest/service-process`: runs a service in a child process, and hands connections over to
 * it. The parent never reads or writes a byte of them. The child starts with the first connection,
 * or because it has work, and ends when it has been idle. Its side is in `child-service.ts`.
 */
import type { Socket } from 'node:net';
import {
  type Address,
  type Clock,
  exponentialMs,
  type Report,
  type ReportFields,
  type ServerTls,
} from '@odradek/world';
import { NodeClock, passOnTime } from '@odradek/world/node';
import { Child } from '@odradek/world/node/children';
import type { SocketServer } from './listener.ts';

/** What the two sides tell each other. All of it is copied, so it cannot contain functions. */
export interface Messages {
  /** With what a process starts. */
  readonly start: unknown;
  /** From the parent to a running process. */
  readonly update: unknown;
  /** From the child. */
  readonly event: unknown;
  /** What the child can ask its parent for. */
  readonly answer: unknown;
  /** Only if there is more than one thing to ask for. */
  readonly question?: unknown;
}

export interface ChildPlace extends Address {
  /** Returns the current keys. */
  readonly tls: (() => ServerTls) | undefined;
  readonly report: Report;
  /** The child takes its time of day from it. By default that of this process. */
  readonly clock?: Pick<Clock, 'nowMs'> | undefined;
}

export interface ServiceProcessOptions<Kinds extends Messages> extends ChildPlace {
  /** For the log, such as `the console`. */
  readonly name: string;
  readonly script: URL;
  /** So long after it was told to stop, it is killed. */
  readonly stopMsMax: number;
  /** Node's options, in place of the limit on its heap. */
  readonly execArgv?: readonly string[];
  /** Whether it must run without connections. Asked by `resume`, and after its process has died. */
  hasWork?(): boolean;
  /** Called when a process has ended by itself, or has been idle. */
  onEnd?(): void;
  /** Called for each new process. */
  start(): Kinds['start'];
  answer(question: Kinds['question']): Kinds['answer'] | Promise<Kinds['answer']>;
  onEvent?(event: Kinds['event']): void;
}

export type ToChild<Kinds extends Messages> =
  | ({ type: 'start'; tls: ServerTls | undefined; start: Kinds['start'] } & Address)
  | { type: 'connection'; tls: ServerTls | undefined }
  | { type: 'update'; update: Kinds['update'] }
  | { type: 'answer'; id: number; answer: Kinds['answer'] }
  | { type: 'noAnswer'; id: number; reason: string }
  | { type: 'time'; nowMs: number | undefined }
  | { type: 'stop' };

export type FromChild<Kinds extends Messages> =
  | { type: 'loaded' }
  | { type: 'ready' }
  | { type: 'idle'; acceptedCount: number }
  | { type: 'question'; id: number; question: Kinds['question'] }
  | { type: 'event'; event: Kinds['event'] }
  | { type: 'report'; level: keyof Report; message: string; fields: ReportFields | undefined };

interface Run<Kinds extends Messages> {
  readonly child: Child<ToChild<Kinds>, FromChild<Kinds>>;
  hasStart: boolean;
  connectionCount: number;
}

const HEAP_MIB_MAX = 1024;
const RESTART_MS = 1000;
/** After a run of this length, the pause is short again. */
const RESTART_MS_MAX = 60_000;

export class ServiceProcess<Kinds extends Messages> implements SocketServer {
  readonly #options: ServiceProcessOptions<Kinds>;
  /** The process that gets new connections. */
  #run: Run<Kinds> | undefined;
  /** Resolves when the processes that were told to stop have ended. */
  #ending: Promise<unknown> | undefined;
  #isStopped = false;
  #restart: NodeJS.Timeout | undefined;
  #restartCount = 0;

  constructor(options: ServiceProcessOptions<Kinds>) {
    this.#options = options;
  }

  async accept(socket: Socket): Promise<void> {
    if (this.#isStopped) return;
    const run = (this.#run ??= this.#start());
    await run.child.ready;
    run.connectionCount++;
    run.child.send({ type: 'connection', tls: this.#options.tls?.() }, socket);
  }

  /** Starts the process if there is work for it. */
  resume(): void {
    if (!this.#isStopped && this.#options.hasWork?.() === true) this.#run ??= this.#start();
  }

  /** Returns whether a process runs. Only then is `updateOf` called: a later one learns the same from `start`. */
  update(updateOf: () => Kinds['update']): boolean {
    if (this.#run?.hasStart !== true) return false;
    this.#run.child.send({ type: 'update', update: updateOf() });
    return true;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#restart);
    if (this.#run !== undefined) this.#end(this.#run);
    await this.#ending;
  }

  #start(): Run<Kinds> {
    const { name, script, stopMsMax, execArgv, report } = this.#options;
    const startMs = performance.now();
    const child = new Child<ToChild<Kinds>, FromChild<Kinds>>({
      script,
      execArgv: [...(execArgv ?? [`--max-old-space-size=${HEAP_MIB_MAX}`])],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      stopMsMax,
      stopMessage: { type: 'stop' },
      onMessage: (message) => this.#receive(run, message),
    });
    const run: Run<Kinds> = { child, hasStart: false, connectionCount: 0 };
    void child.ended.then(({ how }) => {
      if (performance.now() - startMs > RESTART_MS_MAX) this.#restartCount = 0;
      if (this.#run === run || this.#run === undefined) this.#options.onEnd?.();
      this.#resumeLater();
      if (this.#run !== run) return;
      this.#run = undefined;
      report.warn(`${name}'s process ended`, { cause: how });
    });
    return run;
  }

  #resumeLater(): void {
    if (this.#isStopped || this.#options.hasWork === undefined) return;
    const pauseMs = exponentialMs(this.#restartCount++, RESTART_MS, RESTART_MS_MAX);
    clearTimeout(this.#restart);
    this.#restart = setTimeout(() => this.resume(), pauseMs);
  }

  #receive(run: Run<Kinds>, message: FromChild<Kinds>): void {
    switch (message.type) {
      case 'loaded':
        return this.#sendStart(run);
      case 'ready':
        return run.child.markReady();
      case 'idle':
        // Otherwise a connection is on its way to it.
        if (message.acceptedCount === run.connectionCount) this.#end(run);
        return;
      case 'question':
        return void this.#answer(run, message.id, message.question);
      case 'event':
        return this.#options.onEvent?.(message.event);
      case 'report':
        return this.#options.report[message.level](message.message, message.fields);
    }
  }

  #sendStart(run: Run<Kinds>): void {
    const { host, port, tls, clock = new NodeClock() } = this.#options;
    const telling = passOnTime(clock, (nowMs) => run.child.send({ type: 'time', nowMs }));
    void run.child.ended.then(() => telling.cancel());
    try {
      run.child.send({ type: 'start', host, port, tls: tls?.(), start: this.#options.start() });
      run.hasStart = true;
    } catch (error) {
      run.child.markFailed(error instanceof Error ? error : new Error(String(error)));
      this.#end(run);
    }
  }

  async #answer({ child }: Run<Kinds>, id: number, question: Kinds['question']): Promise<void> {
    try {
      child.send({ type: 'answer', id, answer: await this.#options.answer(question) });
    } catch (error) {
      child.send({ type: 'noAnswer', id, reason: String(error) });
    }
  }

  #end(run: Run<Kinds>): void {
    if (this.#run === run) this.#run = undefined;
    this.#ending = Promise.all([this.#ending, run.child.stop()]).then(() => undefined);
  }
}
