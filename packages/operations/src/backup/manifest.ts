/** What one backup consists of. The format: docs/internals/formats/backup.md. */

import type { AclEntry, ClientQuota, ConfigResource } from '@odradek/client/any-world';
import type { Warning } from '../context/events.ts';

export const FORMAT = 1;

export type Configs = Readonly<Record<string, string>>;

/** One object with batches of a partition. */
export interface Chunk {
  readonly key: string;
  readonly size: number;
  readonly crc32c: number;
  /** Behind its last batch. */
  readonly endOffset: number;
  /** The smallest of the batches' largest timestamps, by which retention goes; null if none has one. */
  readonly oldestMs: number | null;
}

/** The last batch that was read, by which the next backup recognizes the log. */
export interface Anchor {
  readonly offset: number;
  readonly crc32c: number;
}

export interface PartitionCopy {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly chunks: readonly Chunk[];
  readonly anchor: Anchor | null;
  /** The size after it was last read from its start. */
  readonly fullSize: number;
}

export interface TopicCopy {
  readonly name: string;
  readonly id: string;
  readonly replicationFactor: number;
  readonly configs: Configs;
  /** Settings on which its records depend, as far as it had them from the brokers. */
  readonly defaults: Configs;
  /** It was written to, or had an open transaction, while the offsets were taken. */
  readonly wasBusy: boolean;
  readonly partitions: readonly PartitionCopy[];
}

interface GroupOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
}

export interface GroupCopy {
  readonly id: string;
  readonly type: string;
  readonly offsets: readonly GroupOffset[];
}

/** The salt and the keys are in Base64. */
export interface UserCopy {
  readonly name: string;
  readonly mechanism: number;
  readonly iterations: number;
  readonly salt: string;
  readonly storedKey: string;
  readonly serverKey: string;
}

export interface SettingsCopy extends ConfigResource {
  readonly configs: Configs;
}

export interface ClusterState {
  readonly settings: readonly SettingsCopy[];
  readonly users: readonly UserCopy[];
  readonly acls: readonly AclEntry[];
  readonly quotas: readonly ClientQuota[];
}

export const parts = ['groups', 'settings', 'users', 'acls', 'quotas'] as const;
export type Part = (typeof parts)[number];

export interface Manifest extends ClusterState {
  readonly format: number;
  readonly id: string;
  readonly clusterId: string;
  /** It has every record that was committed by then. */
  readonly timeMs: number;
  readonly topics: readonly TopicCopy[];
  readonly groups: readonly GroupCopy[];
  /** What it lacks, in words. */
  readonly omissions: readonly string[];
}

/** How far an unfinished backup has come. */
export interface Checkpoint {
  readonly format: number;
  /** 0 once it has failed. */
  readonly timeMs: number;
  /** By `copyKey`. */
  readonly copies: Readonly<Record<string, PartitionCopy>>;
}

export function omissionsOf({ omissions }: Manifest): readonly Warning[] {
  return omissions.map((each) => ({
    code: 'backup.omission',
    message: `the backup lacks ${each}`,
  }));
}

export function copyKey(topicId: string, partition: number): string {
  return `${topicId}/${partition}`;
}

export function chunksOf(topics: readonly TopicCopy[]): readonly Chunk[] {
  return topics.flatMap(({ partitions }) => partitions.flatMap(({ chunks }) => chunks));
}

export function sizeOf(chunks: readonly Chunk[]): number {
  return chunks.reduce((sum, { size }) => sum + size, 0);
}

type TopicSettings = Pick<TopicCopy, 'name' | 'configs' | 'defaults'>;

export function settingOf({ configs, defaults }: TopicSettings, name: string): string {
  return configs[name] ?? defaults[name] ?? '';
}

export function hasPolicy(topic: TopicSettings, policy: 'compact' | 'delete'): boolean {
  return settingOf(topic, 'cleanup.policy').includes(policy);
}
