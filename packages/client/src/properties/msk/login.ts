/**
 * Logins to Amazon MSK with IAM. Both forms are a signed URL for the action `kafka-cluster:Connect`: the
 * mechanism AWS_MSK_IAM sends its query as JSON, and OAUTHBEARER sends all of it as a token.
 *
 * Spec: the README of Amazon's aws-msk-iam-auth.
 */
import { env } from 'node:process';
import { AuthenticationError } from '../../errors/errors.ts';
import type { SaslSettings } from '../../security/options.ts';
import { keysOf } from './keys.ts';
import { presign } from './presign.ts';

type Options = ReadonlyMap<string, string>;

const USER_AGENT = 'odradek';

export function mskMechanism(login: Options): SaslSettings {
  const sign = signer(login);
  const message = async (host: string): Promise<string> => {
    const { searchParams } = await sign(host, regionOf(host));
    const signed = Array.from(searchParams, ([name, value]) => [name.toLowerCase(), value]);
    const head = { version: '2020_10_22', host, 'user-agent': USER_AGENT };
    return JSON.stringify({ ...head, ...Object.fromEntries(signed) });
  };
  return { mechanism: 'AWS_MSK_IAM', message };
}

/** The token is the same for all brokers of a region. */
export function mskOAuth(login: Options, bootstrapServers: string): SaslSettings {
  const sign = signer(login);
  const token = async (): Promise<string> => {
    const region = regionOf(bootstrapServers);
    const url = await sign(`kafka.${region}.amazonaws.com`, region);
    url.searchParams.set('User-Agent', USER_AGENT);
    return Buffer.from(url.href).toString('base64url');
  };
  return { mechanism: 'OAUTHBEARER', token };
}

function signer(login: Options): (host: string, region: string) => Promise<URL> {
  const keysFor = keysOf(login);
  return async (host, region) => {
    const url = new URL(`https://${host}/?Action=kafka-cluster%3AConnect`);
    return presign(url, { service: 'kafka-cluster', region, keys: await keysFor(region) });
  };
}

function regionOf(address: string): string {
  const inName = /\.kafka(?:-serverless)?\.([a-z]+(?:-[a-z]+)+-\d+)\./.exec(address)?.[1];
  const region = inName ?? (env['AWS_REGION'] || env['AWS_DEFAULT_REGION']);
  if (region) return region;
  const message = `the address ${address} does not tell the AWS region of the cluster`;
  throw new AuthenticationError(message, undefined, 'Set AWS_REGION.');
}
