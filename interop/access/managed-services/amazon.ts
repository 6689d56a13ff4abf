/** Checks a login to Amazon MSK by signing it again, with the signer of Amazon's SDK. */
import assert from 'node:assert/strict';
import { createHash, createHmac, type Hash, type Hmac } from 'node:crypto';
import { SignatureV4 } from '@smithy/signature-v4';
import type { Service } from './gateway.ts';

export const REGION = 'eu-west-1';
/** The token has characters that a URL must escape. */
export const keys = {
  accessKeyId: 'AKIDEXAMPLE',
  secretAccessKey: 'secret/of+the/test',
  sessionToken: 'session/token+of=the test',
} as const;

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
    credentials: keys,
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
