/**
 * `@odradek/broker/links`: runs the cluster links of the metadata on this broker. The leader of each linked
 * partition copies it, so a link survives whatever its topics do. See decision 59.
 */
import { linkCoordinator, linkNames, linkSettingsOf } from '@odradek/machines/cluster';
import type { LedCopy, SyncReport } from '@odradek/wire/links';
import type { Timer } from '@odradek/world';
import type { Replica } from '../replicas/replica.ts';
import type { RunningLinks } from '../report/link-host.ts';
import type { LinksParts, SetUpLink } from './context.ts';
import { failedSync, Link } from './link.ts';

export type { LinkSetup, SetUpLink, SyncParts } from './context.ts';
export type MakeLinks = (parts: LinksParts) => RunningLinks;

type Entry = { readonly settings: string; led: readonly Replica[] } & (
  | { readonly link: Link }
  /** A key store may be missing on this node, and appear later. */
  | { readonly link?: undefined; readonly fault: string; readonly retryMs: number }
);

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
  #names: readonly string[];
  #timer: Timer | undefined;

  constructor(parts: LinksParts, setUp: SetUpLink) {
    this.#parts = parts;
    this.#setUp = setUp;
    const { metadata } = parts;
    this.#names = linkNames(metadata.state);
    this.#stopListening = metadata.onChange(({ configs }) => {
      if (configs.length > 0) this.#names = linkNames(metadata.state);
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
    this.#names = [];
    this.#update();
  }

  #updateIn(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#parts.world.clock.after(delayMs, () => this.#update());
  }

  #update(): void {
    for (const [name, { link }] of this.#entries) {
      if (this.#names.includes(name)) continue;
      link?.stop();
      this.#entries.delete(name);
    }
    if (this.#names.length === 0) return this.#timer?.cancel();
    const leaders = this.#parts.replicas
      .all()
      .filter(({ link, isLeader, closed }) => link !== undefined && isLeader && !closed);
    const led = Map.groupBy(leaders, ({ link }) => link?.link);
    for (const name of this.#names) {
      const entry = this.#entryOf(name);
      this.#entries.set(name, entry);
      entry.led = led.get(name) ?? [];
      entry.link?.update(entry.led);
    }
    this.#updateIn(UPDATE_MS);
  }

  #entryOf(name: string): Entry {
    const { metadata, world } = this.#parts;
    const given = new Map(linkSettingsOf(metadata.state, name));
    const settings = JSON.stringify([...given]);
    const known = this.#entries.get(name);
    const nowMs = world.clock.monotonicMs();
    if (known?.settings === settings && (known.link !== undefined || known.retryMs > nowMs))
      return known;
    known?.link?.stop();
    try {
      return {
        settings,
        led: [],
        link: new Link(this.#parts, name, this.#setUp(name, given), known?.link?.copier),
      };
    } catch (error) {
      const fault = `broker ${metadata.nodeId} cannot use the link's settings: ${error instanceof Error ? error.message : String(error)}`;
      if (known?.settings !== settings)
        world.report.error('a link cannot run', { link: name, reason: fault });
      return { settings, led: [], fault, retryMs: nowMs + FAULT_RETRY_MS };
    }
  }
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
    copiedOffset,
    ...unknown,
  };
}
