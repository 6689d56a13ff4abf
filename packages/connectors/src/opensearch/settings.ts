import { ConfigError, type ConfigOf, setting } from '@odradek/connect';
import { routeSettings } from '../http/route.ts';
import { attemptSettings } from '../tasks/attempts.ts';

export const searchSettings = {
  'connection.url': setting.parsed(
    (text) => text.split(',').map(baseUrl),
    'LIST',
  )("The URLs of the server's nodes. After a failure, the sink uses the next URL."),
  'connection.username': setting.string('The user for basic authentication.', null),
  'connection.password': setting.password("The user's password.", ''),
  'connection.api.key': setting.parsed(encodedKey, 'PASSWORD')(
    'An Elasticsearch API key to use instead of a user name and password, either in its encoded form or as `ID:KEY`.',
    null,
  ),
  'key.ignore': setting.boolean(
    'Whether the ID of a document is `TOPIC+PARTITION+OFFSET` instead of the key.',
    false,
  ),
  'schema.ignore': setting.boolean(
    "Whether the server guesses the mapping of a new index, instead of getting it from the record's schema.",
    false,
  ),
  'write.method': setting.oneOf('insert', 'upsert')(
    '`insert` replaces a document, and `upsert` merges fields into it.',
    'insert',
  ),
  'behavior.on.null.values': setting.oneOf(
    'fail',
    'delete',
    'ignore',
  )('What to do with a tombstone.', 'fail'),
  'behavior.on.malformed.documents': setting.oneOf(
    'fail',
    'warn',
    'ignore',
  )(
    'What to do with a document that the server refuses as malformed. With `fail`, the record is handled according to `errors.tolerance`.',
    'fail',
  ),
  'batch.size': setting.positive('The maximum number of records in one request.', 2000),
  'bulk.size.bytes': setting.positive(
    'The size limit of a bulk request. The document that reaches this limit is the last one in the request.',
    5_242_880,
  ),
  'read.timeout.ms': setting.positive('How long a request may take.', 30_000),
  ...attemptSettings,
  ...routeSettings,
};

export type SearchConfig = ConfigOf<typeof searchSettings>;

function encodedKey(text: string): string {
  if (!/^[!-~]+$/.test(text)) throw new ConfigError('must be ASCII without spaces, and not empty');
  return text.includes(':') ? btoa(text) : text;
}

function baseUrl(text: string): string {
  const url = URL.parse(text.trim());
  if (url === null || !/^https?:$/.test(url.protocol) || url.username !== '')
    throw new ConfigError('expected http://HOST:PORT or https://HOST:PORT, without a user');
  return url.href.replace(/\/$/, '');
}
