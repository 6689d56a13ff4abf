/**
 * `@odradek/broker/links`: runs the cluster links of the metadata on this broker. The leader of each linked
 * partition copies it, so a link survives whatever its topics do. See decision 59.
 */
import {
  linkCoordinator,
  linkNames,
  linkSettingsOf,
  siteOf,
  siteResourceType,
  topicsOfLink,
} from '@odradek/machines/cluster';
import type { CopyProblemCode, LedCopy, SyncReport } from '@odradek/wire/links';
import { SITE_LINK, servesClients } from '@odradek/wire/sites';
import type { Timer } from '@odradek/world';
import type { Replica } from '../replicas/replica.ts';
import type { RunningLinks } from '../report/link-host.ts';
import type { LinksParts, SetUpLink } from './context.ts';
import { failedSync, Link } from './link.ts';
import { SiteCheck } from './site-check.ts';

export type { LinkSetup, SetUpLink, SyncParts } from './context.ts';
export type MakeLinks = (parts: LinksParts) => RunningLinks;

type Entry = { readonly version: string; led: readonly Replica[] } & (
  | { readonly link: Link }
  /** A key store may be missing on this node, and appear later. */
  | { readonly link?: undefined; readonly fault: string; readonly retryMs: number }
);

/** Among the versions of links. No link can have this name. */
const SITE_CHECK = 'site check';
const UPDATE_MS = 200;
const FAULT_RETRY_MS = 5000;

export function linksWith(setUp: SetUpLink): MakeLinks {
  return (parts) => new Links(parts, setUp);
}

class Links implements RunningLinks {
  readonly #parts: LinksParts;
  readonly #setUp: SetUpLink;
  readonly #entries = new Map<string, Entry>();
  readonly #stopListening: () => void;
  /** By name. A link is restarted when its version changes. */
  #versions: ReadonlyMap<string, string>;
  #timer: Timer | undefined;
  #siteCheck: { readonly version: string; readonly running: SiteCheck } | undefined;

  constructor(parts: LinksParts, setUp: SetUpLink) {
    this.#parts = parts;
    this.#setUp = setUp;
    const { metadata } = parts;
    this.#versions = versionsOf(metadata.state);
    this.#stopListening = metadata.onChange(({ configs }) => {
      // A standby stores a recovery point twice a second.
      if (configs.some(({ resourceType }) => resourceType !== siteResourceType.point))
        this.#versions = versionsOf(metadata.state);
      this.#updateIn(0);
    });
    this.#update();
  }

  ledBy(name: string): LedCopy[] {
    const entry = this.#entries.get(name);
    if (entry === undefined || entry.link !== undefined) return entry?.link.copier.reports ?? [];
    return entry.led.map((replica) => unworked(replica, entry.fault));
  }

  syncOf(name: string): SyncReport | undefined {
    const entry = this.#entries.get(name);
    if (entry === undefined || entry.link !== undefined) return entry?.link.lastSync;
    return { ...failedSync(entry.fault), ageMs: 0 };
  }

  async syncWithin(name: string, maxAgeMs: number): Promise<boolean> {
    this.#update();
    const { state, nodeId } = this.#parts.metadata;
    const entry = this.#entries.get(name);
    if (entry === undefined || linkCoordinator(state) !== nodeId) return false;
    return entry.link?.syncWithin(maxAgeMs) ?? true;
  }

  copiedBytes(name: string): number {
    return this.#entries.get(name)?.link?.copier.throttle.totalBytes ?? 0;
  }

  stop(): void {
    this.#stopListening();
    this.#versions = new Map();
    this.#update();
  }

  #updateIn(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#parts.world.clock.after(delayMs, () => this.#update());
  }

  #update(): void {
    for (const [name, { link }] of this.#entries) {
      if (this.#versions.has(name)) continue;
      link?.stop();
      this.#entries.delete(name);
    }
    this.#updateSiteCheck(this.#versions.get(SITE_CHECK));
    const links = [...this.#versions].filter(([name]) => name !== SITE_CHECK);
    if (this.#versions.size === (this.#siteCheck === undefined ? 0 : 1))
      return this.#timer?.cancel();
    const leaders = this.#parts.replicas
      .all()
      .filter(({ link, isLeader, closed }) => link !== undefined && isLeader && !closed);
    const led = Map.groupBy(leaders, ({ link }) => link?.link);
    for (const [name, version] of links) {
      const entry = this.#entryOf(name, version);
      this.#entries.set(name, entry);
      entry.led = led.get(name) ?? [];
      entry.link?.update(entry.led);
    }
    this.#updateIn(UPDATE_MS);
  }

  /** A key store may be missing on this node, and appear later. */
  #updateSiteCheck(version: string | undefined): void {
    if (version === this.#siteCheck?.version) return;
    const { metadata, site } = this.#parts;
    this.#siteCheck?.running.stop();
    this.#siteCheck = undefined;
    if (version === undefined) return;
    try {
      const setup = this.#setUp(SITE_LINK, new Map(linkSettingsOf(metadata.state, SITE_LINK)));
      this.#siteCheck = { version, running: new SiteCheck(this.#parts, setup) };
    } catch (error) {
      site.failed(`broker ${metadata.nodeId} cannot use the settings for the other site: ${error}`);
    }
  }

  #entryOf(name: string, version: string): Entry {
    const { metadata, world } = this.#parts;
    const known = this.#entries.get(name);
    const nowMs = world.clock.monotonicMs();
    if (known?.version === version && (known.link !== undefined || known.retryMs > nowMs))
      return known;
    known?.link?.stop();
    const given = new Map(linkSettingsOf(metadata.state, name));
    try {
      return {
        version,
        led: [],
        link: new Link(this.#parts, name, this.#setUp(name, given), known?.link?.copier),
      };
    } catch (error) {
      const fault = `broker ${metadata.nodeId} cannot use the link's settings: ${error instanceof Error ? error.message : String(error)}`;
      if (known?.version !== version)
        world.report.error('a link cannot run', { link: name, reason: fault });
      return { version, led: [], fault, retryMs: nowMs + FAULT_RETRY_MS };
    }
  }
}

/**
 * With the promoted topics, since a sync that has waited for a lost source must not go on when that returns: it would
 * overwrite the offsets, settings and ACLs of topics that are no longer the source's.
 */
function versionsOf(state: LinksParts['metadata']['state']): Map<string, string> {
  const versionOf = (name: string): string => {
    const promoted = [...topicsOfLink(state, name)].flatMap(([topic, linked]) =>
      linked.state === 'stopped' ? topic : [],
    );
    return JSON.stringify([[...(linkSettingsOf(state, name) ?? [])], promoted]);
  };
  const { role, pairId, term } = siteOf(state);
  const ofSite = JSON.stringify([[...(linkSettingsOf(state, SITE_LINK) ?? [])], pairId, term]);
  if (role === 'standby') return new Map([[SITE_LINK, ofSite]]);
  const names = servesClients(role) ? linkNames(state).filter((name) => name !== SITE_LINK) : [];
  const versions = new Map(names.map((name) => [name, versionOf(name)]));
  return role === 'unpaired' || role === 'replaced' ? versions : versions.set(SITE_CHECK, ofSite);
}

function unworked(
  { topic, partition, leaderEpoch, highWatermark, link }: Replica,
  problem: string,
): LedCopy {
  const unknown = {
    sourceEndOffset: -1,
    sourceAgeMs: -1,
    lag: -1,
    lagMs: -1,
    openTransactions: -1,
    divergedOffset: -1,
  };
  const isStopped = link?.state === 'stopped';
  const copiedOffset = isStopped ? -1 : highWatermark;
  return {
    topic,
    partition,
    leaderEpoch,
    state: isStopped ? 'STOPPED' : 'FAILED',
    problem,
    problemCode: 'link.settings-unusable' satisfies CopyProblemCode,
    copiedOffset,
    ...unknown,
  };
}
