/** Raises the retention of topics whose restored records would be deleted before anybody has read them. */
import type { Warning } from '../../context/events.ts';
import {
  type Configs,
  chunksOf,
  hasPolicy,
  type Manifest,
  settingOf,
  sizeOf,
  type TopicCopy,
} from '../manifest.ts';

interface Circumstances {
  readonly backup: Manifest;
  readonly nowMs: number;
  /** The settings that the caller has chosen, which stay as they are. */
  readonly chosen: Configs;
}

const HOUR_MS = 3_600_000;
const limits = [
  { name: 'retention.ms', raise: longerMs, reason: 'restored records would expire within an hour' },
  { name: 'retention.bytes', raise: largerBytes, reason: 'its restored records exceed the limit' },
];

export function withRaisedRetention<Topic extends TopicCopy>(
  topic: Topic,
  circumstances: Circumstances,
): { readonly topic: Topic; readonly warnings: readonly Warning[] } {
  const raised = limits.flatMap(({ name, raise, reason }) => {
    const before = Number(settingOf(topic, name));
    if (name in circumstances.chosen || before < 0 || !hasPolicy(topic, 'delete')) return [];
    const after = raise(topic, before, circumstances);
    if (after === undefined) return [];
    const message = `${topic.name} gets ${name}=${after}, since ${reason}. Once they are read, set it back to ${before}`;
    return { name, value: String(after), message };
  });
  const configs = Object.fromEntries(raised.map(({ name, value }) => [name, value]));
  return {
    topic: { ...topic, configs: { ...topic.configs, ...configs } },
    warnings: raised.map(({ message }) => ({ code: 'restore.config-set', message })),
  };
}

/** Retention goes by the clock, and would delete within minutes what has aged in the backup. */
function longerMs(
  topic: TopicCopy,
  retentionMs: number,
  { backup, nowMs }: Circumstances,
): number | undefined {
  const oldestMs = chunksOf([topic]).reduce(
    (least, chunk) => Math.min(least, chunk.oldestMs ?? least),
    Infinity,
  );
  const soonMs = nowMs + HOUR_MS;
  if (oldestMs + retentionMs > soonMs) return undefined;
  const neededMs = Math.max(soonMs - oldestMs, retentionMs + soonMs - backup.timeMs);
  return Math.ceil(neededMs / HOUR_MS) * HOUR_MS;
}

/** Two joined backups can have more than the topic ever had at once. New records get as much room as before. */
function largerBytes(topic: TopicCopy, retentionBytes: number): number | undefined {
  const largest = topic.partitions.reduce((most, { chunks }) => Math.max(most, sizeOf(chunks)), 0);
  return largest > retentionBytes ? largest + retentionBytes : undefined;
}
