/** Runs what the catalog says: each version of a view that is to run, and the steps that finish a change. */
import { join } from 'node:path';
import { type Clock, pauseOn, type Report } from '@odradek/world';
import { StoredCatalog } from '../../catalog/stored-catalog.ts';
import {
  APPLICATION_PREFIX,
  planOf,
  type StoredView,
  type ViewVersion,
  versionIdOf,
  versionsOf,
} from '../../catalog/stored-view.ts';
import type { LookUpAnswer, LookUpQuestion } from '../../model/session.ts';
import { readProgress } from '../../views/runtime/progress.ts';
import type { WorkerPlatform } from '../../views/runtime/running-view.ts';
import { addressText, newWorkerId } from '../lifecycle/members.ts';
import { ownRegistryOf } from '../lifecycle/parts.ts';
import { advance, deleteApplication } from '../lifecycle/transitions.ts';
import type { SqlOptions } from '../options.ts';
import { CatchUp } from './catch-up.ts';
import { CheckRounds } from './check-rounds.ts';
import { type Assignment, ViewRun, type WorkerParts } from './view-run.ts';

const TICK_MS = 500;
/** The service that got a `DROP` is left this long to finish it. */
const DROP_DELAY_MS = 5000;
/** For a request to create topics that a run has left under way, and for the brokers to learn of them. */
const LATE_TOPICS_MS = 1000;
/** A sick broker delays such a request for longer, and a worker that was cut off may still be in the group. */
const FURTHER_DELETIONS_MS = [5000, 15_000, 60_000];
const WARNING_PAUSE_MS = 60_000;

export class ViewWorker {
  readonly #clock: Clock;
  readonly #stopping = new AbortController();
  readonly #own: Omit<WorkerParts, 'directory' | 'checks'>;
  /** Set once the catalog has been read. */
  #parts: WorkerParts | undefined;
  /** By application id. A run stays until it has ended, since the next one needs its files. */
  readonly #runs = new Map<string, ViewRun>();
  /** By the application id of the version that is being built. */
  readonly #catchUps = new Map<string, CatchUp>();
  readonly #warnedMs = new Map<string, number>();
  readonly #forgetting = new Set<Promise<void>>();
  #hasStaleFiles = true;

  constructor(platform: WorkerPlatform, options: SqlOptions, directory: string, report: Report) {
    this.#clock = platform.clock;
    const endpoint = options.views?.endpoint && addressText(options.views.endpoint);
    this.#own = {
      ...{ platform, options, report, endpoint },
      catalog: new StoredCatalog(platform, options.client, report),
      stopping: this.#stopping.signal,
      workerId: newWorkerId(platform, endpoint),
    };
    void this.#work(directory);
  }

  /** Never rejects. */
  async lookUp({ view, version, keys }: LookUpQuestion): Promise<readonly LookUpAnswer[]> {
    const run = this.#runs
      .values()
      .find(({ assignment }) => assignment.name === view && keyOf(assignment) === version);
    return (await run?.lookUp(keys)) ?? [];
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(Array.from(this.#runs.values(), (run) => run.stop()));
    // After the last view, no worker runs that could do it later.
    await this.#attempt('delete the files of a view', () => this.#deleteStaleFiles());
    await Promise.all(this.#forgetting);
    await this.#own.catalog.stop();
  }

  async #work(directory: string): Promise<void> {
    const { catalog, stopping } = this.#own;
    while (this.#parts === undefined && !stopping.aborted)
      await this.#attempt(
        'read the catalog',
        async () => {
          // Workers of several clusters may share a directory.
          const [{ clusterId }] = await Promise.all([
            catalog.admin.describeCluster(),
            catalog.contents(),
          ]);
          this.#parts = {
            ...this.#own,
            checks: new CheckRounds(this.#own),
            directory: join(directory, encodeURIComponent(clusterId ?? '')),
          };
        },
        TICK_MS,
      );
    // A worker that was killed could not do that for its runs.
    await this.#attempt('find the files of former views', async () => {
      if (this.#staleIds().length > 0) await catalog.contents();
      for (const id of this.#staleIds()) this.#finishBeforeStop(this.#deleteLateTopics(id));
    });
    catalog.onChange = () => this.#reconcile();
    this.#reconcile();
    while (!stopping.aborted) {
      for (const view of catalog.known.views.values().filter(isChanging))
        await this.#attempt(`finish a change of ${view.name}`, () => this.#advance(view));
      await this.#attempt('delete the files of a view', () => this.#deleteStaleFiles());
      await pauseOn(this.#clock, TICK_MS, stopping);
    }
  }

  #reconcile(): void {
    const parts = this.#parts;
    if (parts === undefined || parts.stopping.aborted) return;
    const all = [...parts.catalog.known.views.values()].flatMap(assignmentsOf);
    const wanted = new Map(all.map((each) => [each.version.applicationId, each]));
    this.#hasStaleFiles = true;
    for (const id of this.#catchUps.keys()) if (!wanted.has(id)) this.#catchUps.delete(id);
    for (const [id, run] of this.#runs) {
      const assignment = wanted.get(id);
      if (assignment === undefined || keyOf(assignment) !== keyOf(run.assignment)) void run.stop();
    }
    for (const [id, assignment] of wanted) {
      if (this.#runs.has(id)) continue;
      const run = new ViewRun(assignment, parts);
      this.#runs.set(id, run);
      this.#finishBeforeStop(run.ended.then(() => this.#forget(id)));
    }
  }

  #finishBeforeStop(forgetting: Promise<void>): void {
    this.#forgetting.add(forgetting);
    void forgetting.then(() => this.#forgetting.delete(forgetting));
  }

  async #forget(id: string): Promise<void> {
    this.#runs.delete(id);
    this.#reconcile();
    await this.#deleteLateTopics(id);
  }

  /** A run that was not in its group may have made its topics again after they were deleted. */
  async #deleteLateTopics(id: string): Promise<void> {
    const { catalog, stopping } = this.#own;
    for (const delayMs of [0, LATE_TOPICS_MS, ...FURTHER_DELETIONS_MS]) {
      if (this.#usedIds()?.has(id) !== false) return;
      // A worker that stops waits only for the shortest delay.
      if (delayMs > LATE_TOPICS_MS) await pauseOn(this.#clock, delayMs, stopping);
      else if (delayMs > 0) await this.#clock.sleep(delayMs);
      await this.#attempt('delete the topics of a view', () =>
        deleteApplication(catalog.admin, id),
      );
      if (delayMs > 0 && stopping.aborted) return;
    }
  }

  async #advance(view: StoredView): Promise<void> {
    const { phase } = view;
    if (phase.type === 'dropping' && Math.abs(this.#clock.nowMs() - phase.sinceMs) < DROP_DELAY_MS)
      return;
    await advance({ ...this.#own, registry: ownRegistryOf(this.#own) }, view);
    if (phase.type === 'building' && (await this.#hasCaughtUp(phase.next)))
      await this.#own.catalog.changeView(view.name, (now) =>
        now?.phase.type === 'building' && now.phase.next.applicationId === phase.next.applicationId
          ? { ...now, phase: { ...now.phase, type: 'switching' } }
          : now,
      );
  }

  async #hasCaughtUp({ applicationId: id, problem }: ViewVersion): Promise<boolean> {
    const run = this.#runs.get(id);
    if (run?.isRunning !== true || problem !== undefined) return false;
    const catchUp = this.#catchUps.get(id) ?? new CatchUp();
    this.#catchUps.set(id, catchUp);
    const { offsets } = await readProgress(this.#own.catalog.admin, run.assignment.plan, id);
    return catchUp.isReached(offsets, this.#clock.monotonicMs());
  }

  async #deleteStaleFiles(): Promise<void> {
    const directory = this.#parts?.directory;
    if (directory === undefined || !this.#hasStaleFiles) return;
    this.#hasStaleFiles = false;
    if (this.#staleIds().length === 0) return;
    // Another worker on this machine may know of a newer view.
    await this.#own.catalog.contents();
    for (const id of this.#staleIds())
      if (!this.#runs.has(id))
        await this.#own.platform.disk.removeDirectoryInBackground(join(directory, id));
  }

  /** The versions that have files here, and that no view uses. */
  #staleIds(): string[] {
    const { disk } = this.#own.platform;
    const directory = this.#parts?.directory;
    if (directory === undefined || disk.status(directory) === undefined) return [];
    const used = this.#usedIds();
    return disk
      .list(directory)
      .map(({ name }) => name)
      .filter((name) => name.startsWith(APPLICATION_PREFIX) && used?.has(name) === false);
  }

  /** `undefined` if some view cannot be read. */
  #usedIds(): Set<string> | undefined {
    const { views, unreadableViews } = this.#own.catalog.known;
    if (unreadableViews.size > 0) return undefined;
    const kept = [...views.values()].filter(({ phase }) => phase.type !== 'dropping');
    return new Set(kept.flatMap(versionsOf).map(({ applicationId }) => applicationId));
  }

  /** All of this is tried again, so a failure is only logged, and not each time. */
  async #attempt(what: string, work: () => Promise<unknown>, pauseMs = 0): Promise<void> {
    const { report, stopping } = this.#own;
    try {
      await work();
      this.#warnedMs.delete(what);
    } catch (error) {
      if (stopping.aborted) return;
      if (this.#clock.monotonicMs() - (this.#warnedMs.get(what) ?? -Infinity) > WARNING_PAUSE_MS) {
        report.warn(`the SQL worker cannot ${what}`, { error: String(error) });
        this.#warnedMs.set(what, this.#clock.monotonicMs());
      }
      await pauseOn(this.#clock, pauseMs, stopping);
    }
  }
}

function isChanging({ phase, retired }: StoredView): boolean {
  return phase.type !== 'steady' || retired.length > 0;
}

function assignmentsOf(view: StoredView): Assignment[] {
  if (view.isPaused || view.phase.type === 'switching' || view.phase.type === 'dropping') return [];
  return versionsOf(view).flatMap((version) => {
    const plan = planOf(version);
    if (plan === undefined || version.problem?.type === 'failed') return [];
    return { name: view.name, version, plan, isBuilding: version !== view.current };
  });
}

/** That of the version which writes the topic is its id. */
function keyOf({ version, isBuilding }: Assignment): string {
  return `${versionIdOf(version)}${isBuilding ? ' building' : ''}`;
}
