/**
 * The AWS keys of a login to Amazon MSK, from the options of Amazon's Java login module.
 *
 * MSK ends a session when its keys expire, and refuses a second login on a connection under another session
 * name. So keys are renewed early, and a role is always assumed under the same name.
 */
import { env } from 'node:process';
import { AnswerError } from '@odradek/world';
import { fetchText, NodeClock } from '@odradek/world/node';
import { AuthenticationError, ClientError, PropertyError } from '../../errors/errors.ts';
import { credentialsPackage } from './packages.ts';
import { type AwsKeys, presign } from './presign.ts';

type Options = ReadonlyMap<string, string>;

interface Role {
  readonly RoleArn: string;
  readonly RoleSessionName: string;
  readonly ExternalId?: string | undefined;
}

const optionNames = [
  ...['awsProfileName', 'awsStsRegion', 'awsRoleArn', 'awsRoleSessionName', 'awsRoleExternalId'],
  ...['awsRoleAccessKeyId', 'awsRoleSecretAccessKey', 'awsRoleSessionToken'],
];
/** That of Amazon's Java library. */
const SESSION_NAME = 'aws-msk-iam-auth';
/** Keys are renewed so long before they expire. Those that never expire are read again after this time. */
const SPARE_MS = 300_000;

/** The function rejects with a `ClientError`, which is retriable once there have been keys. */
export function keysOf(login: Options): (region: string) => Promise<AwsKeys> {
  checkSpelling(login);
  const clock = new NodeClock();
  let held: { readonly keys: AwsKeys; readonly untilMs: number } | undefined;
  let renewal: Promise<AwsKeys> | undefined;
  const renew = async (region: string): Promise<AwsKeys> => {
    try {
      const keys = await freshKeys(login, login.get('awsStsRegion') ?? region);
      const expiresMs = keys.expiration?.getTime();
      held = { keys, untilMs: expiresMs ? expiresMs - SPARE_MS : clock.nowMs() + SPARE_MS };
      return keys;
    } catch (cause) {
      const message = `there are no AWS keys for Amazon MSK: ${cause instanceof Error ? cause.message : cause}`;
      const profile = login.get('awsProfileName');
      const advice =
        profile === undefined
          ? 'Set AWS_ACCESS_KEY_ID or AWS_PROFILE, or give the process a role.'
          : `Check that the profile ${profile}, which awsProfileName names, exists and has keys.`;
      if (held === undefined) throw new AuthenticationError(message, cause, advice);
      throw new ClientError(message, { isRetriable: true, advice, cause });
    } finally {
      renewal = undefined;
    }
  };
  return async (region) =>
    held !== undefined && clock.nowMs() < held.untilMs ? held.keys : (renewal ??= renew(region));
}

/** Without the option, the login would have another identity. */
function checkSpelling(login: Options): void {
  for (const name of login.keys()) {
    const meant = optionNames.find((each) => each.toLowerCase() === name.toLowerCase());
    if (meant !== undefined && meant !== name)
      throw new PropertyError(
        `sasl.jaas.config has the option ${name}, which must be written ${meant}`,
      );
  }
}

async function freshKeys(login: Options, region: string): Promise<AwsKeys> {
  const RoleArn = login.get('awsRoleArn');
  const own = keysInLogin(login) ?? (await standardKeys(login.get('awsProfileName'), region));
  if (RoleArn === undefined) return own;
  const RoleSessionName = login.get('awsRoleSessionName') ?? SESSION_NAME;
  const ExternalId = login.get('awsRoleExternalId');
  return assumeRole(own, { RoleArn, RoleSessionName, ExternalId }, region);
}

function keysInLogin(login: Options): AwsKeys | undefined {
  const accessKeyId = login.get('awsRoleAccessKeyId');
  const secretAccessKey = login.get('awsRoleSecretAccessKey');
  if (accessKeyId === undefined || secretAccessKey === undefined) return undefined;
  return { accessKeyId, secretAccessKey, sessionToken: login.get('awsRoleSessionToken') };
}

/** Amazon's chain: the environment, profiles, a web identity, the container, the instance. */
async function standardKeys(profile: string | undefined, region: string): Promise<AwsKeys> {
  const { defaultProvider } = await credentialsPackage();
  return defaultProvider({
    ...(profile !== undefined && { profile }),
    clientConfig: { region },
    ignoreCache: true,
    // The SDK would put the time into the session's name.
    roleSessionName: env['AWS_ROLE_SESSION_NAME'] ?? SESSION_NAME,
    roleAssumer: (keys, { RoleArn, RoleSessionName: name, ExternalId }) => {
      const RoleSessionName = /^aws-sdk-js-\d+$/.test(name) ? SESSION_NAME : name;
      return assumeRole(keys, { RoleArn, RoleSessionName, ExternalId }, region);
    },
  })();
}

async function assumeRole(keys: AwsKeys, role: Role, region: string) {
  const domain = region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com';
  const url = new URL(
    env['AWS_ENDPOINT_URL_STS'] ?? env['AWS_ENDPOINT_URL'] ?? `https://sts.${region}.${domain}`,
  );
  const query = { Action: 'AssumeRole', Version: '2011-06-15', ...role };
  for (const [name, value] of Object.entries(query)) if (value) url.searchParams.set(name, value);
  const signed = await presign(url, { service: 'sts', region, keys });
  const answer = await fetchText(signed.href).catch((error: unknown) => {
    const reason = error instanceof AnswerError ? fieldOf(error.text, 'Message') : undefined;
    throw new Error(`cannot assume ${role.RoleArn} at ${url.host}: ${reason ?? error}`);
  });
  const [accessKeyId, secretAccessKey, sessionToken, expiration] = fields.map((name) =>
    fieldOf(answer, name),
  );
  if (!accessKeyId || !secretAccessKey || !sessionToken || !expiration)
    throw new Error(`${url.host} has answered without keys for ${role.RoleArn}`);
  // JSON has the time in seconds.
  const time = new Date(Number(expiration) * 1000 || expiration);
  return { accessKeyId, secretAccessKey, sessionToken, expiration: time };
}

const fields = ['AccessKeyId', 'SecretAccessKey', 'SessionToken', 'Expiration'] as const;

/** STS documents XML, but answers in JSON if a request accepts that. No field read here has markup. */
function fieldOf(answer: string, name: string): string | undefined {
  const inXml = new RegExp(`<${name}>([^<]*)<`).exec(answer)?.[1];
  const inJson = new RegExp(`"${name}":\\s*("(?:[^"\\\\]|\\\\.)*"|[\\d.E+]+)`).exec(answer)?.[1];
  return inXml?.trim() ?? (inJson === undefined ? undefined : String(JSON.parse(inJson)));
}
