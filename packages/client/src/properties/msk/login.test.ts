/** The keys of logins to Amazon MSK, with a mock of STS. The suite "managed-services" checks the signatures. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { mskMechanism } from './login.ts';

const HOST = 'b-1.demo-cluster-1.abc.c2.kafka.eu-west-1.amazonaws.com';
const ROLE = 'arn:aws:iam::123456789012:role/orders';

interface Sts {
  readonly requests: URLSearchParams[];
  lifeMs: number;
  form: 'xml' | 'json' | 'refusal';
}

async function startSts(t: TestContext): Promise<Sts> {
  const sts: Sts = { requests: [], lifeMs: 3_600_000, form: 'xml' };
  const server = createServer((request, response) => {
    sts.requests.push(new URL(request.url ?? '', 'http://sts').searchParams);
    const keys = {
      AccessKeyId: `ROLE${sts.requests.length}`,
      SecretAccessKey: 's',
      SessionToken: 't/+',
    };
    const endMs = Date.now() + sts.lifeMs;
    const fields = Object.entries({ ...keys, Expiration: new Date(endMs).toISOString() });
    if (sts.form === 'refusal') response.writeHead(403).end('<Message>not allowed</Message>');
    else if (sts.form === 'json')
      response.end(JSON.stringify({ ...keys, Expiration: endMs / 1000 }));
    else response.end(fields.map(([name, text]) => `<${name}>${text}</${name}>`).join(''));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-msk-'));
  const config = join(folder.path, 'config');
  const profiles = [
    '[profile own]\naws_access_key_id=OWN\naws_secret_access_key=s',
    `[profile role]\nrole_arn=${ROLE}\nsource_profile=own`,
  ];
  writeFileSync(config, profiles.join('\n'));
  const variables = {
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ENDPOINT_URL_STS: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    AWS_CONFIG_FILE: config,
    AWS_SHARED_CREDENTIALS_FILE: join(folder.path, 'none'),
  };
  Object.assign(process.env, variables);
  t.after(() => {
    for (const name of Object.keys(variables)) Reflect.deleteProperty(process.env, name);
    server.close();
    folder.remove();
  });
  return sts;
}

/** Returns a function that logs in, and resolves with the id and scope of the key. */
function loginWith(options: Readonly<Record<string, string>>): () => Promise<string> {
  const sasl = mskMechanism(new Map(Object.entries(options)));
  assert.ok(sasl.mechanism === 'AWS_MSK_IAM');
  return async () => JSON.parse(await sasl.message(HOST))['x-amz-credential'];
}

test("a profile's keys sign for the region in the broker's name", async (t) => {
  await startSts(t);
  const credential = await loginWith({ awsProfileName: 'own' })();
  assert.match(credential, /^OWN\/\d{8}\/eu-west-1\/kafka-cluster\/aws4_request$/);
});

test('keys that expire soon are renewed under the same session name', async (t) => {
  const sts = await startSts(t);
  for (const options of [{ awsProfileName: 'role' }, { awsProfileName: 'own', awsRoleArn: ROLE }]) {
    const logIn = loginWith(options);
    Object.assign(sts, { lifeMs: 240_000, form: 'xml' }).requests.length = 0;
    assert.match(await logIn(), /^ROLE1\//);
    Object.assign(sts, { lifeMs: 3_600_000, form: 'json' });
    for (const each of [...(await Promise.all([logIn(), logIn()])), await logIn()])
      assert.match(each, /^ROLE2\//);
    const sessions = sts.requests.map(
      (query) => `${query.get('RoleArn')} ${query.get('RoleSessionName')}`,
    );
    assert.deepEqual(
      sessions,
      Array.from({ length: 2 }, () => `${ROLE} aws-msk-iam-auth`),
    );
  }
});

test('a refusal of STS has its reason, and is retried only after a success', async (t) => {
  const sts = await startSts(t);
  const logIn = loginWith({ awsProfileName: 'own', awsRoleArn: ROLE });
  const message = /cannot assume .*orders.*not allowed/;
  sts.form = 'refusal';
  await assert.rejects(logIn(), { message, isRetriable: false });
  Object.assign(sts, { lifeMs: 1000, form: 'xml' });
  await logIn();
  sts.form = 'refusal';
  await assert.rejects(logIn(), { message, isRetriable: true });
});

test('an option in the wrong case is refused, since the login would have another identity', () => {
  assert.throws(() => mskMechanism(new Map([['awsRoleARN', ROLE]])), /must be written awsRoleArn/);
});
