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
  'bootstrap.servers': setting.string('Brokers of the source, as `HOST:PORT,…`.'),
  'topics.include': patterns(
    'Regular expressions for the topics to copy. The topics of a registry, of Connect workers and of SQL views are only copied if they are named exactly.',
    '.*',
  ),
  'topics.exclude': patterns(
    'Topics that are not copied. One that is copied already goes on. A value replaces the default, so begin it with `__.*`.',
    '__.*',
  ),
  'topic.properties.exclude': patterns(
    "Settings of topics that are this cluster's own. All others follow the source.",
    'min.insync.replicas,unclean.leader.election.enable,.*.throttled.replicas,remote.*,local.retention.*',
  ),
  'groups.include': patterns('The groups whose offsets are copied.', '.*'),
  'groups.exclude': patterns('Groups whose offsets are not copied.', 'console-consumer-.*'),
  'acls.include': patterns(
    'The permissions to copy, matched as `TYPE;NAME;OPERATION;PERMISSION;PRINCIPAL`, such as `topic;orders;read;allow;User:ann`. Denials are always copied. Empty for no ACLs at all.',
    '.*',
  ),
  'acls.exclude': patterns(
    'ACLs that are not copied. A denial is only left out by a pattern that would not match it as a permission, such as `.*;deny;User:ann`.',
    '',
  ),
  'schema.registry.url': setting.string("The source's schema registry.", null),
  'subjects.include': patterns('The subjects whose schemas are copied. Empty for none.', '.*'),
  'subjects.exclude': patterns('Subjects that are not copied.', '_sql-view-.*'),
  'mirror.replication.throttled.rate': bytesPerSecond(
    'The most bytes that each broker copies in a second.',
    null,
  ),
  'mirror.metadata.refresh.interval.ms': setting.positive(
    'The pause between two syncs of topics, groups, ACLs and schemas.',
    10_000,
  ),
  'fetch.max.bytes': setting.positive(
    'The most bytes in one response of the source.',
    16 * 1024 * 1024,
  ),
  'max.partition.fetch.bytes': setting.positive(
    'The same for one partition, which gets this much for each round trip.',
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
