/**
 * Reads the TLS settings of a listener: loads keys and trusted certificates, and converts protocols and
 * ciphers to the names that the network uses.
 *
 * Spec: Kafka's `ssl.*` settings, KIP-651 (PEM), KIP-226 (changes while the node runs).
 */
import type { TlsSettings } from '@odradek/client/connection';
import type { ServerTls, TlsIdentity, TlsVersion } from '@odradek/world';
import { invalidValue } from '@odradek/world/settings/values';
import { ConfigError } from '../config/config-error.ts';
import {
  bytesOf,
  cipherName,
  keyPathBeside,
  pemCertificates,
  pemIdentity,
  type ReadFile,
  type StoreFile,
  storeCertificates,
  storeIdentity,
  textOf,
  withKeyBeside,
} from './credential-readers.ts';
import type { ListenerSettings } from './listener-settings.ts';

const versions: readonly TlsVersion[] = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'];

/** Throws `ConfigError`, which never contains a key. */
export function listenerTls(
  settings: ListenerSettings,
  { hasSasl, readFile }: { readonly hasSasl: boolean; readonly readFile: ReadFile },
): ServerTls {
  const identity = identityOf(settings, readFile);
  if (identity === undefined) {
    throw new ConfigError(
      `Listener ${settings.listener} uses TLS and has no key: set ssl.keystore.location or ` +
        'ssl.keystore.key and ssl.keystore.certificate.chain',
    );
  }
  return {
    identity,
    ...commonTls(settings, readFile),
    clientCertificate: clientCertificateOf(settings, hasSasl),
  };
}

/**
 * For connections of this node to the same listener of other nodes. The node presents its certificate,
 * if it has one. Throws `ConfigError`.
 */
export function peerTls(settings: ListenerSettings, readFile: ReadFile): TlsSettings {
  return {
    identity: identityOf(settings, readFile),
    ...commonTls(settings, readFile),
    checkServerName: settings.get('ssl.endpoint.identification.algorithm').trim() !== '',
  };
}

function commonTls(
  settings: ListenerSettings,
  readFile: ReadFile,
): Pick<ServerTls, 'trust' | 'versions' | 'ciphers'> {
  const ciphers = settings.get('ssl.cipher.suites');
  return {
    trust: trustOf(settings, readFile),
    versions: versionsOf(settings),
    ciphers: ciphers.length === 0 ? undefined : ciphers.map(cipherName),
  };
}

/** The configured store files, which are checked for changes. */
export function storePaths(settings: ListenerSettings): readonly string[] {
  const keys = settings.get('ssl.keystore.location');
  const paths = [keys, keyPathBeside(keys ?? ''), settings.get('ssl.truststore.location')];
  return paths.filter((path) => path !== null);
}

/** Clients that use SASL need no certificate unless the listener itself requires one (KIP-684). */
function clientCertificateOf(
  settings: ListenerSettings,
  hasSasl: boolean,
): ServerTls['clientCertificate'] {
  const choice = hasSasl ? settings.own('ssl.client.auth') : settings.get('ssl.client.auth');
  return choice === 'required' || choice === 'requested' ? choice : 'none';
}

function versionsOf(settings: ListenerSettings): ServerTls['versions'] {
  const enabled = settings.get('ssl.enabled.protocols');
  const known = versions.filter((version) => enabled.includes(version));
  const [lowest] = known;
  const highest = known.at(-1);
  if (lowest === undefined || highest === undefined) {
    throw invalidValue(
      'ssl.enabled.protocols',
      enabled.join(','),
      `Possible: ${versions.join(', ')}`,
    );
  }
  return { lowest, highest };
}

function identityOf(settings: ListenerSettings, readFile: ReadFile): TlsIdentity | undefined {
  const type = settings.get('ssl.keystore.type').toUpperCase();
  const path = settings.get('ssl.keystore.location');
  const password = settings.get('ssl.keystore.password');
  const keyPassword = settings.get('ssl.key.password') ?? undefined;
  const key = settings.get('ssl.keystore.key');
  const chain = settings.get('ssl.keystore.certificate.chain');
  if (key !== null) {
    refuseUnlessPem(type, 'SSL private key', 'key store');
    if (chain === null) {
      throw new ConfigError(
        'SSL private key is specified, but certificate chain is not specified.',
      );
    }
    if (path !== null) {
      throw new ConfigError('Both SSL key store location and separate private key are specified.');
    }
    refusePassword(
      password,
      'SSL key store password cannot be specified with PEM format, only key password may be specified.',
    );
    return pemIdentity(`${key}\n${chain}`, keyPassword);
  }
  if (chain !== null) {
    throw new ConfigError('SSL certificate chain is specified, but private key is not specified');
  }
  if (path === null) {
    refusePassword(
      password,
      'SSL key store is not specified, but key store password is specified.',
    );
    return undefined;
  }
  if (type === 'PEM') {
    refusePassword(
      password,
      'SSL key store password cannot be specified with PEM format, only key password may be specified',
    );
    return pemIdentity(withKeyBeside(path, textOf(path, readFile), readFile), keyPassword);
  }
  if (password === null) {
    throw new ConfigError('SSL key store is specified, but key store password is not specified.');
  }
  return storeIdentity({ path, bytes: bytesOf(path, readFile), password }, keyPassword);
}

function trustOf(settings: ListenerSettings, readFile: ReadFile): readonly string[] | undefined {
  const type = settings.get('ssl.truststore.type').toUpperCase();
  const path = settings.get('ssl.truststore.location');
  const password = settings.get('ssl.truststore.password');
  const certificates = settings.get('ssl.truststore.certificates');
  if (certificates !== null) {
    refuseUnlessPem(type, 'SSL trust store certs', 'trust store');
    if (path !== null) {
      throw new ConfigError(
        'Both SSL trust store location and separate trust certificates are specified.',
      );
    }
    refusePassword(password, 'SSL trust store password cannot be specified for PEM format.');
    return pemCertificates(certificates);
  }
  if (path === null) {
    refusePassword(
      password,
      'SSL trust store is not specified, but trust store password is specified.',
    );
    return undefined;
  }
  if (type === 'PEM') {
    refusePassword(password, 'SSL trust store password cannot be specified for PEM format.');
    return pemCertificates(textOf(path, readFile));
  }
  const bytes = bytesOf(path, readFile);
  const file: StoreFile = { path, bytes, password: password ?? undefined };
  return storeCertificates(file);
}

function refuseUnlessPem(type: string, what: string, store: string): void {
  if (type === 'PEM') return;
  throw new ConfigError(`${what} can be specified only for PEM, but ${store} type is ${type}.`);
}

function refusePassword(password: string | null, message: string): void {
  if (password !== null) throw new ConfigError(message);
}
