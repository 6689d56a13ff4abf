/** Checks a login to Amazon MSK by signing it again, with the signer of Amazon's SDK. */
import assert from 'node:assert/strict';
import { createHash, createHmac, type Hash, type Hmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { SignatureV4 } from '@smithy/signature-v4';
import { freePort } from '../../harness/programs/ports.ts';
import type { Service } from './gateway.ts';

export const REGION = 'eu-west-1';
/** The manual says that keys are renewed so long before they expire. */
const SPARE_MS = 300_000;
/** The token has characters that a URL must escape. */
export const keys = {
  accessKeyId: 'AKIDEXAMPLE',
  secretAccessKey: 'secret/of+the/test',
  sessionToken: 'session/token+of=the test',
} as const;

/** By id, the keys that the mock of STS has given out. */
const ofRole = new Map<string, Record<keyof typeof keys, string>>();

interface Sts extends Disposable {
  readonly url: string;
  /** One for each time that a role was assumed. */
  readonly sessionNames: readonly string[];
}

/** Gives out new keys each time, which a client wants to renew after `useMs`. */
export async function startSts(useMs: number): Promise<Sts> {
  const sessionNames: string[] = [];
  const port = await freePort();
  const server = createServer((request, response) => {
    const { searchParams } = new URL(request.url ?? '', 'http://sts');
    sessionNames.push(searchParams.get('RoleSessionName') ?? '');
    const [AccessKeyId, SecretAccessKey] = [`ROLE${ofRole.size}`, `secret${ofRole.size}`];
    ofRole.set(AccessKeyId, {
      ...keys,
      accessKeyId: AccessKeyId,
      secretAccessKey: SecretAccessKey,
    });
    const Expiration = (Date.now() + SPARE_MS + useMs) / 1000;
    const SessionToken = keys.sessionToken;
    response.end(JSON.stringify({ AccessKeyId, SecretAccessKey, SessionToken, Expiration }));
  }).listen(port, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${port}`,
    sessionNames,
    [Symbol.dispose]: () => void server.close(),
  };
}

export const mskIam: Service = {
  mechanism: 'AWS_MSK_IAM',
  async accept(message) {
    const fields: Record<string, string> = JSON.parse(message);
    assert.equal(fields['version'], '2020_10_22');
    assert.equal(fields['host'], 'localhost');
    assert.ok(fields['user-agent']);
    await checkSignature('localhost', (name) => fields[name.toLowerCase()]);
    return JSON.stringify({ version: '2020_10_22', 'request-id': 'request' });
  },
};

export const mskOAuth: Service = {
  mechanism: 'OAUTHBEARER',
  async accept(message) {
    const token = /auth=Bearer ([\w-]+)/.exec(message)?.[1] ?? '';
    const { host, searchParams } = new URL(Buffer.from(token, 'base64url').toString());
    assert.equal(host, `kafka.${REGION}.amazonaws.com`);
    assert.ok(searchParams.has('User-Agent'));
    await checkSignature(host, (name) => searchParams.get(name) ?? undefined);
    return '';
  },
};

async function checkSignature(
  hostname: string,
  fieldOf: (name: string) => string | undefined,
): Promise<void> {
  const time = fieldOf('X-Amz-Date')?.replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:') ?? '';
  const signer = new SignatureV4({
    service: 'kafka-cluster',
    region: REGION,
    credentials: ofRole.get(fieldOf('X-Amz-Credential')?.split('/')[0] ?? '') ?? keys,
    sha256: Sha256,
  });
  const request = {
    method: 'GET',
    protocol: 'https:',
    hostname,
    path: '/',
    headers: { host: hostname },
  };
  const { query = {} } = await signer.presign(
    { ...request, query: { Action: 'kafka-cluster:Connect' } },
    { signingDate: new Date(time), expiresIn: 900 },
  );
  assert.ok('X-Amz-Signature' in query);
  for (const [name, value] of Object.entries(query))
    if (fieldOf(name) !== value) throw new Error(`Access denied: ${name} is wrong`);
}

class Sha256 {
  readonly #hash: Hash | Hmac;

  constructor(secret?: unknown) {
    const isKey = typeof secret === 'string' || secret instanceof Uint8Array;
    this.#hash = isKey ? createHmac('sha256', secret) : createHash('sha256');
  }

  update(bytes: Uint8Array): void {
    this.#hash.update(bytes);
  }

  async digest(): Promise<Uint8Array> {
    return this.#hash.digest();
  }

  reset(): void {
    throw new Error('the signer uses each hash once');
  }
}
