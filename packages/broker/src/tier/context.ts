/** What the tiered replicas of a broker share. */

import type { Limiter, ObjectStore, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { Peers } from '../peers/peers.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import type { Throttle } from '../replicas/throttle.ts';
import type { TierStatus } from '../report/tier-metrics.ts';
import type { Journal } from './journal.ts';
import type { ClusterLayout } from './layout.ts';
import type { Problems } from './problems.ts';
import type { ReadCache } from './read-cache.ts';
import type { SegmentIndex } from './segment-index.ts';

export interface TierParts {
  readonly world: World;
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly membership: { readonly hasCurrentMetadata: boolean };
  readonly health: { readonly isClockTrusted: boolean };
  readonly replicas: ReplicaSet;
  readonly peers: Peers;
  readonly store: ObjectStore;
  readonly clusterId: string;
}

export interface TierContext extends TierParts {
  readonly layout: ClusterLayout;
  readonly journal: Journal;
  readonly problems: Problems;
  readonly blocks: ReadCache<Buffer>;
  readonly indexes: ReadCache<SegmentIndex>;
  readonly limiters: Readonly<Record<'copy' | 'fetch' | 'delete' | 'list', Limiter>>;
  readonly throttles: Readonly<Record<'copy' | 'fetch', Throttle>>;
  readonly counts: TierStatus['counts'];
}

const INTERVALS_OF_GRACE = 20;

/** How long a former leader may still be writing. */
export function graceMs({ config }: TierParts): number {
  return INTERVALS_OF_GRACE * config.get('remote.log.manager.task.interval.ms');
}
