/**
 * Converts the key and trust stores of Kafka (PEM, PKCS12 and JKS) to PEM, which the network needs. As
 * in Java, the first bytes distinguish the two Java formats.
 *
 * Reading a PKCS12 file takes a few tenths of a second, because its key derivation is slow on purpose.
 * Spec: KIP-651 (PEM), RFC 7292 (PKCS12), RFC 7468 (PEM).
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { TlsIdentity } from '@odradek/world';
import { pemBlock, pemBlocks, pemKeys } from '@odradek/world/text';
import type forge from 'node-forge';
import { PropertyError } from '../errors/errors.ts';
import { forgeLibrary, jksLibrary } from './store-libraries.ts';

export interface StoreFile {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly password: string | undefined;
}

interface Contents {
  readonly keys: readonly string[];
  readonly certificates: readonly string[];
  /** The trusted certificates, without those that belong to a key. */
  readonly trusted: readonly string[];
}

const JKS_MAGIC = 0xfeedfeed;
/** The attribute with which Java marks trusted certificates. */
const TRUSTED_ATTRIBUTE = '2.16.840.1.113894.746875.1.1';

/** A private key with its certificates, from PEM. Throws `PropertyError`. */
export function pemIdentity(text: string, keyPassword: string | undefined): TlsIdentity {
  const certificates = pemCertificates(text);
  return identityOf({ keys: pemKeys(text), certificates, trusted: [] }, keyPassword);
}

/** Certificates from PEM. Throws `PropertyError` if there are none. */
export function pemCertificates(text: string): readonly string[] {
  const found = pemBlocks(text, 'CERTIFICATE');
  if (found.length === 0) {
    throw new PropertyError('At least one certificate expected, but none found');
  }
  for (const certificate of found) parsed(certificate);
  return found;
}

/** The first key in a Java store. Throws `PropertyError`. */
export function storeIdentity(file: StoreFile, keyPassword: string | undefined): TlsIdentity {
  return identityOf(contentsOf(file, keyPassword ?? file.password), undefined);
}

/**
 * The trusted certificates of a Java store. If it also contains a key, only the key's own certificate is
 * trusted, as in Java, and not its issuer, which may have signed many others. Throws `PropertyError`.
 */
export function storeCertificates(file: StoreFile): readonly string[] {
  const { trusted } = contentsOf(file, undefined);
  if (trusted.length === 0) {
    throw new PropertyError(`${file.path} holds no certificate`);
  }
  return trusted;
}

/** When the certificate of the identity expires. */
export function expiryMsOf({ certificates }: TlsIdentity): number {
  const [own = ''] = pemBlocks(certificates, 'CERTIFICATE');
  return Date.parse(parsed(own).validTo);
}

/** Without a key password only trusted certificates are read, since keys may have their own password. */
function contentsOf(file: StoreFile, keyPassword: string | undefined): Contents {
  const bytes = Buffer.from(file.bytes);
  const isJks = bytes.length > 4 && bytes.readUInt32BE(0) === JKS_MAGIC;
  try {
    return isJks ? jksContents(bytes, file, keyPassword) : pkcs12Contents(bytes, file);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new PropertyError(`Failed to load SSL keystore ${file.path}: ${reason}`);
  }
}

function jksContents(bytes: Buffer, file: StoreFile, keyPassword: string | undefined): Contents {
  const { decrypt, parseJks } = jksLibrary();
  const contents = { keys: [] as string[], certificates: [] as string[], trusted: [] as string[] };
  for (const entry of parseJks(bytes, file.password ?? '')) {
    const isKey = 'chain' in entry;
    const chain = (isKey ? entry.chain : [entry.cert]).map(({ value }) =>
      pemBlock('CERTIFICATE', value),
    );
    contents.certificates.push(...chain);
    contents.trusted.push(...chain.slice(0, 1));
    if (isKey && keyPassword !== undefined) {
      contents.keys.push(decrypt(entry.protectedPrivateKey, keyPassword));
    }
  }
  return contents;
}

function pkcs12Contents(bytes: Buffer, file: StoreFile): Contents {
  const { asn1: der, pki, pkcs12 } = forgeLibrary();
  // The library only keeps attributes that it has a name for.
  pki.oids[TRUSTED_ATTRIBUTE] = TRUSTED_ATTRIBUTE;
  const store = pkcs12.pkcs12FromAsn1(der.fromDer(bytes.toString('binary')), file.password ?? '');
  const keys: string[] = [];
  const certificates: string[] = [];
  const marked: string[] = [];
  for (const bag of store.safeContents.flatMap(({ safeBags }) => safeBags)) {
    if (bag.type === pki.oids['certBag']) {
      const asn1 = bag.cert ? pki.certificateToAsn1(bag.cert) : bag.asn1;
      const certificate = pemOf('CERTIFICATE', asn1);
      certificates.push(certificate);
      if (Object.hasOwn(bag.attributes, TRUSTED_ATTRIBUTE)) marked.push(certificate);
    } else if (bag.key !== null && bag.key !== undefined) {
      keys.push(pki.privateKeyToPem(bag.key));
    } else {
      // The library returns keys of other types, such as elliptic curves, unparsed.
      keys.push(pemOf('PRIVATE KEY', bag.asn1));
    }
  }
  if (keys.length === 0) return { keys, certificates, trusted: certificates };
  const own = keys.map((key) => createPrivateKey(key));
  const isOwn = (text: string): boolean => own.some((key) => parsed(text).checkPrivateKey(key));
  return { keys, certificates, trusted: [...marked, ...certificates.filter(isOwn)] };
}

function pemOf(label: string, asn1: forge.asn1.Asn1): string {
  return pemBlock(label, Buffer.from(forgeLibrary().asn1.toDer(asn1).getBytes(), 'binary'));
}

/** The key without its password, and its certificate chain in order. */
function identityOf(contents: Contents, keyPassword: string | undefined): TlsIdentity {
  const [text] = contents.keys;
  if (text === undefined) throw new PropertyError('Private key not provided');
  const key = privateKey(text, keyPassword);
  const certificates = contents.certificates.map(parsed);
  const own = certificates.find((certificate) => certificate.checkPrivateKey(key));
  if (own === undefined) {
    throw new PropertyError('No certificate belongs to the private key');
  }
  const chain = [own];
  for (let last = own; chain.length <= certificates.length;) {
    const issuer = certificates.find((one) => !chain.includes(one) && last.checkIssued(one));
    if (issuer === undefined) break;
    chain.push(issuer);
    last = issuer;
  }
  return {
    key: key.export({ format: 'pem', type: 'pkcs8' }),
    certificates: chain.map(String).join(''),
  };
}

function privateKey(
  text: string,
  password: string | undefined,
): ReturnType<typeof createPrivateKey> {
  try {
    return createPrivateKey({
      key: text,
      ...(password === undefined ? {} : { passphrase: password }),
    });
  } catch {
    // The library's message might contain parts of a key.
    throw new PropertyError('Private key could not be loaded: is its password right?');
  }
}

function parsed(certificate: string): X509Certificate {
  try {
    return new X509Certificate(certificate);
  } catch {
    throw new PropertyError('A certificate cannot be read');
  }
}
