/**
 * The file `partition.metadata`, which says for which topic a directory was created: a topic that
 * was deleted and created again has another id.
 *
 * Spec: KIP-516; Kafka's `partition.metadata`, two lines without a last line break.
 */
import type { Disk } from '@odradek/world';
import { PARTITION_METADATA_FILE } from './file-names.ts';

/** The topic's id, or `undefined` when the file is missing or damaged. */
export function readPartitionMetadata(disk: Disk, directory: string): string | undefined {
  const content = disk.readFile(`${directory}/${PARTITION_METADATA_FILE}`);
  if (content === undefined) return undefined;
  const text = Buffer.from(content.buffer, content.byteOffset, content.byteLength).toString('utf8');
  return /^version: 0\ntopic_id: ([\w-]{22})\s*$/.exec(text)?.[1];
}

/** It is not synced: a start that finds the file empty writes it again. */
export function writePartitionMetadata(disk: Disk, directory: string, topicId: string): void {
  const path = `${directory}/${PARTITION_METADATA_FILE}`;
  const file = disk.open(path, { create: true, truncate: true });
  file.writeNow([Buffer.from(`version: 0\ntopic_id: ${topicId}`, 'utf8')], 0);
  file.close();
}

/** Two random ids have 12 of their 22 characters in common with a chance below 10⁻¹⁴. */
const COMMON_CHARACTERS_MIN = 12;

/** The file has no checksum, but no other topic has an id that is nearly this one. */
export function isDamagedTopicId(stored: string, topicId: string): boolean {
  const common = [...stored].filter((character, index) => character === topicId[index]).length;
  return stored !== topicId && common >= COMMON_CHARACTERS_MIN;
}
