/** The settings of the Iceberg sink. Those that Apache's sink has too have its names. */
import { ConfigError, type ConfigOf, type Properties, setting } from '@odradek/connect';
import { parsePartitionTerms } from '@odradek/iceberg/partition-terms';
import { catalogKinds } from '@odradek/iceberg/restrictions';
import { httpUrl } from '../http/request.ts';
import { routeSettings } from '../http/route.ts';
import { registrySettings } from '../registry/settings.ts';
import { otherStoreSettings, storeSettings, unsupportedStoreSettings } from './store-settings.ts';

export const TOPIC_VARIABLE = '${topic}';

const registryUrl = registrySettings['schema.registry.url'].parse;

export const icebergSettings = {
  'iceberg.tables': setting.parsed(parseTable)(
    'The table to write to, as `NAMESPACE.NAME`. `${topic}` is replaced by the topic name in lower case, with each `.` and `-` changed to `_`.',
    `topics.${TOPIC_VARIABLE}`,
  ),
  'iceberg.catalog.type': setting.oneOf('hadoop', 'rest')(
    'The type of catalog. `hadoop` keeps tables in a directory or bucket, without a server. The default is `rest` if `iceberg.catalog.uri` is set, and otherwise `hadoop`.',
    null,
  ),
  'iceberg.catalog.warehouse': setting.string(
    'The warehouse. For `hadoop`, this is an absolute path or [a location in S3, Google Cloud Storage or Azure](stores.md). For `rest`, it is the warehouse name that the server expects, if any.',
    null,
  ),
  'iceberg.catalog.uri': httpUrl('The URL of the REST catalog, without `/v1`.', null),
  'iceberg.catalog.kind': setting.oneOf(...catalogKinds)(
    "The kind of catalog, which determines the [login and restrictions](catalogs.md) that apply. By default, the kind is detected from the catalog's URL.",
    null,
  ),
  'iceberg.catalog.credential': setting.password(
    'The client credentials with which the sink requests OAuth 2 tokens, as `CLIENT_ID:SECRET`.',
    null,
  ),
  'iceberg.catalog.oauth2-server-uri': httpUrl(
    "The URL from which OAuth 2 tokens are requested. The default is the catalog's `/v1/oauth/tokens`, or `/oidc/v1/token` for Unity Catalog.",
    null,
  ),
  'iceberg.catalog.scope': setting.string(
    'The scope of the OAuth 2 tokens. The default is the scope for [the kind of catalog](catalogs.md#logins), or else `catalog`.',
    null,
  ),
  'iceberg.catalog.audience': setting.string('The audience of the OAuth 2 tokens.', null),
  'iceberg.catalog.token': setting.password(
    'A fixed token for the catalog, which must not expire.',
    null,
  ),
  'iceberg.catalog.rest.auth.basic.username': setting.string(
    'The user name for basic authentication with the catalog.',
    null,
  ),
  'iceberg.catalog.rest.auth.basic.password': setting.password(
    'The password for basic authentication with the catalog.',
    '',
  ),
  'iceberg.catalog.rest.auth.type': setting.oneOf(
    'oauth2',
    'basic',
    'none',
    'sigv4',
    'google',
  )(
    "How the sink authenticates with the catalog. `sigv4` signs requests as Amazon requires, and is the default for Amazon's catalogs. `google` sends a Google token, and is the default for Google's catalogs. With the other values, the settings above determine the login.",
    null,
  ),
  'iceberg.catalog.rest.sigv4-enabled': setting.boolean(
    'An older way to set `iceberg.catalog.rest.auth.type=sigv4`.',
    null,
  ),
  'iceberg.catalog.rest.signing-name': setting.string(
    'The service name in the SigV4 signature. The default is `glue` for Glue, `s3tables` for S3 Tables, and otherwise `execute-api`.',
    null,
  ),
  'iceberg.catalog.rest.signing-region': setting.string(
    "The region in the SigV4 signature. The default is the region in the catalog's URL, or else the region of the bucket.",
    null,
  ),
  'iceberg.catalog.rest.access-key-id': setting.string(
    "The id of the access key that signs catalog requests. The default is `iceberg.catalog.s3.access-key-id`, or else [the worker's credentials](../connect/connectors/s3.md#credentials).",
    null,
  ),
  'iceberg.catalog.rest.secret-access-key': setting.password(
    'The secret key that belongs to `iceberg.catalog.rest.access-key-id`.',
    null,
  ),
  'iceberg.catalog.rest.session-token': setting.password(
    'The session token that belongs to `iceberg.catalog.rest.access-key-id`.',
    null,
  ),
  'iceberg.catalog.s3.endpoint': httpUrl(
    'The URL of the object store, if it is not Amazon S3.',
    null,
  ),
  'iceberg.catalog.client.region': setting.string(
    'The region of the bucket. The default is `AWS_REGION`, or else `us-east-1`.',
    null,
  ),
  'iceberg.catalog.s3.access-key-id': setting.string(
    "The access key id for the bucket. By default, the sink uses the catalog's credentials for the table, or else [the worker's credentials](../connect/connectors/s3.md#credentials).",
    null,
  ),
  'iceberg.catalog.s3.secret-access-key': setting.password(
    'The secret key that belongs to `iceberg.catalog.s3.access-key-id`.',
    null,
  ),
  'iceberg.catalog.s3.session-token': setting.password(
    'The session token that belongs to `iceberg.catalog.s3.access-key-id`.',
    null,
  ),
  ...storeSettings,
  'iceberg.control.commit.interval-ms': setting.positive(
    "The longest time that a record waits for a commit. Apache's default is 300000.",
    60_000,
  ),
  'iceberg.tables.default-partition-by': setting.parsed(parsePartitionTerms)(
    'How the table is partitioned, such as `day(placedAt), bucket(customer, 16)`. An empty value means no partitioning. A change applies to new files. By default, an existing table keeps its partitioning, and a new table is partitioned by `day(_timestamp)` unless it is a latest-row table or is in Unity Catalog.',
    null,
  ),
  'iceberg.tables.upsert-mode-enabled': setting.boolean(
    'Whether the table keeps only the latest row of each key. This is the default for a compacted topic and for change events.',
    null,
  ),
  'iceberg.tables.auto-create-enabled': setting.boolean(
    "Whether a missing table is created. Apache's default is false.",
    true,
  ),
  'iceberg.tables.auto-create-location': setting.string(
    "With a REST catalog, a new table is created at `NAMESPACE/NAME` below this location, such as `s3://lake/kafka`. By default, the catalog chooses the location. In Glue, the default is below the location of the table's database.",
    null,
  ),
  'iceberg.tables.evolve-schema-enabled': setting.boolean(
    "Whether the table's schema evolves with the records. With `false`, fields that have no column are omitted, and no column changes its type. Apache's default is false.",
    true,
  ),
  'iceberg.tables.excluded-columns': setting.list(
    'The fields that get no column, such as `email, address.street, lines[].note, _headers`. If the table already has a column for such a field, the column is dropped.',
    '',
  ),
  'iceberg.tables.included-columns': setting.list(
    'The new fields for which the sink may add a column to a table that has excluded fields. If any other new field appears, the sink stops writing to that table.',
    '',
  ),
  'iceberg.tables.erase-within-ms': setting.positive(
    "The longest time for which a deleted row or a dropped column stays in any file. The default is 15 days, unless the table keeps its snapshots for longer. If you set this limit and the table's snapshots keep deleted rows beyond it, the sink reports the problem `iceberg.not-erased`.",
    null,
  ),
  'iceberg.tables.erase-request': setting.string(
    'Whenever this value changes, the sink immediately erases all deleted rows and all earlier snapshots. `odradek iceberg erase` sets this value.',
    null,
  ),
  'iceberg.offset.reset': setting.oneOf(
    'none',
    'earliest',
    'by-time',
  )(
    "Where to resume if the table's offsets do not apply to the topic, for example because the topic was recreated. `earliest` adds all records of the topic, and `by-time` adds the records that are later than the table's last record. With `none`, the sink waits and does not write to the table.",
    'none',
  ),
  'buffer.memory': setting.positive(
    'The memory for rows that are not compressed yet, in bytes. The tables of a task share this memory, but each table gets at least 4 MiB.',
    33_554_432,
  ),
  'schema.registry.url': setting.parsed(registryUrl, 'LIST')(
    'The URL of the schema registry, for records that have schemas. The default is `value.converter.schema.registry.url`. The other registry settings also default to those of the value converter.',
    null,
  ),
  'basic.auth.user.info': registrySettings['basic.auth.user.info'],
  'bearer.auth.token': registrySettings['bearer.auth.token'],
  'schema.registry.ssl.truststore.location':
    registrySettings['schema.registry.ssl.truststore.location'],
  ...routeSettings,
};

export type IcebergConfig = ConfigOf<typeof icebergSettings>;

const oneTable =
  'the sink writes each topic to one table. To fill several tables, first split the topic with CREATE STREAM';
const onlyRest = { reason: 'use iceberg.catalog.type=rest or hadoop', unless: [''] };

export const unsupportedSettings = {
  'iceberg.tables.dynamic-enabled': { reason: oneTable, unless: ['false'] },
  'iceberg.tables.route-field': oneTable,
  'iceberg.table.*': 'if one table needs different settings, create a separate connector for it',
  'iceberg.tables.default-id-columns': 'rows are identified by the keys of their records',
  'iceberg.tables.cdc-field': 'change events are recognized by their structure',
  'iceberg.tables.default-commit-branch': {
    reason: 'only the main branch is written',
    unless: ['main'],
  },
  'iceberg.catalog.catalog-impl': onlyRest,
  'basic.auth.credentials.source': {
    reason: 'give the credentials in basic.auth.user.info',
    unless: ['USER_INFO'],
  },
  'schema.registry.ssl.truststore.type': {
    reason: 'convert the truststore to PEM',
    unless: ['PEM'],
  },
  ...unsupportedStoreSettings,
  'iceberg.catalog.s3.sse.*': 'configure default encryption on the bucket instead',
  'iceberg.catalog.s3.remote-signing-enabled': {
    reason: 'let the catalog issue temporary credentials for the table instead',
    unless: ['false'],
  },
  'iceberg.catalog.client.assume-role.*':
    'run the worker with AWS credentials that already have the role',
};

/** The first three are read from the properties. The others concern only the workings of Apache's sink. */
export const otherSettings = [
  'iceberg.tables.auto-create-props.*',
  'iceberg.tables.write-props.*',
  'iceberg.catalog.header.*',
  'iceberg.catalog',
  'iceberg.catalog.io-impl',
  'iceberg.catalog.s3.path-style-access',
  'iceberg.control.topic',
  'iceberg.control.group-id-prefix',
  'iceberg.control.commit.timeout-ms',
  'iceberg.control.commit.threads',
  'iceberg.coordinator.transactional.prefix',
  'iceberg.kafka.*',
  'iceberg.tables.schema-force-optional',
  'iceberg.tables.schema-case-insensitive',
  ...otherStoreSettings,
];

export function catalogTypeOf(config: IcebergConfig): 'hadoop' | 'rest' {
  return (
    config['iceberg.catalog.type'] ?? (config['iceberg.catalog.uri'] === null ? 'hadoop' : 'rest')
  );
}

export function tableOf(template: string, topic: string): { namespace: string[]; name: string } {
  const levels = template
    .replaceAll(TOPIC_VARIABLE, topic.toLowerCase().replace(/\W/g, '_'))
    .split('.');
  return { name: levels.pop() ?? '', namespace: levels };
}

export function topicsOf(properties: Properties): string[] {
  return [...new Set(properties['topics']?.split(',').flatMap((each) => each.trim() || []))];
}

export function under(prefix: string, properties: Properties): Properties {
  return Object.fromEntries(
    Object.entries(properties).flatMap(([name, value]) =>
      name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [],
    ),
  );
}

function parseTable(text: string): string {
  if (text.includes(','))
    throw new ConfigError(
      `must be one table. For several topics, use a name such as topics.${TOPIC_VARIABLE}`,
    );
  if (/^[\p{L}\p{N}_-]+(\.[\p{L}\p{N}_-]+)+$/u.test(text.replaceAll(TOPIC_VARIABLE, 't')))
    return text;
  throw new ConfigError('must be NAMESPACE.NAME, with only letters, digits, _ and - in each');
}
