/** What a node knows of the cluster links that it works for. Their code is loaded with the first link. */
import { linkNames, linkResourceType } from '@odradek/machines/cluster';
import type { LedCopy, SyncReport } from '@odradek/wire/links';
import type { World } from '@odradek/world';
import type { Metadata } from '../metadata/metadata.ts';

export interface RunningLinks {
  /** The partitions that this node leads. */
  ledBy(link: string): LedCopy[];
  /** Undefined unless this node coordinates the link, and has synced it. */
  syncOf(link: string): SyncReport | undefined;
  /** Waits for a sync that began at most so long ago. False if this node does not coordinate the link. */
  syncWithin(link: string, maxAgeMs: number): Promise<boolean>;
  copiedBytes(link: string): number;
  stop(): void;
}

export class LinkHost {
  running: RunningLinks | undefined;
  readonly #world: World;
  readonly #metadata: Metadata;
  readonly #open: (() => Promise<() => RunningLinks>) | undefined;
  #stopListening: (() => void) | undefined;
  #isStopped = false;

  constructor(
    world: World,
    metadata: Metadata,
    open: (() => Promise<() => RunningLinks>) | undefined,
  ) {
    this.#world = world;
    this.#metadata = metadata;
    this.#open = open;
  }

  get canRun(): boolean {
    return this.#open !== undefined;
  }

  start(): void {
    if (linkNames(this.#metadata.state).length > 0) return this.#load();
    this.#stopListening = this.#metadata.onChange(({ configs }) => {
      if (configs.some(({ resourceType }) => resourceType === linkResourceType.settings))
        this.#load();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopListening?.();
    this.running?.stop();
  }

  #load(): void {
    this.#stopListening?.();
    const failed = (error: unknown): void =>
      this.#world.report.error('cluster links cannot run on this node', { reason: String(error) });
    if (this.#open === undefined) return failed('it was started without its services');
    this.#open().then((start) => {
      if (!this.#isStopped) this.running = start();
    }, failed);
  }
}
