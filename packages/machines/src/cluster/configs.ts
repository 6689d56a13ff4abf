/**
 * Dynamic configuration of topics, brokers, groups and metrics subscriptions, as it is stored.
 *
 * The caller checks names and values (`broker/config`); here are only the rules that depend on the
 * state of the cluster.
 *
 * Spec: KIP-226, KIP-339; KIP-966 for what eligible leader replicas forbid.
 */
import { errorCode } from '@odradek/wire/errors';
import type { Decision, Immutable } from '../machine.ts';
import type {
  AlterConfigs,
  ClusterReplyOf,
  ConfigResource,
  NewTopic,
  Outcome,
} from './commands.ts';
import type { ClusterEntry, ClusterEntryOf } from './entries.ts';
import { keptLeaders } from './kept-leaders.ts';
import { metadataVersionOf, since } from './metadata-versions.ts';
import { refusal, success } from './outcomes.ts';
import {
  type ClusterRules,
  configKey,
  configResourceType,
  isElrEnabled,
  MIN_IN_SYNC_REPLICAS,
  metadataVersion,
} from './rules.ts';
import type { ClusterState } from './state.ts';

type State = Immutable<ClusterState>;
type ConfigEntry = ClusterEntryOf<'configRecord'>;

/** Longer values would not fit into the records of older versions. */
const VALUE_LENGTH_MAX = 32_767;
const CORDONED_LOG_DIRS = 'cordoned.log.dirs';

export function applyConfig(state: ClusterState, entry: ConfigEntry): void {
  const key = configKey(entry.resourceType, entry.resourceName);
  const configs = state.configs.get(key) ?? new Map<string, string>();
  if (entry.value === null) configs.delete(entry.name);
  else configs.set(entry.name, entry.value);
  if (configs.size === 0) state.configs.delete(key);
  else state.configs.set(key, configs);
}

export function alterConfigs(
  state: State,
  command: AlterConfigs,
): Decision<ClusterEntry, ClusterReplyOf<'alterConfigs'>> {
  const entries: ConfigEntry[] = [];
  const resources = command.resources.map((asked) => {
    const { resourceType, resourceName } = asked;
    const made = changesOf(state, asked, command);
    if ('errorCode' in made) return { resourceType, resourceName, ...made };
    entries.push(...made);
    return { resourceType, resourceName, ...success };
  });
  const cleared = clearedLeaders(state, entries);
  return {
    entries: command.validateOnly ? [] : [...entries, ...cleared, ...keptLeaders(state, cleared)],
    reply: { resources },
  };
}

/** The records of a new topic's configuration, or why it is invalid. */
export function topicConfigEntries(
  state: State,
  rules: ClusterRules,
  topic: NewTopic,
): ClusterEntry[] | Outcome {
  if (topic.configs.length === 0) return [];
  const invalid = (reason: string): Outcome => refusal(errorCode.INVALID_CONFIG, reason);
  const configs = new Map<string, string>();
  const missing: string[] = [];
  for (const { name, value } of topic.configs) {
    if (value === null) missing.push(name);
    else configs.set(name, value);
  }
  if (missing.length > 0) {
    return invalid(`Null value not supported for topic configs: ${missing.join(',')}`);
  }
  const resource = { resourceType: configResourceType.topic, resourceName: topic.name };
  const entries = [...configs].map(([name, value]) => configEntry(resource, name, value));
  if (entries.some(isTooLong)) return tooLong;
  const refused = rules.topicConfigRefusal(topic.name, configs);
  if (refused !== undefined) return invalid(refused);
  return [...entries, ...clearedLeaders(state, entries)];
}

function changesOf(
  state: State,
  { resourceType, resourceName, entries }: AlterConfigs['resources'][number],
  { isAskedOfController }: Pick<AlterConfigs, 'isAskedOfController'>,
): ConfigEntry[] | Outcome {
  const current = state.configs.get(configKey(resourceType, resourceName));
  const changes: ConfigEntry[] = [];
  for (const { name, value } of entries) {
    const isSame = (current?.get(name) ?? null) === value;
    // An unchanged value of a broker is written again, which makes it read files anew (KAFKA-14136).
    if (isSame && resourceType !== configResourceType.broker) continue;
    changes.push(configEntry({ resourceType, resourceName }, name, value));
  }
  for (const change of changes) {
    const refused =
      (isElrEnabled(state) ? minInSyncRefusal(change) : undefined) ??
      cordonedRefusal(state, change, { current, isAskedOfController });
    if (refused !== undefined) return refusal(errorCode.INVALID_CONFIG, refused);
    if (isTooLong(change)) return tooLong;
  }
  return changes;
}

/** With eligible leader replicas, the cluster must have a `min.insync.replicas` at all times. */
function minInSyncRefusal(change: ConfigEntry): string | undefined {
  if (change.name !== MIN_IN_SYNC_REPLICAS) return undefined;
  if (change.resourceType !== configResourceType.broker) return undefined;
  if (change.resourceName !== '') {
    return `Broker-level ${MIN_IN_SYNC_REPLICAS} cannot be altered while ELR is enabled.`;
  }
  return change.value === null
    ? `Cluster-level ${MIN_IN_SYNC_REPLICAS} cannot be removed while ELR is enabled.`
    : undefined;
}

/**
 * Older clusters have no cordoned directories. The controller does not know the paths of brokers,
 * so it can only remove some of those that a broker has checked.
 */
function cordonedRefusal(
  state: State,
  { name, value, resourceType }: ConfigEntry,
  options: Pick<AlterConfigs, 'isAskedOfController'> & {
    readonly current: ReadonlyMap<string, string> | undefined;
  },
): string | undefined {
  if (name !== CORDONED_LOG_DIRS || resourceType !== configResourceType.broker) return undefined;
  if (metadataVersion(state) < since.cordonedLogDirs) {
    return (
      `The ${CORDONED_LOG_DIRS} configuration value cannot be set because it requires ` +
      `metadata.version >= ${metadataVersionOf(since.cordonedLogDirs)?.name}`
    );
  }
  if (options.isAskedOfController !== true || value === null || value.trim() === '')
    return undefined;
  const now = listOf(options.current?.get(name) ?? '');
  if (listOf(value).every((path) => now.includes(path))) return undefined;
  return (
    `When updating ${CORDONED_LOG_DIRS} via controllers,  the new value must be a subset of the ` +
    'current configuration value.'
  );
}

function listOf(text: string): string[] {
  return text.trim().split(/\s*,\s*/);
}

/** With another `min.insync.replicas`, the eligible leader replicas no longer hold. */
export function clearedLeaders(
  state: State,
  entries: readonly ConfigEntry[],
): ClusterEntryOf<'clearElrRecord'>[] {
  if (!isElrEnabled(state)) return [];
  return entries
    .filter((entry) => entry.name === MIN_IN_SYNC_REPLICAS)
    .map((entry) => ({
      type: 'clearElrRecord',
      topicName: entry.resourceType === configResourceType.topic ? entry.resourceName : '',
    }));
}

function configEntry(
  { resourceType, resourceName }: ConfigResource,
  name: string,
  value: string | null,
): ConfigEntry {
  return { type: 'configRecord', resourceType, resourceName, name, value };
}

function isTooLong(entry: ConfigEntry): boolean {
  return entry.value !== null && entry.value.length > VALUE_LENGTH_MAX;
}

const tooLong: Outcome = refusal(
  errorCode.INVALID_CONFIG,
  'The configuration value cannot be added because it exceeds the maximum value size of ' +
    `${VALUE_LENGTH_MAX} bytes.`,
);
