/**
 * Makes what runs on this worker equal to what the configurations and the group say. Whatever has
 * changed, the old job is stopped and a new one started.
 */
import { Sampler } from '@odradek/world';
import type { Restart } from '../storage/config-store.ts';
import { type JobId, jobId, NO_TASK, parseJobId } from '../storage/job-id.ts';
import { Job, type Order } from './job.ts';
import type { Leader } from './leader.ts';
import type { WorkerParts } from './parts.ts';

export class Jobs {
  readonly all = new Map<JobId, Job>();
  /** For the gauges of their plugins. */
  readonly sampler: Sampler;
  readonly #parts: WorkerParts;
  readonly #leader: Leader;
  #isStopped = false;

  constructor(parts: WorkerParts, leader: Leader) {
    this.#parts = parts;
    this.#leader = leader;
    this.sampler = new Sampler(parts.time.clock, parts.report);
    parts.configs.events.on('change', () => void this.reconcile());
    parts.configs.events.on('restart', (name, restart) => {
      for (const id of this.affectedBy(name, restart)) void this.restart(id);
    });
  }

  /** Resolves when the jobs that this worker should not run have stopped. */
  async reconcile(): Promise<void> {
    const { configs, membership } = this.#parts;
    const orders = this.#isStopped
      ? []
      : [...membership.owned].flatMap((id) => this.#orderOf(id) ?? []);
    for (const order of configs.offset < membership.configOffset ? [] : orders) {
      const job = this.all.get(order.id);
      const isCurrent =
        job?.isStopping === false &&
        job.order.revision === order.revision &&
        job.order.target === order.target;
      if (!isCurrent) this.all.set(order.id, new Job(this.#parts, this.#leader, order, job));
    }
    const wanted = new Set(orders.map(({ id }) => id));
    const unwanted = [...this.all].filter(([id]) => !wanted.has(id));
    await Promise.all(
      unwanted.map(async ([id, job]) => {
        await job.stop();
        if (this.all.get(id) === job) this.all.delete(id);
      }),
    );
  }

  /** In the whole cluster. */
  affectedBy(name: string, { includeTasks, onlyFailed }: Restart): readonly JobId[] {
    const { configs, statuses } = this.#parts;
    return (includeTasks ? configs.jobsOf(name) : [jobId(name)]).filter(
      (id) => !onlyFailed || statuses.get(id)?.state === 'FAILED',
    );
  }

  async restart(id: JobId): Promise<void> {
    await this.all.get(id)?.stop('RESTARTING');
    await this.reconcile();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.reconcile();
  }

  #orderOf(id: JobId): Order | undefined {
    const { configs } = this.#parts;
    const { connector, task } = parseJobId(id);
    const stored = configs.connectors.get(connector);
    if (stored === undefined || task >= stored.tasks.length) return undefined;
    return {
      id,
      stored,
      revision: task === NO_TASK ? stored.revision : stored.tasksRevision,
      target: configs.targetStateOf(connector),
    };
  }
}
