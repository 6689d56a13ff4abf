/** One cluster link on one broker, with one version of its settings and promotions: its clients, its copier and its sync. */
import { type Client, SharedTask } from '@odradek/client/any-world';
import { copiedAclsOf, lastLinkOf, linkCoordinator } from '@odradek/machines/cluster';
import type { SyncReport } from '@odradek/wire/links';
import { isTopicConfig, TopicValues } from '../config/topic-values.ts';
import type { Replica } from '../replicas/replica.ts';
import { clientsOf, ownUsersOf } from './clients.ts';
import type { LinkSetup, LinksParts } from './context.ts';
import { Copier } from './copier.ts';

interface Synced {
  readonly report: Omit<SyncReport, 'ageMs'>;
  readonly beganMs: number;
  readonly endedMs: number;
}

export class Link {
  readonly copier: Copier;
  readonly #parts: LinksParts;
  readonly #name: string;
  readonly #setup: LinkSetup;
  readonly #clients: readonly Client[];
  readonly #stopping = new AbortController();
  readonly #syncing: SharedTask;
  #lastSync: Synced | undefined;

  /** Throws if the settings cannot be used. */
  constructor(parts: LinksParts, name: string, setup: LinkSetup, before: Copier | undefined) {
    const { world, config, metadata } = parts;
    this.#parts = parts;
    this.#name = name;
    this.#setup = setup;
    const [sourceClient, targetClient] = clientsOf(parts, name, setup);
    this.#clients = [sourceClient, targetClient];
    const [source, target] = [sourceClient.admin(), targetClient.admin()];
    const { signal } = this.#stopping;
    this.copier = new Copier(
      { ...parts, name, setup, source: source.batchSource, target, signal },
      before,
    );
    const sync = setup.newSync({
      world,
      signal,
      source,
      target,
      topicDefault: (setting) =>
        isTopicConfig(setting)
          ? new TopicValues(config.values, new Map()).shownText(setting)
          : undefined,
      defaultReplicationFactor: () => config.get('default.replication.factor'),
      copiedAcls: () => copiedAclsOf(metadata.state, name),
      wasPromoted: (topic) => {
        const last = lastLinkOf(metadata.state, topic);
        return last?.link === name && last.state === 'stopped';
      },
      pair: () => ({ ...parts.site.site, ownUsers: ownUsersOf(parts) }),
    });
    this.#syncing = new SharedTask(async () => {
      const beganMs = world.clock.monotonicMs();
      this.#synced(beganMs, await sync().catch(failedSync));
    });
  }

  get isCoordinator(): boolean {
    const { state, nodeId } = this.#parts.metadata;
    return linkCoordinator(state) === nodeId;
  }

  get lastSync(): SyncReport | undefined {
    if (this.#lastSync === undefined) return undefined;
    const { report, endedMs } = this.#lastSync;
    return { ...report, ageMs: Math.round(this.#parts.world.clock.monotonicMs() - endedMs) };
  }

  update(led: readonly Replica[]): void {
    this.copier.update(led);
    if (!this.isCoordinator) this.#lastSync = undefined;
    else if (
      !this.#syncing.isRunning &&
      (this.lastSync?.ageMs ?? Infinity) >= this.#setup.syncIntervalMs
    )
      void this.#syncing.run();
  }

  /** False if the link has changed meanwhile. */
  async syncWithin(maxAgeMs: number): Promise<boolean> {
    const sinceMs = this.#parts.world.clock.monotonicMs() - maxAgeMs;
    if ((this.#lastSync?.beganMs ?? -Infinity) <= sinceMs) await this.#syncing.run();
    return !this.#stopping.signal.aborted && this.isCoordinator;
  }

  stop(): void {
    this.#stopping.abort(new Error('the link has changed'));
    for (const client of this.#clients) client.close().catch(() => undefined);
  }

  #synced(beganMs: number, report: Synced['report']): void {
    if (this.#stopping.signal.aborted) return;
    const { clock, report: log } = this.#parts.world;
    for (const reason of report.problems) {
      if (this.#lastSync?.report.problems.includes(reason) !== true)
        log.warn('a link could not sync everything', { link: this.#name, reason });
    }
    this.#lastSync = { report, beganMs, endedMs: clock.monotonicMs() };
  }
}

export function failedSync(error: unknown): Omit<SyncReport, 'ageMs'> {
  const problems = [error instanceof Error ? error.message : String(error)];
  return { problems, existing: [], skipped: [], activeGroups: [] };
}
