/**
 * This cluster as one of a pair of sites (decision 67). Like links, it is kept in configuration records of
 * resource types that Kafka does not have. The format is in docs/internals/formats/cluster-metadata.md.
 */
import type { Immutable } from '../machine.ts';
import type { ClusterEntryOf } from './entries.ts';
import { linkRecordOf } from './link-records.ts';
import { configKey } from './rules.ts';
import type { ClusterState } from './state.ts';
import { AUDIT_TOPIC, REMOTE_METADATA_TOPIC } from './topic-names.ts';

type State = Immutable<ClusterState>;

export const siteResourceType = { site: 103, point: 104 } as const;
export const TRANSACTIONS_TOPIC = '__transaction_state';
const SITE_ENTRY = 'site';
const FAILOVER_ENTRY = 'failover';
/** So that a record stays below the longest string. */
const PARTITIONS_PER_RECORD = 500;

interface RecoveryPoint {
  /** By the clock of this site's controller. */
  readonly takenMs: number;
  /** How old it was when it was stored. */
  readonly ageMs: number;
  /** The offset of the other site's metadata, if that site had stopped taking writes. */
  readonly finalOffset?: number | undefined;
}

interface Takeover {
  readonly isPlanned: boolean;
  readonly fromTerm: number;
  /** When its recovery point was taken. Without one, no log is cut. */
  readonly pointMs?: number | undefined;
}

export type Site = {
  readonly pairId: string;
  /** Of the active site, as far as this one knows. */
  readonly term: number;
  readonly keptUsers: readonly string[];
  readonly takeover?: Takeover | undefined;
} & (
  | { readonly role: 'unpaired' | 'draining' | 'closed' | 'replaced' | 'taking-over' }
  | { readonly role: 'active'; readonly isAlone: boolean }
  | {
      readonly role: 'standby';
      /** The offset of the other site's metadata that the definitions are from. */
      readonly sourceOffset: number;
      readonly point?: RecoveryPoint | undefined;
    }
);

export interface PointBounds {
  readonly startOffset: number;
  /** No transaction was open before it. */
  readonly stableOffset: number;
  readonly endOffset: number;
  /** Of the leader at the active site that read these offsets. */
  readonly leaderEpoch: number;
}

type StoredBounds = readonly [start: number, stable: number, end: number, leaderEpoch: number];

export const NO_PAIR = 'AAAAAAAAAAAAAAAAAAAAAA';
const UNPAIRED: Site = { role: 'unpaired', pairId: NO_PAIR, term: 0, keptUsers: [] };
/** A partition that was created after the point. */
const NOTHING: StoredBounds = [0, 0, 0, -1];

export function siteOf(state: State): Site {
  const text = state.configs.get(configKey(siteResourceType.site, ''))?.get(SITE_ENTRY);
  return text === undefined ? UNPAIRED : (JSON.parse(text) as Site);
}

export function siteRecordOf(site: Site): ClusterEntryOf<'configRecord'> {
  return linkRecordOf(siteResourceType.site, '', SITE_ENTRY, JSON.stringify(site));
}

/** The term of the last failover at either site, or 0. Records may have been lost before it. */
export function failoverTermOf(state: State): number {
  return Number(state.configs.get(configKey(siteResourceType.site, ''))?.get(FAILOVER_ENTRY) ?? 0);
}

export function failoverRecordOf(term: number): ClusterEntryOf<'configRecord'> {
  return linkRecordOf(siteResourceType.site, '', FAILOVER_ENTRY, String(term));
}

export function isFailoverRecord({ resourceType, name }: ClusterEntryOf<'configRecord'>): boolean {
  return resourceType === siteResourceType.site && name === FAILOVER_ENTRY;
}

/** Each site has its own. Producers of the other site get an error, since their transactions may lack records. */
export function isOwnTopicOfSite(name: string): boolean {
  return name === TRANSACTIONS_TOPIC || name === AUDIT_TOPIC || name === REMOTE_METADATA_TOPIC;
}

/** Of all partitions that the point has. */
export function pointOfTopic(state: State, topic: string): PointBounds[] {
  const all: PointBounds[] = [];
  for (let part = 0; ; part++) {
    const stored = storedPart(state, topic, part);
    if (stored === undefined) return all;
    all.push(...stored.map(boundsOf));
  }
}

export function pointOfPartition(state: State, topic: string, partition: number): PointBounds {
  const stored = storedPart(state, topic, Math.floor(partition / PARTITIONS_PER_RECORD));
  return boundsOf(stored?.[partition % PARTITIONS_PER_RECORD] ?? NOTHING);
}

/** Only those that change something. */
export function pointRecordsOf(
  state: State,
  topic: string,
  partitions: readonly PointBounds[],
): ClusterEntryOf<'configRecord'>[] {
  const before = state.configs.get(configKey(siteResourceType.point, topic));
  const length = Math.ceil(partitions.length / PARTITIONS_PER_RECORD);
  return Array.from({ length }, (_, part) => {
    const some = partitions.slice(part * PARTITIONS_PER_RECORD, (part + 1) * PARTITIONS_PER_RECORD);
    const stored = some.map(
      (each): StoredBounds => [
        each.startOffset,
        each.stableOffset,
        each.endOffset,
        each.leaderEpoch,
      ],
    );
    return linkRecordOf(siteResourceType.point, topic, String(part), JSON.stringify(stored));
  }).filter(({ name, value }) => before?.get(name) !== value);
}

function storedPart(state: State, topic: string, part: number): StoredBounds[] | undefined {
  const text = state.configs.get(configKey(siteResourceType.point, topic))?.get(String(part));
  return text === undefined ? undefined : (JSON.parse(text) as StoredBounds[]);
}

function boundsOf([startOffset, stableOffset, endOffset, leaderEpoch]: StoredBounds): PointBounds {
  return { startOffset, stableOffset, endOffset, leaderEpoch };
}
