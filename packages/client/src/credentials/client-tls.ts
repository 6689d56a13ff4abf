/**
 * Reads Kafka's client settings for TLS (`ssl.*`), for commands and for the requests of a node to its
 * token issuer. Stores may be PEM, PKCS12 or JKS, as for a node.
 *
 * Spec: Kafka's documentation of client settings; KIP-651 (PEM).
 */

import { decodeText, TextError } from '@odradek/world/text';
import type { TlsSettings } from '../security/options.ts';
import { cipherName } from './ciphers.ts';
import { pemCertificates, pemIdentity, storeCertificates, storeIdentity } from './key-stores.ts';
import { bytesOf, type ReadFile, textOf, withKeyBeside } from './setting-files.ts';

type Settings = ReadonlyMap<string, string>;

/** Throws `PropertyError`, which never contains a key. */
export function clientTls(settings: Settings, readFile: ReadFile): TlsSettings {
  const ciphers = settings.get('ssl.cipher.suites')?.match(/[^,\s]+/g) ?? [];
  const algorithm = settings.get('ssl.endpoint.identification.algorithm') ?? 'https';
  return {
    trust: trustOf(settings, readFile),
    identity: identityOf(settings, readFile),
    checkServerName: algorithm.trim() !== '',
    ...(ciphers.length === 0 ? {} : { ciphers: ciphers.map(cipherName) }),
  };
}

function trustOf(settings: Settings, readFile: ReadFile): readonly string[] | undefined {
  const inline = settings.get('ssl.truststore.certificates');
  if (inline !== undefined) return pemCertificates(inline);
  const path = settings.get('ssl.truststore.location');
  if (path === undefined) return undefined;
  const text = pemIn(path, settings.get('ssl.truststore.type'), readFile);
  if (text !== undefined) return pemCertificates(text);
  const password = settings.get('ssl.truststore.password');
  return storeCertificates({ path, bytes: bytesOf(path, readFile), password });
}

function identityOf(settings: Settings, readFile: ReadFile): TlsSettings['identity'] {
  const keyPassword = settings.get('ssl.key.password');
  const key = settings.get('ssl.keystore.key');
  const chain = settings.get('ssl.keystore.certificate.chain');
  if (key !== undefined) return pemIdentity(`${key}\n${chain ?? ''}`, keyPassword);
  const path = settings.get('ssl.keystore.location');
  if (path === undefined) return undefined;
  const text = pemIn(path, settings.get('ssl.keystore.type'), readFile);
  if (text !== undefined) return pemIdentity(withKeyBeside(path, text, readFile), keyPassword);
  const password = settings.get('ssl.keystore.password');
  return storeIdentity({ path, bytes: bytesOf(path, readFile), password }, keyPassword);
}

/** The text of a file if its type is PEM; without a type, if its content is text. */
function pemIn(path: string, type: string | undefined, readFile: ReadFile): string | undefined {
  if (type !== undefined) return type.toUpperCase() === 'PEM' ? textOf(path, readFile) : undefined;
  try {
    const text = decodeText(bytesOf(path, readFile));
    return text.includes('-----BEGIN ') ? text : undefined;
  } catch (error) {
    // Java's stores are not text.
    if (error instanceof TextError) return undefined;
    throw error;
  }
}
