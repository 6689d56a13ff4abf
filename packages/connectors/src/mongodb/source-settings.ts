import {
  ConfigError,
  type ConfigOf,
  isStruct,
  parseJson,
  type Struct,
  setting,
} from '@odradek/connect';
import { mongoUri } from './connection.ts';

export const sourceSettings = {
  'connection.uri': mongoUri,
  database: setting.string('The name of the database.'),
  collection: setting.string(
    'The collection to capture. By default, all collections are captured.',
    null,
  ),
  'topic.prefix': setting.string(
    'A prefix for topic names, which then have the form `PREFIX.DATABASE.COLLECTION`.',
    '',
  ),
  'startup.mode': setting.oneOf('latest', 'copy_existing')(
    'Whether the connector reports the existing documents as inserts when it first starts.',
    'latest',
  ),
  pipeline: setting.parsed(stagesOf)(
    'The aggregation stages that MongoDB applies to the change events, as a JSON array.',
    '[]',
  ),
  'publish.full.document.only': setting.boolean(
    'Whether the record value is the document instead of the change event. A delete is then written as a tombstone.',
    false,
  ),
  'output.json.mode': setting.oneOf('relaxed', 'canonical')(
    'The form of Extended JSON. `canonical` keeps the type of every number.',
    'relaxed',
  ),
  'batch.size': setting.positive('The maximum number of events in one batch.', 1000),
};

export type SourceConfig = ConfigOf<typeof sourceSettings>;

function stagesOf(text: string): readonly Struct[] {
  const stages = parseJson(text);
  if (Array.isArray(stages) && stages.every(isStruct)) return stages;
  throw new ConfigError('must be an array of objects');
}
