/** What the parts of a cluster link share. */
import type { Admin, BatchSource, ClientOptions } from '@odradek/client/any-world';
import type { SyncReport } from '@odradek/wire/links';
import type { World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import type { SiteStanding } from '../site/standing.ts';

export interface LinksParts {
  readonly world: World;
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly replicas: ReplicaSet;
  readonly site: SiteStanding;
  /** Connects to this cluster with the node's identity. Throws `ConfigError`. */
  readonly ownClient: () => ClientOptions;
}

/** Provided by the server, which reads the settings of links, and syncs all but their records. */
export type SetUpLink = (name: string, settings: ReadonlyMap<string, string>) => LinkSetup;

export interface LinkSetup {
  readonly source: ClientOptions;
  /** For this broker; infinite without a throttle. */
  readonly bytesPerSecond: number;
  readonly fetchBytesMax: number;
  readonly partitionBytesMax: number;
  readonly syncIntervalMs: number;
  /** Returns what runs one sync. */
  newSync(parts: SyncParts): () => Promise<Omit<SyncReport, 'ageMs'>>;
}

export interface SyncParts {
  readonly world: World;
  readonly signal: AbortSignal;
  readonly source: Admin;
  readonly target: Admin;
  /** What a topic here has without a setting of its own; undefined if there is no such setting. */
  readonly topicDefault: (name: string) => string | null | undefined;
  readonly defaultReplicationFactor: () => number;
  readonly copiedAcls: () => readonly string[];
  /** Whether this link has promoted a topic of that name, which may have been deleted since. */
  readonly wasPromoted: (topic: string) => boolean;
  /** For the link of a standby site. `ownUsers` are those that this site's nodes need. */
  readonly pair: () => {
    readonly pairId: string;
    readonly term: number;
    readonly ownUsers: readonly string[];
  };
}

/** For the partitions of one link. */
export interface CopyContext extends Pick<LinksParts, 'world' | 'metadata' | 'replicas'> {
  readonly name: string;
  readonly setup: LinkSetup;
  readonly source: BatchSource;
  readonly target: Admin;
  readonly signal: AbortSignal;
}
