/** The engine processes of a service. Each running statement has one to itself, so that it can harm no other. */
import { extname } from 'node:path';
import type { Report } from '@odradek/world';
import { Child } from '@odradek/world/node/children';
import type { Ending, FromEngine, LookUp, Output, Task, ToEngine } from '../engine/messages.ts';
import { errorOf } from '../model/failure.ts';
import type { Progress, Summary } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';

interface TaskListener {
  /** Stops the task. Its reason is what the task fails with. */
  readonly signal: AbortSignal;
  /** Never rejects. */
  readonly lookUp: LookUp;
  onTopic(topic: string): void;
  onProgress(progress: Progress): void;
  /** Called once the engine has stopped working on the task, even if nobody reads its outputs. */
  onEnd(): void;
}

interface Engine {
  readonly child: Child<ToEngine, FromEngine>;
  receive(message: FromEngine): void;
  idleTimer: NodeJS.Timeout | undefined;
}

const IDLE_MS = 2 * 60_000;
/**
 * A decoder is many small closures, which V8 by default inlines only in part. And fetched buffers
 * would set off a full collection of the small heap again and again.
 */
const v8Flags = [
  '--max-inlined-bytecode-size=2000',
  '--max-inlined-bytecode-size-cumulative=8000',
  '--max-inlined-bytecode-size-absolute=12000',
  '--initial-old-space-size=64',
];
const processUrl = new URL(`./engine-process${extname(import.meta.url)}`, import.meta.url);

export class EnginePool {
  readonly #report: Report;
  readonly #all = new Set<Engine>();
  #idle: Engine[] = [];

  constructor(report: Report) {
    this.#report = report;
  }

  /** The task starts at once. The engine only goes on while the outputs are read. */
  run(task: Task, listener: TaskListener): AsyncGenerator<Output, Summary> {
    const engine = this.#idle.pop() ?? this.#start();
    clearTimeout(engine.idleTimer);
    const run = new Run(engine.child, listener, () => this.#release(engine));
    engine.receive = (message) => run.receive(message);
    engine.child.ready.then(
      () => engine.child.send({ type: 'task', ...task }),
      () => undefined,
    );
    return run.outputs();
  }

  async stop(): Promise<void> {
    await Promise.all(Array.from(this.#all, ({ child }) => child.stop()));
  }

  #start(): Engine {
    const engine: Engine = {
      receive: () => undefined,
      idleTimer: undefined,
      child: new Child({
        script: processUrl,
        execArgv: v8Flags,
        serialization: 'advanced',
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
        stopMsMax: 0,
        onMessage: (message) =>
          message.type === 'ready' ? engine.child.markReady() : engine.receive(message),
      }),
    };
    this.#all.add(engine);
    void engine.child.ended.then(({ how }) => {
      this.#forget(engine);
      this.#all.delete(engine);
      this.#report.debug('an SQL engine ended', { cause: how });
      const message = `The SQL engine ended with ${how} during this query. The system may have run out of memory; the service's log may say more.`;
      const failure = { code: sqlStates.internalError, message, position: undefined };
      engine.receive({ type: 'failed', failure, isReusable: false });
    });
    return engine;
  }

  #release(engine: Engine): void {
    engine.receive = () => undefined;
    engine.idleTimer = setTimeout(() => {
      this.#forget(engine);
      void engine.child.stop();
    }, IDLE_MS).unref();
    this.#idle.push(engine);
  }

  #forget(engine: Engine): void {
    clearTimeout(engine.idleTimer);
    this.#idle = this.#idle.filter((each) => each !== engine);
  }
}

/** One task in one engine. */
class Run {
  readonly #child: Engine['child'];
  readonly #listener: TaskListener;
  readonly #release: () => void;
  readonly #waiting: Output[] = [];
  #arrival = Promise.withResolvers<void>();
  #result: Summary | SqlError | undefined;

  constructor(child: Engine['child'], listener: TaskListener, release: () => void) {
    this.#child = child;
    this.#listener = listener;
    this.#release = release;
    listener.signal.addEventListener('abort', this.#abort);
  }

  receive(message: FromEngine): void {
    if (this.#result !== undefined || message.type === 'ready') return;
    if (message.type === 'topic') this.#listener.onTopic(message.topic);
    else if (message.type === 'look up') void this.#lookUp(message);
    else if (message.type === 'progress')
      this.#listener.onProgress({ readCount: message.readCount, totalCount: message.totalCount });
    else if (message.type === 'done' || message.type === 'failed') this.#end(message);
    else this.#waiting.push(message);
    this.#arrival.resolve();
  }

  async *outputs(): AsyncGenerator<Output, Summary> {
    for (;;) {
      const output = this.#waiting.shift();
      if (output !== undefined) {
        if (this.#result === undefined) this.#child.send({ type: 'more' });
        yield output;
      } else if (this.#result instanceof SqlError) throw this.#result;
      else if (this.#result !== undefined) return this.#result;
      else await (this.#arrival = Promise.withResolvers()).promise;
    }
  }

  async #lookUp({ view, keys }: FromEngine & { type: 'look up' }): Promise<void> {
    const rows = await this.#listener.lookUp(view, keys);
    if (this.#result === undefined) this.#child.send({ type: 'found', rows });
  }

  /** Killing the engine needs no help from DuckDB or from a thread that waits. */
  readonly #abort = (): void => {
    this.#waiting.length = 0;
    this.receive({
      type: 'failed',
      failure: this.#listener.signal.reason as SqlError,
      isReusable: false,
    });
  };

  #end(ending: Ending): void {
    const result = ending.type === 'done' ? ending.summary : errorOf(ending.failure);
    this.#result = result;
    this.#listener.signal.removeEventListener('abort', this.#abort);
    if (!ending.isReusable) return void this.#child.stop().then(() => this.#listener.onEnd());
    this.#release();
    this.#listener.onEnd();
  }
}
