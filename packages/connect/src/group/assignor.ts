/**
 * Spreads jobs over workers, incrementally and cooperatively (KIP-415). A job that has to move is
 * revoked in one round and assigned in the next, so that it never runs twice. All others keep running.
 */
import { type JobId, NO_TASK, parseJobId } from '../storage/job-id.ts';

export interface Candidate {
  readonly id: string;
  readonly owned: readonly JobId[];
  canRun(job: JobId): boolean;
}

interface Round {
  readonly changes: ReadonlyMap<string, { readonly jobs: JobId[]; readonly revoked: JobId[] }>;
  readonly delayMs: number;
  /** Their worker is gone, and may return during the delay. */
  readonly waiting: readonly JobId[];
}

interface Share {
  readonly worker: Candidate;
  readonly jobs: JobId[];
}

export class Assignor {
  readonly #delayMsMax: number;
  /** Where each job should be, as of the last round. */
  #plan = new Map<JobId, string>();
  #workerIds = new Set<string>();
  #waitsUntilMs: number | undefined;

  constructor(delayMsMax: number) {
    this.#delayMsMax = delayMsMax;
  }

  assign(jobs: readonly JobId[], workers: readonly Candidate[], nowMs: number): Round {
    const owners = new Map(
      workers.flatMap(({ id, owned }) => owned.map((job) => [job, id] as const)),
    );
    const known = new Map([...this.#plan, ...owners]);
    const configured = new Set(jobs);
    const plan = new Map([...known].filter(([job]) => configured.has(job)));
    const workerIds = new Set(workers.map(({ id }) => id));
    const lost = new Set([...plan].flatMap(([job, id]) => (workerIds.has(id) ? [] : job)));

    // A worker that restarts has a new id. Its jobs need not wait any longer.
    const mustWait = lost.size > 0 && workerIds.isSubsetOf(this.#workerIds);
    const untilMs = mustWait ? (this.#waitsUntilMs ?? nowMs + this.#delayMsMax) : nowMs;
    const delayMs = Math.max(0, Math.ceil(untilMs - nowMs));
    const due = jobs.filter((job) => delayMs === 0 || !lost.has(job));
    // Connectors do little, so they are counted apart from tasks.
    for (const ofKind of Map.groupBy(due, (job) => parseJobId(job).task === NO_TASK).values()) {
      for (const share of spread(ofKind, workers, plan))
        for (const job of share.jobs) plan.set(job, share.worker.id);
    }
    this.#plan = plan;
    this.#workerIds = workerIds;
    this.#waitsUntilMs = delayMs > 0 ? untilMs : undefined;

    const changeOf = ({ id, owned }: Candidate) => ({
      jobs: due.filter((job) => plan.get(job) === id && !owners.has(job)),
      revoked: owned.filter((job) => plan.get(job) !== id),
    });
    const changes = new Map(workers.map((worker) => [worker.id, changeOf(worker)]));
    return { changes, delayMs, waiting: delayMs > 0 ? [...lost] : [] };
  }
}

function spread(
  jobs: readonly JobId[],
  workers: readonly Candidate[],
  plan: ReadonlyMap<JobId, string>,
): readonly Share[] {
  const shares = workers.map((worker): Share => ({ worker, jobs: [] }));
  const ableOf = (job: JobId): readonly Share[] => {
    const able = shares.filter(({ worker }) => worker.canRun(job));
    // Somebody has to report that the plugin is missing.
    return able.length > 0 ? able : shares;
  };
  const lightestFor = (job: JobId): Share =>
    ableOf(job).reduce((a, b) => (b.jobs.length < a.jobs.length ? b : a));
  const unplaced: JobId[] = [];
  for (const job of jobs)
    (ableOf(job).find(({ worker }) => worker.id === plan.get(job))?.jobs ?? unplaced).push(job);
  for (const job of unplaced) lightestFor(job).jobs.push(job);

  const shed = (share: Share): boolean => {
    const index = share.jobs.findLastIndex(
      (job) => lightestFor(job).jobs.length < share.jobs.length - 1,
    );
    if (index < 0) return false;
    for (const job of share.jobs.splice(index, 1)) lightestFor(job).jobs.push(job);
    return true;
  };
  // Each move makes the shares more equal, so this ends.
  for (let hasMoved = true; hasMoved;)
    hasMoved = shares.toSorted((a, b) => b.jobs.length - a.jobs.length).some(shed);
  return shares;
}
