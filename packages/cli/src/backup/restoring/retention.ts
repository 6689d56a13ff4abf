/** Raises the retention of topics whose restored records would be deleted before anybody has read them. */
import {
  chunksOf,
  hasPolicy,
  type Manifest,
  settingOf,
  sizeOf,
  type TopicCopy,
} from '../manifest.ts';

const HOUR_MS = 3_600_000;

/** Retention goes by the clock, and would delete within minutes what has aged in the backup. */
export function keptLonger<Topic extends TopicCopy>(
  topic: Topic,
  backup: Manifest,
  warnings: string[],
): Topic {
  const retentionMs = Number(settingOf(topic, 'retention.ms'));
  if (retentionMs < 0 || !hasPolicy(topic, 'delete')) return topic;
  const oldestMs = chunksOf([topic]).reduce(
    (least, chunk) => Math.min(least, chunk.oldestMs ?? least),
    Infinity,
  );
  const soonMs = Date.now() + HOUR_MS;
  if (oldestMs + retentionMs > soonMs) return topic;
  const neededMs = Math.max(soonMs - oldestMs, retentionMs + soonMs - backup.timeMs);
  const longerMs = Math.ceil(neededMs / HOUR_MS) * HOUR_MS;
  warnings.push(
    `${topic.name} gets retention.ms=${longerMs}, since restored records would expire within an hour. Once they are read, set it back to ${retentionMs}`,
  );
  return { ...topic, configs: { ...topic.configs, 'retention.ms': String(longerMs) } };
}

/** Two joined backups can have more than the topic ever had at once. New records get as much room as before. */
export function keptLarger<Topic extends TopicCopy>(topic: Topic, warnings: string[]): Topic {
  const retentionBytes = Number(settingOf(topic, 'retention.bytes'));
  const largest = topic.partitions.reduce((most, { chunks }) => Math.max(most, sizeOf(chunks)), 0);
  const isExceeded = retentionBytes >= 0 && largest > retentionBytes;
  if (!isExceeded || !hasPolicy(topic, 'delete')) return topic;
  const largerBytes = largest + retentionBytes;
  warnings.push(
    `${topic.name} gets retention.bytes=${largerBytes}, since its restored records exceed the limit. Once they are read, set it back to ${retentionBytes}`,
  );
  return { ...topic, configs: { ...topic.configs, 'retention.bytes': String(largerBytes) } };
}
