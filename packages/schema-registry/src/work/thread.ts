/** The registry's side of a thread, which starts with its first job and ends when it is idle. */
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { SchemaError } from '@odradek/schemas';
import type { FromThread, Job, Outcome, ToThread } from './messages.ts';
import type { Source } from './tasks.ts';

/** It lies beside this file under the same name, in sources, packages and bundles. */
const threadUrl = new URL(`./schema-thread${extname(import.meta.url)}`, import.meta.url);

const IDLE_MS = 60_000;
/** With about the stack of a main thread, it accepts only schemas that clients can parse too. */
const resourceLimits = { maxOldGenerationSizeMb: 1024, stackSizeMb: 1.2 };

/** In the background, a thread gives way to the broker on a core that they share. */
type Priority = 'normal' | 'background';

export class Thread {
  /** By id. Requests bound how many these are: by their bodies, and one batch for a connection. */
  readonly #waiting = new Map<number, (outcome: Outcome) => void>();
  readonly #priority: Priority;
  #worker: Worker | undefined;
  #idleTimer: NodeJS.Timeout | undefined;
  #nextId = 0;
  #isStopped = false;

  constructor(priority: Priority) {
    this.#priority = priority;
  }

  /** Rejects with a `SchemaError`, or with an `Error` if the thread has failed. */
  async run(job: Job, sources: readonly Source[]): Promise<unknown> {
    let outcome = await this.#send(
      job,
      sources.map(({ key }) => key),
    );
    if (outcome.type === 'unknown key') outcome = await this.#send(job, sources);
    if (outcome.type === 'done') return outcome.result;
    if (outcome.type === 'invalid schema') throw new SchemaError('', outcome.message);
    const reason = outcome.type === 'failed' ? outcome.message : outcome.type;
    throw new Error(`the thread for schemas has failed: ${reason}`);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#end('the registry is stopping');
  }

  #send(job: Job, schemas: ToThread['schemas']): Promise<Outcome> {
    if (this.#isStopped) throw new Error('the registry is stopping');
    this.#worker ??= this.#start();
    const id = this.#nextId++;
    this.#worker.postMessage({ id, job, schemas } satisfies ToThread);
    return new Promise((resolve) => this.#waiting.set(id, resolve));
  }

  #start(): Worker {
    // Flags of the process, such as --input-type, may be wrong for a thread.
    const worker = new Worker(threadUrl, {
      name: 'schemas',
      execArgv: [],
      resourceLimits,
      workerData: this.#priority,
    });
    const endIfIdle = () => (this.#waiting.size === 0 ? void this.#end('idle') : undefined);
    const timer = setTimeout(endIfIdle, IDLE_MS).unref();
    this.#idleTimer = timer;
    worker.on('message', ({ id, outcome }: FromThread) => {
      this.#waiting.get(id)?.(outcome);
      if (this.#waiting.delete(id)) timer.refresh();
    });
    const onFailure = (reason: unknown): void => {
      if (this.#worker === worker) void this.#end(String(reason));
    };
    return worker.on('error', onFailure).on('exit', (status) => onFailure(`status ${status}`));
  }

  async #end(message: string): Promise<void> {
    const worker = this.#worker;
    this.#worker = undefined;
    clearTimeout(this.#idleTimer);
    for (const resolve of this.#waiting.values()) resolve({ type: 'failed', message });
    this.#waiting.clear();
    await worker?.terminate();
  }
}
