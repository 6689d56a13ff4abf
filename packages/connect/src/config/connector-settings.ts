/** The settings that the worker reads in the configuration of every connector. */
import { type ConfigOf, setting, splitList } from '../plugin/settings.ts';

export const TASKS_MAX = 10_000;

export const commonSettings = {
  name: setting.parsed(parseName)('The name of the connector, unique in the cluster.'),
  'connector.class': setting.string('The name or alias of the plugin.'),
  'tasks.max': setting.positive('The most tasks to use.', 1),
  'tasks.max.enforce': setting.boolean('Whether more tasks fail the connector.', true),
  'key.converter': setting.string("The format of keys; by default the worker's.", null),
  'value.converter': setting.string("The format of values; by default the worker's.", null),
  'header.converter': setting.string("The format of headers; by default the worker's.", null),
  transforms: setting.list('Names for the transforms, in the order in which they apply.', ''),
  predicates: setting.list('Names for the predicates that transforms use.', ''),
  'errors.retry.timeout': setting.long(
    'How long a conversion is retried, in ms; -1 is forever.',
    0,
  ),
  'errors.retry.delay.max.ms': setting.positive('The longest pause between retries.', 60_000),
  'errors.tolerance': setting.oneOf('none', 'all')('Whether bad records are skipped.', 'none'),
  'errors.log.enable': setting.boolean('Whether each bad record is logged.', false),
  'errors.log.include.messages': setting.boolean(
    'Whether the log says where the record is from.',
    false,
  ),
} as const;

export const sourceSettings = {
  ...commonSettings,
  'topic.creation.groups': setting.list('Names for groups of topics with their own settings.', ''),
  'exactly.once.support': setting.oneOf('requested', 'required')(
    'With required, the connector is refused unless it can write each record once.',
    'requested',
  ),
  'transaction.boundary': setting.oneOf(
    'poll',
    'interval',
    'connector',
  )(
    'Whether a transaction ends after each batch, after a time, or when the connector says so.',
    'poll',
  ),
  'transaction.boundary.interval.ms': setting.positive(
    "That time; by default the worker's offset.flush.interval.ms.",
    null,
  ),
  'offsets.storage.topic': setting.string(
    "A topic for its offsets, instead of the worker's.",
    null,
  ),
} as const;

export const sinkSettings = {
  ...commonSettings,
  topics: setting.list('The topics to read.', ''),
  'topics.regex': setting.parsed((text) => (text === '' ? null : matchingWhole(text)))(
    'A pattern for the topics to read, instead of topics.',
    '',
  ),
  'errors.deadletterqueue.topic.name': setting.string('The topic for bad records.', ''),
  'errors.deadletterqueue.topic.replication.factor': setting.int(
    'For that topic if it is new; at most the number of brokers.',
    3,
  ),
  'errors.deadletterqueue.context.headers.enable': setting.boolean(
    'Whether headers say where a bad record is from and what is wrong.',
    false,
  ),
} as const;

const patterns = setting.parsed((text) => splitList(text).map(matchingWhole), 'LIST');

/** After `topic.creation.GROUP.`. All others there are settings of the topic. */
export const topicGroupSettings = {
  include: patterns('Patterns for the topics of the group.', ''),
  exclude: patterns('Patterns for topics that are not in the group.', ''),
  partitions: setting.int("For new topics; -1 is the broker's default.", null),
  'replication.factor': setting.int("For new topics; -1 is the broker's default.", null),
} as const;

/** After `transforms.NAME.`. */
export const conditionSettings = {
  predicate: setting.string('The predicate that a record must match to be transformed.', null),
  negate: setting.boolean('Whether it must not match instead.', false),
} as const;

export type CommonConfig = ConfigOf<typeof commonSettings>;
export type SinkConfig = ConfigOf<typeof sinkSettings>;

export function matchingWhole(pattern: string): RegExp {
  return new RegExp(`^(?:${pattern})$`);
}

function parseName(text: string): string {
  if (/^\P{Cc}{1,1000}$/u.test(text)) return text;
  throw new Error('must have 1 to 1000 characters, and no control characters');
}
