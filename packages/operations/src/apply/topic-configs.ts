/** Compares the configs of a topic with those that are declared, and names what loses records. */
import type { ConfigChange, ConfigEntry } from '@odradek/client/any-world';
import { changeLines } from './plan.ts';
import type { TopicResource } from './resources.ts';

interface ConfigDifference {
  readonly changes: ConfigChange[];
  readonly details: string[];
  readonly warnings: string[];
  /** Set on the topic, not declared, and not removed. */
  readonly kept: string[];
}

/** What is lost if the value gets lower. */
const limits: Readonly<Record<string, string>> = {
  'retention.ms': 'older records are deleted',
  'retention.bytes': 'the oldest records beyond this size are deleted',
  'delete.retention.ms': 'tombstones are removed sooner',
  'min.compaction.lag.ms': 'earlier values of a key are removed sooner',
};
const POLICY = 'cleanup.policy';
const TIERED = 'remote.storage.enable';
const REMOTE_LOSS = 'the records that are only in remote storage are deleted';

export function configDifference(
  { configs = {} }: TopicResource,
  entries: readonly ConfigEntry[],
  others: 'keep' | 'remove',
): ConfigDifference {
  const difference: ConfigDifference = { changes: [], details: [], warnings: [], kept: [] };
  for (const [name, value] of Object.entries(configs)) {
    const entry = entries.find((each) => each.name === name);
    // A value that only equals the default is set, so that it stays when the default changes.
    if (entry?.source === 'DYNAMIC_TOPIC_CONFIG' && isSame(entry, value)) continue;
    difference.changes.push({ name, operation: 'set', value });
    const isOther = entry !== undefined && !isSame(entry, value);
    const before = isOther ? (entry.value ?? undefined) : undefined;
    difference.details.push(...changeLines(name, before, value));
    const loss = before === undefined ? undefined : lossOf(name, before, value);
    if (loss !== undefined) difference.warnings.push(`destroys data: ${loss}`);
  }
  for (const { name, value, source } of entries) {
    // Throttles belong to a reassignment that is running.
    if (
      source !== 'DYNAMIC_TOPIC_CONFIG' ||
      Object.hasOwn(configs, name) ||
      name.includes('.throttled.')
    )
      continue;
    if (others === 'keep') {
      difference.kept.push(`${name}=${value}`);
      continue;
    }
    difference.changes.push({ name, operation: 'delete' });
    difference.details.push(...changeLines(name, value));
    if (name === POLICY || Object.hasOwn(limits, name))
      difference.warnings.push(`may destroy data: ${name} returns to the brokers' default`);
    if (name === TIERED && value === 'true')
      difference.warnings.push(`destroys data: ${REMOTE_LOSS}`);
  }
  return difference;
}

/** Brokers print a value in their own way: `0.50` as `0.5`, and `a, b` as `a,b`. */
function isSame({ type, value }: ConfigEntry, wanted: string): boolean {
  if (value === null) return false;
  const plain = (text: string): unknown => {
    if (type === 'LIST') return [...new Set(wordsOf(text))].join(',');
    if (type === 'BOOLEAN') return text.trim().toLowerCase();
    if (type === 'DOUBLE') return Number.parseFloat(text) === Number(text) ? Number(text) : text;
    return type === 'STRING' ? text.trim() : (integerOf(text) ?? text);
  };
  return plain(value) === plain(wanted);
}

function lossOf(name: string, before: string, after: string): string | undefined {
  if (name === TIERED) return before === 'true' ? REMOTE_LOSS : undefined;
  if (name === POLICY) {
    const added = wordsOf(after).filter((word) => !wordsOf(before).includes(word));
    if (added.includes('delete'))
      return "records beyond the retention are deleted, also a key's last";
    return added.includes('compact') ? 'only the last record of each key is kept' : undefined;
  }
  const [old, next] = [integerOf(before), integerOf(after)];
  if (!Object.hasOwn(limits, name) || old === undefined || next === undefined) return undefined;
  // -1 is no limit.
  return next >= 0 && (old < 0 || next < old) ? `${name} is lower, so ${limits[name]}` : undefined;
}

function wordsOf(text: string): string[] {
  return text.split(',').map((word) => word.trim());
}

function integerOf(text: string): bigint | undefined {
  return /^[+-]?\d+$/.test(text.trim()) ? BigInt(text) : undefined;
}
