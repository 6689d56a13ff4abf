/** As whom a connector talks to its store, and through which proxy. */
import { type ConfigOf, type Properties, setting } from '@odradek/connect';
import type { StoreOptions } from '@odradek/object-store/s3';
import { assumedRole, type CredentialSource, standardCredentials } from '@odradek/object-store/s3';
import { routeOf, routeSettings } from '../http/route.ts';

const ROLE_PROVIDER = 'io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider';
const ROLE_ARN = 's3.credentials.provider.sts.role.arn';

export const accessSettings = {
  'aws.access.key.id': setting.string(
    "The access key id. By default, the worker's own [credentials](#credentials) are used.",
    null,
  ),
  'aws.secret.access.key': setting.password(
    'The secret key that belongs to `aws.access.key.id`.',
    '',
  ),
  's3.credentials.provider.class': setting.oneOf(
    'com.amazonaws.auth.DefaultAWSCredentialsProviderChain',
    'software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider',
    ROLE_PROVIDER,
  )(
    "With `AwsAssumeRoleCredentialsProvider`, the connector uses the access key or the worker's own credentials to assume a role.",
    null,
  ),
  [ROLE_ARN]: setting.string('The ARN of the role to assume.', null),
  's3.credentials.provider.sts.role.session.name': setting.string(
    'The session name for the assumed role.',
    'odradek-connect',
  ),
  's3.credentials.provider.sts.role.external.id': setting.password(
    'The external id, if the role requires one.',
    '',
  ),
  's3.proxy.url': setting.parsed(
    (text) => (text === '' ? null : routeSettings['proxy.url'].parse(text)),
    'PASSWORD',
  )("Confluent's name for `proxy.url`.", ''),
  's3.proxy.user': setting.string(
    "The user name for the proxy, unless the proxy's URL contains one.",
    '',
  ),
  's3.proxy.password': setting.password('The password for the proxy.', ''),
};

type Config = ConfigOf<typeof accessSettings & typeof routeSettings>;

export function accessOf(
  config: Config,
  region: string,
  signal: AbortSignal,
): Pick<StoreOptions, 'credentials' | 'route'> {
  const { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey } = config;
  const route = routeOf(withProxy(config));
  const credentials: CredentialSource =
    accessKeyId === null
      ? standardCredentials(region, 'aws.access.key.id and aws.secret.access.key')
      : async () => ({ accessKeyId, secretAccessKey });
  const arn = config[ROLE_ARN];
  if (arn === null) return { route, credentials };
  const sessionName = config['s3.credentials.provider.sts.role.session.name'];
  const externalId = config['s3.credentials.provider.sts.role.external.id'] || null;
  const role = { arn, sessionName, externalId, region, credentials, route, signal };
  return { route, credentials: assumedRole(role) };
}

/** With half a key or half a role, the connector must not act with the worker's identity. */
export function accessFaults(config: Config): Properties {
  if ((config['aws.access.key.id'] === null) !== (config['aws.secret.access.key'] === ''))
    return {
      'aws.access.key.id': 'set both aws.access.key.id and aws.secret.access.key, or neither',
    };
  if ((config[ROLE_ARN] !== null) !== (config['s3.credentials.provider.class'] === ROLE_PROVIDER))
    return {
      [ROLE_ARN]: `set both ${ROLE_ARN} and s3.credentials.provider.class=${ROLE_PROVIDER}, or neither`,
    };
  if (config['proxy.url'] !== null && config['s3.proxy.url'] !== null)
    return { 's3.proxy.url': 'set either proxy.url or s3.proxy.url' };
  return {};
}

/** Puts Confluent's settings for a proxy into `proxy.url`. */
export function withProxy(config: Config): Config {
  const given = config['s3.proxy.url'] ?? config['proxy.url'];
  if (given === null) return config;
  const url = new URL(given);
  if (url.username === '') {
    url.username = encodeURIComponent(config['s3.proxy.user']);
    url.password = encodeURIComponent(config['s3.proxy.password']);
  }
  return { ...config, 'proxy.url': url };
}
