import { readFileSync } from 'node:fs';
import { type ConfigOf, setting } from '@odradek/connect';
import { decodeText } from '@odradek/world/text';
import { javaClass } from '../tasks/java-class.ts';

const strategy = javaClass({
  TopicNameStrategy: 'topic',
  RecordNameStrategy: 'record',
  TopicRecordNameStrategy: 'topic-record',
})('How the converter derives the name of the registry subject for a schema.', 'TopicNameStrategy');

export const registrySettings = {
  'schema.registry.url': setting.parsed(
    parseUrls,
    'LIST',
  )('The URL of the schema registry, such as `http://localhost:8081`, or a list of several URLs.'),
  'basic.auth.user.info': setting.password('`USER:PASSWORD` for the registry.', null),
  'bearer.auth.token': setting.password('A token for the registry.', null),
  'schema.registry.ssl.truststore.location': setting.parsed((path) =>
    decodeText(readFileSync(path)),
  )('A PEM file with the certificates to trust.', null),
  'auto.register.schemas': setting.boolean(
    'Whether the converter registers new schemas. With `false`, the schema must already be registered under the subject.',
    true,
  ),
  'use.latest.version': setting.boolean(
    'Whether records are written with the latest schema version of the subject. A record is refused if that version has a different decimal scale or time unit.',
    false,
  ),
  'latest.compatibility.strict': setting.boolean(
    'Whether a record is refused if it has a field that the latest schema version lacks. With `false`, such fields are omitted instead.',
    true,
  ),
  'normalize.schemas': setting.boolean(
    'Whether the registry ignores differences in order and spelling when a schema is registered or looked up.',
    false,
  ),
  'key.subject.name.strategy': strategy,
  'value.subject.name.strategy': strategy,
};

export type RegistryConfig = ConfigOf<typeof registrySettings>;

function parseUrls(text: string): readonly string[] {
  const urls = text.split(',').flatMap((url) => url.trim() || []);
  if (urls.length === 0 || !urls.every((url) => /^https?:\/\//i.test(url)))
    throw new RangeError('expected URLs that start with http:// or https://');
  return urls;
}
