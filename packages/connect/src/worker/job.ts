/** Keeps one connector or task running with one configuration, and reports its status. */
import { setMaxListeners } from 'node:events';
import { isDeepStrictEqual } from 'node:util';
import { isBrokerError, UsageError } from '@odradek/client';
import { VERSION } from '../config/plugins.ts';
import { messageOf, traceOf } from '../config/properties.ts';
import { ConfigError, DataError, PermanentError, RetriableError } from '../data/errors.ts';
import type { StoredConnector, TargetState } from '../storage/config-store.ts';
import { type JobId, NO_TASK, parseJobId } from '../storage/job-id.ts';
import type { ProblemStatus } from '../storage/problem-store.ts';
import type { Status } from '../storage/status-store.ts';
import { LastingProblems } from '../tasks/lasting-problems.ts';
import { restarted, retrying } from '../tasks/problem-kinds.ts';
import { Problems } from '../tasks/problems.ts';
import { Counters } from '../tasks/task.ts';
import { runAttempt } from './attempt.ts';
import { detailsOf } from './job-status.ts';
import { KeptLogWatch } from './kept-log-watch.ts';
import type { Leader } from './leader.ts';
import type { WorkerParts } from './parts.ts';

export interface Order {
  readonly id: JobId;
  readonly stored: StoredConnector;
  readonly revision: number;
  readonly target: TargetState;
}

const STATUS_MS_MAX = 2000;
/** Limits the writes to the status topic, and hides problems that are over at once. */
const PROBLEMS_EVERY_MS = 500;
const RECLAIM_EVERY_MS = 5000;

export class Job {
  readonly order: Order;
  readonly counters: Counters;
  /** Only a connector has one, since it is there without its tasks too. */
  readonly keptLog: KeptLogWatch | undefined;
  state: Status['state'] = 'UNASSIGNED';
  readonly #parts: WorkerParts & { readonly leader: Leader };
  readonly #lasting: LastingProblems;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;
  #attempt: AbortController | undefined;
  #stopped: Promise<void> | undefined;
  /** Of the current attempt. */
  #problems: Problems;
  #failure: string | undefined;
  #published: ReturnType<typeof detailsOf> | undefined;

  /** Starts when its predecessor on this worker has stopped. */
  constructor(parts: WorkerParts, leader: Leader, order: Order, predecessor: Job | undefined) {
    this.order = order;
    this.counters = predecessor?.counters ?? new Counters();
    this.#parts = { ...parts, leader };
    this.#lasting = new LastingProblems(parts.offsets, order.id);
    this.#problems = new Problems(parts.time, this.#lasting);
    const { connector, task } = this.#where;
    this.keptLog = task === undefined ? new KeptLogWatch(parts, connector) : undefined;
    void this.keptLog?.run(order.stored.properties, this.#stopping.signal);
    this.#running = this.#run(predecessor?.stop());
    parts.time.every(RECLAIM_EVERY_MS, this.#stopping.signal, () => this.#reclaimStatus());
    parts.time.every(PROBLEMS_EVERY_MS, this.#stopping.signal, () => this.#showProblems());
  }

  /** The connector shows the problems of tasks that it no longer has, as when it is stopped. */
  get problems(): readonly ProblemStatus[] {
    const { connector, task: own } = parseJobId(this.order.id);
    const count = this.#parts.configs.connectors.get(connector)?.tasks.length ?? 0;
    return [
      ...(this.state === 'RUNNING' ? this.#problems.passing : []),
      ...(this.keptLog?.problems ?? []),
      ...this.#lasting.all.filter(({ task }) => own === (task < count ? task : NO_TASK)),
    ];
  }

  get isStopping(): boolean {
    return this.#stopping.signal.aborted;
  }

  /** Never rejects, and takes a limited time whatever the plugin does. */
  stop(state: 'UNASSIGNED' | 'RESTARTING' = 'UNASSIGNED'): Promise<void> {
    this.#stopped ??= this.#stop(state);
    return this.#stopped;
  }

  async #stop(state: Status['state']): Promise<void> {
    const { config, configs, report, time } = this.#parts;
    this.#stopping.abort();
    this.#attempt?.abort();
    if (!(await time.endsWithin(config['task.shutdown.graceful.timeout.ms'], this.#running)))
      report.warn('did not stop in time', this.#where);
    const exists = configs.jobsOf(this.#where.connector).includes(this.order.id);
    if (!configs.connectors.has(this.#where.connector)) {
      this.#lasting.refresh();
      for (const problem of this.#lasting.all) this.#lasting.remove(problem);
    }
    await time.endsWithin(STATUS_MS_MAX, this.#saveProblems());
    await time.endsWithin(STATUS_MS_MAX, this.#publish(exists ? state : null));
  }

  get #where() {
    const { connector, task } = parseJobId(this.order.id);
    return { connector, task: task === NO_TASK ? undefined : task };
  }

  async #run(predecessorStopped: Promise<void> | undefined): Promise<void> {
    const { config, report, time } = this.#parts;
    const longestMs = config['task.restart.backoff.max.ms'];
    await predecessorStopped;
    let lastFailure: string | undefined;
    for (let failureCount = 0; !this.isStopping; failureCount++) {
      if (this.order.target !== 'STARTED') return this.#publish(this.order.target);
      const startMs = time.clock.monotonicMs();
      try {
        await this.#runOnce(lastFailure);
      } catch (error) {
        if (this.isStopping)
          return report.info('stopped before its work was done', {
            ...this.#where,
            error: messageOf(error),
          });
        if (time.clock.monotonicMs() - startMs > longestMs) failureCount = 0;
        const restarts = config['task.restart.enable'] && !isPermanent(error);
        const restartInMs = restarts
          ? time.backoffMs(failureCount, config['task.restart.backoff.ms'], longestMs)
          : undefined;
        this.#reportFailure(error, restartInMs);
        if (!restarts) this.#parts.onPermanentFailure?.(this.#where.connector, error);
        if (restartInMs === undefined || !(await time.pause(restartInMs, this.#stopping.signal)))
          return;
        this.counters.restarts++;
        lastFailure = messageOf(error);
      }
    }
  }

  #reportFailure(error: unknown, restartInMs: number | undefined): void {
    const { report, time } = this.#parts;
    this.#attempt?.abort();
    const details = { ...this.#where, error: messageOf(error), restartInMs };
    if (restartInMs === undefined || !(error instanceof RetriableError)) {
      report.error('failed', details);
      const outlook = restartInMs === undefined ? '' : '\nIt restarts by itself after a pause.';
      void this.#publish('FAILED', traceOf(error) + outlook);
      return;
    }
    report.warn('will be retried', details);
    this.#problems = new Problems(time, this.#lasting);
    this.#problems.set(retrying('task'), `retrying: ${error.message}`);
    void this.#publish('RUNNING');
  }

  async #runOnce(lastFailure: string | undefined): Promise<void> {
    this.#attempt = new AbortController();
    const { signal } = this.#attempt;
    setMaxListeners(0, signal);
    const { counters } = this;
    const { time, config } = this.#parts;
    if (this.#where.task !== undefined) await this.#lasting.load();
    signal.throwIfAborted();
    const problems = new Problems(time, this.#lasting);
    if (lastFailure !== undefined) {
      const message = `restarted, and has written nothing since it failed: ${lastFailure}`;
      problems.set(restarted(), message);
      const writtenBefore = counters.written;
      // An idle task would keep the problem for ever.
      const settledMs = time.clock.monotonicMs() + config['task.restart.backoff.max.ms'];
      time.every(PROBLEMS_EVERY_MS, signal, () => {
        if (counters.written > writtenBefore || time.clock.monotonicMs() > settledMs)
          problems.set(restarted(), undefined);
      });
    }
    const onRunning = (): void => {
      if (signal.aborted) return;
      this.#problems = problems;
      void this.#publish('RUNNING');
    };
    try {
      await runAttempt({ ...this.#parts, ...this.order, counters, problems, signal, onRunning });
    } finally {
      this.#attempt.abort();
    }
  }

  async #showProblems(): Promise<void> {
    this.#lasting.refresh();
    const details = detailsOf(this.state, this.#failure, this.problems);
    if (this.#published !== undefined && !isDeepStrictEqual(details, this.#published))
      void this.#publish(this.state, this.#failure);
    await this.#saveProblems();
  }

  async #saveProblems(): Promise<void> {
    await this.#lasting.save().catch((error: unknown) =>
      this.#parts.report.warn('cannot store the problems of a task', {
        ...this.#where,
        error: String(error),
      }),
    );
  }

  /** The last status of the job's former worker may arrive after this one's. */
  async #reclaimStatus(): Promise<void> {
    const { statuses, workerId, membership } = this.#parts;
    const stored = statuses.get(this.order.id);
    if (stored === undefined || stored.worker_id === workerId) return;
    if (this.state !== 'UNASSIGNED' && stored.generation <= membership.generation)
      await this.#publish(this.state, this.#failure);
  }

  /** Null removes the status. */
  async #publish(state: Status['state'] | null, failure?: string): Promise<void> {
    const { statuses, workerId, membership, report } = this.#parts;
    this.state = state ?? 'UNASSIGNED';
    this.#failure = failure;
    this.#lasting.refresh();
    this.#published = detailsOf(this.state, failure, this.problems);
    const status = state && {
      state,
      ...this.#published,
      worker_id: workerId,
      generation: membership.generation,
      version: VERSION,
    };
    await statuses
      .put(this.order.id, status)
      .catch((error: unknown) =>
        report.warn('cannot write a status', { ...this.#where, error: String(error) }),
      );
  }
}

/** A restart would fail at the same place, after writing the records before it once more. */
function isPermanent(error: unknown): boolean {
  const ofRecords = ['MESSAGE_TOO_LARGE', 'INVALID_RECORD', 'INVALID_TOPIC_EXCEPTION'] as const;
  return (
    [ConfigError, DataError, PermanentError, UsageError].some((type) => error instanceof type) ||
    ofRecords.some((name) => isBrokerError(error, name))
  );
}
