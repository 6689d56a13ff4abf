/** The work of an engine process: one task after the other, each with a new DuckDB and the login of its user. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { Sampler } from '@odradek/world';
import { NodeClock, NodeReport, writeTo } from '@odradek/world/node';
import { clientOf } from '../model/access.ts';
import { failureOf } from '../model/failure.ts';
import { sqlStates } from '../model/sql-error.ts';
import { Readers } from '../scan/readers.ts';
import type { Row } from '../views/values/value.ts';
import { Database, outOfSpace } from './database.ts';
import { Execution, PARQUET_FILE } from './execution.ts';
import type { Ending, FromEngine, Task } from './messages.ts';
import { Reads } from './reads.ts';

const CHECK_MS = 200;
/** The parts of a result that the service may hold before it has passed one on. */
const UNCONFIRMED_MAX = 4;
/** What the process needs beside DuckDB's own count: its threads, and their fetches. */
const OVERHEAD_BYTES = 1024 * 1024 * 1024;
/** A process that has grown beyond this gives its memory back by ending. */
const IDLE_BYTES_MAX = 768 * 1024 * 1024;

export class Engine {
  readonly #send: (message: FromEngine) => void;
  readonly #onCheck: () => void;
  readonly #readers = new Readers();
  readonly #sampler = new Sampler(
    new NodeClock(),
    new NodeReport({ write: writeTo(process.stderr) }),
  );
  /** Opened ahead of its task. */
  #database = Database.open();
  #unconfirmedCount = 0;
  #confirmed = Promise.withResolvers<void>();
  #found = Promise.withResolvers<readonly Row[] | undefined>();
  #checkedMs = 0;

  /** `onCheck` is called regularly during a task, also while timers cannot run. */
  constructor(send: (message: FromEngine) => void, onCheck: () => void) {
    this.#send = send;
    this.#onCheck = onCheck;
  }

  async run(task: Task): Promise<void> {
    // The last parts of the result before are never confirmed.
    this.#unconfirmedCount = 0;
    const isSmall = () => (this.#residentBytes() ?? Infinity) < IDLE_BYTES_MAX;
    const ending = await this.#execute(task).then(
      (summary): Ending => ({ type: 'done', summary, isReusable: isSmall() }),
      (error: unknown): Ending => {
        const failure = failureOf(error);
        const isReusable = failure.code !== sqlStates.internalError && isSmall();
        return { type: 'failed', failure, isReusable };
      },
    );
    this.#database = Database.open();
    this.#send(ending);
  }

  confirm(): void {
    this.#unconfirmedCount--;
    this.#confirmed.resolve();
  }

  /** The answer to the one lookup that is open. */
  receiveRows(rows: readonly Row[] | undefined): void {
    this.#found.resolve(rows);
  }

  async #execute(task: Task) {
    using database = await this.#database;
    await using client = clientOf(task.access);
    const onProgress = (): void => this.#check(task, reads);
    using reads: Reads = new Reads({
      database,
      admin: client.admin(),
      readers: this.#readers,
      onProgress,
      lookUp: (view, keys) => {
        this.#found = Promise.withResolvers();
        this.#send({ type: 'look up', view, keys });
        return this.#found.promise;
      },
    });
    using _timer = setInterval(onProgress, CHECK_MS / 2);
    await database.restrict(task);
    const onTopic = (topic: string) => this.#send({ type: 'topic', topic });
    const outputs = new Execution(task, { database, client, reads, onTopic }).outputs();
    for (let next = await outputs.next(); ; next = await outputs.next()) {
      if (next.done) return next.value;
      this.#send(next.value);
      if (++this.#unconfirmedCount < UNCONFIRMED_MAX) continue;
      this.#confirmed = Promise.withResolvers();
      await this.#confirmed.promise;
    }
  }

  /** DuckDB does not count large single values or the file of a result, so this does. */
  #check({ limits, directory }: Task, { progress }: Reads): void {
    if (performance.now() - this.#checkedMs < CHECK_MS) return;
    this.#checkedMs = performance.now();
    this.#onCheck();
    if (progress.totalCount > 0) this.#send({ type: 'progress', ...progress });
    const file = this.#sampler.take('the size of a result', () =>
      statSync(join(directory, PARQUET_FILE), { throwIfNoEntry: false }),
    );
    const isOver =
      (this.#residentBytes() ?? 0) > limits.memoryBytesMax + OVERHEAD_BYTES ||
      (file?.size ?? 0) > limits.spillBytesMax;
    if (isOver)
      this.#send({ type: 'failed', failure: failureOf(outOfSpace(limits)), isReusable: false });
  }

  /** It takes a descriptor, of which a query that spills may have left none. */
  #residentBytes(): number | undefined {
    return this.#sampler.take('the memory of a query', () => process.memoryUsage.rss());
  }
}
