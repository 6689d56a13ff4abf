/** The settings of a cluster link. Those that KIP-1279 or Kafka's clients have keep their names. */
import { type ConfigOf, checkConfig, setting } from '@odradek/world/settings';
import { nearestName } from '@odradek/world/text';
import { OperationError } from '../context/errors.ts';
import { NamePatterns } from './name-patterns.ts';

const patterns = setting.parsed((text) => new NamePatterns(text), 'LIST');

const bytesPerSecond = setting.parsed((text) => {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new Error('must be a positive number of bytes');
}, 'LONG');

export const linkSettings = {
  'bootstrap.servers': setting.string('The brokers of the source cluster, as `HOST:PORT,…`.'),
  'topics.include': patterns(
    'Regular expressions for the topics to copy. The topics of a registry, of Connect workers and of SQL views are only copied if they are named exactly.',
    '.*',
  ),
  'topics.exclude': patterns(
    'The topics that are not copied. A topic that is already being copied continues to be copied. A value replaces the default, so begin your list with `__.*`.',
    '__.*',
  ),
  'topic.properties.exclude': patterns(
    'The topic settings that are not copied, so that this cluster keeps its own values. All other topic settings follow the source.',
    'min.insync.replicas,unclean.leader.election.enable,.*.throttled.replicas,remote.*,local.retention.*',
  ),
  'groups.include': patterns('The groups whose offsets are copied.', '.*'),
  'groups.exclude': patterns('Groups whose offsets are not copied.', 'console-consumer-.*'),
  'acls.include': patterns(
    'The ACLs to copy, matched as `TYPE;NAME;OPERATION;PERMISSION;PRINCIPAL`, such as `topic;orders;read;allow;User:ann`. Deny ACLs are copied even if they do not match. If this is empty, no ACLs are copied at all.',
    '.*',
  ),
  'acls.exclude': patterns(
    'The ACLs that are not copied. A deny ACL is excluded only by a pattern that would not also match the corresponding allow ACL, such as `.*;deny;User:ann`.',
    '',
  ),
  'schema.registry.url': setting.string("The URL of the source cluster's schema registry.", null),
  'subjects.include': patterns(
    'The subjects whose schemas are copied. If this is empty, no schemas are copied.',
    '.*',
  ),
  'subjects.exclude': patterns('Subjects that are not copied.', '_sql-view-.*'),
  'mirror.replication.throttled.rate': bytesPerSecond(
    'The maximum number of bytes that each broker copies per second.',
    null,
  ),
  'mirror.metadata.refresh.interval.ms': setting.positive(
    'The pause between two syncs of topics, groups, ACLs and schemas.',
    10_000,
  ),
  'fetch.max.bytes': setting.positive(
    'The maximum number of bytes in one fetch response from the source.',
    16 * 1024 * 1024,
  ),
  'max.partition.fetch.bytes': setting.positive(
    'The maximum number of bytes for one partition in a fetch response. A partition is copied at up to this many bytes per round trip.',
    4 * 1024 * 1024,
  ),
} as const;

export type LinkConfig = ConfigOf<typeof linkSettings>;

/** Of the connections to the source and to its registry. */
const CONNECTION_SETTING =
  /^(ssl\.|sasl\.|schema\.registry\.)|^(security\.protocol|client\.id|request\.timeout\.ms|socket\.connection\.setup\.timeout\.ms|basic\.auth\.user\.info|bearer\.auth\.token)$/;

export function isChosen(
  config: LinkConfig,
  kind: 'topics' | 'groups' | 'acls' | 'subjects',
  name: string,
): boolean {
  return config[`${kind}.include`].matches(name) && !config[`${kind}.exclude`].matches(name);
}

/**
 * Returns the names that a link has no use for, since a client's file may have many.
 * Throws `link.invalid` for a wrong value, or a name that seems misspelled.
 */
export function unusedLinkSettings(given: Readonly<Record<string, string | null>>): string[] {
  const texts = Object.fromEntries(
    Object.entries(given).flatMap(([name, text]) => (text === null ? [] : [[name, text]])),
  );
  const faults = [...checkConfig(linkSettings, { 'bootstrap.servers': '-', ...texts }).values()];
  const unused = Object.keys(texts).filter(
    (name) => !Object.hasOwn(linkSettings, name) && !CONNECTION_SETTING.test(name),
  );
  const own = Object.keys(linkSettings).filter((name) => !name.includes('fetch.'));
  for (const name of unused) {
    const meant =
      name === 'topics' || name === 'groups' ? `${name}.include` : nearestName(name, own);
    if (meant !== undefined) faults.push(`A link has no setting ${name}: did you mean ${meant}?`);
  }
  if (faults.length > 0) throw new OperationError('link.invalid', faults.join('\n'));
  return unused;
}
