/**
 * A node with a listener for each authentication method, with the same settings for both brokers.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@odradek/broker/security';
import { Client, type DelegationToken } from '@odradek/client';
import { type BrokerNode, type NodeKind, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Issuer } from './issuer.ts';

export interface SecuredNode {
  readonly node: BrokerNode;
  /** The listeners with SASL over TLS, and with client certificates. */
  readonly sasl: string;
  readonly ssl: string;
  readonly ca: string;
  /** The node's key with its certificates, and the authority, as PEM files. */
  readonly files: { readonly store: string; readonly trust: string };
  readonly client: { readonly key: string; readonly certificates: string };
  readonly stranger: { readonly key: string; readonly certificates: string };
  readonly token: DelegationToken;
}

export const users = { plain: 'paul', scram: 'sam', password: 'pass,word=1' } as const;
const SECURITY = 'org.apache.kafka.common.security';

export async function startSecuredNode(kind: NodeKind, issuer: Issuer): Promise<SecuredNode> {
  const time = { notBefore: new Date(Date.now() - 3_600_000), days: 2 };
  const authority = await createAuthority({ ...time, commonName: 'interop' });
  const hosts = ['localhost', '127.0.0.1'];
  const own = await issueCertificate(authority, { ...time, commonName: 'node', hosts });
  const client = await issueCertificate(authority, { ...time, commonName: 'cara' });
  const other = await createAuthority({ ...time, commonName: 'others' });
  const stranger = await issueCertificate(other, { ...time, commonName: 'cara' });
  const folder = temporaryFolder('security');
  const store = join(folder, 'node.pem');
  const trust = join(folder, 'ca.pem');
  writeFileSync(store, own.key + own.certificates, { mode: 0o600 });
  writeFileSync(trust, authority.certificates);
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const at = { ...ports, sasl: await freePort(), ssl: await freePort() };
  const properties = propertiesOf(at, { store, trust }, issuer);
  const node = await startNode({ kind, ports, properties, javaFlags: [issuersAllowed(issuer)] });
  const sasl = `127.0.0.1:${at.sasl}`;
  const token = await makeUsers(node.bootstrap, sasl, authority.certificates);
  const ca = authority.certificates;
  return {
    node,
    sasl,
    ssl: `127.0.0.1:${at.ssl}`,
    ca,
    files: { store, trust },
    client,
    stranger,
    token,
  };
}

/** Java only accepts issuers that are listed here, in both brokers and clients. */
export function issuersAllowed({ keysUrl, tokenUrl }: Issuer): string {
  return `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${keysUrl},${tokenUrl}`;
}

function propertiesOf(
  at: { port: number; controllerPort: number; sasl: number; ssl: number },
  files: { readonly store: string; readonly trust: string },
  issuer: Issuer,
): Record<string, string> {
  const host = '127.0.0.1';
  const clients = `PLAINTEXT://${host}:${at.port},SASL://${host}:${at.sasl},SSL://${host}:${at.ssl}`;
  const validator = `${SECURITY}.oauthbearer.OAuthBearerValidatorCallbackHandler`;
  const scram = `${SECURITY}.scram.ScramLoginModule required;`;
  return {
    listeners: `${clients},CONTROLLER://${host}:${at.controllerPort}`,
    'advertised.listeners': clients,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,SASL:SASL_SSL,SSL:SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': files.store,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': files.trust,
    'listener.name.ssl.ssl.client.auth': 'required',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    'listener.name.sasl.plain.sasl.jaas.config': `${SECURITY}.plain.PlainLoginModule required user_${users.plain}="${users.password}";`,
    'listener.name.sasl.scram-sha-256.sasl.jaas.config': scram,
    'listener.name.sasl.scram-sha-512.sasl.jaas.config': scram,
    'listener.name.sasl.oauthbearer.sasl.jaas.config': `${SECURITY}.oauthbearer.OAuthBearerLoginModule required;`,
    'listener.name.sasl.oauthbearer.sasl.server.callback.handler.class': validator,
    'sasl.oauthbearer.jwks.endpoint.url': issuer.keysUrl,
    'sasl.oauthbearer.expected.audience': 'kafka',
    'sasl.oauthbearer.expected.issuer': issuer.url,
    'delegation.token.secret.key': 'interop',
  };
}

/** Creates a SCRAM user for each mechanism, and a delegation token for one of them. */
async function makeUsers(bootstrap: string, sasl: string, ca: string): Promise<DelegationToken> {
  await using open = new Client({ bootstrapServers: bootstrap });
  const { scram: name, password } = users;
  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
    await open.admin().alterScramUsers([{ name, mechanism, password }]);
  }
  await using known = new Client({
    bootstrapServers: sasl,
    tls: { trust: [ca] },
    sasl: { mechanism: 'SCRAM-SHA-256', username: name, password },
  });
  return await known.admin().createDelegationToken();
}
