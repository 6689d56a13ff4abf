import { type Properties, sinkConnector } from '@odradek/connect';
import { routeFaults } from '../http/route.ts';
import { faultsOrProbe, PROBE_TIMEOUT_MS, probeContext } from '../tasks/checks.ts';
import { IndexWriter } from './index-writer.ts';
import { SearchNodes } from './nodes.ts';
import { type SearchConfig, searchSettings } from './settings.ts';

export const opensearchSink = sinkConnector({
  name: 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  aliases: [
    'odradek.OpenSearchSinkConnector',
    'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector',
  ],
  summary:
    'Writes records as documents to OpenSearch or Elasticsearch, with an index for each topic.',
  settings: searchSettings,
  unsupported: {
    'topic.key.ignore': {
      reason: 'create a second connector with key.ignore=true for those topics',
      unless: [''],
    },
    'topic.schema.ignore': {
      reason: 'create a second connector with schema.ignore=true for those topics',
      unless: [''],
    },
    'drop.invalid.message': { reason: 'use errors.tolerance', unless: ['false'] },
    'index.write.method': { reason: 'use write.method', unless: ['insert'] },
    'external.version.header': 'the version of a document is always the offset of its record',
    'data.stream.type': { reason: 'the sink cannot write to data streams', unless: ['none'] },
    'data.stream.enabled': { reason: 'the sink cannot write to data streams', unless: ['false'] },
    'elastic.https.ssl.truststore.location': 'use ssl.ca.location',
    'elastic.https.ssl.keystore.location': 'use ssl.certificate.location and ssl.key.location',
    'kerberos.user.principal': 'use basic authentication',
    'proxy.host': 'use proxy.url',
  },
  otherSettings: [
    'type.name',
    'linger.ms',
    'flush.timeout.ms',
    'flush.synchronously',
    'max.buffered.records',
    'max.in.flight.requests',
    'max.connection.idle.time.ms',
    'connection.timeout.ms',
    'connection.compression',
    'log.sensitive.data',
    'elastic.security.protocol',
    'elastic.https.ssl.protocol',
    'elastic.https.ssl.enabled.protocols',
    'elastic.https.ssl.endpoint.identification.algorithm',
    'elastic.https.ssl.keystore.type',
    'elastic.https.ssl.truststore.type',
  ],
  validate: (config, context) =>
    faultsOrProbe(faultsOf(config, context.properties), 'connection.url', async () => {
      const urls = config['connection.url'];
      const ask = (url: string) => {
        const own = { ...config, 'connection.url': [url], 'read.timeout.ms': PROBE_TIMEOUT_MS };
        // Who may write to an index need not be allowed to see the cluster.
        return new SearchNodes(probeContext(own, context)).request('GET', '', { expected: 403 });
      };
      await Promise.any(urls.map(async (url) => ask(url))).catch(({ errors }: AggregateError) => {
        throw errors[0];
      });
    }),
  open: (task) => new IndexWriter(task),
});

function faultsOf(config: SearchConfig, properties: Properties): Properties {
  const urls = config['connection.url'];
  const hasUser = config['connection.username'] !== null;
  const wantsTls = properties['elastic.security.protocol']?.trim().toUpperCase() === 'SSL';
  return {
    ...routeFaults(config, urls),
    ...(wantsTls &&
      urls.some((url) => url.startsWith('http:')) && {
        'connection.url': 'elastic.security.protocol=SSL needs https://',
      }),
    ...(hasUser &&
      config['connection.api.key'] !== null && {
        'connection.api.key': 'set either it or connection.username',
      }),
    ...(!hasUser &&
      config['connection.password'] !== '' && {
        'connection.username': 'connection.password needs connection.username',
      }),
  };
}
