/** Keys and settings for a TLS listener, which both brokers understand. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@odradek/broker/security';
import { temporaryFolder } from '@odradek/interop';

/** `store` has the node's key and certificates, and `authority` the certificate for clients. */
export async function keyFiles(): Promise<{ store: string; authority: string }> {
  const time = { notBefore: new Date(Date.now() - 60_000), days: 1 };
  const authority = await createAuthority({ ...time, commonName: 'bench' });
  const hosts = ['localhost', '127.0.0.1'];
  const node = await issueCertificate(authority, { ...time, commonName: 'node', hosts });
  const folder = temporaryFolder('keys');
  const files = { store: join(folder, 'node.pem'), authority: join(folder, 'authority.pem') };
  writeFileSync(files.store, node.key + node.certificates, { mode: 0o600 });
  writeFileSync(files.authority, authority.certificates);
  return files;
}

export function securedProperties(
  { port, controllerPort }: { readonly port: number; readonly controllerPort: number },
  securedPort: number,
  store: string,
): Record<string, string> {
  const host = '127.0.0.1';
  return {
    listeners: `PLAINTEXT://${host}:${port},SSL://${host}:${securedPort},CONTROLLER://${host}:${controllerPort}`,
    'advertised.listeners': `PLAINTEXT://${host}:${port},SSL://${host}:${securedPort}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': store,
  };
}
