/**
 * What a standby site takes over besides records: users, ACLs, quotas, delegation tokens, and the settings of
 * topics, groups and the cluster. They change in one batch, so the standby's rights are always those that the
 * active site had at one moment.
 */
import type { Immutable } from '../machine.ts';
import { quotaKey } from './client-quotas.ts';
import type { DefinedTopic } from './commands.ts';
import { clearedLeaders } from './configs.ts';
import { scramKey } from './credentials.ts';
import type { ClusterEntry, ClusterEntryOf } from './entries.ts';
import { configResourceType } from './rules.ts';
import { isFailoverRecord, isOwnTopicOfSite, pointOfTopic, siteOf } from './site-state.ts';
import { configEntries, quotaEntries } from './snapshot.ts';
import type { ClusterState } from './state.ts';

type State = Immutable<ClusterState>;

type Definition = ClusterEntryOf<
  | 'configRecord'
  | 'clientQuotaRecord'
  | 'accessControlEntryRecord'
  | 'userScramCredentialRecord'
  | 'delegationTokenRecord'
>;

/** Those that give topics their defaults, and those of the services. The others describe a site's machines. */
const CLUSTER_SETTING =
  /^(log\.(?!cleaner\.(threads|io\.|dedupe\.|backoff\.))|compression\.|internal\.topic\.)|\.has\.|^(message\.max\.bytes|num\.partitions)$/;

export function definedTopicsOf(state: State): DefinedTopic[] {
  const hasPoint = siteOf(state).takeover?.pointMs !== undefined;
  return [...state.topics.values()]
    .filter(({ name }) => !isOwnTopicOfSite(name))
    .map(({ name, id: topicId, partitions }) => ({
      name,
      topicId,
      partitionCount: partitions.length,
      takeoverOffsets: hasPoint
        ? pointOfTopic(state, name).map(({ endOffset }) => endOffset)
        : null,
      replicationFactor:
        (partitions[0]?.replicas.length ?? 1) - (partitions[0]?.addingReplicas.length ?? 0),
    }));
}

export function definitionsOf(state: State): Definition[] {
  return [
    ...configEntries(state),
    ...quotaEntries(state),
    ...state.acls.values(),
    ...state.scramCredentials.values(),
    ...state.delegationTokens.values(),
  ].filter(isDefinition);
}

/** What makes the definitions equal to `wanted`. One of `keptUsers` who exists here stays as it is. */
export function changesToDefinitions(
  state: State,
  wanted: readonly ClusterEntry[],
  keptUsers: readonly string[],
): ClusterEntry[] {
  const existing = new Set(Array.from(state.scramCredentials.values(), ({ name }) => name));
  const kept = existing.intersection(new Set(keptUsers));
  const byKey = (entries: readonly Definition[]): Map<string, Definition> =>
    new Map(
      entries
        .filter((entry) => entry.type !== 'userScramCredentialRecord' || !kept.has(entry.name))
        .map((entry) => [keyOf(entry), entry]),
    );
  const [own, theirs] = [byKey(definitionsOf(state)), byKey(wanted.filter(isDefinition))];
  const isChanged = ([key, entry]: [string, Definition]): boolean => {
    const before = own.get(key);
    return before === undefined || valueOf(before) !== valueOf(entry);
  };
  const changes = [
    ...[...own].flatMap(([key, entry]) => (theirs.has(key) ? [] : removalOf(entry))),
    ...[...theirs].filter(isChanged).map(([, entry]) => entry),
  ];
  const settings = changes.filter((entry) => entry.type === 'configRecord');
  return [...changes, ...clearedLeaders(state, settings)];
}

function isDefinition(entry: ClusterEntry): entry is Definition {
  switch (entry.type) {
    case 'configRecord':
      return isCopiedSetting(entry) || isFailoverRecord(entry);
    case 'clientQuotaRecord':
    case 'accessControlEntryRecord':
    case 'userScramCredentialRecord':
    case 'delegationTokenRecord':
      return true;
    default:
      return false;
  }
}

function isCopiedSetting({
  resourceType,
  resourceName,
  name,
}: ClusterEntryOf<'configRecord'>): boolean {
  const { topic, broker, group, clientMetrics } = configResourceType;
  // Throttles name brokers.
  if (resourceType === topic)
    return !isOwnTopicOfSite(resourceName) && !name.endsWith('.throttled.replicas');
  if (resourceType === broker) return resourceName === '' && CLUSTER_SETTING.test(name);
  return resourceType === group || resourceType === clientMetrics;
}

function keyOf(entry: Definition): string {
  switch (entry.type) {
    case 'configRecord':
      return JSON.stringify([entry.resourceType, entry.resourceName, entry.name]);
    case 'clientQuotaRecord':
      return `quota ${entry.key} ${quotaKey(entry.entity)}`;
    case 'accessControlEntryRecord':
      return `acl ${entry.id}`;
    case 'userScramCredentialRecord':
      return `user ${scramKey(entry)}`;
    case 'delegationTokenRecord':
      return `token ${entry.tokenId}`;
  }
}

/** What can change under one key. */
function valueOf(entry: Definition): unknown {
  switch (entry.type) {
    case 'configRecord':
    case 'clientQuotaRecord':
      return entry.value;
    case 'accessControlEntryRecord':
      return entry.id;
    case 'userScramCredentialRecord':
      return `${entry.iterations} ${entry.salt.join()} ${entry.storedKey.join()}`;
    case 'delegationTokenRecord':
      return entry.expirationTimestamp;
  }
}

function removalOf(entry: Definition): ClusterEntry {
  switch (entry.type) {
    case 'configRecord':
      return { ...entry, value: null };
    case 'clientQuotaRecord':
      return { ...entry, value: 0, remove: true };
    case 'accessControlEntryRecord':
      return { type: 'removeAccessControlEntryRecord', id: entry.id };
    case 'userScramCredentialRecord':
      return {
        type: 'removeUserScramCredentialRecord',
        name: entry.name,
        mechanism: entry.mechanism,
      };
    case 'delegationTokenRecord':
      return { type: 'removeDelegationTokenRecord', tokenId: entry.tokenId };
  }
}
